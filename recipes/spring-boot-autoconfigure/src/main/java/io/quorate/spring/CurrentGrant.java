package io.quorate.spring;

import io.quorate.recipes.Grant;
import java.util.List;
import java.util.Objects;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link Locked} or {@link LeaderOnly} method its grant, for example for the fencing token.
 * Inject this bean. Thread-safe.
 */
public final class CurrentGrant {
  /** The holds of the running calls, the innermost last. */
  @SuppressWarnings("ThreadLocalUsage") // Two applications in one JVM must not share their holds.
  private final ThreadLocal<List<Hold>> holds = new ThreadLocal<>();

  CurrentGrant() {}

  /**
   * {@return the grant of the innermost such method that runs on this thread} A method that returns
   * a future, a {@code Mono} or a {@code Flux} must call this before it returns. Do not release the
   * grant.
   *
   * @throws IllegalStateException if no such method runs on this thread
   */
  public Grant get() {
    List<Hold> all = holds();
    if (all.isEmpty()) {
      throw new IllegalStateException(
          "No @Locked or @LeaderOnly method runs on the thread "
              + Thread.currentThread().getName()
              + ". Get the grant in the body of such a method, and pass it to other threads.");
    }
    return all.get(all.size() - 1).grant();
  }

  List<Hold> holds() {
    return Objects.requireNonNullElse(holds.get(), List.of());
  }

  /** Continues a call with these holds. */
  @Nullable Object proceed(MethodInvocation call, List<Hold> with) throws Throwable {
    List<Hold> before = holds.get();
    holds.set(with);
    try {
      return call.proceed();
    } finally {
      if (before == null) {
        holds.remove();
      } else {
        holds.set(before);
      }
    }
  }
}
