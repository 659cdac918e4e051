package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;

/** A member that is to own the only item. */
@Tag("slow")
class PartitionerContractTest extends RecipeContract {
  private final AtomicInteger ids = new AtomicInteger();

  @Override
  String recipe() {
    return "partitioner";
  }

  private SetPartitioner member(QuorateClient client, String path, Runnable heard) {
    SetPartitioner member = Quorate.on(client).partitioner(path, "member-" + ids.incrementAndGet());
    storeItem(member);
    return member
        .rebalanceAfter(Duration.ZERO)
        .handOver(Duration.ofMillis(200))
        .onGivenUp(item -> heard.run())
        .start();
  }

  /** A trap can hit this write too. */
  private static void storeItem(SetPartitioner member) {
    var unused =
        member
            .setItemsAsync(List.of("item"))
            .exceptionallyAsync(
                failure -> {
                  if (!(Futures.unwrap(failure) instanceof ClientClosedException)) {
                    storeItem(member);
                  }
                  return null;
                },
                CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    SetPartitioner member = member(client, path, heard);
    return new Use(
        member.awaitAsync(),
        () -> !member.owned().isEmpty(),
        () -> member.problem().isPresent(),
        member::close);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (SetPartitioner member = member(client, path, () -> {})) {
      member.await(timeout);
    }
  }

  /** One znode for the member and one for the item. */
  @Override
  int znodesInEffect() {
    return 2;
  }

  @Override
  boolean exclusive() {
    return false;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return Map.ofEntries(
        Map.entry(CommonTrap.C22, "Nothing is ordered by sequential names."),
        Map.entry(
            CommonTrap.C17,
            "There is no queue. Each member reads all owners and decides for itself."));
  }
}
