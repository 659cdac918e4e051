package io.quorate.server.node;

import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.Observers;
import io.quorate.server.threads.FailureLogger;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the failure of an observer away from the node and from the other observers. All servers
 * apply the same entries, so such a failure would otherwise stop them all, also after a restart.
 */
public final class IsolatedObservers implements Observers {
  private record Isolated(NodeObserver observer, FailureLogger failureLogger) {}

  /** An array, because each command causes several events, and an iterator is slower. */
  private final Isolated[] observers;

  public IsolatedObservers(int serverId, List<NodeObserver> observers) {
    this.observers =
        observers.stream()
            .map(
                each ->
                    new Isolated(
                        each,
                        new FailureLogger(each.getClass().getName() + " of server " + serverId)))
            .toArray(Isolated[]::new);
  }

  @Override
  public void forEach(Consumer<NodeObserver> event) {
    for (Isolated each : observers) {
      try {
        event.accept(each.observer());
      } catch (Throwable e) {
        each.failureLogger().report(e);
        each.failureLogger().run(each.observer()::missedEvent);
      }
    }
  }
}
