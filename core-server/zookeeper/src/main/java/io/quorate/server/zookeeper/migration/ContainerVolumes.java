package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

  private static final String VERSION = ZooKeeperFiles.VERSION_DIRECTORY;
  private static final String OURS = "quorate";

  /** How far below a mount a data directory can be. */
  private static final int DEPTH = 3;

  /** Docker, podman and containerd give an anonymous volume a random name. */
  private static final Pattern ANONYMOUS = Pattern.compile(".*/[0-9a-f]{64}(/_data)?");

  private static final Pattern OF_THE_SYSTEM = Pattern.compile("/|/(proc|sys|dev)(/.*)?");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private final Path root;

  /** Tells for each mount whether it is an anonymous volume. */
  private final TreeMap<Path, Boolean> mounts = new TreeMap<>();

  private final List<Path> withSnapshots = new ArrayList<>();
  private final List<Path> withLogs = new ArrayList<>();

  /** Their directory {@code version-2} has neither snapshots nor logs. */
  private final List<Path> withoutFiles = new ArrayList<>();

  /** Their directory {@code quorate} has a history. */
  private final List<Path> homes = new ArrayList<>();

  private final List<Path> unreadable = new ArrayList<>();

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
    volumes.visit(usual, 0);
    // The chart mounts a volume of Bitnami's chart at /data.
    volumes.visit(usual.resolve("data"), 0);
    volumes.visit(usualLog, 0);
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
    List<Path> found = volumes.withSnapshots.isEmpty() ? volumes.withLogs : volumes.withSnapshots;
    if (!found.isEmpty()) {
      throw new ImportRequiredException(
          """
          %s contains data of ZooKeeper, but the zoo.cfg names %s, which has none.
          Correct dataDir and dataLogDir. To begin without that data, set ZOO_DATA_DIR=%2$s\
          """
              .formatted(found.get(0), named));
    }
  }

  /** Refuses directories of ZooKeeper that the user of this process could not take over. */
  public static void requireAccess(Path data, Path log) throws IOException {
    ContainerVolumes volumes = new ContainerVolumes(data);
    volumes.visit(data, 0);
    volumes.visit(log, 0);
    if (!volumes.unreadable.isEmpty()) {
      throw noAccess("read", volumes.unreadable.get(0), "");
    }
    if (!new ZooKeeperDirectories(data, log).isWritable()) {
      throw noAccess("write to", log.resolve(VERSION), "");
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
    Path table = root.resolve("proc/self/mountinfo");
    String text = Files.exists(table) ? new String(Files.readAllBytes(table), UTF_8) : "";
    for (String line : text.lines().toList()) {
      String[] fields = line.split(" ", -1);
      String point =
          ESCAPE
              .matcher(fields[4])
              .replaceAll(
                  octal ->
                      Matcher.quoteReplacement(
                          Character.toString(Integer.parseInt(octal.group(1), 8))));
      if (!OF_THE_SYSTEM.matcher(point).matches()) {
        mounts.put(root.resolve(point.substring(1)), ANONYMOUS.matcher(fields[3]).matches());
      }
    }
    for (String each : OF_OTHER_IMAGES) {
      visit(root.resolve(each).resolve("..").normalize(), 1);
    }
    for (Path each : mounts.keySet()) {
      visit(each, DEPTH);
    }
  }

  private void visit(Path directory, int depth) throws IOException {
    for (Path child : directoriesIn(directory)) {
      String name = String.valueOf(child.getFileName());
      try {
        if (name.equals(VERSION)) {
          classify(directory);
        } else if (name.equals(OURS) && RealDisk.hasHistory(child)) {
          add(homes, directory);
        } else if (name.equals(OURS)) {
          if (!Files.isReadable(child)) {
            unreadable.add(child);
          }
        } else if (depth > 0 && !name.startsWith(".") && !name.equals("lost+found")) {
          visit(child, depth - 1);
        }
      } catch (FileSystemException e) {
        unreadable.add(child);
      }
    }
  }

  /** {@link Files#isDirectory} would make a directory without permissions look like a file. */
  private List<Path> directoriesIn(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    if (isDirectory(directory)) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
        for (Path child : children) {
          if (isDirectory(child)) {
            found.add(child);
          }
        }
      } catch (FileSystemException e) {
        unreadable.add(directory);
      }
    }
    found.sort(null);
    return found;
  }

  private boolean isDirectory(Path path) throws IOException {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class).isDirectory();
    } catch (FileSystemException e) {
      // A link can point to a volume that is not mounted.
      if (!(e instanceof NoSuchFileException)
          || (path.endsWith(VERSION) && Files.isSymbolicLink(path))) {
        unreadable.add(path);
      }
      return false;
    }
  }

  private void classify(Path directory) throws IOException {
    ZooKeeperFiles files = ZooKeeperFiles.find(directory, directory);
    if (files.isEmpty()) {
      add(withoutFiles, directory);
    }
    if (!files.snapshots().isEmpty()) {
      add(withSnapshots, directory);
    }
    if (!files.logs().isEmpty()) {
      add(withLogs, directory);
    }
  }

  /** One directory can be visible under several paths. */
  private static void add(List<Path> directories, Path directory) throws IOException {
    for (Path each : directories) {
      if (Files.isSameFile(each, directory)) {
        return;
      }
    }
    directories.add(directory);
  }

  private Found choose(Path usual, Path usualLog, boolean logIsGiven) throws IOException {
    boolean hasData = !withSnapshots.isEmpty() || !withLogs.isEmpty();
    for (Path each : unreadable) {
      if (each.endsWith(VERSION)
          || (homes.isEmpty() && (withSnapshots.isEmpty() || withLogs.isEmpty()))) {
        throw noAccess("read", each, ".\nIf the data is elsewhere, name its place in ZOO_DATA_DIR");
      }
    }
    if (!hasData) {
      Path home = homes.contains(usual) ? usual : homes.isEmpty() ? newHome(usual) : only(homes);
      return new Found(home.resolve(OURS), home, usualLog, null);
    }
    ignoreCopies();
    Path log = logIsGiven ? usualLog : withLogs.isEmpty() ? null : only(withLogs);
    Path data;
    if (!withSnapshots.isEmpty()) {
      data = only(withSnapshots);
    } else if (!withoutFiles.isEmpty()) { // ZooKeeper 3.4 begins without a snapshot
      data = only(withoutFiles);
    } else {
      data = withLogs.contains(usualLog) ? usual : only(withLogs);
    }
    if (log == null) {
      log = !withoutFiles.isEmpty() ? only(withoutFiles) : data.equals(usual) ? usualLog : data;
    }
    Path home = data.startsWith(usual) ? usual : data;
    Path other = homes.isEmpty() || homes.contains(home) ? null : homes.get(0).resolve(OURS);
    return new Found(home.resolve(OURS), data, log, other);
  }

  /** After the import, a backup or an export on a volume must not prevent a restart. */
  private void ignoreCopies() {
    List<Path> copies = new ArrayList<>(withSnapshots);
    for (Path home : homes) {
      copies.removeAll(List.of(home, home.resolve("data")));
    }
    if (copies.size() < withSnapshots.size()) {
      withSnapshots.removeAll(copies);
      withLogs.removeAll(copies);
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
