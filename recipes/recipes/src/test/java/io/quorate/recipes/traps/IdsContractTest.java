package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** One id, which is a block. */
@Tag("slow")
class IdsContractTest extends RecipeContract {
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
        Map.entry(CommonTrap.C13, "`AtomicTrapsTest` shows that it refuses to repeat ids."),
        Map.entry(CommonTrap.C17, "Writers do not wait for each other."),
        Map.entry(CommonTrap.C18, "It has no listeners."),
        Map.entry(CommonTrap.C19, "It has no listeners."));
  }
}
