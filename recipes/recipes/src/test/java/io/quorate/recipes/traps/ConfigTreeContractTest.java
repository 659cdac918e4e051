package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.config.ConfigSnapshot;
import io.quorate.recipes.config.ConfigTree;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** Several values. */
@Tag("slow")
class ConfigTreeContractTest extends StoredDataContract {
  @Override
  String recipe() {
    return "config tree";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    ConfigTree tree = Quorate.on(client).configTree(path).start();
    CompletableFuture<ConfigSnapshot> told = new CompletableFuture<>();
    tree.onChange(
        now -> {
          heard.run();
          if (now.values().size() == 2) {
            told.complete(now);
          }
        });
    tree.onProblem(problem -> heard.run());
    return new Use(
        tree.updateAsync(Map.of("a", "1", "b", "2")).thenCompose(done -> told),
        () -> tree.age().compareTo(client.sessionTimeout()) < 0 && hasValue(tree),
        () -> {
          tree.close();
          told.cancel(false);
        });
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (ConfigTree tree = Quorate.on(client).configTree(path).start()) {
      tree.await(timeout);
    }
  }

  @Override
  int znodesInEffect() {
    return 2;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return reasons(CONFIG, Map.of());
  }

  private static boolean hasValue(ConfigTree tree) {
    try {
      return tree.get("a").isPresent();
    } catch (UnavailableException notLoaded) {
      return false; // the first read can wait behind the update
    }
  }
}
