package io.quorate.server.sim;

/**
 * A time in which a process that has just started takes no calls of other servers.
 *
 * @param pauseNanos between two ticks if the whole process is starved; 0 if the node runs and only
 *     the thread that opens the peer port is starved
 */
record Starvation(long endNanos, long pauseNanos) {
  static final Starvation NONE = new Starvation(0, 0);

  static Starvation draw(Xoshiro256 random, long nowNanos) {
    long endNanos = nowNanos + random.between(2_000, 6_000) * SimConfig.MILLI;
    long pauseMillis = random.chance(1, 2) ? 0 : random.between(300, 4_000);
    return new Starvation(endNanos, pauseMillis * SimConfig.MILLI);
  }

  boolean lastsAt(long nowNanos) {
    return nowNanos < endNanos;
  }
}
