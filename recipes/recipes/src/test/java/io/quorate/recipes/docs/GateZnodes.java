package io.quorate.recipes.docs;

import io.quorate.client.Consistency;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The layout: the gate is closed while one znode exists. */
record GateZnodes(QuorateClient client, String path) {
  private String closed() {
    return path + "/closed";
  }

  void close() throws InterruptedException {
    try {
      client.create(closed(), null, CreateOptions.DEFAULT.withParents());
    } catch (NodeExistsException alreadyClosed) {
      // That is the goal.
    }
  }

  void open() throws InterruptedException {
    try {
      client.delete(closed());
    } catch (NoNodeException alreadyOpen) {
      // That is the goal.
    }
  }

  /** A linearizable read also sees what another server has just stored. */
  CompletableFuture<Boolean> isClosed() {
    return client.existsAsync(closed(), Consistency.LINEARIZABLE).thenApply(Optional::isPresent);
  }

  Watch watch(Runnable onChange) {
    return client.watch(closed(), event -> onChange.run());
  }
}
