package io.quorate.server.node;

import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.Observers;
import io.quorate.server.threads.Guard;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the failure of an observer away from the node and from the other observers. All servers
 * apply the same entries, so such a failure would otherwise stop them all, also after a restart.
 */
public final class GuardedObservers implements Observers {
  private record Guarded(NodeObserver observer, Guard guard) {}

  private final List<Guarded> observers;

  public GuardedObservers(int serverId, List<NodeObserver> observers) {
    this.observers =
        observers.stream()
            .map(
                each ->
                    new Guarded(
                        each, new Guard(each.getClass().getName() + " of server " + serverId)))
            .toList();
  }

  @Override
  public void forEach(Consumer<NodeObserver> event) {
    for (Guarded each : observers) {
      try {
        event.accept(each.observer());
      } catch (Throwable e) {
        each.guard().report(e);
        each.guard().run(each.observer()::missedEvent);
      }
    }
  }
}
