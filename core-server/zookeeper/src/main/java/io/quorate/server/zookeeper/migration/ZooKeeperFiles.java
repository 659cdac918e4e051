package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The snapshots and log files of one server.
 *
 * @param snapshots newest first, with the zxid of their state
 * @param logs oldest first, with the zxid of their first record
 */
record ZooKeeperFiles(List<Numbered> snapshots, List<Numbered> logs) {
  /** See {@link ZooKeeperVolume#fence}. */
  static final String FENCE = "log.7fffffffffffffff";

  static final String ACCEPTED_EPOCH = "acceptedEpoch";
  static final String CURRENT_EPOCH = "currentEpoch";
  static final String VERSION_DIRECTORY = "version-2";
  private static final String SNAPSHOT = "snapshot.";
  private static final String LOG = "log.";

  /** A file with the zxid in its name. */
  record Numbered(long zxid, Path file) {}

  /**
   * Finds the files in the directory {@code version-2} of each directory, or in the directory
   * itself.
   *
   * @param logDirectory ZooKeeper's dataLogDir, or the same as {@code dataDirectory}
   */
  static ZooKeeperFiles find(Path dataDirectory, Path logDirectory) throws IOException {
    List<Numbered> snapshots = numbered(dataDirectory, SNAPSHOT);
    Collections.reverse(snapshots);
    return new ZooKeeperFiles(snapshots, numbered(logDirectory, LOG));
  }

  /** Returns the epoch in the file with that name; 0 for a standalone server. */
  static long epoch(Path dataDirectory, String name) throws IOException {
    Path file = versionDirectory(dataDirectory).resolve(name);
    String text = Files.exists(file) ? Files.readString(file, ISO_8859_1).strip() : "0";
    if (!text.matches("[0-9]{1,9}")) {
      throw new ImportException(file + ": expected the number of an epoch, found \"" + text + "\"");
    }
    return Long.parseLong(text);
  }

  boolean isEmpty() {
    return snapshots.isEmpty() && logs.isEmpty();
  }

  private static List<Numbered> numbered(Path directory, String prefix) throws IOException {
    TreeMap<Long, Numbered> found = new TreeMap<>();
    try (Stream<Path> files = Files.list(versionDirectory(directory))) {
      for (Path file : files.toList()) {
        String name = String.valueOf(file.getFileName());
        String zxid = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        if (zxid.matches("[0-9a-f]{1,16}(\\.(gz|snappy))?") && !name.equals(FENCE)) {
          long number = Long.parseUnsignedLong(zxid.replaceFirst("\\..*", ""), 16);
          found.put(number, new Numbered(number, file));
        }
      }
    }
    return new ArrayList<>(found.values());
  }

  static Path versionDirectory(Path directory) {
    Path below = directory.resolve(VERSION_DIRECTORY);
    return Files.isDirectory(below) ? below : directory;
  }
}
