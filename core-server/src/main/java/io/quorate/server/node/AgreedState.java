package io.quorate.server.node;

import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.statemachine.StateView;

/** A state that a majority of the servers agrees on. Its receiver must close it. */
public record AgreedState(SnapshotMeta meta, StateView view) implements AutoCloseable {
  @Override
  public void close() {
    view.close();
  }
}
