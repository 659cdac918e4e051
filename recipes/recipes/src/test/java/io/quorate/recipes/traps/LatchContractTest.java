package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The only count that a latch waits for, which opens it. */
@Tag("slow")
class LatchContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "latch";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    return Use.ofAnswer(client, Quorate.on(client).countDownLatch(path, 1).countDownAsync());
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    Quorate.on(client).countDownLatch(path, 1).await(timeout);
  }

  @Override
  boolean counts(String where, ZnodeStat stat) {
    return stat.dataLength() > 0;
  }

  @Override
  int znodesLeft() {
    return 1;
  }

  @Override
  boolean exclusive() {
    return false;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return Map.ofEntries(
        Map.entry(CommonTrap.C22, "nothing is ordered by sequential names"),
        Map.entry(CommonTrap.C3, "nothing is released; each further write is a first one, C1"),
        Map.entry(CommonTrap.C6, "nothing is held"),
        Map.entry(CommonTrap.C8, "nothing is held"),
        Map.entry(CommonTrap.C10, "nothing is held"),
        Map.entry(CommonTrap.C13, "it has no owner; waiters continue to wait until it opens"),
        Map.entry(CommonTrap.C17, "all waiters continue at once, as intended"),
        Map.entry(CommonTrap.C18, "it has no listeners"),
        Map.entry(CommonTrap.C19, "it has no listeners"));
  }
}
