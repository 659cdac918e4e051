package io.quorate.server.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Secrets;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.security.crypto.encrypt.Encryptors;

/** Goal: the commands create, rotate and deliver secrets, and keep their files private. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "it checks POSIX permissions")
class ConfigSecretsTest extends ProgramFixture {
  /** An @ stands for the directory of the test. */
  private String[] words(String line) {
    return Stream.of(("config " + line).split(" "))
        .map(word -> word.replace("@", directory + "/"))
        .toArray(String[]::new);
  }

  private CommandRun offline(String input, String line) {
    return CommandRun.withInput(input, "127.0.0.1:1", words(line));
  }

  private String encrypt(String secret, String key) {
    return offline(secret, "encrypt --to @" + key + ".pub").out().strip();
  }

  private Secrets key(String file) {
    return Secrets.read(directory.resolve(file));
  }

  @BeforeEach
  void createKeys() {
    offline("", "keygen @old");
    offline("", "keygen @new");
  }

  @Test
  void keygen_writesAPrivateFile_andReplacesNone() throws IOException {
    assertThat(Files.getPosixFilePermissions(directory.resolve("old")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    List<String> before = lines("old");
    assertThat(offline("", "keygen @old").err()).contains("expected a new file");
    assertThat(lines("old")).isEqualTo(before);
  }

  /** voxpupuli/hiera-eyaml#264. */
  @Test
  void encrypt_dropsOnlyTheEndOfASingleLine() {
    assertThat(key("old").decrypt(encrypt(" a \r\n", "old"))).isEqualTo(" a ");
    assertThat(key("old").decrypt(encrypt("a\nb\n", "old"))).isEqualTo("a\nb\n");
    assertThat(offline("\n", "encrypt --to @old.pub").err()).contains("found nothing");
    assertThat(offline("a", "encrypt --to @missing").err())
        .contains("missing")
        .doesNotContain("internal");
  }

  @Test
  void reencrypt_changesAllFilesOrNone() throws IOException {
    String before = "# note\na: " + encrypt("one", "old") + "\n";
    Path first = Files.writeString(directory.resolve("a.yml"), before);
    Files.writeString(
        directory.resolve("b.properties"),
        "b={cipher}" + Encryptors.text("k", "deadbeef").encrypt("two"));
    String command = "reencrypt @a.yml @b.properties --to @new.pub --key @old";
    assertThat(offline("", command).err()).contains("b.properties: Cannot decrypt");
    assertThat(first).hasContent(before);

    Files.writeString(directory.resolve("server"), "encrypt.key=k");
    assertThat(offline("", command + " --key @server").out()).contains("Changed 2 of 2");
    assertThat(key("new").decrypt(Files.readString(first))).isEqualTo("# note\na: \"one\"\n");
    assertThat(key("new").decrypt(lines("b.properties").get(0))).isEqualTo("b=two");
    assertThatThrownBy(() -> key("old").decrypt(Files.readString(first)))
        .hasMessageContaining("another key");
  }

  @Test
  void watch_writesOnlyDecryptedValues_andOnlyToAPrivateFile() throws Exception {
    Path file = Files.createFile(directory.resolve("app.yml"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Config<String> value = quorate.config(path, Codec.TEXT);
    value.set("a: " + encrypt("first", "old"));
    CommandRun run =
        CommandRun.begin(
            ensemble.connectString(),
            words("watch " + path + " --file @app.yml --key @old --reload-interval 0s"));
    try {
      awaitMessage(run, "chmod o-r");
      assertThat(file).isEmptyFile();
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
      value.set("a: " + encrypt("b\"c", "old"));
      Await.until("the secret", () -> lines("app.yml").contains("a: \"b\\\"c\""));
      value.set("a: " + encrypt("third", "new"));
      awaitMessage(run, "another key");
      assertThat(file).hasContent("a: \"b\\\"c\"");
    } finally {
      run.stop();
    }
  }
}
