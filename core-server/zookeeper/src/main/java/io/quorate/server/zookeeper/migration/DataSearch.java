package io.quorate.server.zookeeper.migration;

import static io.quorate.server.zookeeper.migration.ZooKeeperFiles.VERSION_DIRECTORY;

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

/** Sorts directories by their data. It never takes an unreadable directory for an empty one. */
final class DataSearch {
  static final String OURS = "quorate";
  static final String NOTE = "quorate-data-dir";

  final List<Path> withSnapshots = new ArrayList<>();
  final List<Path> withLogs = new ArrayList<>();

  /** Their directory {@code version-2} has neither snapshots nor logs. */
  final List<Path> withoutFiles = new ArrayList<>();

  /** Their directory {@code quorate} has a history. */
  final List<Path> homes = new ArrayList<>();

  /** They have a file that names a data directory of Quorate. */
  final List<Path> withNotes = new ArrayList<>();

  final List<Path> unreadable = new ArrayList<>();

  /** Searches ZooKeeper's {@code dataDir} and {@code dataLogDir}. */
  static DataSearch of(Path data, Path log) throws IOException {
    DataSearch search = new DataSearch();
    for (Path directory : List.of(data, log)) {
      search.visit(directory, 0);
      for (Path path = directory; path != null; path = path.getParent()) {
        if (isDanglingLink(path)) {
          search.unreadable.add(path);
        }
      }
    }
    return search;
  }

  /** A link can point to a volume that is not mounted. */
  private static boolean isDanglingLink(Path path) {
    return Files.isSymbolicLink(path) && !Files.exists(path);
  }

  /** Whether the search has found a snapshot or a log of ZooKeeper. */
  boolean hasData() {
    return !withSnapshots.isEmpty() || !withLogs.isEmpty();
  }

  /** Examines a directory, and {@code depth} levels below it. */
  void visit(Path directory, int depth) throws IOException {
    if (Files.exists(directory.resolve(NOTE))) {
      add(withNotes, directory);
    }
    for (Path child : directoriesIn(directory)) {
      String name = String.valueOf(child.getFileName());
      try {
        if (name.equals(VERSION_DIRECTORY)) {
          classify(directory);
        } else if (name.equals(OURS) && RealDisk.hasHistory(child)) {
          add(homes, directory);
        } else if (name.equals(OURS)) {
          for (Path history : directoriesIn(child)) {
            var unused = directoriesIn(history); // notes it if it is unreadable
          }
        } else if (depth > 0 && !name.startsWith(".")) {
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
          if (!child.endsWith("lost+found") && isDirectory(child)) {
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
      if (!(e instanceof NoSuchFileException)
          || ((path.endsWith(VERSION_DIRECTORY) || path.endsWith(OURS)) && isDanglingLink(path))) {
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
}
