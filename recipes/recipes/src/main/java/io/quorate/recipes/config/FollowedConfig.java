package io.quorate.recipes.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LocalCopy;
import io.quorate.recipes.config.internal.ConfigReader;
import io.quorate.recipes.config.internal.ConfigReader.Values;
import io.quorate.recipes.config.internal.RolloutTexts;
import io.quorate.recipes.config.internal.UndoPoint;
import io.quorate.recipes.config.internal.Verdict;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Setup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects {@link Config} and {@link ConfigTree} to a {@link ConfigReader}. A candidate lies over
 * their stored value and never replaces it, so it cannot reach a file or a write.
 */
abstract class FollowedConfig<S extends FollowedConfig<S, C>, C> extends LocalCopy<S, C> {
  final ConfigReader reader;

  /** The candidate that is in use instead of the stored one. */
  volatile @Nullable C overlay;

  final Setup setup = new Setup();
  private volatile Callable<Boolean> isHealthy = () -> true;

  // ---- confined to the executor

  /** Why the last change of the stored values was rejected. */
  @Nullable String rejection;

  private Map<String, Znode> znodes = Map.of();
  private boolean isReadable;
  private long zxid;
  private @Nullable C nextOverlay;
  private boolean isOverlayNew;
  private final UndoPoint<Runnable> undoPoint = new UndoPoint<>();

  FollowedConfig(QuorateClient client, String what, String path) {
    super(client, what, RecipePaths.valid(path, "a " + what), (was, now) -> now);
    reader = new ConfigReader(client, new Delivery(), this::execute);
  }

  /** Takes over stored values, as in {@link #update}, and sets {@link #rejection}. */
  abstract @Nullable C store(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes);

  /** Returns the value that is in use without a candidate. */
  abstract @Nullable C settled();

  /** Returns a task that makes the present value the last valid one again. */
  abstract Runnable checkpoint();

  /** Returns the value of a candidate, or throws an exception whose message has no secret. */
  abstract C open(Values candidate, boolean isInUse);

  /** Checks a candidate without any effect. Any thread. */
  abstract Verdict check(Values candidate);

  /** Returns the reason for a value that {@link #read} has just refused. */
  final String reasonAt(String path) {
    return path + ": " + problem().map(Throwable::getCause).map(RolloutTexts::of).orElse("invalid");
  }

  final void follow() {
    begin(reader.follow(path())::age, reader::close);
  }

  final void watchHealth(Callable<Boolean> added) {
    setup.allow(this, "health");
    Objects.requireNonNull(added, "isHealthy");
    Callable<Boolean> earlier = isHealthy;
    isHealthy = () -> earlier.call() && added.call();
    reader.health(
        () ->
            beside(
                () -> {
                  try {
                    return isHealthy.call()
                        ? Map.of()
                        : Map.of("", "its health check returned false");
                  } catch (Exception | Error e) {
                    return Map.of("", Decryption.of(client).describe(e));
                  }
                }));
  }

  /** Runs code of the application so that it delays neither a value nor another check. */
  private <T> CompletableFuture<T> beside(Supplier<T> task) {
    return CompletableFuture.supplyAsync(
        task, client.spi().newSerialExecutor("a check of " + this));
  }

  @Override
  protected final @Nullable C update(
      long at, Map<String, Znode> stored, List<ZnodeChange> changes) {
    // In this order, no thread sees the old value between a candidate and its commit.
    C news = store(at, stored, changes);
    overlay = nextOverlay;
    if (!isOverlayNew) {
      return overlay == null ? news : null;
    }
    isOverlayNew = false;
    return overlay == null ? settled() : overlay;
  }

  private final class Delivery implements ConfigReader.Application {
    @Override
    public CompletableFuture<Verdict> check(Values values) {
      return beside(() -> FollowedConfig.this.check(values));
    }

    @Override
    public CompletableFuture<Verdict> apply(Values values) {
      isReadable = values.refused().isEmpty() || !values.stored().isEmpty() || !znodes.isEmpty();
      List<ZnodeChange> changes = changesTo(values.stored());
      C candidate = values.isCandidate() ? open(values, true) : null;
      nextOverlay = candidate;
      isOverlayNew = overlay != null || candidate != null;
      undoPoint
          .pass(values.stored(), reader.observer(), this::unstoredState)
          .ifPresent(
              restore -> {
                restore.run();
                isOverlayNew = true;
              });
      znodes = values.stored();
      show(values.zxid(), changes);
      if (rejection != null && candidate == null) {
        return completedFuture(Verdict.rejected(rejection));
      }
      return listenersReturned()
          .handle(
              (done, failure) ->
                  failure == null
                      ? Verdict.ACCEPTED
                      : Verdict.rejected(
                          "a listener of "
                              + path()
                              + " failed: "
                              + Decryption.of(client).describe(Futures.unwrap(failure))));
    }

    private Optional<Runnable> unstoredState() {
      return rejection == null || settled() == null ? Optional.empty() : Optional.of(checkpoint());
    }

    private List<ZnodeChange> changesTo(Map<String, Znode> next) {
      List<ZnodeChange> changes = new ArrayList<>();
      next.forEach(
          (at, now) -> {
            if (ZnodeChange.isOne(znodes.get(at), now)) {
              changes.add(new ZnodeChange(at, znodes.get(at), now));
            }
          });
      znodes.forEach(
          (at, was) -> {
            if (!next.containsKey(at)) {
              changes.add(new ZnodeChange(at, was, null));
            }
          });
      return changes;
    }

    @Override
    public void unchanged(long at) {
      show(at, List.of());
    }

    private void show(long at, List<ZnodeChange> changes) {
      zxid = Math.max(zxid, at);
      if (isReadable) {
        onChanged(zxid, znodes, changes);
      }
    }

    @Override
    public void refused(String where, @Nullable QuorateException refusal) {
      onRefused(where, refusal);
    }
  }
}
