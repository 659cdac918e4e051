package io.quorate.recipes.queue;

/**
 * Processes the items of a {@link QueueConsumer}.
 *
 * @param <T> the type of the values
 */
@FunctionalInterface
public interface ItemHandler<T> {

  /**
   * Processes an item. The item is acknowledged when this returns.
   *
   * @param item the item, which this consumer holds until the handler ends
   * @throws Exception to report a failed attempt
   */
  void handle(Item<T> item) throws Exception;
}
