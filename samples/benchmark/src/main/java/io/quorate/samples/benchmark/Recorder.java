package io.quorate.samples.benchmark;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** How long each operation took; confined to one thread. */
final class Recorder {
  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Histogram nanos = new Histogram(LONGEST_NANOS, 3);
  private long total;

  /** Adds an operation that lasted from {@code startNanos} until now. */
  void add(long startNanos) {
    add(startNanos, System.nanoTime());
  }

  void add(long startNanos, long endNanos) {
    long took = endNanos - startNanos;
    nanos.recordValue(Math.min(took, LONGEST_NANOS));
    total += took;
  }

  /** Returns the result of sequential operations. The time between them does not count. */
  Measured measured() {
    return measured(nanos, total);
  }

  /** Returns the result of concurrent operations. */
  static Measured together(List<Recorder> recorders, long elapsedNanos) {
    Histogram all = new Histogram(LONGEST_NANOS, 3);
    recorders.forEach(each -> all.add(each.nanos));
    return measured(all, elapsedNanos);
  }

  private static Measured measured(Histogram histogram, long elapsedNanos) {
    return new Measured(
        histogram.getTotalCount(),
        0,
        elapsedNanos,
        histogram.getValueAtPercentile(50),
        histogram.getValueAtPercentile(99),
        histogram.getMaxValue(),
        0,
        0);
  }
}
