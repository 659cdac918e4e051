package io.quorate.server.node;

import io.quorate.server.replication.Effect;
import java.util.List;

/**
 * Takes the storage work of a node. {@link Node#storageDone} gets the completions, in the order of
 * the calls.
 */
@FunctionalInterface
public interface StoragePort {
  /** Never blocks. Called at most once per turn of the node, with at least one effect. */
  void submit(List<Effect.Storage> effects);
}
