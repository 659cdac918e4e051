package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.lock.DistributedLock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Spring Integration's locks, one znode below a path for each key. Everybody who locks the same
 * path by {@code Quorate.lock} competes for the same lock.
 *
 * <p>The locks are owned by the thread that locked, which may lock again. {@code unlock} by another
 * thread throws {@link IllegalMonitorStateException}; after a loss it throws {@link
 * GrantLostException}, because somebody else may have held the lock meanwhile. {@code tryLock}
 * without a time asks the ensemble, so it takes a round trip, and the client's request timeout
 * while no server answers.
 *
 * <p>With Spring Integration 7, inject it as {@code LockRegistry<DistributedLock>}. A TTL works
 * like {@link DistributedLock#maxHold}. Locking again does not change it.
 *
 * <p>The registry needs no cleanup, because the client remembers only locks that are held.
 * Thread-safe.
 */
public final class QuorateLockRegistry implements LockRegistry {
  private static final String TTL_LOCK =
      "org.springframework.integration.support.locks.DistributedLock";

  /** Null with Spring Integration 6. */
  private final @Nullable Class<?> ttlLock;

  private final Quorate quorate;
  private final String directory;

  /**
   * Creates a registry.
   *
   * @param quorate provides the locks
   * @param path the znode above the locks
   */
  public QuorateLockRegistry(Quorate quorate, String path) {
    ClassLoader loader = LockRegistry.class.getClassLoader();
    this.ttlLock =
        ClassUtils.isPresent(TTL_LOCK, loader)
            ? ClassUtils.resolveClassName(TTL_LOCK, loader)
            : null;
    this.quorate = quorate;
    this.directory = RecipePaths.validOrRoot(path, "the locks");
  }

  /**
   * {@return the lock of a key}
   *
   * @param key see {@link Quorate#lock(String, Object)}
   * @throws IllegalArgumentException if the key is invalid
   */
  @Override
  public Lock obtain(Object key) {
    DistributedLock lock = quorate.lock(directory, key);
    if (ttlLock == null) {
      return lock.asLock();
    }
    return (Lock)
        Proxy.newProxyInstance(
            ttlLock.getClassLoader(),
            new Class<?>[] {ttlLock},
            new WithTtl(lock, () -> quorate.lock(lock.path())));
  }

  /** Implements the {@code DistributedLock} of Spring Integration 7, which version 6 lacks. */
  private record WithTtl(DistributedLock lock, Supplier<DistributedLock> another)
      implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
        throws Throwable {
      if (ReflectionUtils.isEqualsMethod(method)) {
        return arguments[0] != null
            && Proxy.isProxyClass(arguments[0].getClass())
            && equals(Proxy.getInvocationHandler(arguments[0]));
      }
      if (method.getDeclaringClass().isInstance(lock.asLock())) {
        return AopUtils.invokeJoinpointUsingReflection(lock.asLock(), method, arguments);
      }
      return switch (method.getName()) {
        case "lock" -> {
          expiring((Duration) arguments[0]).lock();
          yield null;
        }
        case "tryLock" ->
            expiring((Duration) arguments[1])
                .tryLock(
                    TimeUnit.NANOSECONDS.convert((Duration) arguments[0]), TimeUnit.NANOSECONDS);
        default -> InvocationHandler.invokeDefault(proxy, method, arguments);
      };
    }

    private Lock expiring(Duration ttl) {
      if (ttl.isZero() || ttl.isNegative()) {
        throw new IllegalArgumentException(
            "Expected a positive TTL for %s, found %s.".formatted(lock, ttl));
      }
      return another.get().maxHold(ttl).asLock();
    }
  }
}
