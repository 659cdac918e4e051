package io.quorate.recipes;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Pauses the user of some objects before one of its calls, like a long pause of its process. */
public final class PausedCalls {
  private final int pausedCall;
  private final AtomicInteger calls = new AtomicInteger();
  private final CountDownLatch paused = new CountDownLatch(1);
  private final CountDownLatch resumed = new CountDownLatch(1);

  /**
   * @param pausedCall number of the call, from 0
   */
  public PausedCalls(int pausedCall) {
    this.pausedCall = pausedCall;
  }

  /**
   * Returns a proxy that counts the calls of the target, and of the JDBC objects that it returns.
   */
  public <T> T of(Class<T> type, T target) {
    return type.cast(counted(type, target));
  }

  private Object counted(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          step();
          Object result = invoke(target, method, arguments);
          return result == null || !ofJdbc(method.getReturnType())
              ? result
              : counted(method.getReturnType(), result);
        });
  }

  private static boolean ofJdbc(Class<?> type) {
    return type.isInterface()
        && type.getPackageName().equals("java.sql")
        && type != java.sql.Savepoint.class;
  }

  /** Counts as a call. */
  public void step() {
    if (calls.getAndIncrement() == pausedCall) {
      paused.countDown();
      try {
        resumed.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted while paused", e);
      }
    }
  }

  /** Waits until the user is paused; false if it ended without making that many calls. */
  public boolean awaitPause(Future<?> user) throws InterruptedException {
    while (!paused.await(1, TimeUnit.MILLISECONDS)) {
      if (user.isDone() && paused.getCount() > 0) {
        return false;
      }
    }
    return true;
  }

  public void resume() {
    resumed.countDown();
  }

  private static @Nullable Object invoke(
      Object target, Method method, Object @Nullable [] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
