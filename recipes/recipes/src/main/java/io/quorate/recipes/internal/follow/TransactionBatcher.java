package io.quorate.recipes.internal.follow;

import io.quorate.client.WatchListener;
import io.quorate.client.ZnodeEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Passes on the events of each transaction together, in their place among the answers.
 *
 * <p>The client queues all events of a transaction on the I/O thread before it delivers the first
 * one. A task that the first event adds to that queue therefore runs after the last event. Confined
 * to the I/O thread.
 */
final class TransactionBatcher implements WatchListener {
  private final Executor executor;
  private final Consumer<List<ZnodeEvent>> listener;

  /** The events of the newest transaction, until they are passed on. */
  private List<ZnodeEvent> newest = List.of();

  TransactionBatcher(Executor executor, Consumer<List<ZnodeEvent>> listener) {
    this.executor = executor;
    this.listener = listener;
  }

  @Override
  public void onEvent(ZnodeEvent event) {
    if (!newest.isEmpty() && newest.get(0).zxid() == event.zxid()) {
      newest.add(event);
      return;
    }
    List<ZnodeEvent> events = new ArrayList<>(List.of(event));
    newest = events;
    executor.execute(
        () -> {
          List<ZnodeEvent> all = List.copyOf(events);
          events.clear();
          listener.accept(all);
        });
  }
}
