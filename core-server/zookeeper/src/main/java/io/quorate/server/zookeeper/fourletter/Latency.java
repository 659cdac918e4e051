package io.quorate.server.zookeeper.fourletter;

import io.quorate.server.request.MessageCounts;

/** The latency of answers in milliseconds, as ZooKeeper prints it. */
record Latency(MessageCounts traffic) {
  private static final long NANOS_PER_MILLI = 1_000_000L;
  private static final double DECIMALS = 1e4;

  private boolean isKnown() {
    return traffic.latencyNanos().getCount() > 0;
  }

  long min() {
    return isKnown() ? traffic.latencyNanos().getMin() / NANOS_PER_MILLI : 0;
  }

  long max() {
    return isKnown() ? traffic.latencyNanos().getMax() / NANOS_PER_MILLI : 0;
  }

  long last() {
    return traffic.lastLatencyNanos() / NANOS_PER_MILLI;
  }

  /** Returns the mean with up to four decimals. */
  double mean() {
    return rounded(traffic.latencyNanos().getAverage() / NANOS_PER_MILLI);
  }

  static double rounded(double millis) {
    return Math.round(millis * DECIMALS) / DECIMALS;
  }
}
