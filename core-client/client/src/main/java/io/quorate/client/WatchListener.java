package io.quorate.client;

/**
 * Receives the events of a watch.
 *
 * <p>The client calls it on its callback executor, one event at a time and in order.
 */
@FunctionalInterface
public interface WatchListener {
  /**
   * Handles an event. The client logs an exception and continues.
   *
   * @param event the change, or a resync
   */
  void onEvent(ZnodeEvent event);
}
