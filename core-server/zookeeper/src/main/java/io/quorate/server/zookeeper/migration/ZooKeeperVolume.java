package io.quorate.server.zookeeper.migration;

import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.base.Progress;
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
  Path logDirectory() {
    return log == null ? data : log;
  }

  /** Returns whether there is a log or a snapshot. It ignores directories that it cannot read. */
  public boolean hasReadableData() throws IOException {
    return DataSearch.of(data, logDirectory()).hasData();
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
          "%s contains a snapshot of ZooKeeper, but %s has no log, so the newest writes may be missing. Mount the volume with the log. If ZooKeeper runs but is idle, connect any client once"
              .formatted(data, logDirectory()));
    }
    return ZooKeeperData.read(data, logDirectory(), false, Progress.NONE);
  }

  /** Returns the directories for writing. */
  public ZooKeeperDirectories directories() {
    return new ZooKeeperDirectories(data, logDirectory());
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
    progress.begin("Converting the znodes");
    StateImport.Result imported = StateImport.of(read, System.currentTimeMillis());
    imported.remarks().forEach(remarks);
    if (target != null) {
      NewEnsemble.write(imported.state(), false, target, progress);
      remarks.accept("new fencing tokens are greater than " + imported.state().appliedZxid());
    }
    return read.lastZxid();
  }
}
