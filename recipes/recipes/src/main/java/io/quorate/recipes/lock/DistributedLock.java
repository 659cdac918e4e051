package io.quorate.recipes.lock;

import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.AcquireRequest;
import io.quorate.recipes.internal.Acquisition;
import io.quorate.recipes.internal.Holders;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.RequestNames;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.ZnodeGrant;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

/**
 * A lock that one process at a time can hold. Waiters get it in the order of their arrival. It
 * belongs to the {@link Grant} and not to a thread, so it is not reentrant.
 *
 * <p>It shares its queue with the read-write locks and elections on the same path, and with the
 * locks of Curator, kazoo and go-zookeeper. docs/recipes/other-libraries.md lists the exceptions.
 *
 * <p>{@link Acquirable} has the rules for threads and failures.
 */
public final class DistributedLock extends Acquirable<Grant> {
  private final String path;
  private final Duration maxHold;
  private final Duration lockDelay;
  private final boolean cached;

  /** Count the requests at the servers. The cache counts the grants of a cached lock itself. */
  private final RecipeMeters meters;

  private final Lock jdkLock = new JdkLock(this);

  /**
   * Use {@code Quorate.lock}.
   *
   * @param client the client that sends the requests
   * @param path the path of the lock
   */
  public DistributedLock(QuorateClient client, String path) {
    this(client, RecipePaths.valid(path, "a lock"), Duration.ZERO, Duration.ZERO, false);
  }

  private DistributedLock(
      QuorateClient client, String path, Duration maxHold, Duration lockDelay, boolean cached) {
    super(client);
    if (cached && !maxHold.isZero()) {
      throw new IllegalStateException(
          "The cached lock "
              + path
              + " cannot have maxHold, because the servers do not see its grants."
              + " Remove one of the options.");
    }
    this.path = path;
    this.maxHold = maxHold;
    this.lockDelay = lockDelay;
    this.cached = cached;
    this.meters = new RecipeMeters(client.spi().meters(), cached ? "lock-cache" : "lock");
  }

  /**
   * {@return this lock with a limit for how long an owner can have it} After that time, by the
   * leader's clock, the lock is lost and the next request gets it.
   *
   * @param longest from 1 ms to 365 days, or zero for no limit
   * @throws IllegalArgumentException if the time is out of range
   * @throws IllegalStateException if this lock is {@link #cached}
   */
  public DistributedLock maxHold(Duration longest) {
    return new DistributedLock(client, path, limited("maxHold", longest), lockDelay, cached);
  }

  /**
   * {@return this lock with a pause after an owner that did not release it, so that late writes of
   * this owner can arrive first} During the pause, nobody gets the lock.
   *
   * <p>All clients of the path should set the same delay.
   *
   * @param delay from 1 ms to 365 days, by the leader's clock, or zero for none
   * @throws IllegalArgumentException if the time is out of range
   */
  public DistributedLock lockDelay(Duration delay) {
    return new DistributedLock(client, path, maxHold, limited("lockDelay", delay), cached);
  }

  /**
   * {@return this lock, which the client keeps after a release until another client asks for it}
   * Acquiring it again sends no message. Use it for a lock that one process takes far more often
   * than all others. The other clients need no option.
   *
   * <p>The client also releases an idle lock after a minute, when it loses its connection, and when
   * it has more than 1,000 idle locks. If the process dies or is paused, an idle lock blocks other
   * clients until the session ends.
   *
   * <p>Consecutive grants can have the same fencing token. A store that only compares tokens then
   * accepts a late write of the earlier grant; see {@link Grant#isSuperseded}. All objects of one
   * client for this path share the cache.
   *
   * @throws IllegalStateException if this lock has {@link #maxHold}
   */
  public DistributedLock cached() {
    return new DistributedLock(client, path, maxHold, lockDelay, true);
  }

  static Duration limited(String what, Duration duration) {
    boolean valid =
        duration.compareTo(Duration.ofMillis(1)) >= 0
            && duration.compareTo(Duration.ofDays(365)) <= 0;
    if (!valid && !duration.isZero()) {
      throw new IllegalArgumentException(
          what + " must be zero or in [1 ms, 365 days], found " + duration);
    }
    return duration;
  }

  /** {@return the path of the lock} */
  public String path() {
    return path;
  }

  @Override
  public Grant acquire(Duration timeout) throws InterruptedException {
    // A loop over a cached lock never waits, and would not notice an interrupt otherwise.
    if (cached && Thread.interrupted()) {
      throw new InterruptedException();
    }
    return super.acquire(timeout);
  }

  @Override
  CompletableFuture<Grant> begin(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    if (cached) {
      return LockCache.of(client).acquire(path, timeout, this::enqueueForCache);
    }
    return new Acquisition<Grant>(
            client, request(RequestNames.LOCK), timeout, meters, grant -> grant)
        .begin();
  }

  private CompletableFuture<ZnodeGrant> enqueueForCache(Duration timeout) {
    AcquireRequest request = request(RequestNames.CACHED_LOCK).unlisted();
    return new Acquisition<ZnodeGrant>(client, request, timeout, meters, grant -> grant).begin();
  }

  private AcquireRequest request(String prefix) {
    return new AcquireRequest(toString(), path, prefix)
        .maxHold(maxHold)
        .lockDelay(client, lockDelay);
  }

  /**
   * {@return this lock for code that uses the JDK's interface} The thread that locks it owns it,
   * and can lock it again.
   *
   * <p>{@code unlock} throws {@link IllegalMonitorStateException} on another thread, and {@link
   * GrantLostException} if the lock was lost. There are no conditions.
   *
   * <p>All objects of one client for this path behave like one. A thread can lock through one
   * object, and lock again or unlock through another. The options of the first call apply.
   */
  public Lock asLock() {
    return jdkLock;
  }

  /**
   * {@return the present holder, or empty if there is none}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<LockHolder> holder() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::holderAsync);
  }

  /** {@return the result of {@link #holder} as a future} */
  public CompletableFuture<Optional<LockHolder>> holderAsync() {
    return queue().first();
  }

  /**
   * Asks the holder to release the lock; see {@link Grant#onRecall}. Needs permission to write the
   * holder's znode, which every client has by default.
   *
   * @return the holder that was asked; empty if there is none
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<LockHolder> recall() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::recallAsync);
  }

  /** {@return the result of {@link #recall} as a future} */
  public CompletableFuture<List<LockHolder>> recallAsync() {
    return queue().recall(RequestNames::holders);
  }

  private Holders queue() {
    return new Holders(client, path, RequestNames::labelOf);
  }

  @Override
  public String toString() {
    return "lock " + path;
  }
}
