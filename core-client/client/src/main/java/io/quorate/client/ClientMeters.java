package io.quorate.client;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The meters of a client, with its name as a tag.
 *
 * <p>The page {@code docs/operations/metrics.md} lists them.
 */
final class ClientMeters {
  private final MeterRegistry registry;
  private final Tags tags;
  private final ConcurrentHashMap<List<String>, Timer> requests = new ConcurrentHashMap<>();
  private final Queue<Meter> registered = new ConcurrentLinkedQueue<>();

  /** Connections that opened or resumed a session. */
  final Counter connections;

  final Counter sessionsLost;

  ClientMeters(
      MeterRegistry registry,
      String clientName,
      Supplier<ConnectionState> state,
      LongSupplier safeNanos) {
    this.registry = registry;
    this.tags = Tags.of("client", clientName);
    this.connections =
        counter("quorate.client.connections", "Connections that opened or resumed a session.");
    this.sessionsLost =
        counter(
            "quorate.client.sessions.lost",
            "Sessions lost, with their locks and ephemeral znodes.");
    registered.add(
        Gauge.builder("quorate.client.state", () -> state.get().ordinal())
            .description("0 connected, 1 suspended, 2 lost.")
            .tags(tags)
            .register(registry));
    registered.add(
        TimeGauge.builder("quorate.client.safe", safeNanos::getAsLong, TimeUnit.NANOSECONDS)
            .description("Time for which locks stay safe without another response.")
            .tags(tags)
            .register(registry));
  }

  private Counter counter(String name, String description) {
    Counter counter = Counter.builder(name).description(description).tags(tags).register(registry);
    registered.add(counter);
    return counter;
  }

  private Timer timer(String name, String description, Tags all) {
    Timer timer = Timer.builder(name).description(description).tags(all).register(registry);
    registered.add(timer);
    return timer;
  }

  void ended(String operation, String outcome, long nanos) {
    if (recordsNothing()) {
      return;
    }
    requests
        .computeIfAbsent(
            List.of(operation, outcome),
            key ->
                timer(
                    "quorate.client.requests",
                    "Duration of operations, including retries.",
                    tags.and("op", operation, "outcome", outcome)))
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  /** Whether the registry is empty. Timers would still take a tenth of the I/O thread's time. */
  private boolean recordsNothing() {
    return registry instanceof CompositeMeterRegistry all && all.getRegistries().isEmpty();
  }

  /** Removes the meters, because gauges of a closed client would be misleading. */
  void close() {
    registered.forEach(registry::remove);
  }
}
