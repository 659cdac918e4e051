package io.quorate.server.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.zookeeper.ZooCfgFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server with {@code quorate.data.dir} must not begin empty while {@code dataDir} may have data.
 */
class SeparateDataDirTest {
  @TempDir Path directory;

  @Test
  void invisibleDataDir_isRefused() throws IOException {
    assertRefused("Expected a readable dataDir");

    Files.createDirectory(directory.resolve("old"));
    assertThat(check().exitCode()).isZero();
  }

  @Test
  void dataAtTheDefaultPlace_mustBeMoved() throws IOException {
    Path former = directory.resolve("old/quorate");
    String files = "../zookeeper/src/test/resources/zookeeper";
    CommandRun imported =
        CommandRun.of("", "import", "--zookeeper-data", files, "--data-dir", former.toString());
    assertThat(imported.exitCode()).as(imported.err()).isZero();
    assertRefused("found it in " + former);

    Files.move(former, directory.resolve("new"));
    Files.delete(directory.resolve("old"));
    assertThat(check().exitCode()).isZero();
  }

  private void assertRefused(String reason) throws IOException {
    CommandRun run = check();
    assertThat(run.exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(run.err()).contains(reason);
  }

  private CommandRun check() throws IOException {
    String text = "clientPort=2181\ndataDir=%s/old\nquorate.data.dir=%1$s/new".formatted(directory);
    Path file = ZooCfgFiles.write(directory.resolve("zoo.cfg"), text);
    return CommandRun.of("", "server", "--zoo-cfg", file.toString(), "--check-config");
  }
}
