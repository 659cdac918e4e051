package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names in a data directory, and operations for all its files. */
final class Layout {
  static final String ROOT = "";
  static final String SUPERBLOCK = "superblock";
  static final String IDENTITY = "identity";
  static final String TEMPORARY = ".tmp";

  /** Exists until an import is complete. */
  static final String IMPORTING = "importing";

  /** Exists after the data was handed back to ZooKeeper. It contains a text for the operator. */
  static final String RETIRED = "retired";

  static final String ORPHANED = ".orphaned";
  private static final Pattern HISTORY = Pattern.compile("history-([1-9][0-9]{0,17})");
  private static final Pattern CUT = Pattern.compile("cut-([1-9][0-9]{0,17})");
  private static final Pattern SEGMENT = Pattern.compile("log-([0-7][0-9a-f]{15})\\.seg");
  private static final Pattern SNAPSHOT = Pattern.compile("snap-([0-7][0-9a-f]{15})\\.snap");

  private static final Pattern UNFINISHED =
      Pattern.compile("(superblock|identity|incoming|(cut|log|snap)-.*)\\.tmp");

  private Layout() {}

  static String history(long historyId) {
    return "history-" + historyId;
  }

  /** The directory for entries that were cut. Newer ones have higher numbers. */
  static String cut(long number) {
    return "cut-" + number;
  }

  /** The name contains the zxid before the first entry. */
  static String segment(long predecessorZxid) {
    return String.format(Locale.ROOT, "log-%016x.seg", predecessorZxid);
  }

  static String snapshot(long zxid) {
    return String.format(Locale.ROOT, "snap-%016x.snap", zxid);
  }

  /** Whether a name belongs to the data of a server. The directory may have other files as well. */
  static boolean isState(String name) {
    return name.equals(SUPERBLOCK) || name.equals(IDENTITY) || historyIdOf(name) >= 0;
  }

  /** Whether a name belongs to an unfinished file, or directory, that the server has created. */
  static boolean isUnfinished(String name) {
    return UNFINISHED.matcher(name).matches();
  }

  /** The id in the name of a history; -1 if it is another name. */
  static long historyIdOf(String name) {
    return numberIn(name, HISTORY, 10);
  }

  static boolean isSegment(String name) {
    return SEGMENT.matcher(name).matches();
  }

  static boolean isSnapshot(String name) {
    return SNAPSHOT.matcher(name).matches();
  }

  /** The numbers of the directories for cut entries, oldest first. */
  static List<Long> cuts(Disk disk) throws IOException {
    return numbers(disk, ROOT, CUT, 10);
  }

  /** The positions before the segments, oldest first. */
  static List<Long> segments(Disk disk, String directory) throws IOException {
    return numbers(disk, directory, SEGMENT, 16);
  }

  /** The zxids of the snapshots, oldest first. */
  static List<Long> snapshots(Disk disk, String directory) throws IOException {
    return numbers(disk, directory, SNAPSHOT, 16);
  }

  private static List<Long> numbers(Disk disk, String directory, Pattern form, int radix)
      throws IOException {
    return disk.list(directory).stream()
        .map(name -> numberIn(name, form, radix))
        .filter(number -> number >= 0)
        .sorted()
        .toList();
  }

  /** The number in a name; -1 if it has another form. */
  private static long numberIn(String name, Pattern form, int radix) {
    Matcher matcher = form.matcher(name);
    return matcher.matches() ? Long.parseLong(name, matcher.start(1), matcher.end(1), radix) : -1;
  }

  /** Writes the content of a file. */
  interface Content {
    void writeTo(Disk.File file) throws IOException;
  }

  /** Creates or replaces a file atomically and durably. */
  static void write(Disk disk, String directory, String name, Content content) throws IOException {
    String path = path(directory, name);
    try (Disk.File file = disk.create(path + TEMPORARY)) {
      content.writeTo(file);
      file.sync();
    }
    disk.rename(path + TEMPORARY, path);
    disk.syncDirectory(directory);
  }

  /** Deletes a file, or a directory with its files, durably. */
  static void delete(Disk disk, String parent, String name) throws IOException {
    String path = path(parent, name);
    for (String file : disk.list(path)) {
      disk.delete(path(path, file));
    }
    disk.delete(path);
    disk.syncDirectory(parent);
  }

  static String path(String directory, String name) {
    return directory.isEmpty() ? name : directory + "/" + name;
  }

  /** Reads until {@code into} is full or the file ends, and flips {@code into}. */
  static void readFully(Disk.File file, long offset, ByteBuffer into) throws IOException {
    long at = offset;
    while (into.hasRemaining()) {
      int count = file.read(at, into);
      if (count <= 0) {
        break;
      }
      at += count;
    }
    into.flip();
  }
}
