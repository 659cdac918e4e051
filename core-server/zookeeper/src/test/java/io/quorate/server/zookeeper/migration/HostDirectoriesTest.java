package io.quorate.server.zookeeper.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.base.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostDirectoriesTest {
  @TempDir Path root;

  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "var/lib/zookeeper, true",
    "var/lib/zookeeper/quorate, true",
    "var/lib/missing/../zookeeper/quorate, true",
    "link/quorate, true",
    "var/lib/zookeeper/other-disk/quorate, false",
    "var/lib/zookeeper-2/quorate, false"
  })
  void placeThatAPurgeDeletes_isRefused(String directory, boolean isDeleted) throws IOException {
    Path data = Files.createDirectories(root.resolve("var/lib/zookeeper/data"));
    Files.createSymbolicLink(root.resolve("link"), data);
    Files.createSymbolicLink(
        data.resolveSibling("other-disk"), Files.createDirectory(root.resolve("disk")));
    HostDirectories host = new HostDirectories(root, root.resolve(directory));
    assertThat(refusal(host, null)).isEmpty();
    installZooKeeper();

    assertThat(refusal(host, null).contains("apt purge")).isEqualTo(isDeleted);
  }

  @Test
  void serverWithData_onlyWarnsOfThePurge() throws IOException {
    installZooKeeper();
    Path dataDir = root.resolve("var/lib/zookeeper/quorate");
    new ZooKeeperVolume(Path.of("src/test/resources/zookeeper"), null)
        .importInto(dataDir, false, remark -> {}, Progress.NONE);

    HostDirectories host = new HostDirectories(root, dataDir);

    assertThat(refusal(host, null)).isEmpty();
    assertThat(DirectoryRules.warnings(host.facts(null, true, Map.of())))
        .singleElement()
        .asString()
        .contains("would delete the data in " + dataDir);
  }

  @Test
  void directoryBehindAPrivateTmp_isNotTakenForNew() throws IOException {
    ZooKeeperVolume volume = new ZooKeeperVolume(root.resolve("tmp/zookeeper"), null);
    HostDirectories host = new HostDirectories(root, volume.data().resolve("quorate"));
    assertThat(refusal(host, volume)).isEmpty();

    Files.writeString(
        Files.createDirectories(root.resolve("proc/self")).resolve("mountinfo"),
        "9 8 254:1 /tmp/systemd-private-0a-quorate.service-x/tmp /tmp rw - ext4 /dev/vda rw\n");

    assertThat(refusal(host, volume)).contains("PrivateTmp");
  }

  /** Permissions do not stop root, so a directory in place of the file stands for them. */
  @Test
  void noteThatCannotBeWritten_stopsOnlyANewServer() throws IOException {
    Files.createDirectories(root.resolve("old/quorate-data-dir"));
    ZooKeeperVolume volume = new ZooKeeperVolume(root.resolve("old"), null);
    HostDirectories host = new HostDirectories(root, root.resolve("new"));
    assertThatThrownBy(() -> host.noteDataDir(volume, warnings::add))
        .hasMessageContaining("Make that directory writable");

    new ZooKeeperVolume(Path.of("src/test/resources/zookeeper"), null)
        .importInto(host.dataDir(), false, remark -> {}, Progress.NONE);
    host.noteDataDir(volume, warnings::add);

    assertThat(warnings).singleElement().asString().contains("would begin empty");
  }

  @Test
  void noteOnTheSameVolume_survivesAnotherMountPoint() throws IOException {
    Path data = Files.createDirectories(root.resolve("a/data"));
    new HostDirectories(root, root.resolve("a/quorate"))
        .noteDataDir(new ZooKeeperVolume(data, null), warnings::add);
    Files.move(root.resolve("a"), root.resolve("b"));
    ZooKeeperVolume moved = new ZooKeeperVolume(root.resolve("b/data"), null);

    assertThat(refusal(new HostDirectories(root, root.resolve("b/quorate")), moved)).isEmpty();
    assertThat(refusal(new HostDirectories(root, root.resolve("c")), moved))
        .contains("it was " + root.resolve("b/quorate"));
  }

  private void installZooKeeper() throws IOException {
    Path scripts = Files.createDirectories(root.resolve("var/lib/dpkg/info"));
    Files.createFile(scripts.resolve("zookeeper.postrm"));
  }

  private static String refusal(HostDirectories host, @Nullable ZooKeeperVolume volume)
      throws IOException {
    return DirectoryRules.refusal(host.facts(volume, true, Map.of())).orElse("");
  }
}
