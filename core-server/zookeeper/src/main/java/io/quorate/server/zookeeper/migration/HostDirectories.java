package io.quorate.server.zookeeper.migration;

import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigProblem;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks the directories of a server before it starts, on a host or in a container. Only {@link
 * #requireNotedDataDir} can refuse a server with a history. Each refusal is a {@link
 * ConfigException}.
 *
 * @param root the root of the file system
 * @param dataDir the server's {@code data.dir}, which need not exist yet
 */
public record HostDirectories(Path root, Path dataDir) {
  private static final String DEBIAN_DATA = "var/lib/zookeeper";

  /**
   * This script deletes {@link #DEBIAN_DATA}. It stays after {@code apt remove}, until the purge.
   */
  private static final String PURGE_SCRIPT = "var/lib/dpkg/info/zookeeper.postrm";

  /** Refuses to begin a history while the directories of ZooKeeper may have unseen data. */
  public void requireNoHiddenData(ZooKeeperVolume volume) throws IOException {
    if (RealDisk.hasHistory(dataDir)) {
      return;
    }
    DataSearch seen = DataSearch.of(volume.data(), volume.logDirectory());
    if (!seen.unreadable.isEmpty()) {
      throw refusal(
          seen.unreadable.get(0),
          "access to the data that may be there",
          "that this process cannot read it. Check the user, the targets of links, and ProtectHome"
              + " of the unit.");
    }
    if (!seen.homes.isEmpty()) {
      Path former = seen.homes.get(0).resolve(DataSearch.OURS);
      throw refusal(
          dataDir,
          "the data of this server",
          "it in %s. If it is outdated, as after a hand-back, move it away. Otherwise run: mv -T %1$s %s"
              .formatted(former, dataDir));
    }
    // ZooKeeper creates version-2 in both directories, and 3.4 begins without a snapshot.
    if (!seen.hasData()
        && seen.withoutFiles.contains(volume.data())
        && !Files.exists(volume.logDirectory().resolve(ZooKeeperFiles.VERSION_DIRECTORY))) {
      throw refusal(
          volume.logDirectory(),
          "the log of ZooKeeper",
          "none. Mount its disk. To begin without data, delete " + volume.snapshots());
    }
  }

  /**
   * Refuses another directory than that of {@link #noteDataDir}. If it has a history, that may be
   * an outdated copy.
   */
  public void requireNotedDataDir(ZooKeeperVolume volume) throws IOException {
    ZooKeeperDirectories files = volume.directories();
    Path noted = files.notedDataDir();
    if (noted == null) {
      requireNoDataAtTheDefault(volume);
      return;
    }
    if (isSame(noted, dataDir)) {
      return;
    }
    boolean isThere = RealDisk.hasHistory(noted);
    // A standby that has never taken over can get another directory.
    if (isThere || !files.hasData() || files.isFenced()) {
      throw refusal(
          dataDir,
          "the directory that this server used last",
          ("that it was %s%s. If the current data is there, use it: QUORATE_DATA_DIR=%1$s. If it is"
                  + " in %s, or gone for good, delete %s.")
              .formatted(
                  noted,
                  isThere ? "" : ", which has no data now and may lack its disk",
                  dataDir,
                  files.noteFile()));
    }
  }

  /** A server that uses the default directory leaves no note. */
  private void requireNoDataAtTheDefault(ZooKeeperVolume volume) throws IOException {
    Path usual = defaultDataDir(volume);
    if (!isSame(usual, dataDir) && RealDisk.hasHistory(usual)) {
      throw refusal(
          dataDir,
          "the directory that this server used last",
          ("data in the default directory too. If the current data is there, use it:"
                  + " QUORATE_DATA_DIR=%s. If it is in %s, move %1$s away.")
              .formatted(usual, dataDir));
    }
  }

  private static Path defaultDataDir(ZooKeeperVolume volume) {
    return volume.data().resolve(DataSearch.OURS);
  }

  /**
   * Notes the place of {@code data.dir} in ZooKeeper's {@code dataDir}. A server that loses this
   * setting then refuses to start empty. A server with data only warns if it cannot write there.
   */
  public void noteDataDir(ZooKeeperVolume volume, Consumer<String> warnings) {
    ZooKeeperDirectories files = volume.directories();
    try {
      if (Files.isDirectory(volume.data())) {
        boolean isDefault = isSame(dataDir, defaultDataDir(volume));
        files.note(isDefault ? null : withoutDots(dataDir));
      }
    } catch (IOException e) {
      if (!RealDisk.hasHistory(dataDir)) {
        throw refusal(
            files.noteFile(),
            "to note the place of data.dir there",
            "that this process cannot write it. Make that directory writable: " + e);
      }
      warnings.accept(
          "Cannot write %s, so this server would begin empty without its setting data.dir: %s"
              .formatted(files.noteFile(), e));
    }
  }

  /**
   * Warns that a server with a {@code zoo.cfg} begins empty. Refuses a missing directory if {@code
   * data.dir} is outside ZooKeeper's {@code dataDir}, or if a private {@code /tmp} may hide it.
   */
  public void checkEmptyStart(ZooKeeperVolume volume, Consumer<String> warnings)
      throws IOException {
    if (RealDisk.hasHistory(dataDir) || volume.directories().hasData()) {
      return;
    }
    for (Path each : List.of(volume.data(), volume.logDirectory())) {
      if (!Files.exists(each) && (!isIn(dataDir, volume.data()) || isInPrivateTmp(each))) {
        throw refusal(
            each,
            "a directory of ZooKeeper",
            "none. Mount its disk, or move it out of /tmp, which PrivateTmp of a unit hides. If it"
                + " has never had data, create it.");
      }
    }
    warnings.accept(
        "%s has no data of ZooKeeper, and %s has none of Quorate, so this server begins empty"
            .formatted(volume.data(), dataDir));
  }

  /** Refuses a place that a purge of Debian's package would delete. A server with data warns. */
  public void requireSafetyFromPurge(Consumer<String> warnings) throws IOException {
    if (!Files.exists(root.resolve(PURGE_SCRIPT)) || !isIn(dataDir, root.resolve(DEBIAN_DATA))) {
      return;
    }
    if (!RealDisk.hasHistory(dataDir)) {
      throw refusal(
          dataDir,
          "a data.dir outside /var/lib/zookeeper",
          "one that \"apt purge zookeeper\" would delete. Set the variable"
              + " QUORATE_DATA_DIR=/var/lib/quorate-zk/data. See \"As a service\" in"
              + " docs/operations/migrate-from-zookeeper.md.");
    }
    warnings.accept(
        "\"apt purge zookeeper\" would delete the data in "
            + dataDir
            + ". Stop this server, move that directory out of /var/lib/zookeeper, and set"
            + " QUORATE_DATA_DIR.");
  }

  private boolean isInPrivateTmp(Path path) throws IOException {
    for (Mount mount : Mount.all(root)) {
      if (mount.isPrivateTmp() && isIn(path, mount.point())) {
        return true;
      }
    }
    return false;
  }

  /** Keeps the links, unless ".." follows one. */
  private static Path withoutDots(Path path) throws IOException {
    Path plain = path.toAbsolutePath().normalize();
    return isSame(plain, path) ? plain : withoutLinks(path.toAbsolutePath());
  }

  private static boolean isSame(Path one, Path other) throws IOException {
    // Only the second test recognizes a bind mount.
    return (isIn(one, other) && isIn(other, one))
        || (Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other));
  }

  private static boolean isIn(Path path, Path directory) throws IOException {
    return withoutLinks(path.toAbsolutePath()).startsWith(withoutLinks(directory.toAbsolutePath()));
  }

  private static Path withoutLinks(Path path) throws IOException {
    Path parent = path.getParent();
    return parent == null || Files.exists(path)
        ? path.toRealPath()
        : withoutLinks(parent).resolve(path.getFileName()).normalize();
  }

  private static ConfigException refusal(Path path, String expected, String found) {
    return new ConfigException(
        List.of(new ConfigProblem(path.toString(), 0, "directory", expected, found)));
  }
}
