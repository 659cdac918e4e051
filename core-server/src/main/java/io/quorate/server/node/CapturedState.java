package io.quorate.server.node;

import io.quorate.server.replication.Replica;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;

/** The state at one zxid, for a snapshot or a backup. Its owner must close it. */
public record CapturedState(SnapshotMeta meta, StateView view) implements AutoCloseable {
  /** Captures the present state. Call it between two entries. */
  static CapturedState of(StateMachine state, Replica replica) {
    return new CapturedState(
        replica.snapshotMetaAt(
            state.appliedZxid(), state.logTimeMillis(), state.version(), state.digest()),
        state.view());
  }

  @Override
  public void close() {
    view.close();
  }
}
