package io.quorate.server.node;

import io.quorate.server.base.Generations;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The state at one zxid, for a snapshot or a backup. Its owner must close it.
 *
 * <p>The reader gets only blocks. So a revocation frees the memory at once, even while the reader
 * waits for a disk or a socket. Reading then throws {@link ViewRevokedException}.
 */
public final class CapturedState implements AutoCloseable {
  private record Content(StateView view, Iterator<ByteBuffer> blocks) {}

  private final SnapshotMeta meta;
  private final Generations.Pin pin;
  private volatile @Nullable Content content;

  /** Must be called on the thread that changes the state. */
  CapturedState(SnapshotMeta meta, StateView view) {
    this.meta = meta;
    pin = view.pin();
    content = new Content(view, SnapshotCodec.blocks(view));
    pin.whenRevoked(() -> content = null);
  }

  /** Captures the present state. Call it between two entries. */
  static CapturedState of(StateMachine state, Replica replica) {
    return new CapturedState(
        replica.snapshotMetaAt(
            state.appliedZxid(), state.logTimeMillis(), state.version(), state.digest()),
        state.view());
  }

  public SnapshotMeta meta() {
    return meta;
  }

  /** Returns the next block of the snapshot; null after the last one. */
  public @Nullable ByteBuffer nextBlock() {
    Iterator<ByteBuffer> blocks = content().blocks();
    return blocks.hasNext() ? blocks.next() : null;
  }

  /** Checks the digest after the last block, see {@link SnapshotThread#verify}. */
  public void verify() {
    SnapshotThread.verify(view(), meta);
  }

  StateView view() {
    return content().view();
  }

  boolean isUrgent() {
    return pin.isUrgent();
  }

  boolean isRevoked() {
    return pin.isRevoked();
  }

  private Content content() {
    Content present = content;
    if (present == null) {
      throw new ViewRevokedException();
    }
    return present;
  }

  @Override
  public void close() {
    content = null;
    pin.close();
  }
}
