package io.quorate.recipes.internal.znodes;

import io.quorate.client.Children;
import io.quorate.client.ChildrenData;
import io.quorate.client.ChildrenPage;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a function of a {@link ZnodeReader} against the ensemble, without blocking a thread.
 *
 * <p>The function runs in rounds. A new read sends its request and reports a missing znode. When
 * all answers have arrived, the function runs again. The first round without a new read gives the
 * result. So independent reads share one round trip, and the function must have no side effects.
 */
public final class RemoteTree implements ZnodeReader {
  /** Further reads wait for the next round, because a client refuses too many at once. */
  private static final int READS_PER_ROUND_MAX = 4_096;

  private final QuorateClient client;
  private final Predicate<String> skips;
  private final Map<List<?>, CompletableFuture<?>> answered = new HashMap<>();
  private final Map<List<?>, CompletableFuture<?>> pending = new LinkedHashMap<>();
  private final Map<String, Znode> prefetched = new ConcurrentHashMap<>();
  private final Map<List<?>, Object> results = new HashMap<>();

  private RemoteTree(QuorateClient client, Predicate<String> skips) {
    this.client = client;
    this.skips = skips;
  }

  /** Returns the result of {@code inspection}. Fails if one of its reads fails. */
  public static <T> CompletableFuture<T> read(
      QuorateClient client, Function<ZnodeReader, T> inspection) {
    return read(client, path -> false, inspection);
  }

  /**
   * As above, but can go on without the znodes that the client may not read.
   *
   * @param skips gets the path of such a znode, and returns whether it counts as missing
   */
  public static <T> CompletableFuture<T> read(
      QuorateClient client, Predicate<String> skips, Function<ZnodeReader, T> inspection) {
    return read(client, skips, Runnable::run, inspection);
  }

  /** As above, for an inspection that can take long. The executor runs all rounds but the first. */
  public static <T> CompletableFuture<T> read(
      QuorateClient client,
      Predicate<String> skips,
      Executor executor,
      Function<ZnodeReader, T> inspection) {
    return new RemoteTree(client, skips).run(inspection, executor);
  }

  private <T> CompletableFuture<T> run(Function<ZnodeReader, T> inspection, Executor executor) {
    answered.putAll(pending);
    pending.clear();
    T result = inspection.apply(this);
    return pending.isEmpty()
        ? CompletableFuture.completedFuture(result)
        : CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new))
            .thenComposeAsync(done -> run(inspection, executor), executor);
  }

  @SuppressWarnings("unchecked") // the key names the operation, and so the type of its answer
  private <T> T ask(List<?> key, Supplier<CompletableFuture<T>> request, T ifMissing) {
    CompletableFuture<?> answer = answered.get(key);
    if (answer != null) {
      return (T) answer.join();
    }
    if (pending.size() < READS_PER_ROUND_MAX && !pending.containsKey(key)) {
      pending.put(
          key,
          Futures.orIfGone(request.get(), ifMissing)
              .exceptionallyCompose(
                  failure ->
                      Futures.unwrap(failure) instanceof NoAuthException refusal
                              && skips.test(refusal.path())
                          ? CompletableFuture.completedFuture(ifMissing)
                          : CompletableFuture.failedFuture(failure)));
    }
    return ifMissing;
  }

  @Override
  @SuppressWarnings("unchecked") // the key names the work, and so the type of its result
  public <T> T once(List<?> key, Supplier<T> work) {
    return (T) results.computeIfAbsent(key, unused -> work.get());
  }

  @Override
  public String namespace() {
    return client.namespace();
  }

  @Override
  public void prefetch(String path, int max) {
    if (max > 0) {
      var unused = ask(List.of("prefetch", path, max), () -> fetch(path, "", max), true);
    }
  }

  private CompletableFuture<Boolean> fetch(String path, String afterName, int max) {
    return client
        .childrenDataAsync(path, afterName, Math.min(max, QuorateClient.PAGE_MAX))
        .thenCompose(
            page -> {
              for (ChildrenData.Child child : page.children()) {
                Znode znode = child.znode();
                if (znode != null) {
                  prefetched.put(ZnodePath.child(path, child.name()), znode);
                }
              }
              int left = max - page.children().size();
              return page.more() && left > 0
                  ? fetch(path, page.last(), left)
                  : CompletableFuture.completedFuture(true);
            });
  }

  @Override
  public @Nullable Znode get(String path) {
    Znode fetched = prefetched.get(path);
    if (fetched != null) {
      return fetched;
    }
    Optional<Znode> znode =
        ask(
            List.of("get", path),
            () -> client.getAsync(path).thenApply(Optional::of),
            Optional.empty());
    return znode.orElse(null);
  }

  @Override
  public @Nullable ZnodeStat stat(String path) {
    Znode fetched = prefetched.get(path);
    if (fetched != null) {
      return fetched.stat();
    }
    Optional<ZnodeStat> stat =
        ask(List.of("stat", path), () -> client.existsAsync(path), Optional.empty());
    return stat.orElse(null);
  }

  @Override
  public List<String> children(String path) {
    return ask(
        List.of("children", path),
        () -> client.childrenAsync(path).thenApply(Children::names),
        List.of());
  }

  @Override
  public List<String> page(String path, String afterName, int max) {
    return ask(
        List.of("page", path, afterName, max),
        () -> client.childrenPageAsync(path, afterName, max).thenApply(ChildrenPage::names),
        List.of());
  }
}
