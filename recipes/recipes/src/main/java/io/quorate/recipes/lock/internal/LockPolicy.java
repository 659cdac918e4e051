package io.quorate.recipes.lock.internal;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Applies the {@link LockQueue} to one request for a lock, a read-write lock or leadership. */
public final class LockPolicy implements QueuePolicy {
  private final QuorateClient client;
  private final String directory;
  private final Duration lockDelay;

  /** The children that look like requests, but were found to be persistent. */
  private Set<String> persistent = new HashSet<>();

  private @Nullable Ephemeral znode;

  /** The subject of the last decision; null unless it was to wait. */
  private @Nullable Blocked blocked;

  private record Blocked(LockQueue queue, QueueEntry request, QueueEntry blocker) {}

  /**
   * @param lockDelay the pause after this request if it ends without a release; zero for none
   */
  public LockPolicy(QuorateClient client, String directory, Duration lockDelay) {
    this.client = client.spi().onIoThread().spi().withoutRequestTimeout();
    this.directory = directory;
    this.lockDelay = lockDelay;
  }

  @Override
  public CompletableFuture<Decision> decide(QueueListing listing, Ephemeral own) {
    if (!own.equals(znode)) {
      // A new request can meet a new directory, in which the names mean other znodes.
      znode = own;
      persistent = new HashSet<>();
    }
    LockQueue queue = LockQueue.of(listing.names(), persistent, 0);
    QueueEntry request = Objects.requireNonNull(queue.find(own.name()));
    QueueEntry blocker = queue.blockerOf(request);
    blocked = blocker == null ? null : new Blocked(queue, request, blocker);
    if (blocked == null && !listing.extent().hasAllEarlier()) {
      return CompletableFuture.completedFuture(new Decision.NeedsMore());
    }
    QueueWarnings.log(client, directory, queue, null);
    return CompletableFuture.completedFuture(
        blocker == null
            ? grant(queue, request)
            : new Decision.Wait(blocker.name(), queue.minimumWaitFor(blocker)));
  }

  /** Only a read-write lock has several requests from one client. */
  @Override
  public boolean acceptsParts(Ephemeral own) {
    return own.name().startsWith(RequestNames.READ) || own.name().startsWith(RequestNames.WRITE);
  }

  private Decision grant(LockQueue queue, QueueEntry request) {
    if (queue.isOutranked(request)) {
      return new Decision.Passed();
    }
    if (lockDelay.isZero()) {
      return Decision.grant();
    }
    String delay = ZnodePath.child(directory, Placeholder.delayName(request, lockDelay));
    return new Decision.Granted(List.of(Op.create(delay, null)), List.of(Op.delete(delay)), false);
  }

  @Override
  public CompletableFuture<Boolean> confirmWait() {
    Blocked wait = Objects.requireNonNull(blocked);
    Set<String> ignored = persistent;
    return client
        .existsAsync(ZnodePath.child(directory, wait.blocker.name()))
        .thenCompose(
            stat -> {
              if (stat.isEmpty()) {
                return CompletableFuture.completedFuture(false);
              }
              if (wait.blocker.isRequest() && stat.get().ephemeralOwner() == 0) {
                return findPersistent(wait, ignored).thenApply(done -> false);
              }
              QueueWarnings.log(client, directory, wait.queue, wait.blocker);
              return Placeholder.startDelay(client, directory, wait.blocker)
                  .thenApply(done -> true);
            });
  }

  /** Examines all earlier entries at once, because a lock can have thousands of nested ones. */
  private CompletableFuture<?> findPersistent(Blocked wait, Set<String> found) {
    List<QueueEntry> earlier = wait.queue.before(wait.request);
    return RemoteTree.read(client, tree -> LockQueue.persistentAmong(tree, directory, earlier))
        .thenAccept(all -> all.forEach(entry -> found.add(entry.name())));
  }
}
