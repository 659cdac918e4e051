package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.config.internal.reader.Origin;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.internal.async.Waits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Turns the znodes of a reader into snapshots. For one thread. */
final class Snapshots {
  private final QuorateClient client;

  /** The paths that were seen with children. The stats do not show later children. */
  private final Set<String> parents = new HashSet<>();

  Snapshots(QuorateClient client) {
    this.client = client.spi().forRecipes();
  }

  /**
   * Reads the stored values once, for the start of the application.
   *
   * @throws UnavailableException if no server answers within the request timeout
   */
  Snapshot read(Set<String> roots, Origin localCopy) throws InterruptedException {
    CompletableFuture<Values> first = new CompletableFuture<>();
    Application once =
        new Application() {
          @Override
          public CompletableFuture<Verdict> check(Values values) {
            return CompletableFuture.completedFuture(Verdict.VALID);
          }

          @Override
          public CompletableFuture<Verdict> apply(Values values) {
            first.complete(values);
            return check(values);
          }
        };
    client.sync();
    try (ConfigReader reader = new ConfigReader(client, once)) {
      reader
          .passive()
          .remembers(CompletableFuture.completedFuture(localCopy))
          .follow(roots, List.of());
      Waits.untilReady(
          client, "the configuration to be loaded", client.requestTimeout(), first::copy, () -> "");
    }
    return of(first.join());
  }

  Snapshot of(Values read) {
    read.stored().keySet().forEach(path -> parents.add(ZnodePath.parent(path)));
    parents.retainAll(read.stored().keySet());
    Map<String, Snapshot.Value> values = new HashMap<>();
    read.znodes()
        .forEach(
            (path, znode) -> {
              byte[] data = znode.data();
              boolean isCandidate = read.proposed().contains(path);
              if (data != null
                  && (isCandidate
                      || !ConfigZnodes.isFolder(znode.stat(), parents.contains(path)))) {
                values.put(path, new Snapshot.Value(new String(data, ISO_8859_1), isCandidate));
              }
            });
    return new Snapshot(read.roots(), values, read.refused(), read.origin());
  }
}
