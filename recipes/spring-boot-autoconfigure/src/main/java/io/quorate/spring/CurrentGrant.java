package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.internal.LockObservation;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import io.quorate.recipes.lock.internal.work.ThreadScopes.Use;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/**
 * Gives a {@link Locked}, {@link LeaderOnly}, {@link ScheduledJob} or {@link QueueListener} method
 * its grant, for example for the fencing token. Inject this bean. Thread-safe.
 */
public final class CurrentGrant {
  /** Supplies null if the application has no client. */
  private final SingletonSupplier<Quorate> quorate;

  CurrentGrant(ObjectProvider<Quorate> quorate) {
    this.quorate = SingletonSupplier.of(quorate::getIfAvailable);
  }

  /**
   * {@return the grant of the innermost such method that runs on this thread} A method that returns
   * a future, a {@code Mono} or a {@code Flux} must call this before it returns. Do not release the
   * grant.
   *
   * @throws IllegalStateException if no such method runs on this thread
   */
  public Grant get() {
    List<GrantScope> all = scopes();
    if (all.isEmpty()) {
      throw new IllegalStateException(
          "No @Locked or @LeaderOnly method runs on the thread "
              + Thread.currentThread().getName()
              + ". Get the grant in the body of such a method, and pass it to other threads.");
    }
    return all.get(all.size() - 1).grant();
  }

  /** Returns the scopes of the annotated methods on this thread, the innermost last. */
  List<GrantScope> scopes() {
    return quorate.get() == null ? List.of() : table().get(Use.METHOD);
  }

  /** Returns all scopes that a call on this thread can share. */
  List<GrantScope> shareable() {
    return quorate.get() == null ? List.of() : table().all();
  }

  ThreadScopes table() {
    return ThreadScopes.of(quorate.obtain().client());
  }

  /** Continues a call with these further scopes. */
  @Nullable Object proceed(MethodInvocation call, List<GrantScope> with) throws Throwable {
    ThreadScopes table = table();
    Thread thread = Thread.currentThread();
    with.forEach(scope -> table.enter(thread, Use.METHOD, scope));
    try (Subscription scope = LockObservation.scope(with.get(with.size() - 1).grant())) {
      return call.proceed();
    } finally {
      with.forEach(scope -> table.exit(thread, Use.METHOD, scope));
    }
  }
}
