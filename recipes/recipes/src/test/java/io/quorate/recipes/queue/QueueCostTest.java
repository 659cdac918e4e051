package io.quorate.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.EnsembleFixture;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the queue asks of the ensemble. */
@Tag("slow")
class QueueCostTest extends EnsembleFixture {
  private static final int ITEMS = 1_000;

  @Test
  void backlog_isNotListedAnewForEachItem() throws InterruptedException {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    WorkQueue<String> queue =
        Quorate.on(
                kept(
                    ensemble.client(
                        ensemble.clientBuilder("a").sessionTimeout(LONG).meters(meters))))
            .queue(path, Codec.TEXT);
    for (int i = 0; i < ITEMS; i += 100) {
      queue.putAll(IntStream.range(i, i + 100).mapToObj(n -> "item-" + n).toList());
    }
    Set<String> done = ConcurrentHashMap.newKeySet();
    ExecutorService executor = Executors.newFixedThreadPool(4);
    queue.consumer(executor, item -> done.add(item.value())).concurrency(4).start();

    await("all items", () -> done.size() == ITEMS);

    executor.shutdown();
    long listings =
        meters.find("quorate.client.requests").tag("op", "children").timers().stream()
            .mapToLong(Timer::count)
            .sum();
    // There used to be three listings per item. Now they depend on time, so a slow machine has
    // more.
    assertThat(listings).isPositive().isLessThan(ITEMS / 2);
  }
}
