package io.quorate.server.zookeeper.migration;

import static io.quorate.server.zookeeper.migration.DataSearch.OURS;
import static io.quorate.server.zookeeper.migration.ZooKeeperFiles.VERSION_DIRECTORY;

import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the data in the volumes of a container. Each image of ZooKeeper has its own paths, so this
 * class searches all mounts. It refuses a result that is ambiguous or may be incomplete.
 */
public final class ContainerVolumes {
  /**
   * The data directories of the images of Bitnami, Confluent, Debezium and wurstmeister. The
   * Dockerfile creates them.
   */
  private static final List<String> OF_OTHER_IMAGES =
      List.of(
          "bitnami/zookeeper/data",
          "var/lib/zookeeper/data",
          "zookeeper/data",
          "opt/zookeeper-3.4.13/data");

  /** How far below a mount a data directory can be. */
  private static final int DEPTH = 3;

  private final Path root;

  /** Tells for each mount whether it is an anonymous volume. */
  private final TreeMap<Path, Boolean> mounts = new TreeMap<>();

  private final DataSearch seen = new DataSearch();

  private ContainerVolumes(Path root) {
    this.root = root;
  }

  /**
   * The result of a search.
   *
   * @param dataDir the default of {@code data.dir}, on the same volume as ZooKeeper's data
   * @param data ZooKeeper's {@code dataDir}, which can be empty or missing
   * @param log ZooKeeper's {@code dataLogDir}
   * @param otherHistory a data directory of Quorate elsewhere, if {@code dataDir} has no history
   */
  public record Found(Path dataDir, Path data, Path log, @Nullable Path otherHistory) {
    /** Refuses to begin a second history in the default directory. */
    public void requireOneHistory(Path configured) throws ImportRequiredException {
      if (otherHistory != null && configured.equals(dataDir)) {
        throw new ImportRequiredException(
            """
            %s contains data of Quorate, and %s contains data of ZooKeeper that was not imported.
            To continue with Quorate's data, set ZOO_DATA_DIR=%s. To import, move %1$s away\
            """
                .formatted(otherHistory, data, otherHistory.getParent()));
      }
    }

    /** Refuses to turn each member of an ensemble into a single server with its own copy. */
    public void requireStandalone(Path configured) throws IOException {
      if (ZooKeeperFiles.epoch(data, ZooKeeperFiles.ACCEPTED_EPOCH) > 0
          && !RealDisk.hasHistory(configured)) {
        throw new ImportRequiredException(
            """
            %s contains the data of a member of an ensemble, but no other servers are configured.
            List them in ZOO_SERVERS. To run a single server with this data, set ZOO_DATA_DIR=%1$s\
            """
                .formatted(data));
      }
    }
  }

  /**
   * Searches the volumes.
   *
   * @param root the root of the file system
   * @param data the value of {@code ZOO_DATA_DIR}, which limits the search; null if it is not set
   * @param log the value of {@code ZOO_DATA_LOG_DIR}; null if it is not set
   * @throws ImportRequiredException with the steps that the operator must take
   */
  public static Found search(Path root, @Nullable Path data, @Nullable Path log)
      throws IOException {
    ContainerVolumes volumes = new ContainerVolumes(root);
    Path usual = data == null ? root.resolve("data") : data;
    Path usualLog = log == null ? root.resolve("datalog") : log;
    volumes.seen.visit(usual, 0);
    // The chart mounts a volume of Bitnami's chart at /data.
    volumes.seen.visit(usual.resolve("data"), 0);
    volumes.seen.visit(usualLog, 0);
    if (data == null) {
      volumes.visitAll();
    }
    return volumes.choose(usual, usualLog, log != null);
  }

  /**
   * Refuses to start a new server from a {@code zoo.cfg} that misses the data. A relative path in
   * that file can have another meaning than in the previous image.
   *
   * @param named the empty {@code dataDir} of the file
   * @param dataDir the data directory of this server
   */
  public static void requireNoData(Path root, Path named, Path dataDir) throws IOException {
    if (RealDisk.hasHistory(dataDir)) {
      return;
    }
    ContainerVolumes volumes = new ContainerVolumes(root);
    volumes.visitAll();
    volumes.requireCompleteSearch();
    List<Path> found = new ArrayList<>(volumes.seen.withSnapshots);
    found.addAll(volumes.seen.withLogs);
    found.addAll(volumes.seen.homes);
    if (!Files.exists(named.resolve(DataSearch.NOTE))) {
      found.addAll(volumes.seen.withNotes);
    }
    if (!found.isEmpty()) {
      throw new ImportRequiredException(
          """
          %s contains data of a server, but the zoo.cfg names %s, which has none.
          Correct dataDir and dataLogDir. To begin without that data, set ZOO_DATA_DIR=%2$s\
          """
              .formatted(found.get(0), named));
    }
  }

  /** Refuses directories of ZooKeeper that the user of this process could not take over. */
  public static void requireAccess(Path data, Path log) throws IOException {
    List<Path> unreadable = DataSearch.of(data, log).unreadable;
    if (!unreadable.isEmpty()) {
      throw noAccess("read", unreadable.get(0), "");
    }
    if (!new ZooKeeperDirectories(data, log).isWritable()) {
      throw noAccess("write to", log.resolve(VERSION_DIRECTORY), "");
    }
  }

  private static ImportRequiredException noAccess(String action, Path path, String alternative)
      throws IOException {
    Path visible = path.toAbsolutePath();
    while (!Files.exists(visible) && visible.getParent() != null) {
      visible = visible.getParent();
    }
    return new ImportRequiredException(
        """
        This server cannot %s %s, so it cannot take over the data of ZooKeeper that may be there.
        Make its user the owner of the volume, or run the container as the owner: user: "%s".
        In the chart, set volumePermissions.enabled. The volume must not be read-only%s\
        """
            .formatted(action, path, Files.getAttribute(visible, "unix:uid"), alternative));
  }

  private void visitAll() throws IOException {
    for (Mount mount : Mount.all(root)) {
      mounts.put(mount.point(), mount.isAnonymousVolume());
    }
    for (String each : OF_OTHER_IMAGES) {
      seen.visit(root.resolve(each).resolve("..").normalize(), 1);
    }
    for (Path each : mounts.keySet()) {
      seen.visit(each, DEPTH);
    }
  }

  /** Refuses an unreadable directory, unless the data is clearly elsewhere. */
  private void requireCompleteSearch() throws IOException {
    for (Path each : seen.unreadable) {
      if (each.endsWith(VERSION_DIRECTORY)
          || (seen.homes.isEmpty() && (seen.withSnapshots.isEmpty() || seen.withLogs.isEmpty()))) {
        throw noAccess("read", each, ".\nIf the data is elsewhere, name its place in ZOO_DATA_DIR");
      }
    }
  }

  private Found choose(Path usual, Path usualLog, boolean logIsGiven) throws IOException {
    requireCompleteSearch();
    if (!seen.hasData()) {
      Path home =
          seen.homes.contains(usual)
              ? usual
              : seen.homes.isEmpty() ? newHome(usual) : only(seen.homes);
      Path data = seen.withoutFiles.contains(home.resolve("data")) ? home.resolve("data") : home;
      // After the deletion of version-2, only the note shows the place of ZooKeeper's dataDir.
      if (!seen.withNotes.isEmpty() && !seen.withNotes.contains(data)) {
        data = only(seen.withNotes);
      }
      return new Found(home.resolve(OURS), data, usualLog, null);
    }
    ignoreCopies();
    Path log = logIsGiven ? usualLog : seen.withLogs.isEmpty() ? null : only(seen.withLogs);
    Path data;
    if (!seen.withSnapshots.isEmpty()) {
      data = only(seen.withSnapshots);
    } else if (!seen.withoutFiles.isEmpty()) { // ZooKeeper 3.4 begins without a snapshot
      data = only(seen.withoutFiles);
    } else {
      data = seen.withLogs.contains(usualLog) ? usual : only(seen.withLogs);
    }
    if (log == null) {
      log =
          !seen.withoutFiles.isEmpty()
              ? only(seen.withoutFiles)
              : data.equals(usual) ? usualLog : data;
    }
    Path home = data.startsWith(usual) ? usual : data;
    Path other =
        seen.homes.isEmpty() || seen.homes.contains(home) ? null : seen.homes.get(0).resolve(OURS);
    return new Found(home.resolve(OURS), data, log, other);
  }

  /** After the import, a backup or an export on a volume must not prevent a restart. */
  private void ignoreCopies() {
    List<Path> copies = new ArrayList<>(seen.withSnapshots);
    for (Path home : seen.homes) {
      copies.removeAll(List.of(home, home.resolve("data")));
    }
    if (copies.size() < seen.withSnapshots.size()) {
      seen.withSnapshots.removeAll(copies);
      seen.withLogs.removeAll(copies);
    }
  }

  private static Path only(List<Path> directories) throws ImportRequiredException {
    if (directories.size() > 1) {
      throw new ImportRequiredException(
          """
          Expected the data of one server, but found data in each of %s.
          Name the right directories in ZOO_DATA_DIR and ZOO_DATA_LOG_DIR\
          """
              .formatted(directories));
    }
    return directories.get(0);
  }

  /** A new server must write to the volume that the user keeps, wherever it is mounted. */
  private Path newHome(Path usual) throws ImportRequiredException {
    if (Boolean.FALSE.equals(mounts.get(usual))) {
      return usual;
    }
    for (String each : OF_OTHER_IMAGES) {
      Path place = root.resolve(each);
      for (Map.Entry<Path, Boolean> mount : mounts.descendingMap().entrySet()) {
        if (mount.getValue() || !place.startsWith(mount.getKey())) {
          continue;
        }
        if (mounts.getOrDefault(place, false)) {
          throw new ImportRequiredException(
              """
              An anonymous volume hides %s, so this server cannot see whether it contains data.
              Mount the volume of %s at /data instead\
              """
                  .formatted(place, mount.getKey()));
        }
        return place;
      }
    }
    return usual;
  }
}
