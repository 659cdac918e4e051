package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A history that replaces the present one when it is complete: a snapshot, then the entries after
 * it.
 *
 * <p>It remains when the link or the role ends, so that an interrupted transfer can continue. A
 * restart of the process discards it. Storage verifies the snapshot when the whole file is there.
 */
final class Staging {
  private enum State {
    /** There is none. */
    NONE,
    /** Takes the pieces of the file. */
    RECEIVING,
    /** The file is whole, and storage verifies it. */
    SEALING,
    /** Verified: takes the entries that follow. */
    SEALED,
    /** Becomes the history. */
    SWITCHING
  }

  private final NodeState node;
  private State state = State.NONE;

  /** Numbers the stages: completions that name another one belong to a stage that was dropped. */
  private long stage;

  private @Nullable SnapshotFile file;
  private long offset;
  private long storedOffset;
  private long lastZxid;
  private long lastHash;

  Staging(NodeState node) {
    this.node = node;
  }

  boolean isSealed() {
    return state == State.SEALED;
  }

  /** Whether the transfer can continue. */
  boolean isUnderWay() {
    return state == State.RECEIVING || state == State.SEALING || state == State.SEALED;
  }

  long lastZxid() {
    return lastZxid;
  }

  long lastHash() {
    return lastHash;
  }

  boolean isSwitching() {
    return state == State.SWITCHING;
  }

  /** So much of the file has arrived. */
  long offset() {
    return offset;
  }

  /** So much of the file is on the disk. */
  long storedOffset() {
    return storedOffset;
  }

  /** Length of the whole file; 0 as long as it is not known. */
  long length() {
    return file == null ? 0 : file.length();
  }

  /** Describes it to the leader. Drops it if the present history has become newer. */
  StagedSnapshot told() {
    SnapshotFile known = file;
    if (!isUnderWay() || known == null) {
      return StagedSnapshot.NONE;
    }
    if (known.zxid() <= node.log.floorZxid()) {
      drop();
      return StagedSnapshot.NONE;
    }
    return new StagedSnapshot(known, offset, isSealed(), lastZxid, lastHash);
  }

  /** A new one takes the place of whatever there was. */
  void begin(SyncPlan plan) {
    forget();
    state = State.RECEIVING;
    stage = node.nextToken();
    lastZxid = plan.zxid();
    lastHash = plan.hash();
    node.emit(new Effect.StageBegin(stage));
  }

  /** Takes a piece; false if it does not follow the last one, or belongs to another file. */
  boolean take(Message.SnapshotChunk chunk) {
    SnapshotFile of = new SnapshotFile(lastZxid, chunk.totalLength(), chunk.checksum());
    return take(of, chunk.offset(), chunk.bytes());
  }

  boolean take(SnapshotFile of, long pieceOffset, byte[] bytes) {
    boolean fits =
        state == State.RECEIVING
            && (file == null || file.equals(of))
            && pieceOffset == offset
            && bytes.length > 0
            && bytes.length <= of.length() - offset;
    if (!fits) {
      return false;
    }
    file = of;
    offset += bytes.length;
    node.emit(new Effect.StageChunk(stage, pieceOffset, bytes));
    return true;
  }

  /** Storage has a piece. When it has the whole file, it verifies the file. */
  void stored(Input.StageStored stored) {
    if (stored.stage() != stage || state != State.RECEIVING) {
      return;
    }
    storedOffset = stored.endOffset();
    if (storedOffset == length()) {
      state = State.SEALING;
      node.emit(new Effect.StageSeal(stage));
    }
  }

  /** Storage has verified the file. A wrong one is dropped. */
  void sealed(Input.StageSealed sealed) {
    if (sealed.stage() != stage || state != State.SEALING) {
      return;
    }
    SnapshotMeta meta = sealed.meta();
    boolean asPlanned =
        meta != null
            && meta.zxid() == lastZxid
            && meta.chainHash() == lastHash
            && meta.clusterId() == node.hardState.current().clusterId();
    if (meta == null || !asPlanned) {
      node.notice("the received snapshot failed verification: " + meta);
      drop();
    } else {
      state = State.SEALED;
    }
  }

  /** Entries that follow the last one. */
  void append(List<LogEntry> entries) {
    Invariant.check(state == State.SEALED, "entries for a staged history that is %s", state);
    LogEntry last = entries.get(entries.size() - 1);
    lastZxid = last.zxid();
    lastHash = last.chainHash();
    node.emit(new Effect.StageAppend(stage, entries));
  }

  /** Makes it the history. */
  void becomeHistory() {
    switchHistory(false);
  }

  /** Adds its snapshot to the present history, whose log stays. */
  void joinHistory() {
    switchHistory(true);
  }

  private void switchHistory(boolean keepsLog) {
    Invariant.check(state == State.SEALED, "switch to a staged history that is %s", state);
    state = State.SWITCHING;
    node.emit(new Effect.StageSwitch(keepsLog));
  }

  /** The leader chose another plan. */
  void drop() {
    if (isUnderWay()) {
      node.emit(new Effect.StageDrop());
      forget();
    }
  }

  /** Ends the transfer. The staged history has become the history, or was dropped. */
  void forget() {
    Invariant.check(
        state != State.SWITCHING || node.atRest(), "a staged history is lost while it takes over");
    state = State.NONE;
    stage = 0;
    file = null;
    offset = 0;
    storedOffset = 0;
    lastZxid = Zxid.NONE;
    lastHash = 0;
  }
}
