package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.RunningWork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;

/** The lock of one {@link Locked} method. */
final class LockSource implements GrantSource {
  /** The attribute of a call that has the {@link System#nanoTime} at which its timeout ends. */
  static final String DEADLINE = LockSource.class.getName() + ".deadline";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<Quorate> quorate;
  private final LockPath path;
  private final boolean skip;
  private final boolean cached;
  private final Duration timeout;
  private final Duration minimum;

  /**
   * @throws IllegalArgumentException if an attribute is invalid
   */
  LockSource(Supplier<Quorate> quorate, Locked locked, LockPath path, Environment environment) {
    this.quorate = quorate;
    this.path = path;
    this.skip = locked.skip();
    this.cached = locked.cached();
    this.timeout =
        locked.timeout().isEmpty()
            ? skip ? Duration.ZERO : TIMEOUT
            : duration("timeout", environment.resolveRequiredPlaceholders(locked.timeout()));
    this.minimum =
        duration("holdAtLeast", environment.resolveRequiredPlaceholders(locked.holdAtLeast()));
  }

  /** Parses an attribute of an annotation. */
  static Duration duration(String attribute, String text) {
    String expected =
        "Expected %s with a unit, such as 500ms or 1m, found '%s'.".formatted(attribute, text);
    // Spring reads a bare number as milliseconds, which is rarely the intention here.
    if (text.matches("\\+?0*[1-9]\\d*")) {
      throw new IllegalArgumentException(expected);
    }
    Duration duration;
    try {
      duration = DurationStyle.detectAndParse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(expected, e);
    }
    if (duration.isNegative() || duration.toDays() > 365) {
      throw new IllegalArgumentException(
          "Expected %s from zero to 365 days, found '%s'.".formatted(attribute, text));
    }
    return duration;
  }

  @Override
  public boolean skips() {
    return skip;
  }

  @Override
  public Request request(MethodInvocation call) {
    String at = path.of(call);
    long endNanos = System.nanoTime() + timeout.toNanos();
    ((ProxyMethodInvocation) call).setUserAttribute(DEADLINE, endNanos);
    return new Request() {
      @Override
      public String path() {
        return at;
      }

      @Override
      public @Nullable GrantScope acquire(List<GrantScope> enclosing) throws InterruptedException {
        GrantScope shared = GrantScope.share(enclosing, at);
        return shared != null
            ? GrantSource.await(quorate.get().client(), nest(admit(shared)))
            : scope(skip ? lock(at).tryAcquire(timeout).orElse(null) : lock(at).acquire(timeout));
      }

      @Override
      public CompletableFuture<@Nullable GrantScope> acquireAsync(List<GrantScope> enclosing) {
        GrantScope shared = GrantScope.share(enclosing, at);
        if (shared != null) {
          return branchOf(admit(shared));
        }
        return skip
            ? GrantSource.then(lock(at).tryAcquireAsync(timeout), it -> scope(it.orElse(null)))
            : GrantSource.then(lock(at).acquireAsync(timeout), LockSource.this::scope);
      }
    };
  }

  private DistributedLock lock(String at) {
    DistributedLock lock = quorate.get().lock(at).minHold(minimum);
    return cached ? lock.cached() : lock;
  }

  /** Waits for the other reactive calls that share a scope, as it would for another holder. */
  private CompletableFuture<@Nullable GrantScope> branchOf(GrantScope shared) {
    CompletableFuture<@Nullable GrantScope> turn = shared.branch();
    if (!turn.isDone()) {
      Subscription timer =
          quorate.get().client().spi().schedule(timeout, () -> giveUp(turn, shared));
      var unused = turn.whenComplete((branch, failure) -> timer.close());
    }
    CompletableFuture<@Nullable GrantScope> result = new CompletableFuture<>();
    var unused =
        turn.whenComplete(
            (branch, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (branch == null) {
                result.complete(null);
              } else {
                nest(branch, result);
              }
            });
    var unusedToo = result.whenComplete((branch, failure) -> turn.cancel(false));
    return result;
  }

  private void giveUp(CompletableFuture<@Nullable GrantScope> turn, GrantScope shared) {
    if (skip) {
      turn.complete(null);
    } else {
      turn.completeExceptionally(
          new WaitTimeoutException(
              "The lock %s was not granted within %d ms, because a parallel nested call has it."
                  .formatted(shared.grant().path(), timeout.toMillis())));
    }
  }

  private CompletableFuture<@Nullable GrantScope> nest(GrantScope shared) {
    CompletableFuture<@Nullable GrantScope> result = new CompletableFuture<>();
    nest(shared, result);
    return result;
  }

  private void nest(GrantScope shared, CompletableFuture<@Nullable GrantScope> result) {
    CompletableFuture<?> kept = shared.keepAtLeast(minimum);
    var unused =
        kept.whenComplete(
            (done, failure) -> {
              if (failure != null) {
                shared.leave();
                result.completeExceptionally(failure);
              } else if (!result.complete(shared)) {
                shared.leave();
              }
            });
  }

  private @Nullable GrantScope scope(@Nullable Grant grant) {
    return grant == null ? null : admit(GrantScope.ofLock(grant, minimum));
  }

  private GrantScope admit(GrantScope scope) {
    if (!RunningWork.of(quorate.get().client()).addScope(scope)) {
      scope.leave();
      throw RunningWork.refusal("lock " + scope.grant().path());
    }
    return scope;
  }
}
