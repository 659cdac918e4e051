package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.config.ConfigSnapshot;
import io.quorate.recipes.config.ConfigTree;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** Several values. */
@Tag("slow")
class ConfigTreeContractTest extends RecipeContract {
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
        () -> tree.age().compareTo(client.sessionTimeout()) < 0 && tree.value("a").isPresent(),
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
  boolean counts(String where, ZnodeStat stat) {
    return stat.dataLength() == 1;
  }

  @Override
  int znodesInEffect() {
    return 2;
  }

  @Override
  int znodesLeft() {
    return 2;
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
        Map.entry(
            CommonTrap.C6,
            "The data outlives the session. `ConfigCommonTrapsTest` checks its age."),
        Map.entry(
            CommonTrap.C10,
            "`ConfigCommonTrapsTest` shows that the age grows and the value catches up."),
        Map.entry(CommonTrap.C17, "Readers do not wait for each other."),
        Map.entry(
            CommonTrap.C18,
            "Listeners are not called when a session ends. `ConfigTrapsTest` uses changes"
                + " instead."),
        Map.entry(
            CommonTrap.C19,
            "Listeners are not called when a session ends. `ConfigTrapsTest` uses changes"
                + " instead."));
  }
}
