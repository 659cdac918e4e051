package io.quorate.server.console;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.data.WriteOp;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps five minutes of rates and latencies, from the meters of the server. Thread-safe. */
final class Vitals {
  static final long INTERVAL_MILLIS = 2_000;
  private static final int SAMPLES_MAX = 150;
  private static final double NANOS_PER_MILLI = 1e6;

  private static final Set<String> WRITES =
      Stream.of(WriteOp.Kind.values())
          .map(kind -> kind.title().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT))
          .collect(Collectors.toUnmodifiableSet());

  private final MeterRegistry meters;
  private final Deque<Sample> samples = new ArrayDeque<>();

  /** The last reading of each growing number. */
  private final Map<String, Double> readings = new HashMap<>();

  /**
   * The averages of one interval. A duration is null if nothing was timed.
   *
   * @param reads per second, of this server's clients
   * @param writes per second, of this server's clients
   * @param syncMillis of the log
   * @param busy the share of the time in which the node thread worked, from 0 to 1
   * @param pauseMillis how long this sample was overdue, because the process did not run
   */
  record Sample(
      long timeMillis,
      float reads,
      float writes,
      @Nullable Float readMillis,
      @Nullable Float writeMillis,
      @Nullable Float syncMillis,
      float busy,
      long pauseMillis) {}

  Vitals(MeterRegistry meters) {
    this.meters = meters;
  }

  synchronized List<Sample> samples() {
    return List.copyOf(samples);
  }

  synchronized void sample() {
    boolean isFirst = readings.isEmpty();
    double millis = growth("time", System.nanoTime() / NANOS_PER_MILLI);
    double reads = 0;
    double writes = 0;
    for (Counter counter : meters.find("quorate.server.requests").counters()) {
      boolean isWrite = WRITES.contains(counter.getId().getTag("kind"));
      writes += isWrite ? counter.count() : 0;
      reads += isWrite ? 0 : counter.count();
    }
    Timer turns = meters.find("quorate.server.turn").timer();
    Sample sample =
        new Sample(
            System.currentTimeMillis(),
            (float) (growth("reads", reads) * 1000 / millis),
            (float) (growth("writes", writes) * 1000 / millis),
            meanMillis(meters.find("quorate.server.request.latency").tag("type", "read").timer()),
            meanMillis(meters.find("quorate.server.request.latency").tag("type", "write").timer()),
            meanMillis(meters.find("quorate.server.log.sync").timer()),
            (float)
                (growth("turns", turns == null ? 0 : turns.totalTime(TimeUnit.MILLISECONDS))
                    / millis),
            Math.max(0, Math.round(millis) - INTERVAL_MILLIS));
    if (!isFirst) {
      samples.add(sample);
    }
    if (samples.size() > SAMPLES_MAX) {
      samples.remove();
    }
  }

  private @Nullable Float meanMillis(@Nullable Timer timer) {
    if (timer == null) {
      return null;
    }
    double count = growth(timer.getId() + " count", (double) timer.count());
    double millis = growth(timer.getId() + " time", timer.totalTime(TimeUnit.MILLISECONDS));
    return count == 0 ? null : (float) (millis / count);
  }

  /** Meters begin at zero again when the server rebuilds its state. */
  private double growth(String name, double reading) {
    Double last = readings.put(name, reading);
    return last == null ? 0 : Math.max(0, reading - last);
  }
}
