package io.quorate.server.status;

import java.util.function.Consumer;

/** All observers of a node. In a running server, their exceptions never reach the node. */
@FunctionalInterface
public interface Observers {
  /** Tells each observer about an event. */
  void forEach(Consumer<NodeObserver> event);
}
