package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.quorate.data.Zxid;
import io.quorate.server.storage.file.RealDisk;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Replaces the files of a ZooKeeper server. The fence keeps ZooKeeper from starting until the last
 * step, which is one rename. See ADR 0051.
 */
final class HandBackFiles {
  private static final String VERSION_DIRECTORY = "version-2";
  private static final String FENCE = logName(Long.MAX_VALUE);
  private static final String FENCE_TEXT =
      "Quorate wrote this file so that ZooKeeper does not start with outdated data.\n";
  private static final String ASIDE = "before-hand-back-";
  private static final String TEMPORARY = "hand-back.tmp";

  private static final int LOG_MAGIC = 0x5A4B_4C47; // "ZKLG"
  private static final int LOG_VERSION = 2;
  private static final int LOG_HEADER_BYTES = 16;

  private final Path snapshots;
  private final Path logs;

  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  HandBackFiles(Path dataDir, Path logDir) {
    snapshots = dataDir.toAbsolutePath().resolve(VERSION_DIRECTORY);
    logs = logDir.toAbsolutePath().resolve(VERSION_DIRECTORY);
  }

  private static String logName(long zxid) {
    return "log." + Long.toHexString(zxid);
  }

  boolean isFenced() {
    return Files.exists(logs.resolve(FENCE));
  }

  boolean hasData() throws IOException {
    return ZooKeeperData.isIn(snapshots) || ZooKeeperData.isIn(logs);
  }

  /**
   * Makes sure that neither ZooKeeper nor Quorate can start.
   *
   * @param retired the file that stops Quorate
   * @param zxid of the snapshot that will follow
   */
  void stopBoth(Path retired, long zxid) throws IOException {
    createDirectory(logs);
    createDirectory(snapshots);
    if (!isFenced()) {
      write(logs.resolve(FENCE), FENCE_TEXT);
    }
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
    write(snapshots.resolve("currentEpoch"), Long.toString(epoch));
    write(snapshots.resolve("acceptedEpoch"), Long.toString(Math.max(epoch, acceptedEpoch)));
    // ZooKeeper reads the log from the last file that begins at or before its snapshot. So this
    // empty file hides the fence, but not from a process that has already loaded an old snapshot.
    byte[] header = new byte[LOG_HEADER_BYTES];
    ByteBuffer.wrap(header).putInt(LOG_MAGIC).putInt(LOG_VERSION);
    write(logs.resolve(logName(zxid)), out -> out.write(header));
    Files.move(logs.resolve(FENCE), loweredFence(zxid), ATOMIC_MOVE);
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
