package io.quorate.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;

/** Adds to the ensemble what the tests of queues share. */
abstract class QueueFixture extends EnsembleFixture {
  static final QueueSizes EMPTY = new QueueSizes(0, 0, 0, 0);

  final ExecutorService executor = Executors.newCachedThreadPool();

  @AfterAll
  void stopExecutor() {
    executor.shutdownNow();
  }

  WorkQueue<String> queue(String clientName) {
    return queue(client(clientName));
  }

  WorkQueue<String> queue(QuorateClient client) {
    return Quorate.on(client)
        .queue(path, String.class)
        .backoff(Duration.ofMillis(2), Duration.ofMillis(10));
  }

  static List<String> items(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  static Item<String> next(WorkQueue<String> queue) throws InterruptedException {
    Item<String> item = queue.poll(LONG);
    assertThat(item).as("an item within " + LONG).isNotNull();
    return item;
  }

  static List<String> finish(WorkQueue<String> queue, int count) throws InterruptedException {
    List<String> values = new ArrayList<>();
    while (values.size() < count) {
      Item<String> item = next(queue);
      values.add(item.value());
      item.ack();
    }
    return values;
  }

  void awaitSizes(WorkQueue<String> queue, QueueSizes wanted) {
    await("sizes " + wanted, () -> queue.sizes().equals(wanted));
  }

  void awaitChildren(QuorateClient client, String folder, int count) {
    await(
        count + " children of " + folder,
        () ->
            client.exists(path + "/" + folder).filter(it -> it.numChildren() == count).isPresent());
  }
}
