package io.quorate.server.node;

import io.quorate.server.base.FaultHandler;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.threads.Threads;
import java.util.function.Consumer;

/**
 * Rebuilds the state of a server that has diverged, and passes every other fault on. The rebuild
 * runs on a new thread, because it first ends the thread that reports the fault. Thread-safe.
 */
public final class RebuildingFaultHandler implements FaultHandler {
  private final int nodeId;
  private final Consumer<Divergence> rebuild;
  private final FaultHandler next;

  /**
   * @param rebuild ends the node, and starts another one that is told of the divergence
   */
  public RebuildingFaultHandler(int nodeId, Consumer<Divergence> rebuild, FaultHandler next) {
    this.nodeId = nodeId;
    this.rebuild = rebuild;
    this.next = next;
  }

  @Override
  public void fatal(String where, Throwable cause) {
    if (cause instanceof DivergedException diverged) {
      var unused =
          Threads.start("quorate-" + nodeId + "-rebuild", () -> run(diverged.divergence()));
    } else {
      next.fatal(where, cause);
    }
  }

  private void run(Divergence divergence) {
    try {
      rebuild.accept(divergence);
    } catch (Throwable e) {
      next.fatal("rebuild of server " + nodeId, e);
    }
  }
}
