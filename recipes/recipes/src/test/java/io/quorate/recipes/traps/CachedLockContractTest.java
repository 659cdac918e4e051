package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.DistributedLock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Runs the recipe contract with a cached lock. */
@Tag("slow")
class CachedLockContractTest extends RecipeContract {

  @Override
  String recipe() {
    return "cached lock";
  }

  /** A use ends when its znode is gone, so a plain request follows the release. */
  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    DistributedLock lock = Quorate.on(client).lock(path);
    Use cached = Use.ofGrant(Quorate.on(client).lock(path).cached().acquireAsync(LONG), heard);
    return new Use(
        cached.begun(),
        cached.held(),
        () -> {
          cached.close();
          Waits.forEnsemble(client, lock.callAsync(Duration.ZERO, Grant::releaseAsync));
        });
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    Quorate.on(client).lock(path).cached().acquire(timeout).close();
  }

  /** It reserves the next token. */
  @Override
  int writesInBackground() {
    return 1;
  }

  @Override
  boolean exclusive() {
    return true;
  }

  @Override
  Map<CommonTrap, String> instead() {
    String oneZnode = "`CachedLockTest` shows that the waiters of one client share one znode.";
    return Map.of(
        CommonTrap.C17, oneZnode,
        CommonTrap.C17B, oneZnode,
        CommonTrap.C22, "`LockQueueTest` and `SequentialNamesTest` use numbers around 2^31.");
  }
}
