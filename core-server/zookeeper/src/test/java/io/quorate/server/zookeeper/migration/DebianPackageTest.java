package io.quorate.server.zookeeper.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DebianPackageTest {
  @TempDir Path root;

  @ParameterizedTest
  @CsvSource({
    "var/lib/zookeeper, true",
    "var/lib/zookeeper/quorate, true",
    "var/lib/missing/../zookeeper/quorate, true",
    "link/quorate, true",
    "var/lib/zookeeper/other-disk/quorate, false",
    "var/lib/zookeeper-2/quorate, false"
  })
  void purge_deletesOnlyTheDirectoryOfAnInstalledPackage(String directory, boolean isDeleted)
      throws IOException {
    Path data = Files.createDirectories(root.resolve("var/lib/zookeeper/data"));
    Files.createSymbolicLink(root.resolve("link"), data);
    Files.createSymbolicLink(
        data.resolveSibling("other-disk"), Files.createDirectory(root.resolve("disk")));
    assertThat(DebianPackage.purges(root, root.resolve(directory))).isFalse();

    Path scripts = Files.createDirectories(root.resolve("var/lib/dpkg/info"));
    Files.createFile(scripts.resolve("zookeeper.postrm"));

    assertThat(DebianPackage.purges(root, root.resolve(directory))).isEqualTo(isDeleted);
  }
}
