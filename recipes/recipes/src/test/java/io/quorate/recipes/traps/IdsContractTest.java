package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** One id, which is a block. */
@Tag("slow")
class IdsContractTest extends StoredDataContract {
  @Override
  String recipe() {
    return "ids";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    return Use.ofAnswer(client, Quorate.on(client).ids(path, 1).nextAsync());
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    Quorate.on(client).ids(path, 1).next();
  }

  @Override
  boolean counts(String where, ZnodeStat stat) {
    return stat.dataLength() > 0;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return reasons(
        COUNTER, Map.of(CommonTrap.C13, "`AtomicTrapsTest` shows that it refuses to repeat ids."));
  }
}
