package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The only count that a latch waits for, which opens it. */
@Tag("slow")
class LatchContractTest extends StoredDataContract {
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
  Map<CommonTrap, String> instead() {
    return reasons(
        COUNTER,
        Map.of(
            CommonTrap.C13,
            "It has no owner. Waiters keep waiting until it opens.",
            CommonTrap.C17,
            "All waiters continue at once, as intended."));
  }
}
