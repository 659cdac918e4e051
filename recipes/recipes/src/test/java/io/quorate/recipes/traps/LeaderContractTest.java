package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.leader.LeaderLatch;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;

/** The latch. */
@Tag("slow")
class LeaderContractTest extends RecipeContract {
  private final AtomicInteger ids = new AtomicInteger();

  @Override
  String recipe() {
    return "leader";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    LeaderLatch latch =
        Quorate.on(client)
            .leader(path, "node-" + ids.incrementAndGet())
            .rank(Integer.MAX_VALUE - ids.get()) // in the order of arrival, so that nobody passes
            .onDeposed(term -> heard.run())
            .handOver(Duration.ofMillis(200))
            .start();
    return new Use(
        latch.awaitAsync(), latch::isLeader, () -> latch.problem().isPresent(), latch::close);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (LeaderLatch latch = Quorate.on(client).leader(path, "blocking").start()) {
      latch.await(timeout);
    }
  }

  /** A latch queues some time after its start. Out of order, the ranks would make it pass. */
  @Override
  boolean queuesOneByOne() {
    return true;
  }

  @Override
  boolean exclusive() {
    return true;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return Map.ofEntries(
        Map.entry(
            CommonTrap.C22, "`LockQueueTest` and `SequentialNamesTest` use numbers around 2^31."));
  }
}
