package io.quorate.shedlock;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import java.lang.StackWalker.Option;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Provides Quorate's locks to ShedLock. Declare it as a bean for {@code @SchedulerLock}, or pass it
 * to a {@link LockingTaskExecutor}.
 *
 * <p>A job keeps its lock until it returns, even beyond {@code lockAtMostFor}. The lock of a dead
 * process ends with its session. If a job loses its lock, its thread is interrupted and its caller
 * gets {@link GrantLostException}.
 *
 * <p>If you call {@link #lock} yourself, you get a lease that expires after {@code lockAtMostFor},
 * as ShedLock's contract requires. Thread-safe.
 */
public final class QuorateLockProvider implements ExtensibleLockProvider {
  private final Quorate quorate;
  private final String directory;

  /**
   * Creates a provider. The name of a lock is a key for {@link Quorate#lock(String, Object)}.
   *
   * @param quorate provides the locks
   * @param path the znode above the locks
   */
  public QuorateLockProvider(Quorate quorate, String path) {
    this.quorate = quorate;
    this.directory = RecipePaths.validOrRoot(path, "the locks");
  }

  /**
   * Acquires a lock if it is free.
   *
   * @param configuration the name and the times of the lock
   * @return empty if the lock is taken, or if the thread is interrupted while it waits for a server
   * @throws io.quorate.client.UnavailableException if no server answers
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    QuorateClient client = quorate.client();
    Duration minimum = HeldLock.minimum(configuration);
    DistributedLock lock = quorate.lock(directory, configuration.getName()).minHold(minimum);
    boolean isJob = isCalledByExecutor();
    GrantScope shared = isJob ? GrantScope.share(ThreadScopes.of(client).all(), lock.path()) : null;
    if (shared != null) {
      try {
        shared.requireHeld();
        HeldLock.keepAtLeast(client, shared, configuration);
      } catch (RuntimeException e) {
        shared.leave();
        throw e;
      }
      return Optional.of(new Job(client, shared).newHandle());
    }
    Grant grant;
    try {
      grant = lock.tryAcquire().orElse(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    if (grant == null) {
      return Optional.empty();
    }
    GrantScope scope = GrantScope.ofLock(grant, minimum);
    HeldLock held =
        isJob ? new Job(client, scope) : new Lease(client, scope, configuration.getLockAtMostFor());
    return Optional.of(held.newHandle());
  }

  /**
   * Returns whether an executor asks for the lock, directly or through wrappers of this provider.
   * An executor runs the job on this thread and always unlocks. Other callers may rely on the
   * expiry. ShedLock passes nothing that tells the two apart.
   */
  private static boolean isCalledByExecutor() {
    return StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES))
        .walk(
            frames ->
                frames
                    .takeWhile(
                        it -> !LockingTaskExecutor.class.isAssignableFrom(it.getDeclaringClass()))
                    .reduce((inner, outer) -> outer))
        .filter(callOfExecutor -> callOfExecutor.getMethodName().equals("lock"))
        .isPresent();
  }

  /**
   * {@return the grant of the innermost job or annotated method on this thread, for example for its
   * fencing token} Do not release the grant.
   *
   * @throws IllegalStateException if no job runs on this thread
   */
  public Grant currentGrant() {
    List<GrantScope> scopes = ThreadScopes.of(quorate.client()).get(ThreadScopes.Use.METHOD);
    if (scopes.isEmpty()) {
      throw new IllegalStateException(
          "No job runs on the thread "
              + Thread.currentThread().getName()
              + ". Get the grant in the body of the job, and pass it to other threads.");
    }
    return scopes.get(scopes.size() - 1).grant();
  }
}
