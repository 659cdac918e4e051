package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** One value. */
@Tag("slow")
class ConfigContractTest extends RecipeContract {
  @Override
  String recipe() {
    return "config";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    Config<String> config = Quorate.on(client).config(path, Codec.TEXT).start();
    CompletableFuture<String> told = new CompletableFuture<>();
    config.onChange(
        now -> {
          heard.run();
          told.complete(now);
        });
    config.onProblem(problem -> heard.run());
    return new Use(
        config.setAsync("v").thenCompose(version -> told),
        () -> config.awaitAsync().isDone() && config.age().compareTo(client.sessionTimeout()) < 0,
        () -> {
          config.close();
          told.cancel(false);
        });
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (Config<String> config = Quorate.on(client).config(path, Codec.TEXT).start()) {
      config.await(timeout);
    }
  }

  @Override
  boolean counts(String where, ZnodeStat stat) {
    return stat.dataLength() == 1;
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
