package io.quorate.server.node;

import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.statemachine.StateView;

/** Writes and loads snapshots outside of the node's thread. Never blocks. */
public interface SnapshotPort {
  /**
   * Writes and verifies a snapshot; {@link Node#snapshotWritten}, {@link Node#snapshotDropped} or
   * {@link Node#snapshotDiffers} follows. A failure ends the process. One at a time. The view stays
   * the node's, which closes it afterwards.
   */
  void write(StateView view, SnapshotMeta meta);

  /**
   * Loads a stored snapshot; {@link Node#stateLoaded} follows, unless the history was replaced
   * meanwhile. A failure ends the process.
   */
  void load(SnapshotMeta meta);
}
