package io.quorate.recipes.queue;

/**
 * The numbers of items in a queue. They are counted one after the other.
 *
 * @param ready waiting to be taken
 * @param inFlight taken and not acknowledged, also by clients that have died since
 * @param delayed hidden for some time, after a failed attempt or because of {@code delay}
 * @param dead dead letters
 */
public record QueueSizes(long ready, long inFlight, long delayed, long dead) {}
