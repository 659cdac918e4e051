package io.quorate.server.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.Environment;
import io.quorate.server.transport.Await;
import io.quorate.server.zookeeper.ZooCfgFiles;
import io.quorate.server.zookeeper.migration.SourceServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server must not begin empty while the directories of ZooKeeper may have data. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "--container is for the Linux image")
class HiddenDataTest {
  @TempDir Path directory;

  private String dataDir = "new";

  @BeforeEach
  void createDirectories() throws IOException {
    Files.createDirectory(directory.resolve("old"));
    Files.createDirectory(directory.resolve("log"));
    assertThat(check().exitCode()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "log"})
  void missingDirectory_isRefused_ifTheServerWritesElsewhere(String name) throws IOException {
    Files.delete(directory.resolve(name));
    assertThat(check().exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(check().err()).contains(directory.resolve(name) + ": ", "create it");

    dataDir = "old/quorate";
    assertThat(check().exitCode()).isZero();
    assertThat(check().err()).contains("has no data of ZooKeeper");
  }

  /** ZooKeeper 3.4 begins without a snapshot, so all its data can be in the log. */
  @Test
  void missingLog_isRefused_ifZooKeeperHasRun() throws IOException {
    dataDir = "old/quorate";
    Files.createDirectory(directory.resolve("old/version-2"));
    assertRefused(directory.resolve("log") + ": ", "Mount its disk");

    Files.createDirectory(directory.resolve("log/version-2"));
    assertThat(check().exitCode()).isZero();
  }

  /** Permissions do not stop root, so a loop stands for them. MachinesTest uses real ones. */
  @ParameterizedTest
  @ValueSource(
      strings = {"log", "old/version-2", "log/version-2", "old/quorate", "old/quorate/a/b"})
  void unreadableDirectory_isNotTakenForEmpty(String name) throws IOException {
    Path path = directory.resolve(name);
    Files.deleteIfExists(path);
    Files.createDirectories(path.getParent());
    Files.createSymbolicLink(path, path);

    assertRefused(path.toString(), "cannot read");
  }

  @ParameterizedTest
  @ValueSource(strings = {"log", "old/version-2", "log/version-2", "old/quorate"})
  void linkToAMissingDisk_isNotTakenForEmpty(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
    Files.createSymbolicLink(directory.resolve(name), directory.resolve("disk"));

    assertRefused(directory.resolve(name).toString(), "cannot read");
  }

  @Test
  void dataAtTheDefaultPlace_mustBeMoved() throws IOException {
    Path former = directory.resolve("old/quorate");
    importInto(former);
    assertRefused("mv -T " + former + " " + directory.resolve("new"));

    Files.move(former, directory.resolve("new"));
    Files.delete(directory.resolve("old"));
    assertThat(check().exitCode()).isZero();
  }

  @Test
  void dataThatWasElsewhere_isMissed_alsoIfItsDiskIsNotMounted() throws IOException {
    Path note =
        Files.writeString(directory.resolve("old/quorate-data-dir"), directory + "/disk/data\n");
    assertRefused(
        "may lack its disk",
        "QUORATE_DATA_DIR=" + directory.resolve("disk/data"),
        "delete " + note);

    dataDir = "disk/data";
    assertThat(check().exitCode()).as("a server with a new disk").isZero();
  }

  @Test
  void copyThatWasLeftBehind_isNotUsed() throws IOException {
    dataDir = "old/quorate";
    for (String each : List.of(dataDir, "disk")) {
      importInto(directory.resolve(each));
    }
    Files.writeString(directory.resolve("old/quorate-data-dir"), directory + "/disk\n");

    assertRefused("QUORATE_DATA_DIR=" + directory.resolve("disk"));
    CommandRun handBack = CommandRun.of("", "hand-back", "--zoo-cfg", directory + "/zoo.cfg");
    assertThat(handBack.exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(handBack.err()).contains("QUORATE_DATA_DIR=" + directory.resolve("disk"));

    Files.move(directory.resolve("disk"), directory.resolve("unmounted"));
    assertRefused("may lack its disk");
  }

  @Test
  void copyBesideTheDefaultDirectory_isNotUsed() throws IOException {
    dataDir = "disk";
    for (String each : List.of(dataDir, "old/quorate")) {
      importInto(directory.resolve(each));
    }

    assertRefused("move " + directory.resolve("old/quorate") + " away");
    CommandRun handBack =
        CommandRun.in(
            new Environment(Map.of("QUORATE_DATA_DIR", directory + "/disk"), ""),
            "hand-back",
            "--zoo-cfg",
            directory + "/zoo.cfg");
    assertThat(handBack.exitCode()).isEqualTo(ExitCodes.CONFIG);

    Files.move(directory.resolve("old/quorate"), directory.resolve("outdated"));
    assertThat(check().exitCode()).isZero();
  }

  private static void importInto(Path target) {
    String files = "../zookeeper/src/test/resources/zookeeper";
    CommandRun imported =
        CommandRun.of("", "import", "--zookeeper-data", files, "--data-dir", target.toString());
    assertThat(imported.exitCode()).as(imported.err()).isZero();
  }

  @Test
  void standbyThatHasNotTakenOver_canGetAnotherDirectory() throws IOException {
    SourceServer.copy(
        Path.of("../zookeeper/src/test/resources/zookeeper"), directory.resolve("old"));
    Files.writeString(directory.resolve("old/quorate-data-dir"), directory + "/first\n");
    assertThat(check().exitCode()).isZero();

    Files.createFile(
        Files.createDirectory(directory.resolve("log/version-2")).resolve("log.7fffffffffffffff"));
    assertRefused("QUORATE_DATA_DIR=" + directory.resolve("first"));
  }

  private void assertRefused(String... reason) throws IOException {
    CommandRun run = check();
    assertThat(run.exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(run.err()).contains(reason);

    Map<String, String> variables =
        Map.of("ZOO_CONF_DIR", directory.toString(), "ZOO_DATA_DIR", directory + "/old");
    run =
        CommandRun.in(new Environment(variables, "n1"), "server", "--container", "--check-config");
    assertThat(run.exitCode()).isNotZero();
    assertThat(run.err()).contains(reason);
  }

  @Test
  void scriptOfZooKeeper_stopsOnlyTheFirstStart_alsoAfterAnImport() throws Exception {
    dataDir = "disk";
    importInto(directory.resolve(dataDir));
    Path script = Files.createFile(directory.resolve("java.env"));
    assertRefused("quorate.options.copied");

    Files.delete(script);
    Map<String, String> ports =
        Map.of("QUORATE_CLIENT_PORT", "0", "QUORATE_ADMIN_PORT", "0", "QUORATE_PEER_PORT", "0");
    CommandRun server =
        CommandRun.begin(new Environment(ports, ""), "server", "--zoo-cfg", directory + "/zoo.cfg");
    Await.until(server::err, () -> server.out().contains("server 1 of 1"));
    server.stop();
    Files.createFile(script);

    assertThat(check().exitCode()).isZero();
  }

  private CommandRun check() throws IOException {
    String text =
        "clientPort=2181\ndataDir=%s/old\ndataLogDir=%1$s/log\nquorate.data.dir=%1$s/%2$s"
            .formatted(directory, dataDir);
    Path file = ZooCfgFiles.write(directory.resolve("zoo.cfg"), text);
    return CommandRun.of("", "server", "--zoo-cfg", file.toString(), "--check-config");
  }
}
