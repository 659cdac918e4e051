package io.quorate.server.metrics;

import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/**
 * The work of a node since its start.
 *
 * @param reads answered requests that are no writes
 * @param writes answered writes
 */
public record Load(long reads, long writes, Timing readLatency, Timing writeLatency, Timing syncs) {

  /** The number of timed events, and their total duration. */
  public record Timing(long count, double millis) {
    static Timing of(Timer timer) {
      return new Timing(timer.count(), timer.totalTime(TimeUnit.MILLISECONDS));
    }
  }
}
