package io.quorate.recipes.config;

import io.quorate.recipes.config.ConfigReader.Values;
import io.quorate.recipes.internal.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes stored values to an application. An undo can restore values that it rejects, so it would
 * keep the undone ones. It first gets the valid ones from before then. Confined to the executor.
 */
final class UndoFallback {
  private final ConfigReader.Application application;
  private final Executor executor;
  private @Nullable Values last;
  private @Nullable Values valid;
  private @Nullable Values rejected;

  /** The state before the last stage of a rollout. */
  private @Nullable Earlier earlier;

  /** The values that must be applied before any others. */
  private @Nullable Values due;

  private record Earlier(Values rejected, Values valid) {}

  UndoFallback(ConfigReader.Application application, Executor executor) {
    this.application = application;
    this.executor = executor;
  }

  CompletableFuture<Verdict> apply(Values values, boolean isObserved) {
    if (earlier != null
        && FollowedConfig.haveSameData(earlier.rejected.stored(), values.stored())) {
      due = earlier.valid;
      earlier = null;
    } else if (isObserved && earlier == null && rejected != null && valid != null) {
      earlier =
          FollowedConfig.haveSameData(rejected.stored(), values.stored())
              ? null
              : new Earlier(rejected, valid);
    } else if (!isObserved && earlier != null && !values.equals(last)) {
      earlier = null;
    }
    last = values;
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
          rejected = verdict.rejects() ? values : null;
          valid = verdict.kind() == Verdict.Kind.ACCEPTED ? values : valid;
        },
        failure -> rejected = call.isCancelled() ? rejected : values);
    return call;
  }
}
