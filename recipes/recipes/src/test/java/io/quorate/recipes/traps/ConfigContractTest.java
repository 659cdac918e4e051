package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** One value. */
@Tag("slow")
class ConfigContractTest extends StoredDataContract {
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
  Map<CommonTrap, String> instead() {
    return reasons(CONFIG, Map.of());
  }
}
