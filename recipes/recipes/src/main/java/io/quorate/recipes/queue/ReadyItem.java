package io.quorate.recipes.queue;

/**
 * An item that waits for a consumer.
 *
 * @param id the id of the item, the same as in all its deliveries
 * @param priority 0 to 9
 * @param attempts how often it was delivered
 * @param sinceMillis when it became ready, by the wall clock of the leader
 * @param payload the bytes as they were put. Do not change them
 */
public record ReadyItem(String id, int priority, int attempts, long sinceMillis, byte[] payload) {}
