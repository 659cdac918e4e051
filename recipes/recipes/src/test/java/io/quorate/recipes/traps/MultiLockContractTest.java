package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.lock.MultiGrant;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** Two locks as one. */
@Tag("slow")
class MultiLockContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "multi-lock";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    CompletableFuture<MultiGrant> wish =
        Quorate.on(client).lockAll(path + "/a", path + "/b").acquireAsync(LONG);
    var unused = wish.thenAccept(grant -> grant.onLost(loss -> heard.run()));
    return Use.of(wish, MultiGrant::isHeld, MultiGrant::close);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    Quorate.on(client).lockAll(path + "/a", path + "/b").acquire(timeout).close();
  }

  @Override
  int znodesInEffect() {
    return 2;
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
