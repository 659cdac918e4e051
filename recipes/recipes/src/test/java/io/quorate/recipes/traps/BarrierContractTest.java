package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** A use holds the barrier closed, and a blocked call waits at it. */
@Tag("slow")
class BarrierContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "barrier";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    return Use.ofGrant(Quorate.on(client).barrier(path).acquireAsync(), heard);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    Quorate.on(client).barrier(path).await(timeout);
  }

  @Override
  boolean exclusive() {
    return false;
  }

  @Override
  Map<CommonTrap, String> instead() {
    // Each of these waits for a second or two.
    String asLock = "It uses the same kind of grant as a lock.";
    return Map.ofEntries(
        Map.entry(CommonTrap.C8, asLock),
        Map.entry(CommonTrap.C10, asLock),
        Map.entry(CommonTrap.C17B, asLock),
        Map.entry(CommonTrap.C22, "Nothing is ordered by sequential names."),
        Map.entry(CommonTrap.C17, "All waiters continue at once, as intended."));
  }
}
