package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The writing side; readers share its queue. */
@Tag("slow")
class ReadWriteLockContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "read-write lock";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    return Use.ofGrant(
        Quorate.on(client).readWriteLock(path).writeLock().acquireAsync(LONG), heard);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    Quorate.on(client).readWriteLock(path).writeLock().acquire(timeout).close();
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
