package io.quorate.server.zookeeper.migration;

import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.base.Progress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The directories of the ZooKeeper server that a server replaces. The server must never start empty
 * beside their data, or with an outdated copy of it.
 *
 * @param log ZooKeeper's {@code dataLogDir}; null if it has none
 */
public record ZooKeeperVolume(Path data, @Nullable Path log) {
  /** In the data directory: the fingerprint of ZooKeeper's log when this server took over. */
  private static final String IMPORTED = "imported-from-zookeeper";

  private Path logDirectory() {
    return log == null ? data : log;
  }

  /**
   * Checks that a server may start, and returns its configuration.
   *
   * @param importsAlone whether a server without peers imports the data by itself
   * @throws ImportRequiredException with the steps that the operator must take
   */
  public ServerConfig prepare(
      ServerConfig config, boolean importsAlone, Consumer<String> info, Consumer<String> warning)
      throws IOException {
    Path target = config.dataDir();
    if (!ZooKeeperData.isIn(data) && !ZooKeeperData.isIn(logDirectory())) {
      return config;
    }
    if (RealDisk.hasHistory(target) && !RealDisk.isBeingImported(target)) {
      requireUnchanged(target);
    } else if (importsAlone && config.ensemble().servers().size() == 1) {
      importAlone(target, info);
    } else if (config.founds()) {
      throw new ImportRequiredException(steps(target, config));
    } else {
      warning.accept(
          data
              + " contains data of ZooKeeper, which this server ignores. The voter with the lowest"
              + " id imports the data and sends it to the others. See its log.");
      RealDisk.open(target).close(); // creates it with the right permissions
      record(target, ZooKeeperData.fingerprint(logDirectory()));
    }
    return config.with("ensemble.founding.needs.import", true);
  }

  private void importAlone(Path target, Consumer<String> info) throws IOException {
    if (ZooKeeperData.fingerprint(logDirectory()).isEmpty()) {
      throw new ImportRequiredException(
          """
          %s contains a snapshot of ZooKeeper, but %s has no log, so the newest writes are missing.
          Mount the volume with the log. To import only the snapshot:
            quorate import --zookeeper-data %1$s --zookeeper-log %1$s --data-dir %3$s\
          """
              .formatted(data, logDirectory(), target));
    }
    info.accept("Importing the data of ZooKeeper from " + data + ". Its files stay unchanged.");
    var unused = importInto(target, false, info, Progress.NONE);
  }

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
    String fingerprint = ZooKeeperData.fingerprint(logDirectory());
    ZooKeeperData read = ZooKeeperData.read(data, log, acceptsGaps, progress);
    read.remarks().forEach(remarks);
    var unused = progress.begin("Converting the znodes", "znodes");
    StateImport.Result imported = StateImport.of(read, System.currentTimeMillis());
    imported.remarks().forEach(remarks);
    if (target != null) {
      NewEnsemble.write(imported.state(), false, target, progress);
      record(target, fingerprint);
      remarks.accept("new fencing tokens are greater than " + imported.state().appliedZxid());
    }
    return read.lastZxid();
  }

  private String place() {
    return logDirectory().toAbsolutePath().normalize().toString();
  }

  private void record(Path target, String fingerprint) throws IOException {
    Files.writeString(target.resolve(IMPORTED), place() + "\n" + fingerprint);
  }

  /** ZooKeeper may have run after the import: during a rehearsal, or after a rollback. */
  private void requireUnchanged(Path target) throws IOException {
    Path file = target.resolve(IMPORTED);
    String[] before = Files.exists(file) ? Files.readString(file).split("\n") : new String[0];
    String now = ZooKeeperData.fingerprint(logDirectory());
    // The import may have read a copy from another server.
    if (before.length != 2 || !before[0].equals(place())) {
      record(target, now);
    } else if (!now.isEmpty() && !now.equals(before[1])) {
      throw new ImportRequiredException(
          """
          ZooKeeper has written to %s after the import, so %s lacks these writes.
          To import again and lose the writes to Quorate, move %2$s away on every server.
          To continue without the writes to ZooKeeper, delete %3$s on every server\
          """
              .formatted(logDirectory(), target, file));
    }
  }

  private String steps(Path target, ServerConfig config) {
    String source =
        "quorate import --zookeeper-data " + data + (log == null ? "" : " --zookeeper-log " + log);
    String compare =
        config.ensemble().servers().size() == 1
            ? "Stop ZooKeeper."
            : """
            Stop all ZooKeeper servers, and run this with the data of each one:
              %s --dry-run
            If another server has a newer transaction, copy its files to this server.\
            """
                .formatted(source);
    return """
    %s contains data of ZooKeeper that is not in %s yet.
    %s Then import the data, only on this server:
      %s --data-dir %s
    To begin without it, or to get the data of the other servers, move %s away.
    See docs/operations/migrate-from-zookeeper.md\
    """
        .formatted(data, target, compare, source, target, data.resolve("version-2"));
  }
}
