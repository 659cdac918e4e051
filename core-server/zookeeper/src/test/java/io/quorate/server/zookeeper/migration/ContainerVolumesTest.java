package io.quorate.server.zookeeper.migration;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.base.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A container finds the data of ZooKeeper in every volume, or it refuses to start. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "The class is for the Linux image")
class ContainerVolumesTest {
  @TempDir private Path root;

  /** Mounts the anonymous volumes that the image declares. */
  @BeforeEach
  void startContainer() throws IOException {
    Files.createDirectories(root.resolve("proc/self"));
    mount("/", "");
    String dockerfile = Files.readString(Path.of("../distribution/src/main/Dockerfile"));
    String declared = dockerfile.replaceAll("(?s).*\nVOLUME \\[\"/|\"].*", "");
    for (String path : declared.split("\"[^/]*/", -1)) {
      mount("/docker/volumes/" + "0a".repeat(32) + "/_data", path);
    }
  }

  private void mount(String source, String path) throws IOException {
    Files.createDirectories(root.resolve(path));
    String line =
        "9 8 254:1 %s /%s rw - ext4 /dev/vda rw\n".formatted(source, path.replace(" ", "\\040"));
    Files.writeString(root.resolve("proc/self/mountinfo"), line, CREATE, APPEND);
  }

  private void mount(String path) throws IOException {
    mount("/docker/volumes/zookeeper/_data", path);
  }

  private void write(String directory, String... files) throws IOException {
    Path version = Files.createDirectories(root.resolve(directory).resolve("version-2"));
    for (String file : files) {
      Files.writeString(version.resolve(file), "1");
    }
  }

  private void writeHistory(Path dataDir) throws IOException {
    Path source = Path.of("src/test/resources/zookeeper");
    ZooKeeperData data = ZooKeeperData.read(source, null, false, Progress.NONE);
    NewEnsemble.write(StateImport.of(data, 0).state(), false, dataDir, Progress.NONE);
  }

  private ContainerVolumes.Found search() throws IOException {
    return ContainerVolumes.search(root, null, null);
  }

  /** A row without a mount has only anonymous volumes, which Compose has passed on. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          ,                  data,                      datalog,                   data
          data,              data,                      data,                      data
          data,              data/data,                 data/data,                 data
          data,              data/data,                 datalog,                   data
          bitnami/zookeeper, bitnami/zookeeper/data,    bitnami/zookeeper/data,    bitnami/zookeeper/data
          bitnami,           bitnami/zookeeper/data,    bitnami/zookeeper/dataLog, bitnami/zookeeper/data
          ,                  var/lib/zookeeper/data,    var/lib/zookeeper/log,     var/lib/zookeeper/data
          ,                  zookeeper/data,            zookeeper/txns,            zookeeper/data
          ,                  opt/zookeeper-3.4.13/data, opt/zookeeper-3.4.13/data, opt/zookeeper-3.4.13/data
          my disk,           my disk/a/b/c,             my disk/log,               my disk/a/b/c
          """)
  void data_isFound_andOursStaysOnItsVolume(String mount, String data, String log, String home)
      throws IOException {
    if (mount != null) {
      mount(mount);
    }
    write(data, "snapshot.0");
    write(log, "log.1");
    Path ours = root.resolve(home).resolve("quorate");
    var expected =
        new ContainerVolumes.Found(
            ours, root.resolve(data), root.resolve(log), Map.of(DirectoryFact.CONTAINER, root));
    assertThat(search()).isEqualTo(expected);

    writeHistory(ours);
    write("data/copy", "snapshot.0", "log.1");
    assertThat(search()).isEqualTo(expected);

    Files.delete(root.resolve("data/copy/version-2/snapshot.0"));
    Files.delete(root.resolve("data/copy/version-2/log.1"));
    Files.delete(root.resolve(data).resolve("version-2/snapshot.0"));
    Files.delete(root.resolve(log).resolve("version-2/log.1"));
    assertThat(search().dataDir()).isEqualTo(ours);
  }

  @ParameterizedTest
  @CsvSource({
    "data, data",
    "logs, data",
    "bitnami, bitnami/zookeeper/data",
    "bitnami/zookeeper, bitnami/zookeeper/data",
    "var/lib/zookeeper/data, var/lib/zookeeper/data"
  })
  void newServer_writesToTheVolumeOfTheUser(String mount, String home) throws IOException {
    mount(mount);

    assertThat(search().dataDir()).isEqualTo(root.resolve(home).resolve("quorate"));
  }

  @Test
  void logWithoutSnapshot_isFound() throws IOException {
    write("zookeeper/data");
    write("zookeeper/txns", "log.1");

    assertThat(search().data()).isEqualTo(root.resolve("zookeeper/data"));
    assertThat(search().log()).isEqualTo(root.resolve("zookeeper/txns"));
  }

  @Test
  void twoCopies_areRefused_untilOneIsNamed() throws IOException {
    write("data", "snapshot.0", "log.1");
    write("bitnami/zookeeper/data", "snapshot.0", "log.1");

    assertThat(refusal(false)).contains("bitnami", "ZOO_DATA_DIR");
    assertThat(ContainerVolumes.search(root, root.resolve("bitnami/zookeeper"), null).log())
        .isEqualTo(root.resolve("bitnami/zookeeper/data"));
  }

  @Test
  void volumeThatIsMountedLater_beginsNoSecondHistory() throws IOException {
    writeHistory(root.resolve("data/quorate"));
    write("bitnami/zookeeper/data", "snapshot.0", "log.1");
    assertThat(refusal(false)).contains("was not imported");
  }

  @Test
  void volumeBelowAnAnonymousOne_isRefused() throws IOException {
    mount("var/lib/zookeeper");

    assertThat(refusal(false)).contains("An anonymous volume hides");
  }

  @Test
  void memberOfAnEnsemble_becomesNoSingleServer() throws IOException {
    write("zookeeper/data", "snapshot.0", "log.1", "acceptedEpoch");
    assertThat(refusal(true)).contains("ZOO_SERVERS");
  }

  @Test
  void zooCfgThatMissesTheData_isRefused() throws IOException {
    mount("apache-zookeeper/data");
    write("apache-zookeeper/data", "snapshot.0", "log.1");
    Path named = root.resolve("data/data");

    assertThat(refusalWithZooCfg(named)).contains("apache-zookeeper");
  }

  @Test
  void zooCfgThatMissesOurOwnData_isRefused() throws IOException {
    writeHistory(root.resolve("data/quorate"));
    Path named = root.resolve("other");

    assertThat(refusalWithZooCfg(named)).contains(root.resolve("data") + " contains data");
  }

  @ParameterizedTest
  @CsvSource({"data", "data/data"})
  void dataDirWithoutASnapshot_isFound(String name) throws IOException {
    write(name);

    assertThat(search().data()).isEqualTo(root.resolve(name));
    assertThat(search().dataDir()).isEqualTo(root.resolve("data/quorate"));
  }

  @ParameterizedTest
  @CsvSource({"data, data/data", "disk, disk/a/b"})
  void note_isFound_afterTheDeletionOfZooKeepersFiles(String mount, String data)
      throws IOException {
    mount(mount);
    Path named = Files.createDirectories(root.resolve(data));
    Files.writeString(named.resolve("quorate-data-dir"), "/elsewhere");

    assertThat(search().data()).isEqualTo(named);
    assertThat(ContainerVolumes.factsFor(root, new ZooKeeperVolume(named, null), false))
        .doesNotContainKey(DirectoryFact.MISSED);
    assertThat(refusalWithZooCfg(root.resolve("other"))).contains(named + " contains data");
  }

  /** Permissions do not stop root, so a loop stands for them. ImageTest uses real ones. */
  @ParameterizedTest
  @CsvSource({"data/version-2", "data/data", "bitnami/zookeeper/data", "datalog/version-2"})
  void unreadableDirectory_isNotTakenForEmpty(String name) throws IOException {
    Path path = root.resolve(name);
    Files.createDirectories(path.getParent());
    Files.createSymbolicLink(path, path);

    assertThat(refusal(false)).contains("cannot read " + path, "user: ");
    assertThat(refusalWithZooCfg(root.resolve("other"))).contains("cannot read " + path);
  }

  private String refusal(boolean isAlone) throws IOException {
    ContainerVolumes.Found found = search();
    return refusal(
        found.dataDir(),
        new ZooKeeperVolume(found.data(), found.log()),
        found.factsWith(found.dataDir(), isAlone));
  }

  private String refusalWithZooCfg(Path named) throws IOException {
    ZooKeeperVolume volume = new ZooKeeperVolume(named, null);
    return refusal(
        named.resolve("quorate"), volume, ContainerVolumes.factsFor(root, volume, false));
  }

  private String refusal(Path dataDir, ZooKeeperVolume volume, Map<DirectoryFact, Object> facts)
      throws IOException {
    return DirectoryRules.refusal(new HostDirectories(root, dataDir).facts(volume, true, facts))
        .orElse("");
  }
}
