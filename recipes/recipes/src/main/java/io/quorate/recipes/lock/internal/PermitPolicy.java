package io.quorate.recipes.lock.internal;

import io.quorate.client.Op;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.CountMismatchException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/**
 * Applies the {@link LockQueue} and the stored limit to one request for permits.
 *
 * <p>A release wakes one waiter. The first waiter watches the directory. Each other one watches the
 * waiter before it, which writes to its znode when it is granted.
 *
 * <p>The queue counts only earlier requests. But a later one can hold permits under a former,
 * larger limit, if this request has missed its turn. If it cannot rule that out, it queues again.
 */
public final class PermitPolicy implements QueuePolicy {
  private static final int UNSEEN = -2;

  private final String directory;
  private final int permits;
  private final IntConsumer onLimit;

  /** The version of the directory at the last decision. */
  private int seenVersion = UNSEEN;

  /** The largest limit under which a later request may have been granted. */
  private int ceiling;

  /**
   * @param permits the number that the request asks for
   * @param onLimit gets the stored limit at each decision
   */
  public PermitPolicy(String directory, int permits, IntConsumer onLimit) {
    this.directory = directory;
    this.permits = permits;
    this.onLimit = onLimit;
  }

  @Override
  public CompletableFuture<Decision> decide(QueueListing listing, Ephemeral own) {
    return CompletableFuture.completedFuture(decideNow(listing, own));
  }

  @Override
  public boolean acceptsParts(Ephemeral own) {
    return true;
  }

  private Decision decideNow(QueueListing listing, Ephemeral own) {
    Znode znode = listing.directory();
    StoredLimit stored = znode == null ? null : StoredLimit.parse(znode.data());
    if (znode == null || stored == null) {
      return new Decision.Refused(
          StoredLimit.unreadable(directory, permits, znode == null ? null : znode.data()));
    }
    onLimit.accept(stored.limit());
    if (permits > stored.limit()) {
      return new Decision.Refused(
          new CountMismatchException(
              ("%d permits of semaphore %s were requested, but its stored limit is %d. Request"
                      + " fewer permits, or raise the limit with setLimit.")
                  .formatted(permits, directory, stored.limit()),
              permits,
              stored.limit()));
    }
    LockQueue queue = LockQueue.of(listing.names(), Set.of(), stored.limit());
    QueueEntry request = Objects.requireNonNull(queue.find(own.name()));
    long ahead = LockQueue.permitsOf(queue.before(request));
    if (!listing.extent().hasAllEarlier() && ahead <= stored.highest()) {
      return new Decision.NeedsMore();
    }
    boolean namesFollowLimit = updateCeiling(listing, znode.stat(), stored, own, ahead);
    QueueEntry blocker = queue.blockerOf(request);
    if (blocker != null) {
      return Decision.waitFor(ahead <= stored.highest() ? "" : blocker.name());
    }
    if (ceiling > stored.limit() && namesFollowLimit && listing.extent() != Extent.ALL) {
      return new Decision.NeedsMore();
    }
    if (ceiling > stored.limit()
        && (!namesFollowLimit || mayBeHeld(queue.after(request), ahead) > stored.limit())) {
      seenVersion = UNSEEN;
      ceiling = 0;
      return new Decision.Moved();
    }
    if (listing.atOneZxid()) {
      return new Decision.Granted(List.of(), List.of(), !queue.after(request).isEmpty());
    }
    // The limit may not belong to these names, and a request may have come between the two reads.
    return new Decision.Granted(
        List.of(Op.check(directory, znode.stat().version())), List.of(), true);
  }

  /** Returns whether the names were certainly read after the last change of the limit. */
  private boolean updateCeiling(
      QueueListing listing, ZnodeStat stat, StoredLimit stored, Ephemeral own, long ahead) {
    boolean isKnown = stat.mzxid() <= own.czxid() || stat.version() == seenVersion;
    if (!isKnown && stat.version() != seenVersion + 1) {
      ceiling = stored.highest();
    }
    boolean namesFollowLimit = isKnown || listing.atOneZxid();
    if (namesFollowLimit && ahead + permits > ceiling) {
      ceiling = 0; // this request has never fitted, so no later one has
    }
    ceiling = Math.max(ceiling, stored.limit());
    seenVersion = stat.version();
    return namesFollowLimit;
  }

  /** Returns the most permits that can be held together with this request. */
  private long mayBeHeld(List<QueueEntry> later, long ahead) {
    long held = ahead + permits;
    for (QueueEntry entry : later) {
      if (held + entry.permits() > ceiling) {
        break;
      }
      held += entry.permits();
    }
    return held;
  }
}
