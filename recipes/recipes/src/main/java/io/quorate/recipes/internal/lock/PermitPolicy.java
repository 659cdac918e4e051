package io.quorate.recipes.internal.lock;

import io.quorate.client.Op;
import io.quorate.client.Znode;
import io.quorate.recipes.CountMismatchException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Applies the {@link LockQueue} to one request for permits.
 *
 * <p>A release wakes one waiter. The first waiter watches the directory. Each other one watches the
 * waiter before it, which writes to its znode when it is granted.
 *
 * @param permits the number that the request asks for
 * @param expected the limit that the user expects; 0 if it was found to be right before
 */
public record PermitPolicy(String directory, int permits, int expected) implements QueuePolicy {
  @Override
  public CompletableFuture<Decision> decide(QueueListing listing, Ephemeral own) {
    return CompletableFuture.completedFuture(decide(listing, own.name()));
  }

  private Decision decide(QueueListing listing, String name) {
    Znode znode = listing.directory();
    StoredLimit stored = znode == null ? null : StoredLimit.parse(znode.data());
    if (znode == null || stored == null || (expected != 0 && stored.limit() != expected)) {
      return new Decision.Refused(
          StoredLimit.mismatch(
              "the limit of semaphore " + directory,
              expected == 0 ? permits : expected,
              znode == null ? null : znode.data()));
    }
    if (permits > stored.limit()) {
      return new Decision.Refused(
          new CountMismatchException(
              "%d permits of semaphore %s were requested, but its limit is %d"
                  .formatted(permits, directory, stored.limit()),
              permits,
              stored.limit()));
    }
    LockQueue queue = LockQueue.of(listing.names(), Set.of(), stored.limit());
    QueueEntry request = Objects.requireNonNull(queue.find(name));
    QueueEntry blocker = queue.blockerOf(request);
    if (blocker != null) {
      boolean followsHolders = LockQueue.permitsOf(queue.before(request)) <= stored.highest();
      return Decision.waitFor(followsHolders ? "" : blocker.name());
    }
    if (listing.atOneZxid()) {
      return new Decision.Granted(List.of(), List.of(), !queue.after(request).isEmpty());
    }
    // The limit may not belong to these names, and a request may have come between the two reads.
    return new Decision.Granted(
        List.of(Op.check(directory, znode.stat().version())), List.of(), true);
  }
}
