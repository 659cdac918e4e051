package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** One addition; values of other types are made by the same code. */
@Tag("slow")
class AtomicLongContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "atomic long";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    return Use.ofAnswer(client, Quorate.on(client).atomicLong(path).addAndGetAsync(1));
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    Quorate.on(client).atomicLong(path).incrementAndGet();
  }

  /** Ignores the receipts, which expire by themselves. */
  @Override
  boolean counts(String where, ZnodeStat stat) {
    return stat.dataLength() > 0 && !where.contains("/.receipt-");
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
        Map.entry(CommonTrap.C22, "Nothing is ordered by sequential names."),
        Map.entry(CommonTrap.C3, "It releases nothing, and C1 covers each further write."),
        Map.entry(CommonTrap.C6, "It holds no grant."),
        Map.entry(CommonTrap.C8, "It holds no grant."),
        Map.entry(CommonTrap.C10, "It holds no grant."),
        Map.entry(CommonTrap.C13, "`AtomicTrapsTest` shows that it returns to the initial value."),
        Map.entry(CommonTrap.C17, "Writers do not wait for each other."),
        Map.entry(CommonTrap.C18, "It has no listeners."),
        Map.entry(CommonTrap.C19, "It has no listeners."));
  }
}
