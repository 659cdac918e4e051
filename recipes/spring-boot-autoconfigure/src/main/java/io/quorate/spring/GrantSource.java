package io.quorate.spring;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** The condition under which one method may run: a lock or the leadership. */
interface GrantSource {
  /** Returns whether a call can be skipped. */
  boolean skips();

  /** Returns the request of one call. */
  Request request(MethodInvocation call);

  /** One call's request for the grant. */
  @FunctionalInterface
  interface Request {
    /**
     * Acquires the grant, or shares it with an enclosing call. Cancelling the future withdraws the
     * request.
     *
     * @return a future of null if the call must be skipped
     */
    CompletableFuture<@Nullable Hold> acquire(List<Hold> enclosing);
  }

  /** Withdraws a request, or leaves its hold if it has one. */
  static void withdraw(CompletableFuture<@Nullable Hold> request) {
    if (!request.cancel(false) && !request.isCompletedExceptionally()) {
      Optional.ofNullable(request.join()).ifPresent(Hold::leave);
    }
  }

  /**
   * Returns a future of the hold that a request leads to. It passes a cancellation on to the
   * request, and ends a hold that arrives afterwards.
   */
  static <T> CompletableFuture<@Nullable Hold> then(
      CompletableFuture<T> request, Function<T, CompletableFuture<@Nullable Hold>> next) {
    CompletableFuture<@Nullable Hold> result = new CompletableFuture<>();
    var unused =
        request
            .thenCompose(next)
            .whenComplete(
                (hold, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (!result.complete(hold) && hold != null) {
                    hold.leave();
                  }
                });
    var unusedToo = result.whenComplete((hold, failure) -> request.cancel(false));
    return result;
  }
}
