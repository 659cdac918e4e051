package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.znodes.Parents;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: a tree has exactly the keys that somebody wrote. Method: after each step, compares a
 * running tree and a new one with the expected keys.
 */
class ConfigTreeKeysTest extends EnsembleFixture {
  private static final byte[] X = "x".getBytes(UTF_8);

  private QuorateClient client;
  private ConfigTree tree;

  @BeforeEach
  void startTree() throws InterruptedException {
    client = client("a");
    get(Parents.create(client, path));
    client.create(path + "/.hidden", X);
    tree = Quorate.on(client).configTree(path).start();
    tree.await(LONG);
  }

  private void assertKeys(Map<String, String> expected) throws InterruptedException {
    long zxid = client.set(path + "/.hidden", X).mzxid();
    await("the last write", () -> tree.get().zxid() >= zxid);
    assertThat(tree.get().values()).as("running").isEqualTo(expected);
    try (ConfigTree fresh = Quorate.on(client).configTree(path).start()) {
      fresh.await(LONG);
      assertThat(fresh.get().values()).as("new").isEqualTo(expected);
    }
  }

  @Test
  void updateWithMissingFolders_isOneChange() throws InterruptedException {
    BlockingQueue<ConfigSnapshot> seen = new LinkedBlockingQueue<>();
    tree.onChange(seen::add);
    assertThat(take(seen).values()).isEmpty();
    Map<String, String> values = new HashMap<>(Map.of("db/url", "x", "a", "1", "a/b/c/d/e", "2"));
    for (int i = 0; i < 300; i++) {
      values.put("tenants/" + i + "/limit", "5");
    }

    tree.update(values);

    assertThat(take(seen).values()).isEqualTo(values);
    assertKeys(values);
  }

  @Test
  void parentsThatAreCreatedOneByOne_areNoKeysAndNoChange() throws InterruptedException {
    BlockingQueue<ConfigSnapshot> seen = new LinkedBlockingQueue<>();
    tree.onChange(seen::add);
    take(seen);

    client.create(path + "/a", null);
    assertKeys(Map.of());
    get(Parents.create(client, path + "/a/b/c"));
    assertKeys(Map.of());
    client.create(path + "/a/b/c/d", X);

    assertThat(take(seen).values()).isEqualTo(Map.of("a/b/c/d", "x"));
  }

  @Test
  void folder_staysAFolderWithoutItsLastKey() throws InterruptedException {
    tree.update(Map.of("ours/key", "x"));
    // Curator and kazoo create parents with empty data, not with null.
    client.multi(Op.create(path + "/theirs", new byte[0]), Op.create(path + "/theirs/key", X));
    assertKeys(Map.of("ours/key", "x", "theirs/key", "x"));

    client.delete(path + "/ours/key");
    client.delete(path + "/theirs/key");
    assertKeys(Map.of());

    client.multi(Op.delete(path + "/theirs"), Op.create(path + "/theirs", new byte[0]));
    assertKeys(Map.of("theirs", ""));
  }

  @Test
  void folderOfADeletedValue_isNoKey() throws InterruptedException {
    try (Config<String> inside = Quorate.on(client).config(path + "/db/url", Codec.TEXT).start()) {
      inside.set("1");
      inside.set("2");
    }
    assertKeys(Map.of("db/url", "2"));

    client.delete(path + "/db/url");

    assertKeys(Map.of());
  }

  @Test
  void emptyTextThatWasWritten_isAKey() throws InterruptedException {
    tree.update(Map.of("a", "", "b", "", "b/child", "x", "c/child", "x", "d", "x"));
    client.create(path + "/e", new byte[0]);
    client.set(path + "/d", new byte[0]);
    tree.update(Map.of("a/child", "x", "c", ""));
    Map<String, String> empty = Map.of("a", "", "b", "", "c", "", "d", "", "e", "");
    Map<String, String> all = new HashMap<>(empty);
    all.putAll(Map.of("a/child", "x", "b/child", "x", "c/child", "x"));
    assertKeys(all);

    for (String folder : new String[] {"/a", "/b", "/c"}) {
      client.delete(path + folder + "/child");
    }

    assertKeys(empty);
  }

  @Test
  void malformedText_isAProblem_andTheLastTextStays() throws InterruptedException {
    byte[] latin1 = {'g', 'r', (byte) 0xfc, 'n'};
    tree.update(Map.of("a", "1"));

    client.set(path + "/a", latin1);
    client.create(path + "/b", latin1);
    client.create(path + "/.binary", latin1);
    tree.update(Map.of("c", "3"));

    assertThat(tree.get().values()).isEqualTo(Map.of("a", "1", "c", "3"));
    assertThat(tree.problem()).containsInstanceOf(InvalidValueException.class);
    client.delete(path + "/b");
    tree.update(Map.of("a", "2"));
    assertThat(tree.problem()).isEmpty();
    assertThatThrownBy(() -> tree.update(Map.of("a", "\ud800")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'a'");
  }
}
