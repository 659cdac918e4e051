package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.group.PersistentNode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

/** A persistent node. */
@Tag("slow")
class PersistentNodeContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "persistent node";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    PersistentNode<String> node =
        Quorate.on(client).persistentNode(path, Codec.TEXT, "here").start();
    node.onPresenceChange(ifLost(heard));
    return new Use(
        node.awaitAsync(), node::isPresent, () -> node.problem().isPresent(), node::close);
  }

  /** Runs {@code heard} whenever the znode no longer exists. */
  static Consumer<Boolean> ifLost(Runnable heard) {
    AtomicBoolean before = new AtomicBoolean();
    return present -> {
      if (before.getAndSet(present) && !present) {
        heard.run();
      }
    };
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (PersistentNode<String> node =
        Quorate.on(client).persistentNode(path, Codec.TEXT, "here").start()) {
      node.await(timeout);
    }
  }

  @Override
  boolean exclusive() {
    return false;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return Map.ofEntries(
        Map.entry(CommonTrap.C22, "Nothing is ordered by sequential names."),
        Map.entry(
            CommonTrap.C17,
            "All waiters watch one znode. `PersistentNodeTest` tests the next owner."));
  }
}
