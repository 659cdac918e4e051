package io.quorate.recipes.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.lock.DistributedLock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/**
 * Recipes run on the I/O thread. If the application blocked it, the client would lose its session.
 */
class IoThreadTest extends EnsembleFixture {
  private final Map<String, String> threads = new ConcurrentHashMap<>();

  private void note(String what) {
    threads.merge(what, Thread.currentThread().getName(), (one, other) -> one + ", " + other);
  }

  @Test
  void codeOfTheApplication_runsOnOtherThreads() throws InterruptedException {
    Quorate quorate = Quorate.on(client("a"));
    DistributedLock lock = quorate.lock(path + "/lock");
    Grant first = lock.acquire(LONG);
    CompletableFuture<Void> released =
        lock.acquireAsync(LONG)
            .thenCompose(
                grant -> {
                  note("acquired");
                  return grant.releaseAsync();
                })
            .thenRun(() -> note("released"));
    first.close();
    get(released);
    Codec<String> codec =
        Codec.of(
            "text",
            value -> value.getBytes(UTF_8),
            bytes -> {
              note("decoder");
              return new String(bytes, UTF_8);
            });
    PersistentNode<String> node = quorate.persistentNode(path + "/node", codec, "value");
    CompletableFuture<Void> written = node.awaitAsync().thenRun(() -> note("written"));
    node.start();
    get(written);
    try (Config<String> config = quorate.config(path + "/node", codec).start()) {
      config.await(LONG);
    }
    get(node.closeAsync().thenRun(() -> note("closed")));

    assertThat(threads).containsOnlyKeys("acquired", "released", "decoder", "written", "closed");
    assertThat(threads.values()).noneMatch(name -> name.contains("quorate-client"));
  }
}
