package io.quorate.server.zookeeper.migration;

import static io.quorate.server.zookeeper.migration.ZooKeeperFiles.FENCE;
import static io.quorate.server.zookeeper.migration.ZooKeeperFiles.VERSION_DIRECTORY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.quorate.data.internal.Zxid;
import io.quorate.server.storage.file.RealDisk;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes into the directories of a ZooKeeper server: the fence, and the files of a hand-back. The
 * fence keeps ZooKeeper from starting until the last step, which is one rename. See ADR 0051.
 */
public final class ZooKeeperDirectories {
  /** ZooKeeper would delete a log that is shorter than a header. */
  private static final String FENCE_TEXT =
      """
      Quorate wrote this file so that ZooKeeper does not start with outdated data.
      See docs/operations/migrate-from-zookeeper.md before you delete it.
      """;

  private static final Pattern NEWEST_LOG =
      Pattern.compile("Newest log: ([0-9a-f]{1,16}) ([0-9a-f]{1,8})\n");
  private static final String IMPORTED = "The import is complete.\n";
  private static final String ASIDE = "before-hand-back-";
  private static final String TEMPORARY = "quorate.tmp";

  private final Path snapshots;
  private final Path logs;

  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  ZooKeeperDirectories(Path dataDir, Path logDir) {
    snapshots = dataDir.toAbsolutePath().resolve(VERSION_DIRECTORY);
    logs = logDir.toAbsolutePath().resolve(VERSION_DIRECTORY);
  }

  private static String logName(long zxid) {
    return "log." + Long.toHexString(zxid);
  }

  public Path fenceFile() {
    return logs.resolve(FENCE);
  }

  public boolean isFenced() {
    return Files.exists(fenceFile());
  }

  /**
   * Durably keeps ZooKeeper from starting. It reads the fence as its newest log, and refuses a log
   * with a wrong header. Moving the data away instead would let it start empty.
   */
  public void fence() throws IOException {
    createDirectory(logs);
    if (!isFenced()) {
      writeFence("");
    }
  }

  private void writeFence(String note) throws IOException {
    ZooKeeperFiles.Numbered newest = newestLog();
    String end =
        "Newest log: %x %x\n"
            .formatted(newest == null ? 0 : newest.zxid(), newest == null ? 0 : checksum(newest));
    write(fenceFile(), FENCE_TEXT + end + note);
  }

  boolean isWritable() {
    return !Files.exists(logs) || Files.isWritable(logs);
  }

  /** Fails unless {@link #fence} can write its file. */
  public void requireWritable() throws ImportRequiredException {
    if (!isWritable()) {
      throw new ImportRequiredException(
          "This process may not write %s, so it could not keep ZooKeeper from starting again. Run it as the owner of that directory."
              .formatted(logs));
    }
  }

  /** Returns a number that changes whenever a log is written. It reads no file. */
  public long lastModified() throws IOException {
    return Files.isDirectory(logs)
        ? ZooKeeperFiles.find(logs, logs).logs().stream()
            .mapToLong(log -> log.file().toFile().lastModified())
            .sum()
        : 0;
  }

  private String fenceText() throws IOException {
    return isFenced() ? Files.readString(fenceFile(), ISO_8859_1) : "";
  }

  /**
   * Whether the log has grown since the fence was written. A running server ignores the fence.
   * Copied and deleted files do not count.
   */
  public boolean hasWrittenSinceFence() throws IOException {
    Matcher end = NEWEST_LOG.matcher(fenceText());
    ZooKeeperFiles.Numbered newest = end.find() ? newestLog() : null;
    if (newest == null) {
      return false;
    }
    long zxid = Long.parseUnsignedLong(end.group(1), 16);
    return newest.zxid() > zxid
        || (newest.zxid() == zxid && checksum(newest) != Long.parseLong(end.group(2), 16));
  }

  private ZooKeeperFiles.@Nullable Numbered newestLog() throws IOException {
    List<ZooKeeperFiles.Numbered> all = ZooKeeperFiles.find(logs, logs).logs();
    return all.isEmpty() ? null : all.get(all.size() - 1);
  }

  private static long checksum(ZooKeeperFiles.Numbered log) throws IOException {
    try (CheckedInputStream in =
        new CheckedInputStream(Files.newInputStream(log.file()), new CRC32C())) {
      in.transferTo(OutputStream.nullOutputStream());
      return in.getChecksum().getValue();
    }
  }

  public boolean isImported() throws IOException {
    return fenceText().contains(IMPORTED);
  }

  /** Notes in the fence that Quorate may have newer data from now on. */
  public void markImported() throws IOException {
    if (isFenced() && !isImported()) {
      write(fenceFile(), fenceText() + IMPORTED);
    }
  }

  /**
   * Returns the file that names the {@code data.dir} of this host, unless that is the default. It
   * is outside {@code version-2}, which operators delete.
   */
  public Path noteFile() {
    return snapshots.resolveSibling(DataSearch.NOTE);
  }

  /** Returns the directory in {@link #noteFile}; null if there is no such file. */
  @Nullable Path notedDataDir() throws IOException {
    return Files.exists(noteFile())
        ? noteFile().resolveSibling(Files.readString(noteFile()).strip()).normalize()
        : null;
  }

  /** Durably sets {@link #notedDataDir}. */
  void note(@Nullable Path dataDir) throws IOException {
    if (Objects.equals(notedDataDir(), dataDir)) {
      return;
    }
    if (dataDir == null) {
      Files.delete(noteFile());
      RealDisk.syncNames(parentOf(noteFile()));
    } else {
      // The chart uses this place on a volume of Bitnami, which can get another mount point.
      String beside = "../" + DataSearch.OURS;
      boolean isBeside = noteFile().resolveSibling(beside).normalize().equals(dataDir);
      write(noteFile(), (isBeside ? beside : dataDir) + "\n");
    }
  }

  public boolean hasData() throws IOException {
    return ZooKeeperData.isIn(snapshots) || ZooKeeperData.isIn(logs);
  }

  /**
   * Makes sure that neither ZooKeeper nor Quorate can start.
   *
   * @param retired the file that stops Quorate
   * @param zxid of the snapshot that will follow
   */
  void stopBoth(Path retired, long zxid) throws IOException {
    fence();
    createDirectory(snapshots);
    write(
        retired,
        """
        quorate hand-back has handed this data to ZooKeeper in %s.

        Undo this only if ZooKeeper has never started on this host since. Otherwise writes are lost.
        1. Rename %s to %s, unless that exists already.
        2. Delete this file.
        """
            .formatted(snapshots, loweredFence(zxid), FENCE));
  }

  private Path loweredFence(long zxid) {
    return logs.resolve(logName(zxid - 1));
  }

  /** Moves the old files aside, writes the new ones, and lets ZooKeeper start. */
  void replace(StateExport state, long zxid, long acceptedEpoch) throws IOException {
    moveAside(snapshots);
    moveAside(logs);
    long epoch = Zxid.epoch(zxid);
    write(snapshots.resolve("snapshot." + Long.toHexString(zxid)), state::writeTo);
    write(snapshots.resolve(ZooKeeperFiles.CURRENT_EPOCH), Long.toString(epoch));
    write(
        snapshots.resolve(ZooKeeperFiles.ACCEPTED_EPOCH),
        Long.toString(Math.max(epoch, acceptedEpoch)));
    // ZooKeeper reads the log from the last file that begins at or before its snapshot. So this
    // empty file hides the fence, but not from a process that has already loaded an old snapshot.
    byte[] header = new byte[LogFileReader.HEADER_BYTES];
    ByteBuffer.wrap(header).putInt(LogFileReader.MAGIC).putInt(LogFileReader.VERSION);
    write(logs.resolve(logName(zxid)), out -> out.write(header));
    writeFence(IMPORTED); // for an operator who raises it again
    Files.move(fenceFile(), loweredFence(zxid), ATOMIC_MOVE);
    RealDisk.syncNames(logs);
  }

  /** Uses a subdirectory, because the directory itself may be a mount point. */
  private static void moveAside(Path directory) throws IOException {
    List<Path> old;
    try (Stream<Path> files = Files.list(directory)) {
      old = files.filter(file -> !Files.isDirectory(file) && !file.endsWith(FENCE)).toList();
    }
    if (old.isEmpty()) {
      return;
    }
    int number = 1;
    while (Files.exists(directory.resolve(ASIDE + number))) {
      number++;
    }
    Path aside = directory.resolve(ASIDE + number);
    createDirectory(aside);
    for (Path file : old) {
      Files.move(file, aside.resolve(directory.relativize(file)), ATOMIC_MOVE);
    }
    RealDisk.syncNames(aside);
    RealDisk.syncNames(directory);
  }

  private static void createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectory(parentOf(directory));
      inheritOwner(Files.createDirectory(directory));
      RealDisk.syncNames(parentOf(directory));
    }
  }

  private static void write(Path file, String text) throws IOException {
    write(file, out -> out.write(text.getBytes(UTF_8)));
  }

  private static void write(Path file, Content content) throws IOException {
    Path temporary = file.resolveSibling(TEMPORARY);
    Files.deleteIfExists(temporary);
    try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
      inheritOwner(temporary);
      content.writeTo(out);
      out.getFD().sync();
    }
    Files.move(temporary, file, ATOMIC_MOVE);
    RealDisk.syncNames(parentOf(file));
  }

  /** ZooKeeper rewrites the snapshot when it starts, which fails if the file belongs to root. */
  private static void inheritOwner(Path created) throws IOException {
    if (Files.getOwner(created).getName().equals("root")) {
      Files.setOwner(created, Files.getOwner(parentOf(created)));
    }
  }

  private static Path parentOf(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }
}
