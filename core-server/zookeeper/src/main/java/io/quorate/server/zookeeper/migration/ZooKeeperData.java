package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Progress;
import io.quorate.server.zookeeper.migration.ZooKeeperFiles.Numbered;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data that a ZooKeeper server would have after a start: the newest undamaged snapshot and the
 * later transactions of the log. ZooKeeper ignores missing transactions and only logs a wrong
 * digest. This class refuses both.
 *
 * <p>It can also {@linkplain #catchUp follow} the log of a running server.
 */
public final class ZooKeeperData {
  private final Path directory;
  private final Path logDirectory;
  private final boolean acceptsGaps;
  private final Progress progress;
  private final List<String> remarks = new ArrayList<>();
  private SourceTree tree = SourceTree.initial();
  private long lastZxid = Zxid.NONE;
  private long acceptedEpoch;
  private long currentEpoch;
  private int transactions;

  /** The digest that {@link #tree} must have; null if the files contain none. */
  private @Nullable SourceDigest digest;

  /** The snapshot can contain changes up to this transaction. */
  private long snapshotEndZxid = Zxid.NONE;

  /** The last record that was read; null before the first. */
  private @Nullable Place place;

  private record Place(Path file, long offset, long zxid) {}

  private ZooKeeperData(Path directory, Path logDirectory, boolean acceptsGaps, Progress progress) {
    this.progress = progress;
    this.directory = directory;
    this.logDirectory = logDirectory;
    this.acceptsGaps = acceptsGaps;
  }

  /** Returns whether a directory exists and contains data of ZooKeeper. */
  public static boolean isIn(Path directory) throws IOException {
    return Files.isDirectory(directory) && !ZooKeeperFiles.find(directory, directory).isEmpty();
  }

  /**
   * Reads all data into memory.
   *
   * @param dataDirectory ZooKeeper's dataDir, or the directory {@code version-2} in it
   * @param logDirectory ZooKeeper's dataLogDir; null if it has none
   * @param acceptsGaps whether to continue if transactions are missing or the digest differs
   * @throws ImportException if the data is missing or damaged
   */
  public static ZooKeeperData read(
      Path dataDirectory, @Nullable Path logDirectory, boolean acceptsGaps, Progress progress)
      throws IOException {
    ZooKeeperData data =
        new ZooKeeperData(
            dataDirectory,
            logDirectory == null ? dataDirectory : logDirectory,
            acceptsGaps,
            progress);
    ZooKeeperFiles files = data.files();
    if (files.isEmpty()) {
      throw new ImportException(
          dataDirectory
              + ": expected snapshots (snapshot.*) or a log (log.*) of ZooKeeper, found none");
    }
    if (files.logs().isEmpty() && logDirectory == null) {
      throw new ImportException(
          dataDirectory
              + ": expected a log (log.*) beside the snapshots, found none. If dataLogDir is set in"
              + " zoo.cfg, add --zookeeper-log with its value. If there is no log, use"
              + " --zookeeper-log with this directory");
    }
    data.readNewestSnapshot(files.snapshots());
    for (Numbered log : data.unreadLogs(files)) {
      int before = data.transactions;
      var unused = data.readLog(log.file(), false, List.of());
      data.remarks.add(
          "read %s: %d transactions, up to %s"
              .formatted(log.file(), data.transactions - before, Zxid.format(data.lastZxid)));
    }
    data.verify();
    return data;
  }

  /**
   * Applies the transactions that ZooKeeper has logged since.
   *
   * @param hasStopped whether ZooKeeper no longer writes. Then the result is verified as well
   * @return false if this object is useless, because the leader has replaced a part of the history
   * @throws ImportException if the data is damaged. This object is useless then, too
   */
  public boolean catchUp(boolean hasStopped) throws IOException {
    ZooKeeperFiles files = files();
    List<Numbered> logs = unreadLogs(files);
    if (place != null && (logs.isEmpty() || !logs.get(0).file().equals(place.file()))) {
      return false;
    }
    for (int i = 0; i < logs.size(); i++) {
      boolean grows = !hasStopped && i == logs.size() - 1;
      if (!readLog(logs.get(i).file(), grows, files.snapshots())) {
        return false;
      }
    }
    if (hasStopped) {
      if (skipsSnapshot(files.snapshots(), Long.MAX_VALUE)) {
        return false;
      }
      remarks.clear();
      verify();
    }
    return true;
  }

  private ZooKeeperFiles files() throws IOException {
    return ZooKeeperFiles.find(directory, logDirectory);
  }

  private void verify() throws IOException {
    checkLogCoversSnapshot();
    progress.begin("Verifying the digest of the znodes");
    checkDigest();
    acceptedEpoch = ZooKeeperFiles.epoch(directory, ZooKeeperFiles.ACCEPTED_EPOCH);
    currentEpoch = ZooKeeperFiles.epoch(directory, ZooKeeperFiles.CURRENT_EPOCH);
  }

  /** Returns the epoch of the last leader that has synchronized this server; 0 if standalone. */
  public long currentEpoch() {
    return currentEpoch;
  }

  SourceTree tree() {
    return tree;
  }

  /** Returns the zxid of the newest transaction. */
  public long lastZxid() {
    return lastZxid;
  }

  /**
   * Returns the highest zxid that a client can have seen. An election raises it without a write.
   */
  long highestZxid() {
    return Math.max(lastZxid, Zxid.of(acceptedEpoch, 0));
  }

  /** Returns which files were read or skipped, one line each. */
  public List<String> remarks() {
    return List.copyOf(remarks);
  }

  private void readNewestSnapshot(List<Numbered> snapshots) throws IOException {
    List<String> damaged = new ArrayList<>();
    for (Numbered snapshot : snapshots) {
      progress.begin("Reading " + snapshot.file());
      try {
        SnapshotFileReader.Content content = SnapshotFileReader.read(snapshot.file());
        tree = content.tree();
        lastZxid = snapshot.zxid();
        SourceDigest stated = content.digest();
        // An older digest is out of date, and the zxid 0 marks an empty one.
        if (stated != null && stated.zxid() >= lastZxid && stated.zxid() != Zxid.NONE) {
          digest = stated;
          snapshotEndZxid = stated.zxid();
        }
        remarks.add(
            "read %s: %d znodes, %d sessions, as of %s"
                .formatted(
                    snapshot.file(),
                    tree.znodes().size(),
                    tree.sessions().size(),
                    Zxid.format(lastZxid)));
        return;
      } catch (DamageException e) {
        damaged.add(snapshot.file() + " " + e.getMessage());
        remarks.add("skipped a damaged snapshot: " + snapshot.file() + " " + e.getMessage());
      }
    }
    if (!damaged.isEmpty()) {
      throw new ImportException("all snapshots are damaged: " + String.join("; ", damaged));
    }
  }

  private List<Numbered> unreadLogs(ZooKeeperFiles files) {
    List<Numbered> logs = files.logs();
    long from = place == null ? lastZxid + 1 : place.zxid();
    int first = 0;
    for (int i = 0; i < logs.size(); i++) {
      first = logs.get(i).zxid() <= from ? i : first;
    }
    return logs.subList(first, logs.size());
  }

  /** A follower that gets a snapshot from its leader does not log the transactions in it. */
  private boolean skipsSnapshot(List<Numbered> snapshots, long nextZxid) {
    return snapshots.stream().anyMatch(one -> one.zxid() > lastZxid && one.zxid() < nextZxid);
  }

  /** Returns false if the last record has been cut off, or one of the snapshots must be read. */
  private boolean readLog(Path file, boolean grows, List<Numbered> snapshots) throws IOException {
    Transactions applied = new Transactions(tree);
    progress.begin("Reading " + file);
    try (LogFileReader reader = new LogFileReader(file, grows)) {
      if (place != null && place.file().equals(file)) {
        reader.skipTo(place.offset());
        byte[] again = reader.next();
        if (again == null || Transactions.zxid(again) != place.zxid()) {
          return false;
        }
      }
      long offset = reader.offset();
      for (byte[] record = reader.next(); record != null; record = reader.next()) {
        long zxid = Transactions.zxid(record);
        if (zxid > lastZxid) {
          if (skipsSnapshot(snapshots, zxid)) {
            return false;
          }
          checkFollows(file, zxid);
          digest = applied.apply(record, digest);
          lastZxid = zxid;
          transactions++;
        }
        place = new Place(file, offset, zxid);
        offset = reader.offset();
      }
      if (reader.tornTail() != null && !grows) {
        remarks.add(file + " " + reader.tornTail());
      }
      return true;
    } catch (DamageException e) {
      throw new ImportException(
          file
              + " "
              + e.getMessage()
              + ". The last undamaged transaction is "
              + Zxid.format(lastZxid)
              + ". Use the data directory of another server of that ensemble",
          e);
    }
  }

  /** Transactions are numbered without gaps, from 1 in each epoch. */
  private void checkFollows(Path file, long zxid) {
    boolean next = zxid == lastZxid + 1;
    boolean nextEpoch = Zxid.epoch(zxid) > Zxid.epoch(lastZxid) && Zxid.counter(zxid) == 1;
    if (next || (nextEpoch && lastZxid != Zxid.NONE) || zxid == Zxid.of(1, 1)) {
      return;
    }
    gap(
        "%s: expected the transaction after %s, found %s"
            .formatted(file, Zxid.format(lastZxid), Zxid.format(zxid)),
        "The transactions in between are in no file of " + directory);
  }

  private void checkLogCoversSnapshot() {
    if (lastZxid < snapshotEndZxid) {
      gap(
          "%s: expected a log up to %s, found its end at %s"
              .formatted(directory, Zxid.format(snapshotEndZxid), Zxid.format(lastZxid)),
          "The snapshot can contain parts of the missing transactions");
      lastZxid = snapshotEndZxid;
    }
  }

  /** Only the final tree is compared, because a fuzzy snapshot matches no earlier digest. */
  private void checkDigest() {
    if (digest == null) {
      remarks.add("did not verify the znodes, because the newest transaction has no digest");
    } else if (digest.matches(tree)) {
      remarks.add("verified the znodes with ZooKeeper's digest of " + Zxid.format(digest.zxid()));
    } else {
      gap(
          "%s: expected znodes with ZooKeeper's digest 0x%x after %s, found 0x%x"
              .formatted(
                  directory,
                  digest.value(),
                  Zxid.format(digest.zxid()),
                  SourceDigest.compute(tree, UTF_8)),
          "This server has missed a change, or has applied it differently than the leader");
    }
  }

  private void gap(String problem, String meaning) {
    if (!acceptsGaps) {
      throw new ImportException(
          "%s. %s. Use the data directory of another server, or accept the loss with --accept-gaps"
              .formatted(problem, meaning));
    }
    remarks.add("continued after a gap: " + problem);
  }
}
