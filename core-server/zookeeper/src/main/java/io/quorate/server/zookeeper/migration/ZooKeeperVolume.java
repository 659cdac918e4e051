package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.base.Progress;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The directories of the ZooKeeper server that a server replaces.
 *
 * @param log ZooKeeper's {@code dataLogDir}; null if it has none
 */
public record ZooKeeperVolume(Path data, @Nullable Path log) {
  private static final String FENCE_TEXT =
      """
      Quorate has taken over the data in this directory.
      This file keeps ZooKeeper from starting with its outdated copy.
      See docs/operations/migrate-from-zookeeper.md before you delete it.
      """;

  private Path logDirectory() {
    return log == null ? data : log;
  }

  /** Returns whether ZooKeeper has left a snapshot or a log. */
  public boolean hasData() throws IOException {
    return ZooKeeperData.isIn(data) || ZooKeeperData.isIn(logDirectory());
  }

  /** Returns whether there is a log. It may be on a volume that is not mounted. */
  public boolean hasLog() throws IOException {
    return Files.isDirectory(logDirectory())
        && !ZooKeeperFiles.find(logDirectory(), logDirectory()).logs().isEmpty();
  }

  /** Returns the directory with the snapshots. */
  public Path snapshots() {
    return ZooKeeperFiles.versionDirectory(data);
  }

  /**
   * Reads all data of a server that is to be replaced.
   *
   * @throws ImportException if the data is incomplete or damaged
   */
  public ZooKeeperData read() throws IOException {
    if (!hasLog()) {
      throw new ImportException(
          "%s contains a snapshot of ZooKeeper, but %s has no log, so the newest writes may be missing. Mount the volume with the log"
              .formatted(data, logDirectory()));
    }
    return ZooKeeperData.read(data, logDirectory(), false, Progress.NONE);
  }

  // --- the fence ---------------------------------------------------------------------------------

  /** Returns the file that {@link #fence} writes. */
  public Path fenceFile() {
    return logDirectory().resolve(ZooKeeperFiles.VERSION_DIRECTORY).resolve(ZooKeeperFiles.FENCE);
  }

  public boolean isFenced() {
    return Files.exists(fenceFile());
  }

  /** Fails unless {@link #fence} can write its file. */
  public void requireWritable() throws ImportRequiredException {
    Path directory = fenceFile().resolveSibling("");
    if (Files.exists(directory) && !Files.isWritable(directory)) {
      throw new ImportRequiredException(
          "This process may not write %s, so it could not keep ZooKeeper from starting again. Run it as the owner of that directory."
              .formatted(directory));
    }
  }

  /**
   * Durably keeps ZooKeeper from starting. It reads the fence as its newest log, and refuses a log
   * with a wrong header. Moving the data away instead would let it start empty.
   */
  public void fence() throws IOException {
    Path directory = Files.createDirectories(fenceFile().resolveSibling(""));
    // ZooKeeper deletes a log that is shorter than a header.
    Path draft = directory.resolve("fence.tmp");
    Files.writeString(draft, FENCE_TEXT, UTF_8, CREATE, TRUNCATE_EXISTING, SYNC);
    Files.move(draft, fenceFile(), ATOMIC_MOVE);
    RealDisk.syncNames(directory);
  }

  // --- quorate import ----------------------------------------------------------------------------

  /**
   * Reads the data, and creates a data directory from it.
   *
   * @param target null to only read
   * @return the zxid of ZooKeeper's newest transaction
   */
  public long importInto(
      @Nullable Path target, boolean acceptsGaps, Consumer<String> remarks, Progress progress)
      throws IOException {
    if (target != null) {
      NewEnsemble.requireEmpty(target);
    }
    ZooKeeperData read = ZooKeeperData.read(data, log, acceptsGaps, progress);
    if (target != null && read.currentEpoch() != 0 && !acceptsGaps) {
      throw new ImportException(
          data
              + " belongs to one server of an ensemble, and another one may have newer writes. Run"
              + " \"quorate server --zoo-cfg\" with the files of each server, so that they compare"
              + " their data. Or accept the loss with --accept-gaps");
    }
    read.remarks().forEach(remarks);
    var unused = progress.begin("Converting the znodes", "znodes");
    StateImport.Result imported = StateImport.of(read, System.currentTimeMillis());
    imported.remarks().forEach(remarks);
    if (target != null) {
      NewEnsemble.write(imported.state(), false, target, progress);
      remarks.accept("new fencing tokens are greater than " + imported.state().appliedZxid());
    }
    return read.lastZxid();
  }
}
