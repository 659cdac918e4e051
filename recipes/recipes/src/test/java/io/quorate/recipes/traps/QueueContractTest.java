package io.quorate.recipes.traps;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** An item that is taken. */
@Tag("slow")
class QueueContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "queue";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    WorkQueue<String> queue = Quorate.on(client).queue(path, Codec.TEXT);
    Use poll = Use.ofGrant(queue.pollAsync(LONG), heard);
    return new Use(
        poll.begun(),
        poll.held(),
        () -> {
          poll.close();
          unregister(client, queue);
        });
  }

  /** Does at once what an unused handle does after half a minute. */
  private static void unregister(QuorateClient client, WorkQueue<String> queue) {
    Waits.forEnsemble(client, queue.spi().poller().close());
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    WorkQueue<String> queue = Quorate.on(client).queue(path, Codec.TEXT);
    try (Item<String> item = queue.poll(timeout)) {
      assertThat(item == null || item.isHeld()).isTrue();
    } finally {
      unregister(client, queue);
    }
  }

  /** The registration of a consumer holds its items. */
  @Override
  boolean counts(String where, ZnodeStat stat) {
    return where.contains("/consumers/");
  }

  @Override
  void prepare(QuorateClient client, String path) {
    get(Quorate.on(client).queue(path, Codec.TEXT).putAsync("x"));
  }

  @Override
  boolean exclusive() {
    return false;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return Map.ofEntries(
        Map.entry(CommonTrap.C22, "The names of items contain a time and a zxid, and no counter."),
        Map.entry(CommonTrap.C17, "`WorkQueueTest` shows that clients wake up one at a time."));
  }
}
