package io.quorate.spring;

import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.recipes.lock.internal.work.GrantScope;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Runs a method that returns a value or a future, and holds its grant until the work ends. */
final class CallInterceptor implements MethodInterceptor {
  static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronizationManager",
          CallInterceptor.class.getClassLoader());

  private final Method method;
  private final GrantSource source;
  private final CurrentGrant current;
  private final boolean returnsFuture;
  private final boolean fenced;

  /** Null if the grant is no lock, or the application has no transactions. */
  private final @Nullable FreshReads reads;

  CallInterceptor(
      AdvisedMethod advised, GrantSource source, CurrentGrant current, @Nullable FreshReads reads) {
    this.reads = reads;
    this.method = advised.method();
    this.source = source;
    this.current = current;
    this.returnsFuture = ResultShape.of(advised) == ResultShape.FUTURE;
    this.fenced = advised.has(Fenced.class);
    Class<?> result = method.getReturnType();
    if (source.skips() && result.isPrimitive() && result != void.class) {
      throw new IllegalArgumentException(
          "It returns %s, but a skipped call has no result. Return void or an Optional."
              .formatted(result));
    }
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    GrantScope scope;
    Isolation isolation;
    try {
      GrantSource.Request request = source.request(call);
      isolation =
          reads == null || request.isNestedIn(current.scopes())
              ? Isolation.NONE
              : reads.before(call, request.path());
      scope = acquire(request);
    } catch (QuorateException e) {
      if (returnsFuture) {
        return CompletableFuture.failedFuture(e);
      }
      throw e;
    }
    if (scope == null) {
      return skipped();
    }
    try {
      scope.requireHeld();
      if (HAS_TRANSACTIONS && (reads == null || reads.canWriteForCaller())) {
        CallersTransaction.keep(scope, current.table());
      }
      Object result = isolation.run(() -> proceed(call, scope));
      if (result instanceof CompletionStage<?> work
          && call.getMethod().getReturnType().isAssignableFrom(CompletableFuture.class)) {
        return holdUntil(work, scope);
      }
      if (result != null && !returnsFuture && ResultShape.isLater(result.getClass())) {
        throw new IllegalStateException(
            "%s returned a %s, whose work would continue after the release of %s. Declare the real return type."
                .formatted(method, result.getClass().getName(), scope.grant().path()));
      }
      // A fenced transaction that has committed is valid, whatever has happened to the grant.
      if (!fenced) {
        scope.requireHeld();
      }
      return result;
    } finally {
      scope.leave();
    }
  }

  private @Nullable GrantScope acquire(GrantSource.Request request) throws InterruptedException {
    try {
      return request.acquire(current.shareable());
    } catch (InterruptedException e) {
      throwUndeclared(e);
      throw e;
    }
  }

  /** Spring would wrap an undeclared exception, and lose the interrupt. */
  private void throwUndeclared(Exception interrupt) {
    if (!ReflectionUtils.declaresException(method, InterruptedException.class)) {
      Thread.currentThread().interrupt();
      CancellationException cancelled =
          new CancellationException("The thread was interrupted before " + method + " could run.");
      cancelled.initCause(interrupt);
      throw cancelled;
    }
  }

  private @Nullable Object proceed(MethodInvocation call, GrantScope scope) throws Throwable {
    try (Subscription interruptible = scope.interruptible(current.scopes())) {
      Object result = current.proceed(call, List.of(scope));
      if (returnsFuture && result instanceof Future<?> work && !(work instanceof CompletionStage)) {
        // Only @Async methods get here, and Spring would wait on this thread as well.
        await(work, scope);
      }
      return result;
    } catch (Throwable e) {
      if (fenced
          || scope.grant().isHeld()
          || e instanceof GrantLostException
          || e instanceof Error) {
        throw e;
      }
      // The exception is probably the result of our interrupt.
      GrantLostException lost = scope.lost();
      lost.addSuppressed(e);
      throw lost;
    }
  }

  /** An interrupt does not stop the work, so it ends the wait only if the grant is lost. */
  private static void await(Future<?> work, GrantScope scope) throws ExecutionException {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          work.get();
          return;
        } catch (InterruptedException e) {
          interrupted = true;
          scope.requireHeld();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns a new future, because cancelling the original one would not stop its work. */
  private static CompletableFuture<?> holdUntil(CompletionStage<?> work, GrantScope scope) {
    scope.join();
    CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
    var unused =
        work.whenComplete(
            (value, failure) -> {
              boolean held = scope.grant().isHeld();
              scope.leave();
              if (failure != null || !held) {
                result.completeExceptionally(failure != null ? failure : scope.lost());
              }
              result.complete(value);
            });
    return result;
  }

  private @Nullable Object skipped() {
    if (returnsFuture) {
      return CompletableFuture.completedFuture(null);
    }
    return method.getReturnType() == Optional.class ? Optional.empty() : null;
  }
}
