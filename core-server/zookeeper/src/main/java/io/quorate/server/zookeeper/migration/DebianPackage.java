package io.quorate.server.zookeeper.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Debian's package {@code zookeeper}, which operators purge after a migration. */
public final class DebianPackage {
  /** This script deletes {@link #DATA}. It stays after {@code apt remove}, until the purge. */
  private static final String PURGE_SCRIPT = "var/lib/dpkg/info/zookeeper.postrm";

  private static final String DATA = "var/lib/zookeeper";

  private DebianPackage() {}

  /**
   * Whether a purge of the package would delete a directory, which need not exist yet.
   *
   * @param root the root of the file system
   */
  public static boolean purges(Path root, Path directory) throws IOException {
    return Files.exists(root.resolve(PURGE_SCRIPT))
        && withoutLinks(directory.toAbsolutePath()).startsWith(withoutLinks(root.resolve(DATA)));
  }

  private static Path withoutLinks(Path path) throws IOException {
    Path parent = path.getParent();
    return parent == null || Files.exists(path)
        ? path.toRealPath()
        : withoutLinks(parent).resolve(path.getFileName()).normalize();
  }
}
