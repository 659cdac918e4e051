package io.quorate.recipes.atomic;

import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs a client's updates of one path in the order of the calls, whichever object they come from.
 * It has entries only for paths with a running update. Thread-safe.
 */
final class UpdateOrder {
  /** Includes the timeout, so that no update waits behind one that may take longer. */
  private record Key(String path, Duration requestTimeout) {}

  /** Each future completes when the last update of its key has ended. */
  private final Map<Key, CompletableFuture<?>> last = new ConcurrentHashMap<>();

  private UpdateOrder() {}

  /** Starts {@code update} on {@code executor} when all earlier updates have ended. */
  static void append(
      QuorateClient client, String path, Supplier<CompletableFuture<?>> update, Executor executor) {
    Map<Key, CompletableFuture<?>> last =
        client.spi().shared(UpdateOrder.class, UpdateOrder::new).last;
    Key key = new Key(path, client.requestTimeout());
    CompletableFuture<?> ended = new CompletableFuture<>();
    CompletableFuture<?> before = last.put(key, ended);
    var unused =
        (before == null ? CompletableFuture.completedFuture(null) : before)
            .thenComposeAsync(done -> update.get(), executor)
            .whenComplete(
                (done, failure) -> {
                  last.remove(key, ended);
                  ended.complete(null);
                });
  }
}
