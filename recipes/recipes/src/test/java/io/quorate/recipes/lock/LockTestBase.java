package io.quorate.recipes.lock;

import io.quorate.Quorate;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.List;

/** Helpers for the tests of locks. */
abstract class LockTestBase extends EnsembleFixture {
  static final Duration SHORT = Duration.ofSeconds(1);

  Quorate recipes(String name) {
    return Quorate.on(client(name));
  }

  /** Returns the current children of the lock's znode, without aliases. */
  List<String> names(QuorateClient client) {
    try {
      client.sync();
      return withoutAliases(client.children(path).names());
    } catch (NoNodeException e) {
      return List.of();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  void awaitQueued(QuorateClient client, int count) {
    ensemble.await(
        count + " in the queue",
        () -> names(client).stream().filter(name -> !name.startsWith(".")).count() == count);
  }

  /** Returns the current zxid, for counting log entries. The call itself adds entries too. */
  long zxidNow(QuorateClient client) throws InterruptedException {
    String probe = "/probe";
    if (client.exists(probe).isEmpty()) {
      client.create(probe, null);
    }
    return client.set(probe, null).mzxid();
  }
}
