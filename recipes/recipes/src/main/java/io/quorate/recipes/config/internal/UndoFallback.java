package io.quorate.recipes.config.internal;

import io.quorate.recipes.config.internal.ConfigReader.Values;
import io.quorate.recipes.internal.Futures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes stored values to an application. After an undo, it first passes those of the {@link
 * UndoPoint}. Confined to the executor.
 */
final class UndoFallback {
  private final ConfigReader.Application application;
  private final Executor executor;
  private final UndoPoint<Values> undoPoint = new UndoPoint<>();
  private @Nullable Values valid;
  private boolean isRejected;

  /** The values that must be applied before any others. */
  private @Nullable Values due;

  UndoFallback(ConfigReader.Application application, Executor executor) {
    this.application = application;
    this.executor = executor;
  }

  CompletableFuture<Verdict> apply(Values values, @Nullable String observer) {
    undoPoint
        .pass(values.stored(), observer, () -> Optional.ofNullable(isRejected ? valid : null))
        .ifPresent(earlier -> due = earlier);
    if (due == null) {
      return call(values);
    }
    CompletableFuture<Verdict> result = new CompletableFuture<>();
    Runnable proceed =
        () -> {
          if (!result.isCancelled()) {
            due = null;
            Futures.then(
                callFor(result, values), executor, result::complete, result::completeExceptionally);
          }
        };
    Futures.then(
        callFor(result, due), executor, verdict -> proceed.run(), failure -> proceed.run());
    return result;
  }

  private CompletableFuture<Verdict> callFor(CompletableFuture<?> result, Values values) {
    CompletableFuture<Verdict> call = call(values);
    var unused = result.whenComplete((done, cancelled) -> call.cancel(false));
    return call;
  }

  private CompletableFuture<Verdict> call(Values values) {
    CompletableFuture<Verdict> call = Futures.call(() -> application.apply(values));
    Futures.then(
        call,
        executor,
        verdict -> {
          isRejected = verdict.rejects();
          valid = verdict.kind() == Verdict.Kind.ACCEPTED ? values : valid;
        },
        failure -> isRejected |= !call.isCancelled());
    return call;
  }
}
