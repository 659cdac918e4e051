package io.quorate.recipes.job;

import io.quorate.client.QuorateClient;
import java.util.function.LongSupplier;

/**
 * Estimates the time of the servers from the stats of znodes and the monotonic clock. So the wall
 * clock of a process has no influence on a job. Thread-safe.
 */
final class EnsembleTime {
  private final LongSupplier nanos;

  /** The time of the servers minus {@link #localMillis}. It is too low before the first znode. */
  private long offsetMillis = Long.MIN_VALUE / 2;

  EnsembleTime(LongSupplier nanos) {
    this.nanos = nanos;
  }

  static EnsembleTime of(QuorateClient client) {
    return client.spi().shared(EnsembleTime.class, () -> new EnsembleTime(client.spi()::nanoTime));
  }

  long localMillis() {
    return Math.floorDiv(nanos.getAsLong(), 1_000_000);
  }

  synchronized long nowMillis() {
    return localMillis() + offsetMillis;
  }

  /** Notes a time that has passed at the servers. */
  synchronized void passed(long serverMillis) {
    offsetMillis = Math.max(offsetMillis, serverMillis - localMillis());
  }

  /** Notes the time of an own write. An estimate that was already later at its sending is wrong. */
  synchronized void wrote(long sentLocalMillis, long serverMillis) {
    if (sentLocalMillis + offsetMillis > serverMillis) {
      offsetMillis = serverMillis - localMillis();
    }
    passed(serverMillis);
  }
}
