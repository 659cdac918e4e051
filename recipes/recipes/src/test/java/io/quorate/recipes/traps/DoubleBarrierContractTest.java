package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** A round of one member. */
@Tag("slow")
class DoubleBarrierContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "double barrier";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    return Use.ofGrant(Quorate.on(client).doubleBarrier(path, 1).enterAsync(LONG), heard);
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    Quorate.on(client).doubleBarrier(path, 1).enter(timeout).close();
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
        Map.entry(CommonTrap.C22, "`RoundPolicyTest` uses numbers around 2^31."),
        Map.entry(CommonTrap.C17, "All waiters continue at once, as intended."));
  }
}
