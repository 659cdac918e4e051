package io.quorate.recipes.internal.async;

import io.quorate.client.Children;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.NoNodeException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.SessionLostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Helps to react to futures, and to combine them. */
public final class Futures {
  private static final Logger LOG = LoggerFactory.getLogger(Futures.class);

  private Futures() {}

  /**
   * Calls {@code onValue} or {@code onFailure} on {@code executor}. The failure comes without the
   * wrapping that composition adds. If one of them throws, that is a bug, and is logged.
   */
  public static <T> void then(
      CompletableFuture<T> future,
      Executor executor,
      Consumer<? super T> onValue,
      Consumer<? super Throwable> onFailure) {
    CompletableFuture<?> reported =
        future
            .handleAsync(
                (value, failure) -> {
                  if (failure == null) {
                    onValue.accept(value);
                  } else {
                    onFailure.accept(unwrap(failure));
                  }
                  return Boolean.TRUE;
                },
                executor)
            .exceptionally(
                bug -> {
                  LOG.error(
                      "Handling a response failed, so a recipe may be stuck. Please report this"
                          + " error.",
                      unwrap(bug));
                  return Boolean.FALSE;
                });
    assert reported != null;
  }

  /** Returns the future of a call, or a failed one if the call throws. */
  public static <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Returns the values of all futures, in their order. */
  public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
  }

  /** Returns the answer, or {@code instead} if the znode {@link #isGone}. */
  public static <T> CompletableFuture<T> orIfGone(
      CompletableFuture<T> answer, @Nullable T instead) {
    return answer.exceptionallyCompose(
        failure ->
            isGone(failure)
                ? CompletableFuture.completedFuture(instead)
                : CompletableFuture.failedFuture(unwrap(failure)));
  }

  /** Returns the names of the children; empty if their parent {@link #isGone}. */
  public static CompletableFuture<List<String>> names(CompletableFuture<Children> children) {
    return orIfGone(children.thenApply(Children::names), List.of());
  }

  /** Returns the answer, or {@code instead} if it fails with an exception of this type. */
  public static <T> CompletableFuture<T> orIf(
      Class<? extends Throwable> type, CompletableFuture<T> answer, T instead) {
    return recover(type, answer, () -> CompletableFuture.completedFuture(instead));
  }

  /** Returns the answer, or continues with {@code next} after an exception of this type. */
  public static <T> CompletableFuture<T> recover(
      Class<? extends Throwable> type,
      CompletableFuture<T> answer,
      Supplier<CompletableFuture<T>> next) {
    return answer.exceptionallyCompose(
        failure -> type.isInstance(unwrap(failure)) ? next.get() : answer);
  }

  /** Returns whether the znode of an operation does not exist, or was created anew. */
  public static boolean isGone(Throwable failure) {
    Throwable cause = unwrap(failure);
    return cause instanceof NoNodeException || cause instanceof CzxidMismatchException;
  }

  /** Returns whether an operation without a request timeout failed with its session. */
  public static boolean isSessionEnd(Throwable failure) {
    return failure instanceof SessionLostException || failure instanceof OutcomeUnknownException;
  }

  /** Returns a failure without the wrapping that composition adds. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
