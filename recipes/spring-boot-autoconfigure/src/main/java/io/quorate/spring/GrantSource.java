package io.quorate.spring;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.lock.internal.work.GrantScope;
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
  interface Request {
    /** Returns the path of the grant. */
    String path();

    /** Returns whether one of these scopes has the grant already. */
    default boolean isNestedIn(List<GrantScope> scopes) {
      return scopes.stream().anyMatch(scope -> scope.grant().path().equals(path()));
    }

    /**
     * Acquires the grant, or shares it with an enclosing call.
     *
     * @return null if the call must be skipped
     */
    @Nullable GrantScope acquire(List<GrantScope> enclosing) throws InterruptedException;

    /** As {@link #acquire}. Cancelling the future withdraws the request. */
    CompletableFuture<@Nullable GrantScope> acquireAsync(List<GrantScope> enclosing);
  }

  /** Waits for a request. An interrupt withdraws it. */
  static @Nullable GrantScope await(
      QuorateClient client, CompletableFuture<@Nullable GrantScope> request)
      throws InterruptedException {
    try {
      return request.isDone() && !request.isCompletedExceptionally()
          ? request.join()
          : client.join(request);
    } catch (InterruptedException | RuntimeException e) {
      withdraw(request);
      throw e;
    }
  }

  /** Withdraws a request, or leaves its scope if it has one. */
  static void withdraw(CompletableFuture<@Nullable GrantScope> request) {
    if (!request.cancel(false) && !request.isCompletedExceptionally()) {
      Optional.ofNullable(request.join()).ifPresent(GrantScope::leave);
    }
  }

  /**
   * Returns a future of the scope that a request leads to. It passes a cancellation on to the
   * request, and ends a scope that arrives afterwards.
   */
  static <T extends @Nullable Object> CompletableFuture<@Nullable GrantScope> then(
      CompletableFuture<T> request, Function<T, @Nullable GrantScope> next) {
    CompletableFuture<@Nullable GrantScope> result = new CompletableFuture<>();
    var unused =
        request
            .<@Nullable GrantScope>thenApply(next)
            .whenComplete(
                (scope, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (!result.complete(scope) && scope != null) {
                    scope.leave();
                  }
                });
    var unusedToo = result.whenComplete((scope, failure) -> request.cancel(false));
    return result;
  }
}
