package io.quorate.server.zookeeper.migration;

import static io.quorate.server.zookeeper.migration.DataSearch.OURS;
import static io.quorate.server.zookeeper.migration.DirectoryFact.CONTAINER;
import static io.quorate.server.zookeeper.migration.DirectoryFact.HIDDEN;
import static io.quorate.server.zookeeper.migration.DirectoryFact.HIDDEN_VOLUME;
import static io.quorate.server.zookeeper.migration.DirectoryFact.LONE_MEMBER;
import static io.quorate.server.zookeeper.migration.DirectoryFact.MISSED;
import static io.quorate.server.zookeeper.migration.DirectoryFact.OTHER_HOME;
import static io.quorate.server.zookeeper.migration.DirectoryFact.SEVERAL;
import static io.quorate.server.zookeeper.migration.DirectoryFact.UNREADABLE;
import static io.quorate.server.zookeeper.migration.ZooKeeperFiles.VERSION_DIRECTORY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the data in the volumes of a container. Each image of ZooKeeper has its own paths, so this
 * class searches all mounts. Its facts tell whether the result is ambiguous or may be incomplete.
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

  private final Map<DirectoryFact, Object> facts = new EnumMap<>(DirectoryFact.class);

  private ContainerVolumes(Path root) {
    this.root = root;
    facts.put(CONTAINER, root);
  }

  /**
   * The result of a search.
   *
   * @param dataDir the default of {@code data.dir}, on the same volume as ZooKeeper's data
   * @param data ZooKeeper's {@code dataDir}, which can be empty or missing
   * @param log ZooKeeper's {@code dataLogDir}
   */
  public record Found(Path dataDir, Path data, Path log, Map<DirectoryFact, Object> facts) {
    /**
     * Returns the facts that matter with a configuration.
     *
     * @param isAlone whether it lists no other servers, and the operator has not chosen the data
     */
    public Map<DirectoryFact, Object> factsWith(Path configured, boolean isAlone)
        throws IOException {
      Map<DirectoryFact, Object> all = new EnumMap<>(facts);
      if (!configured.equals(dataDir)) {
        all.remove(OTHER_HOME);
      }
      if (isAlone
          && !all.containsKey(UNREADABLE)
          && ZooKeeperFiles.epoch(data, ZooKeeperFiles.ACCEPTED_EPOCH) > 0) {
        all.put(LONE_MEMBER, data);
      }
      return all;
    }
  }

  /**
   * Searches the volumes.
   *
   * @param root the root of the file system
   * @param data the value of {@code ZOO_DATA_DIR}, which limits the search; null if it is not set
   * @param log the value of {@code ZOO_DATA_LOG_DIR}; null if it is not set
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
   * Returns the facts for a {@code zoo.cfg}. It can miss the data, because a relative path had
   * another meaning in the previous image.
   *
   * @param named the directories in the file
   * @param isSettled whether the server has a history, or the operator has chosen the data
   */
  public static Map<DirectoryFact, Object> factsFor(
      Path root, ZooKeeperVolume named, boolean isSettled) throws IOException {
    ContainerVolumes volumes = new ContainerVolumes(root);
    if (!isSettled && !named.hasReadableData()) {
      volumes.visitAll();
      volumes.noteUnreadable();
      DataSearch seen = volumes.seen;
      List<Path> withNotes =
          Files.exists(named.data().resolve(DataSearch.NOTE)) ? List.of() : seen.withNotes;
      Stream.of(seen.withSnapshots, seen.withLogs, seen.homes, withNotes)
          .flatMap(List::stream)
          .forEach(path -> volumes.facts.putIfAbsent(MISSED, path));
    }
    return volumes.facts;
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

  /** An unreadable directory counts, unless the data is clearly elsewhere. */
  private void noteUnreadable() {
    for (Path each : seen.unreadable) {
      if (each.endsWith(VERSION_DIRECTORY)
          || (seen.homes.isEmpty() && (seen.withSnapshots.isEmpty() || seen.withLogs.isEmpty()))) {
        facts.putIfAbsent(UNREADABLE, each);
      }
    }
  }

  private Found choose(Path usual, Path usualLog, boolean logIsGiven) {
    noteUnreadable();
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
      return new Found(home.resolve(OURS), data, usualLog, facts);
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
    if (!seen.homes.isEmpty() && !seen.homes.contains(home)) {
      facts.put(OTHER_HOME, seen.homes.get(0));
    }
    return new Found(home.resolve(OURS), data, log, facts);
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

  private Path only(List<Path> directories) {
    if (directories.size() > 1) {
      facts.putIfAbsent(SEVERAL, List.copyOf(directories));
    }
    return directories.get(0);
  }

  /** A new server must write to the volume that the user keeps, wherever it is mounted. */
  private Path newHome(Path usual) {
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
          facts.put(HIDDEN, place);
          facts.put(HIDDEN_VOLUME, mount.getKey());
        }
        return place;
      }
    }
    return usual;
  }
}
