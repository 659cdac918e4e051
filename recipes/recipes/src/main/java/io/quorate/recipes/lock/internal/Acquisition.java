package io.quorate.recipes.lock.internal;

import io.quorate.client.BadVersionException;
import io.quorate.client.ChildrenPage;
import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.lock.internal.AcquireRequest.Queued;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues one request at the servers, and waits until it is granted.
 *
 * <ol>
 *   <li>{@link #enqueue} creates a znode in the queue and reads the queue, in one transaction.
 *   <li>{@link #decide} asks the policy whether the request is granted.
 *   <li>{@link #waitFor} watches the znode that the policy names. When it changes, the policy
 *       decides again. The event usually carries the queue, otherwise {@link #read} reads it.
 *   <li>{@link #grant} hands the znode over to a {@link ZnodeGrant}.
 * </ol>
 *
 * <p>If somebody deletes the znode, or its session ends, the request queues again. However it ends,
 * its znode belongs to a grant or is deleted. It has no timeout, because several callers can wait
 * for it. All private methods except the first {@link #enqueue} run on the I/O thread.
 */
final class Acquisition {
  /** Receives the progress on the I/O thread, also shortly after {@link #cancel}. */
  interface Listener {
    /** The request has a new znode. */
    default void onQueued(Ephemeral znode) {}

    /** The request waits for another owner, and not just for an answer. */
    void onBlocked();

    /** The listener now owns the grant, and has to release it. */
    void onGranted(ZnodeGrant grant);

    void onFailed(Throwable failure);
  }

  /** A place in the queue. */
  private static final class Place {
    private final Ephemeral znode;
    private final OwnZnode presence;

    /** The children of the directory at the last decision; none if it has not seen the holders. */
    private volatile List<String> names = List.of();

    /** The part of the queue that the next read needs. */
    private Extent extent = Extent.ALL;

    private Decision.@Nullable Wait waitsFor;
    private Subscription watch = () -> {};
    private Subscription sessionEnd = () -> {};
    private @Nullable Subscription minimumWait;

    /** Whether a read or a write is in flight, after which the request decides. */
    private boolean deciding;

    /** Whether something has changed in the meantime. */
    private boolean changed;

    /** Undoes the transaction of the grant, which may be in flight. */
    private List<Op> atRelease = List.of();

    Place(Ephemeral znode, OwnZnode presence) {
      this.znode = znode;
      this.presence = presence;
    }

    void stopWatching() {
      presence.close();
      watch.close();
      sessionEnd.close();
      if (minimumWait != null) {
        minimumWait.close();
      }
    }
  }

  private static final int EXPIRIES_MAX = 3;

  private final QuorateClient client;
  private final QuorateClient untimed;
  private final Executor executor;
  private final AcquireRequest request;
  private final byte[] data;
  private final Listener listener;
  private volatile CompletableFuture<?> enqueued = CompletableFuture.completedFuture(null);
  private volatile boolean over;
  private int expiries;

  /** Null while the request has no znode. */
  private volatile @Nullable Place place;

  /**
   * @param client a view on the I/O thread
   * @param waiting see {@link io.quorate.recipes.LockHolder#waiting}
   */
  Acquisition(QuorateClient client, AcquireRequest request, int waiting, Listener listener) {
    this.client = client;
    this.untimed = client.spi().withoutRequestTimeout();
    this.executor = client.spi().executor();
    this.request = request;
    this.data = request.dataFor(client, waiting);
    this.listener = listener;
  }

  /** Sends the request before it returns. Call it once. */
  void begin() {
    try {
      enqueue();
    } catch (IllegalArgumentException e) {
      executor.execute(() -> fail(e));
    }
  }

  // ---- 1. queue ---------------------------------------------------------------------------------

  private void enqueue() {
    if (!over) {
      long sentNanos = client.spi().nanoTime();
      CompletableFuture<Queued> answer = request.enqueue(untimed, data);
      Futures.then(answer, executor, done -> onEnqueued(done, sentNanos), this::onNotEnqueued);
      enqueued = answer;
    }
  }

  private void onEnqueued(Queued answer, long sentNanos) {
    Ephemeral znode = Ephemeral.of(answer.znode());
    if (over) {
      remove(znode, List.of());
      return;
    }
    Znode directory = answer.directory();
    if (directory != null && Parents.isUnwritten(directory.stat())) {
      // It was created as a parent of something else, and does not have its data yet.
      remove(znode, List.of());
      Futures.then(
          request.fillDirectory(untimed), executor, done -> enqueue(), this::onNotEnqueued);
      return;
    }
    if (directory != null
        && request.keepsDirectory
        && answer.names().names().stream().noneMatch(RecipePaths::isInternal)) {
      // The ensemble must not delete the data with the last request. The next one retries this.
      var unused = Parents.keepAsync(untimed, request.directory);
    }
    Runnable whenGone = () -> executor.execute(() -> onGone(znode));
    Place mine = new Place(znode, new OwnZnode(untimed, znode, data, whenGone));
    // The answer can be old, but nobody has broken the request before it was sent.
    Duration left = client.sessionTimeout().minusNanos(client.spi().nanoTime() - sentNanos);
    mine.presence.limitSafeTime(ZnodeGrant.holdUntil(client, left), () -> {});
    place = mine;
    mine.sessionEnd =
        client.onSessionLost(
            loss -> {
              if (loss.sessionId() == znode.sessionId()) {
                whenGone.run();
              }
            });
    if (client.sessionId() != znode.sessionId()) {
      // The session ended while this answer was under way.
      requeue();
      return;
    }
    listener.onQueued(znode);
    ChildrenPage page = answer.names();
    if (request.policy.acceptsParts(znode)) {
      mine.extent = page.more() ? Extent.NEAR : Extent.AHEAD;
    }
    if (page.more()) {
      read(mine);
    } else {
      decide(mine, new QueueListing(page.names(), directory, true));
    }
  }

  private void onNotEnqueued(Throwable failure) {
    if (Futures.isSessionEnd(failure)) {
      enqueue();
    } else {
      fail(failure);
    }
  }

  // ---- 2. decide --------------------------------------------------------------------------------

  private void decide(Place mine, QueueListing listing) {
    if (!RequestNames.isComplete(mine.znode.name(), listing.names())) {
      requeue();
      return;
    }
    mine.names = listing.extent().hasAllEarlier() ? listing.names() : List.of();
    after(mine, request.policy.decide(listing, mine.znode), decision -> follow(mine, decision));
  }

  private void follow(Place mine, Decision decision) {
    if (decision instanceof Decision.Granted granted) {
      grant(mine, granted);
    } else if (decision instanceof Decision.Refused refused) {
      fail(refused.reason());
    } else if (decision instanceof Decision.Wait wait) {
      waitFor(mine, wait);
    } else if (decision instanceof Decision.NeedsMore) {
      mine.extent = mine.extent.wider();
      read(mine);
    } else if (decision instanceof Decision.Moved) {
      enqueue();
      leaveQueue();
    } else {
      requeue();
    }
  }

  // ---- 3. wait ----------------------------------------------------------------------------------

  private void waitFor(Place mine, Decision.Wait wait) {
    if (wait.equals(mine.waitsFor)) {
      onWaiting(mine, wait);
      return;
    }
    if (mine.waitsFor == null) {
      mine.presence.readSoon();
    }
    mine.waitsFor = wait;
    String path =
        wait.name().isEmpty() ? request.directory : ZnodePath.child(request.directory, wait.name());
    mine.watch.close();
    mine.watch =
        client.watch(path, event -> executor.execute(() -> onChange(mine, wait, event)))::close;
    // Finds what changed before the watch was there.
    after(
        mine,
        request.policy.confirmWait(),
        isConfirmed -> {
          if (isConfirmed) {
            onWaiting(mine, wait);
          } else {
            read(mine);
          }
        });
  }

  private void onWaiting(Place mine, Decision.Wait wait) {
    if (wait.atLeast().isZero()) {
      listener.onBlocked();
    } else if (mine.minimumWait == null) {
      mine.minimumWait = client.spi().schedule(wait.atLeast(), listener::onBlocked);
    }
    if (mine.changed) {
      read(mine);
    }
  }

  private void onChange(Place mine, Decision.Wait wait, ZnodeEvent event) {
    if (mine != place) {
      return;
    }
    QueueListing listing = request.listingIn(event);
    Decision decision = request.policy.decideAfter(event, mine.znode);
    if (mine.deciding) {
      mine.changed = true;
    } else if (decision != null) {
      after(mine, CompletableFuture.completedFuture(decision), it -> follow(mine, it));
    } else if (listing != null && wait.equals(mine.waitsFor)) {
      decide(mine, listing);
    } else {
      read(mine);
    }
  }

  private void read(Place mine) {
    mine.changed = false;
    // The directory is read after the names. Requests that have left since only make the decision
    // more careful.
    Extent extent = mine.extent;
    CompletableFuture<List<String>> names =
        LockQueue.names(untimed, request.directory, extent.around(mine.znode.name()));
    CompletableFuture<QueueListing> listing =
        request.directoryData == null
            ? names.thenApply(read -> new QueueListing(read, null, false, extent))
            : names.thenCombine(
                Futures.orIfGone(untimed.getAsync(request.directory), null),
                (read, znode) ->
                    new QueueListing(znode == null ? List.of() : read, znode, false, extent));
    after(mine, listing, read -> decide(mine, read));
  }

  // ---- 4. grant ---------------------------------------------------------------------------------

  private void grant(Place mine, Decision.Granted granted) {
    if (granted.ops().isEmpty() && request.maxHold.isZero()) {
      onGranted(mine, granted, null);
      return;
    }
    List<Op> ops = new ArrayList<>();
    ops.add(mine.znode.guard());
    ops.addAll(granted.ops());
    Deadline holdUntil;
    if (request.maxHold.isZero()) {
      holdUntil = null;
    } else {
      ops.add(Op.setExpiry(mine.znode.path(), request.maxHold));
      mine.znode.aliases().forEach(alias -> ops.add(Op.setExpiry(alias.path(), request.maxHold)));
      holdUntil = ZnodeGrant.holdUntil(client, request.maxHold);
    }
    mine.atRelease = granted.atRelease();
    after(mine, untimed.multiAsync(ops), done -> onGranted(mine, granted, holdUntil));
  }

  private void onGranted(Place mine, Decision.Granted granted, @Nullable Deadline holdUntil) {
    if (client.sessionId() != mine.znode.sessionId() || client.safeUntil().hasPassed()) {
      // The loss of the session is about to be reported.
      return;
    }
    if (mine.presence.needsConfirmation()) {
      after(mine, mine.presence.confirm(), done -> onGranted(mine, granted, holdUntil));
      return;
    }
    if (holdUntil != null && holdUntil.hasPassed()) {
      onExpired();
      return;
    }
    over = true;
    place = null;
    mine.stopWatching();
    ZnodeGrant grant =
        new ZnodeGrant(
            client, request.directory, mine.znode, holdUntil, granted.atRelease(), request.meters);
    grant.takeOver(mine.presence);
    if (granted.wakesNext()) {
      grant.wakeNext(request.dataFor(client, 0));
    }
    listener.onGranted(grant);
  }

  /** The answer took longer than the grant may last. Once, that can be an election. */
  private void onExpired() {
    if (++expiries < EXPIRIES_MAX) {
      requeue();
    } else {
      fail(
          new UnavailableException(
              "%s was granted %d times, but each answer took longer than its maxHold of %d ms."
                      .formatted(request.what, expiries, request.maxHold.toMillis())
                  + " Choose a longer maxHold."));
    }
  }

  // ---- failures and the end ---------------------------------------------------------------------

  /** Continues after a step, unless the request has left this place by then. */
  private <T> void after(Place mine, CompletableFuture<T> step, Consumer<T> next) {
    mine.deciding = true;
    Futures.then(
        step,
        step.isDone() ? Runnable::run : executor,
        value -> {
          mine.deciding = false;
          if (mine == place && !over) {
            next.accept(value);
          }
        },
        failure -> onUndecided(mine, failure));
  }

  private void onUndecided(Place mine, Throwable failure) {
    mine.deciding = false;
    if (mine != place || Futures.isSessionEnd(failure)) {
      // The end of a session is reported separately.
      return;
    }
    if (failure instanceof GrantLostException) {
      requeue();
    } else if (Futures.isGone(failure) || failure instanceof BadVersionException) {
      // Another client was faster.
      read(mine);
    } else {
      fail(failure);
    }
  }

  private void onGone(Ephemeral znode) {
    Place mine = place;
    if (mine != null && mine.znode.equals(znode)) {
      requeue();
    }
  }

  private void requeue() {
    leaveQueue();
    enqueue();
  }

  private void fail(Throwable failure) {
    if (!over) {
      over = true;
      leaveQueue();
      listener.onFailed(failure);
    }
  }

  /**
   * Withdraws the request, unless it has just been granted.
   *
   * @return completes when the servers have answered its creation
   */
  CompletableFuture<?> cancel() {
    over = true;
    executor.execute(this::leaveQueue);
    return enqueued;
  }

  private void leaveQueue() {
    Place mine = place;
    place = null;
    if (mine != null) {
      mine.stopWatching();
      remove(mine.znode, mine.atRelease);
    }
  }

  private void remove(Ephemeral znode, List<Op> also) {
    new Removal(client, znode, also, () -> {}).begin();
  }

  // ---- for people -------------------------------------------------------------------------------

  /** Shows tools how many further calls wait in this client. */
  void showWaiting(int waiting) {
    Place mine = place;
    if (mine != null) {
      mine.presence.show(request.dataFor(client, waiting));
    }
  }

  /** Returns the entries that were before this request at its last decision. */
  List<QueueEntry> entriesAhead() {
    Place mine = place;
    if (mine == null) {
      return List.of();
    }
    LockQueue queue = LockQueue.of(mine.names);
    QueueEntry own = queue.find(mine.znode.name());
    return own == null ? List.of() : queue.before(own);
  }
}
