package io.quorate.server.storage;

import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Durable storage of a server: hard state, log and snapshots.
 *
 * <p>All methods block. The log thread calls them, except {@link #createSnapshot}, {@link
 * #openSnapshot} and {@link #verifySnapshots}, which the snapshot thread calls at the same time. A
 * method that fails throws {@link StorageException}. After that, only {@link #close} may be called.
 */
public interface Storage extends AutoCloseable {

  /** Recovers and trusts all snapshots. */
  default Recovered recover() {
    return recover(Long.MAX_VALUE);
  }

  /**
   * Reads and verifies the stored data. This is the first call, and it is called once. On return,
   * everything that it reports is durable.
   *
   * @param trustedZxid snapshots after this zxid are deleted. This rebuilds a wrong state.
   * @throws StorageException if neither a trusted snapshot nor the beginning of the log is left. In
   *     this case nothing is deleted, and the message says what to do.
   */
  Recovered recover(long trustedZxid);

  /** Saves the hard state durably in both slots of the superblock. */
  void saveHardState(HardState hardState);

  /** Appends entries that follow the last one. They are durable after {@link #sync}. */
  void append(List<LogEntry> entries);

  /** Makes all appended entries durable. */
  void sync();

  /**
   * Makes the identifiers of the synced entries durable. Otherwise the next {@link #sync} does it;
   * call this when no more entries come.
   */
  void settle();

  /** Removes all entries after {@code afterZxid} durably. */
  void truncateAfter(long afterZxid, long afterHash);

  /**
   * Replaces damaged entries durably by intact ones with the same zxid and hash. Ignores entries
   * that the log no longer has.
   */
  void repair(List<LogEntry> entries);

  /**
   * Reads and verifies the entries that follow {@code afterZxid}: at least one, and no more than
   * {@code maxBytes} otherwise. Returns fewer at the end of a segment, and none if the log does not
   * have that position.
   */
  List<LogEntry> read(long afterZxid, int maxBytes);

  /** Reads a piece of a snapshot's file; null if there is no intact snapshot of that zxid. */
  @Nullable Piece readSnapshotPiece(long snapshotZxid, long offset, int maxBytes);

  /**
   * Begins to receive a history from the leader: a snapshot, then the log after it. Deletes an
   * unfinished earlier one.
   */
  void stageBegin();

  /** Appends a piece to the file of the received snapshot. */
  void stagePiece(long offset, byte[] bytes);

  /** Verifies the received snapshot and begins the log after it; null if it is damaged. */
  @Nullable SnapshotMeta stageSeal();

  /** Deletes the received history, if there is one. */
  void stageDrop();

  /** Appends to the log of the received history. */
  void stageAppend(List<LogEntry> entries);

  /** Replaces the current history by the received one, in one durable step. */
  Recovered stageSwitch();

  /**
   * Adds the received snapshot durably to the current history, and opens that history again. The
   * current log must contain the last entry of the snapshot.
   */
  Recovered stageAdopt();

  /**
   * Deletes old snapshots, and log segments that no remaining snapshot needs.
   *
   * @param pinned zxids of more snapshots to keep, with the log after them; may contain unknown
   *     ones
   * @return the zxid after which the log now begins
   */
  long retain(List<Long> pinned);

  /** Free disk space in bytes; {@link Long#MAX_VALUE} if not known. */
  long usableBytes();

  /**
   * Verifies the snapshots that recovery did not read. {@link #retain} counts only verified ones.
   */
  void verifySnapshots();

  /** Begins to write a snapshot; null if {@link #stageSwitch} has just replaced its history. */
  @Nullable SnapshotSink createSnapshot(SnapshotMeta meta);

  /** Opens an intact snapshot; null if {@link #stageSwitch} has replaced its history. */
  @Nullable SnapshotSource openSnapshot(long zxid);

  @Override
  void close();

  /**
   * Part of a stored snapshot file.
   *
   * @param checksum of the whole file
   */
  record Piece(byte[] bytes, long totalLength, int checksum) {}

  /** Writes a snapshot, which counts only after {@link #commit}. */
  interface SnapshotSink {
    /** Adds one block of at most 1 MiB. */
    void write(ByteBuffer block);

    /**
     * Makes the snapshot durable and verifies it. Returns false if its history was replaced in the
     * meantime. The snapshot is deleted then.
     */
    boolean commit();

    /** Deletes the unfinished snapshot. */
    void abort();
  }

  /** Reads a snapshot. */
  interface SnapshotSource extends AutoCloseable {
    /** Reads and verifies the next block, which is valid until the next call; null at the end. */
    @Nullable ByteBuffer next();

    @Override
    void close();
  }
}
