package io.quorate.client;

/**
 * Receives the events of a watch.
 *
 * <p>The client calls it on its callback executor, one event at a time and in order.
 */
@FunctionalInterface
public interface WatchListener {
  /** Handles an event. The client logs an exception and continues. */
  void onEvent(ZnodeEvent event);
}
