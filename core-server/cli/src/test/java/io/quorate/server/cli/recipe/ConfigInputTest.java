package io.quorate.server.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.config.ConfigTree;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: input arrives as its author typed it, or is refused at once with the cause. */
@Tag("slow")
class ConfigInputTest extends ConfigFixture {
  @Test
  void largeFolder_canStillChange() throws Exception {
    for (int i = 0; i < 2_100; i++) {
      write("app" + i + ".yml", "pool: 1");
      if (i % 700 == 699) {
        apply(0, "--force");
      }
    }

    write("app0.yml", "pool: 2");
    Files.delete(file("app1.yml"));
    apply(0, "");

    assertThat(values()).hasSize(2_099).containsEntry("app0.yml", "pool: 2");
  }

  @Test
  void inputBeyondALimit_isRefusedWithoutBeingRead() throws Exception {
    write("a.yml", "");
    try (RandomAccessFile huge = new RandomAccessFile(file("a.yml").toFile(), "rw")) {
      huge.setLength(3L << 30);
    }
    String fromFile = " --file " + file("a.yml");
    for (String line :
        List.of(
            "config set @/a.yml" + fromFile,
            "config set @/a.yml --dry-run" + fromFile,
            "config apply " + file("") + " --dry-run",
            "create @" + fromFile,
            "create @ --file -")) {
      CommandRun run =
          CommandRun.withInput(
              new byte[2 << 20], ensemble.connectString(), line.replace("@", path).split(" "));
      assertThat(run.exitCode()).as(line).isEqualTo(1);
      assertThat(run.err()).contains("The limit is 1 MiB");
    }

    Files.delete(file("a.yml"));
    for (int i = 0; i <= 10_000; i++) {
      Files.createFile(file("f" + i));
    }
    assertThat(apply(1, "")).contains("The limits are 10000 files");
  }

  @Test
  void lackOfMemory_hasTheExitCodeOfACrash() throws Exception {
    for (int i = 0; i < 15; i++) {
      write("f" + i, "x".repeat(1_000_000));
    }
    ProcessBuilder builder =
        CommandRun.process("config", "apply", file("").toString(), "--dry-run");
    builder.command().replaceAll(word -> word.startsWith("-Xmx") ? "-Xmx12m" : word);
    builder.environment().put("QUORATE_CONNECT", ensemble.connectString());

    assertThat(exitCode(builder.redirectError(ProcessBuilder.Redirect.DISCARD).start()))
        .isEqualTo(ExitCodes.INTERNAL);
  }

  @ParameterizedTest
  @CsvSource({
    "shop.properties, UTF-8, false",
    "shop.properties, UTF-8, true",
    "shop.properties, ISO-8859-1, false",
    "shop.properties, UTF-16LE, true",
    "shop.yml, UTF-8, true",
    "shop.yml, UTF-16LE, true",
    "shop.yml, UTF-16BE, true",
    "city, UTF-8, true"
  })
  void fileAsEditorsSaveIt_isShownAndReadAsTyped(String key, Charset charset, boolean hasMark)
      throws Exception {
    write(key, "");
    Files.writeString(file(key), (hasMark ? "\uFEFF" : "") + "city: Köln\r\n", charset);

    assertThat(apply(0, "")).contains("\n+city: Köln\n");

    try (ConfigTree tree = quorate.configTree(path).passive().start()) {
      tree.await(Duration.ofSeconds(30));
      assertThat(tree.get().values()).containsEntry(key, "city: Köln\r\n");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "shop.properties, windows-1252, price=5 €",
    "shop.yml, ISO-8859-1, city: Köln",
    "shop.json, ISO-8859-1, \"Köln\"",
    "shop.json, UTF-16, {}"
  })
  void fileInAnotherEncoding_isRefused(String key, Charset charset, String text) throws Exception {
    write(key, "");
    Files.writeString(file(key), text, charset);

    assertThat(apply(1, "")).contains(key + ", line 1", "UTF-8");
  }

  @Test
  void undo_keepsLaterChangesOfTheSameFile_andRefusesAConflict() throws Exception {
    for (String text : List.of("pool: 20\nttl: 1\n", "pool: 10\nttl: 1\n", "pool: 10\nttl: 2\n")) {
      write("shop.yml", text);
      apply(0, "");
    }

    run(0, "rollback @ 2 --undo");
    assertThat(values()).containsEntry("shop.yml", "pool: 20\nttl: 2\n");

    write("shop.yml", "pool: 20\nttl: 3\n");
    apply(0, "");
    assertThat(run(1, "rollback @ 3 --undo")).contains("conflicts with the undo");
  }
}
