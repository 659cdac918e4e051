package io.quorate.recipes.queue.internal;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.recipes.internal.RecipeMeters;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The meters of queues. No tag has a path. Thread-safe. */
final class QueueMeters {
  final RecipeMeters consumers;

  private final MeterRegistry registry;
  private final Map<String, Counter> moves = new ConcurrentHashMap<>();
  private final Counter wakeUps;
  private final Timer handling;

  QueueMeters(MeterRegistry registry) {
    this.registry = registry;
    consumers = new RecipeMeters(registry, "queue");
    wakeUps =
        Counter.builder("quorate.recipes.queue.wakeups")
            .description("How often an idle consumer has looked for items.")
            .register(registry);
    handling =
        Timer.builder("quorate.recipes.queue.handling")
            .description("Time that the handlers of consumers take for an item.")
            .register(registry);
  }

  void moved(String outcome, int items) {
    Counter counter = moves.get(outcome);
    (counter != null ? counter : moves.computeIfAbsent(outcome, this::counter)).increment(items);
  }

  private Counter counter(String outcome) {
    return Counter.builder("quorate.recipes.queue.moves")
        .description("Items of queues, by what this client has done with them.")
        .tag("outcome", outcome)
        .register(registry);
  }

  void wokeUp() {
    wakeUps.increment();
  }

  void handled(long nanos) {
    handling.record(nanos, TimeUnit.NANOSECONDS);
  }
}
