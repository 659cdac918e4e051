package io.quorate.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.search.Search;
import io.quorate.server.threads.FailureLogger;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Registers the meters of one server, which have its id as the tag {@code server}. The last
 * arguments of each method are further tags: a name, its value, and so on.
 */
public final class ServerMeters {
  /** Upper bounds of the histograms, from a short turn of the node to a failing disk. */
  private static final Duration[] BOUNDS = {
    Duration.ofNanos(100_000),
    Duration.ofNanos(250_000),
    Duration.ofMillis(1),
    Duration.ofNanos(2_500_000),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(25),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(250),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofSeconds(2),
    Duration.ofSeconds(5)
  };

  private final MeterRegistry registry;
  private final Tags server;
  private final FailureLogger failureLogger = new FailureLogger("a meter");

  /** The transports count on the node thread, where an exception would stop the server. */
  private record IsolatedCounter(Counter counter, FailureLogger failureLogger) implements Counter {
    @Override
    public void increment(double amount) {
      failureLogger.run(() -> counter.increment(amount));
    }

    @Override
    public double count() {
      return counter.count();
    }

    @Override
    public Id getId() {
      return counter.getId();
    }
  }

  public ServerMeters(MeterRegistry registry, int serverId) {
    this.registry = registry;
    this.server = Tags.of("server", String.valueOf(serverId));
  }

  /** Removes the meters of a closed server, whose gauges would show its last state. */
  public static void removeAll(MeterRegistry registry, int serverId) {
    String server = String.valueOf(serverId);
    for (Meter meter : registry.getMeters()) {
      if (meter.getId().getName().startsWith("quorate.server.")
          && server.equals(meter.getId().getTag("server"))) {
        registry.remove(meter);
      }
    }
  }

  /** Removes the meters of this server that have a tag. */
  void removeTagged(String tag, String value) {
    Search.in(registry).tags(server.and(tag, value)).meters().forEach(registry::remove);
  }

  public Counter counter(String name, String description, String... tags) {
    return new IsolatedCounter(
        Counter.builder(name).description(description).tags(server.and(tags)).register(registry),
        failureLogger);
  }

  /** A counter of bytes. */
  public Counter bytes(String name, String description) {
    return new IsolatedCounter(
        Counter.builder(name)
            .description(description)
            .baseUnit("bytes")
            .tags(server)
            .register(registry),
        failureLogger);
  }

  Timer timer(String name, String description) {
    return Timer.builder(name).description(description).tags(server).register(registry);
  }

  /** A timer that also counts the durations below each bound. */
  Timer histogram(String name, String description, String... tags) {
    return Timer.builder(name)
        .description(description)
        .serviceLevelObjectives(BOUNDS)
        .tags(server.and(tags))
        .register(registry);
  }

  public void gauge(String name, String description, Supplier<Number> value, String... tags) {
    Gauge.builder(name, value).description(description).tags(server.and(tags)).register(registry);
  }

  /** A gauge of a size in bytes. */
  void size(String name, String description, Supplier<Number> bytes, String... tags) {
    Gauge.builder(name, bytes)
        .description(description)
        .baseUnit("bytes")
        .tags(server.and(tags))
        .register(registry);
  }

  /** A gauge of a time in nanoseconds. */
  void time(String name, String description, Supplier<Number> nanos, String... tags) {
    TimeGauge.builder(name, nanos, TimeUnit.NANOSECONDS)
        .description(description)
        .tags(server.and(tags))
        .register(registry);
  }
}
