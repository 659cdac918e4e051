package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** One addition; values of other types are made by the same code. */
@Tag("slow")
class AtomicLongContractTest extends StoredDataContract {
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
  Map<CommonTrap, String> instead() {
    return reasons(
        COUNTER,
        Map.of(CommonTrap.C13, "`AtomicTrapsTest` shows that it returns to the initial value."));
  }
}
