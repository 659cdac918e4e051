package io.quorate.recipes.queue;

/**
 * The numbers of items in a queue. They are counted one after the other.
 *
 * @param ready waiting for a consumer, or for an earlier item of their key
 * @param inFlight taken and not acknowledged, also by consumers that have died since
 * @param delayed hidden until their time, which a put or a failed attempt has set
 * @param dead dead letters
 */
public record QueueSizes(long ready, long inFlight, long delayed, long dead) {}
