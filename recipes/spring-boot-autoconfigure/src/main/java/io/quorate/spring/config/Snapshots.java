package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.config.internal.reader.Origin;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.internal.ConfigZnodes;
import io.quorate.recipes.internal.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Turns the znodes of a reader into snapshots. For one thread. */
final class Snapshots {
  /** The number of a release only describes a value, so the value does not wait long for it. */
  private static final Duration NUMBER_TIMEOUT = Duration.ofSeconds(3);

  private final QuorateClient client;

  /** The release of each stored value in the last snapshot. */
  private Map<Version, CompletableFuture<Long>> releases = Map.of();

  /** The paths that were seen with children. The stats do not show later children. */
  private final Set<String> parents = new HashSet<>();

  private record Version(String path, long mzxid) {}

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
    Map<Version, CompletableFuture<Long>> numbers = new HashMap<>();
    read.stored()
        .forEach(
            (path, znode) -> {
              if (znode.data() != null
                  && !ConfigZnodes.isFolder(znode.stat(), parents.contains(path))) {
                Version version = new Version(path, znode.stat().mzxid());
                CompletableFuture<Long> known = releases.get(version);
                numbers.put(version, known != null ? known : releaseOf(path, znode.stat()));
              }
            });
    releases = numbers;
    Map<String, Long> origins = new HashMap<>();
    numbers.forEach((version, number) -> origins.put(version.path(), number.join()));
    read.proposed().forEach(path -> origins.put(path, Snapshot.Value.CANDIDATE));
    Map<String, Snapshot.Value> values = new HashMap<>();
    origins.forEach(
        (path, release) ->
            Optional.ofNullable(read.znodes().get(path))
                .map(Znode::data)
                .ifPresent(
                    data ->
                        values.put(
                            path, new Snapshot.Value(new String(data, ISO_8859_1), release))));
    return new Snapshot(read.roots(), values, read.refused(), read.origin());
  }

  private CompletableFuture<Long> releaseOf(String path, ZnodeStat stat) {
    Releases history = Quorate.on(client).releases(Releases.rootOf(path));
    return history
        .numberOfAsync(history.keyOf(path), stat)
        .exceptionally(failure -> 0L)
        .completeOnTimeout(0L, NUMBER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
