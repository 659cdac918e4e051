package io.quorate.recipes.traps;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.queue.Item;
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
    // The long run can need more than the default timeout to take all its items.
    return Use.ofGrant(
        Quorate.on(client).queue(path, Codec.TEXT).visibility(Duration.ofHours(1)).pollAsync(LONG),
        heard);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (Item<String> item = Quorate.on(client).queue(path, Codec.TEXT).poll(timeout)) {
      assertThat(item == null || item.isHeld()).isTrue();
    }
  }

  /** Ignores the znodes for the keeper and for idle consumers, which do not belong to one item. */
  @Override
  boolean counts(String where, ZnodeStat stat) {
    return stat.ephemeralOwner() != 0 && where.contains("/claims/");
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
        Map.entry(
            CommonTrap.C22,
            "The counters of segments stay small. `WorkQueueTest` checks the order across"
                + " segments."),
        Map.entry(CommonTrap.C17, "`WorkQueueTest` shows that clients wake up one at a time."));
  }
}
