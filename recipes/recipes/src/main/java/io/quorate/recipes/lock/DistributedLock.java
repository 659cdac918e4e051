package io.quorate.recipes.lock;

import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.LocalQueues;
import io.quorate.recipes.lock.internal.LockOptions;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.MinimumHold;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.recipes.lock.internal.RequestNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

/**
 * A lock that one owner at a time can hold. It belongs to the {@link Grant} and not to a thread, so
 * it is not reentrant.
 *
 * <p>The calls of one client get it in the order of their arrival, and clients take turns. A turn
 * serves calls that were waiting when it began, and starts no grant after 20 ms.
 *
 * <p>It shares its queue with the read-write locks and elections on the same path, and with the
 * locks of Curator, kazoo and go-zookeeper. docs/recipes/other-libraries.md lists the exceptions.
 *
 * <p>{@link Acquirable} has the rules for threads and failures.
 */
public final class DistributedLock extends Acquirable<Grant> {
  private final Setup setup = new Setup();
  private volatile LockOptions options;
  volatile Duration minHold = Duration.ZERO;
  private final RecipeMeters meters;

  private final Lock jdkLock = new JdkLock(this);

  /**
   * Only for {@code Quorate.lock}.
   *
   * @param client the client that sends the requests
   * @param path the path of the lock
   * @hidden
   */
  public DistributedLock(QuorateClient client, String path) {
    super(client, "exclusive", List.of(RequestNames.validPath(path, "a lock")));
    this.options = new LockOptions(path, Duration.ZERO, Duration.ZERO, false);
    this.meters = new RecipeMeters(client.spi().meters(), "lock");
  }

  private DistributedLock set(Duration maxHold, Duration lockDelay, boolean cached) {
    if (cached && !maxHold.isZero()) {
      throw new IllegalStateException(
          "The cached lock "
              + path()
              + " cannot have maxHold, because the servers do not see its grants."
              + " Remove one of the options.");
    }
    options = new LockOptions(path(), maxHold, lockDelay, cached);
    return this;
  }

  /**
   * Limits how long an owner can hold the lock. After that time, by the servers' clocks, the lock
   * is lost and the next request gets it. The time counts from the start of the turn, which is at
   * most 1% of it before the grant.
   *
   * @param longest from 1 ms to 365 days, or zero for no limit
   * @return this
   * @throws IllegalArgumentException if the time is out of range
   * @throws IllegalStateException if this lock is {@link #cached}
   */
  public DistributedLock maxHold(Duration longest) {
    setup.allow(this, "maxHold");
    return set(limited("maxHold", longest), options.lockDelay(), options.cached());
  }

  /**
   * Keeps the lock taken for a minimum time after each grant. Nobody gets the lock before that
   * time, even after a release or a crash. Use it for a scheduled job that must not run again on a
   * host whose clock is behind.
   *
   * @param shortest from 1 ms to 365 days, counted from the grant, or zero for none
   * @return this
   * @throws IllegalArgumentException if the time is out of range
   */
  public DistributedLock minHold(Duration shortest) {
    setup.allow(this, "minHold");
    minHold = limited("minHold", shortest);
    return this;
  }

  /**
   * Adds a pause after an owner that did not release the lock, so that its late writes can arrive
   * first. During the pause, nobody gets the lock.
   *
   * <p>The delay belongs to the owner. Every waiter of Quorate honours it, with or without this
   * option.
   *
   * @param delay from 1 ms to 365 days, as the servers measure it, or zero for none
   * @return this
   * @throws IllegalArgumentException if the time is out of range
   */
  public DistributedLock lockDelay(Duration delay) {
    setup.allow(this, "lockDelay");
    return set(options.maxHold(), limited("lockDelay", delay), options.cached());
  }

  /**
   * Lets the client keep the lock after a release, until another client asks for it. Acquiring it
   * again usually waits for no server. Use it for a lock that one process takes far more often than
   * all others. The other clients need no option.
   *
   * <p>The client also releases an idle lock after a minute, when it loses its connection, and when
   * it has more than 1,000 idle locks. If the process dies or is paused, an idle lock blocks other
   * clients until the session ends.
   *
   * <p>Each grant has its own fencing token. The client reserves tokens in the background, with at
   * most about one write for each. All objects of one client for this path share the cache.
   *
   * @return this
   * @throws IllegalStateException if this lock has {@link #maxHold}
   */
  public DistributedLock cached() {
    setup.allow(this, "cached");
    return set(options.maxHold(), options.lockDelay(), true);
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
    return options.path();
  }

  @Override
  public Grant acquire(Duration timeout) throws InterruptedException {
    // A loop over a cached lock never waits, and would not notice an interrupt otherwise.
    if (options.cached() && Thread.interrupted()) {
      throw new InterruptedException();
    }
    return super.acquire(timeout);
  }

  @Override
  CompletableFuture<Grant> begin(Duration timeout) {
    setup.end();
    var request = LocalQueues.inCohort(client, options, meters, timeout);
    return Waits.converted(
        minHold.isZero() ? request : MinimumHold.of(request, minHold), grant -> grant);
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
    return queue().first(any -> true);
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
    return queue().recall();
  }

  private QueueInspector queue() {
    return new QueueInspector(client, path(), LockQueue.Group.LOCKS);
  }

  @Override
  public String toString() {
    return options.what();
  }
}
