package io.quorate.client;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.data.internal.WatchEvent;
import java.util.EnumMap;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
  private final AtomicInteger inFlight = new AtomicInteger();
  private final ConcurrentHashMap<List<String>, Timer> requests = new ConcurrentHashMap<>();
  private final Queue<Meter> registered = new ConcurrentLinkedQueue<>();
  private final EnumMap<ZnodeEvent.Type, Counter> watchEvents =
      new EnumMap<>(ZnodeEvent.Type.class);
  private final Timer callbackWait;
  private final Timer callbackRun;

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
        counter(
            "quorate.client.connections", "Connections that opened or resumed a session.", tags);
    this.sessionsLost =
        counter(
            "quorate.client.sessions.lost",
            "Sessions lost, with their locks and ephemeral znodes.",
            tags);
    this.callbackWait =
        timer("quorate.client.callbacks.wait", "Time that callbacks wait in the queue.", tags);
    this.callbackRun =
        timer(
            "quorate.client.callbacks.run",
            "Run time of callbacks: listeners and dependents of futures.",
            tags);
    for (ZnodeEvent.Type type : ZnodeEvent.Type.values()) {
      watchEvents.put(
          type,
          counter(
              "quorate.client.watch.events",
              "Events delivered to watch listeners, including resyncs.",
              tags.and("type", type.name())));
    }
    registered.add(
        Gauge.builder("quorate.client.inflight", inFlight, AtomicInteger::get)
            .description("Operations without a response.")
            .tags(tags)
            .register(registry));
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

  private Counter counter(String name, String description, Tags all) {
    Counter counter = Counter.builder(name).description(description).tags(all).register(registry);
    registered.add(counter);
    return counter;
  }

  private Timer timer(String name, String description, Tags all) {
    Timer timer = Timer.builder(name).description(description).tags(all).register(registry);
    registered.add(timer);
    return timer;
  }

  void begun() {
    inFlight.incrementAndGet();
  }

  void ended(String operation, String outcome, long nanos) {
    inFlight.decrementAndGet();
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

  /** Counts an event or a resync for a listener. The end of a watch is neither. */
  void watchTold(WatchNotice notice) {
    WatchEvent event = notice.event();
    Counter counter = null;
    if (event != null) {
      counter = watchEvents.get(WatchTarget.type(event.type()));
    } else if (notice.isResync()) {
      counter = watchEvents.get(ZnodeEvent.Type.RESYNC);
    }
    if (counter != null) {
      counter.increment();
    }
  }

  void callbackRan(long waitedNanos, long ranNanos) {
    if (!recordsNothing()) {
      callbackWait.record(waitedNanos, TimeUnit.NANOSECONDS);
      callbackRun.record(ranNanos, TimeUnit.NANOSECONDS);
    }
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
