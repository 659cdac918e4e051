package io.quorate.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.Json;
import io.quorate.recipes.internal.EnsembleFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: a reader gets the secret or an invalid value, and never stores the secret again. */
@Tag("slow")
class DecryptionTest extends EnsembleFixture {
  record Database(String password, int pool) {}

  @TempDir Path directory;
  private TestKey key;
  private Quorate quorate;

  @BeforeEach
  void connect() throws IOException {
    key = TestKey.in(directory, "shop");
    quorate = Quorate.on(client("reader")).decryptWith(Secrets.read(key.file()));
  }

  private Config<Database> config(Quorate of) {
    return of.config(path, Json.of(Database.class));
  }

  /** alibaba/nacos#11141 and #13896: an edit stored the plain text. */
  @Test
  void decryptedValue_isNotWrittenBack() throws InterruptedException {
    Config<Database> raw = config(quorate).withoutDecryption();
    Database stored = new Database(key.encrypt("hunter2"), 1);
    raw.set(stored);
    assertThatThrownBy(() -> config(quorate).update(same -> same))
        .hasMessageContaining("plain text");
    try (Config<Database> config = config(quorate).start()) {
      config.await(LONG);
      assertThatThrownBy(() -> config.set(config.get())).hasMessageContaining("plain text");
      assertThatThrownBy(() -> config(quorate).set(config.get()))
          .hasMessageContaining("plain text");
      assertThat(raw.update(old -> new Database(old.password(), 2)).password())
          .isEqualTo(stored.password());
      await("the change", () -> config.get().equals(new Database("hunter2", 2)));
    }
  }

  @Test
  void readerWithoutKey_hasNoValue() throws InterruptedException {
    Quorate keyless = Quorate.on(client("keyless"));
    keyless.config(path + "/a", Codec.TEXT).set(key.encrypt("s"));
    try (Config<String> config = keyless.config(path + "/a", Codec.TEXT).start();
        ConfigTree tree = keyless.configTree(path).start()) {
      await("the problems", () -> config.problem().isPresent() && tree.problem().isPresent());
      assertThatThrownBy(config::get)
          .isInstanceOf(InvalidValueException.class)
          .hasMessageContaining("no key");
      assertThatThrownBy(tree::get)
          .isInstanceOf(InvalidValueException.class)
          .hasMessageContaining("no key");
    }
  }

  @Test
  void tree_keepsAllKeys_whileOneCannotBeDecrypted() throws Exception {
    try (ConfigTree tree = quorate.configTree(path).start()) {
      tree.update(Map.of("password", key.encrypt("one"), "pool", "1"));
      assertThatThrownBy(() -> tree.update(tree.get().values())).hasMessageContaining("plain text");
      tree.update(Map.of("password", TestKey.in(directory, "other").encrypt("two"), "pool", "2"));
      assertThat(tree.problem()).containsInstanceOf(InvalidValueException.class);
      assertThat(tree.bind(Database.class)).isEqualTo(new Database("one", 1));
      tree.update(Map.of("password", key.encrypt("two")));
      assertThat(tree.bind(Database.class)).isEqualTo(new Database("two", 2));
      assertThat(tree.problem()).isEmpty();
    }
  }

  @Test
  void localCopy_isDecrypted() throws InterruptedException {
    // A copy belongs to its servers, so both clients name the unreachable one.
    quorate =
        Quorate.connect(ensemble.connectString() + ",127.0.0.1:1")
            .decryptWith(Secrets.read(key.file()));
    Path copy = directory.resolve("copy");
    quorate.keepLocalCopy(copy).configTree(path).start().update(Map.of("a", key.encrypt("s")));
    quorate.config(path + "/a", Codec.TEXT).start().await(LONG);
    quorate.close();
    try (Quorate alone =
            Quorate.connect("127.0.0.1:1")
                .keepLocalCopy(copy)
                .decryptWith(Secrets.read(key.file()));
        Config<String> config = alone.config(path + "/a", Codec.TEXT).start();
        ConfigTree tree = alone.configTree(path).start()) {
      config.await(LONG);
      tree.await(LONG);
      assertThat(config.get()).isEqualTo("s");
      assertThat(tree.get("a")).contains("s");
    }
  }
}
