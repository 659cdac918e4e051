package io.quorate.recipes.queue;

/** Processes the items of a {@link QueueConsumer}. */
@FunctionalInterface
public interface ItemHandler<T> {

  /**
   * Processes an item. The item is acknowledged when this returns. Any exception counts as a failed
   * attempt.
   */
  void handle(Item<T> item) throws Exception;
}
