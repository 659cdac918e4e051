package io.quorate.server.console;

import io.quorate.server.metrics.Load;
import io.quorate.server.status.Vitals.Sample;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps five minutes of the rates and latencies of this server. Thread-safe. */
final class LoadHistory {
  static final long INTERVAL_MILLIS = 2_000;
  private static final int SAMPLES_MAX = 150;
  private static final double NANOS_PER_MILLI = 1e6;

  private final Deque<Sample> samples = new ArrayDeque<>();
  private @Nullable Load last;
  private long lastNanos;

  synchronized List<Sample> samples() {
    return List.copyOf(samples);
  }

  synchronized void add(Load now) {
    long nanos = System.nanoTime();
    Load before = last;
    if (before != null) {
      double millis = (double) (nanos - lastNanos) / NANOS_PER_MILLI;
      // The totals begin at zero again when the server rebuilds its state.
      samples.add(
          new Sample(
              System.currentTimeMillis(),
              (float) (1000.0 * Math.max(0, now.reads() - before.reads()) / millis),
              (float) (1000.0 * Math.max(0, now.writes() - before.writes()) / millis),
              meanMillis(before.readLatency(), now.readLatency()),
              meanMillis(before.writeLatency(), now.writeLatency()),
              meanMillis(before.syncs(), now.syncs()),
              Math.max(0, Math.round(millis) - INTERVAL_MILLIS)));
    }
    if (samples.size() > SAMPLES_MAX) {
      samples.remove();
    }
    last = now;
    lastNanos = nanos;
  }

  private static @Nullable Float meanMillis(Load.Timing before, Load.Timing now) {
    long count = now.count() - before.count();
    return count <= 0 ? null : (float) (Math.max(0, now.millis() - before.millis()) / count);
  }
}
