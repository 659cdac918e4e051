package io.quorate.recipes.internal;

import io.quorate.client.BadVersionException;
import io.quorate.client.ChildrenPage;
import io.quorate.client.ConnectionState;
import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.MultiResult;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.WaitTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Acquires something that is given out in the order of a queue.
 *
 * <ol>
 *   <li>{@link #enqueue} creates a znode in the queue and reads the queue, in one transaction.
 *   <li>{@link #decide} asks the policy whether the request is granted.
 *   <li>{@link #waitFor} watches the znode that the policy names. When it changes, the policy
 *       decides again. The event usually carries the queue, otherwise {@link #read} reads it.
 *   <li>{@link #grant} hands the znode over to the {@link ZnodeGrant}.
 * </ol>
 *
 * <p>If somebody deletes the znode, or its session ends, the request queues again. However it ends,
 * its znode belongs to a grant or is deleted. Everything runs on the I/O thread, except {@link
 * #begin}.
 *
 * @param <G> what the caller gets for the grant
 */
public final class Acquisition<G> {
  /** Waits without a time limit. */
  public static final Duration ENDLESS = Duration.ofSeconds(Long.MAX_VALUE);

  /** So many names come with the own znode. A longer queue is read separately. */
  static final int FIRST_PAGE = 512;

  /** For reading who holds the lock after the timeout. */
  private static final Duration TIME_TO_EXPLAIN = Duration.ofSeconds(1);

  private final QuorateClient client;
  private final QuorateClient untimed;
  private final AcquireRequest request;
  private final Duration timeout;
  private final RecipeMeters meters;
  private final Function<ZnodeGrant, G> view;
  private final Executor executor;
  private final long begunNanos;
  private final CompletableFuture<G> result = new CompletableFuture<>();
  private final List<Subscription> untilOver = new ArrayList<>();
  private boolean over;

  /**
   * How long a request with a timeout of zero would go on, from the beginning. Null until the
   * policy has made the request wait; so far, it only waits for answers.
   */
  private @Nullable Duration minimumTimeout;

  /** Whether the timeout has passed, and the request goes on like one with a timeout of zero. */
  private boolean isOverdue;

  /** The own place in the queue; null while there is none. */
  private @Nullable Entry entry;

  /**
   * @param timeout with zero or less, the request is decided at once and never waits. A short
   *     timeout never ends the request earlier than that
   */
  public Acquisition(
      QuorateClient client,
      AcquireRequest request,
      Duration timeout,
      RecipeMeters meters,
      Function<ZnodeGrant, G> view) {
    this.client = client.spi().onIoThread();
    this.untimed = this.client.spi().withoutRequestTimeout();
    this.request = request;
    this.timeout = timeout;
    this.meters = meters;
    this.view = view;
    this.executor = this.client.spi().executor();
    this.begunNanos = client.spi().nanoTime();
  }

  /** A place in the queue. */
  private static final class Entry {
    private final Ephemeral znode;
    private final OwnZnode presence;

    /** The names of its aliases. Without them, other libraries would not wait for the grant. */
    private final List<String> aliases;

    /** The place in the queue, from 0, when it was last read. */
    private int index;

    private boolean mayBeFollowed;
    private Subscription watch = () -> {};
    private Decision.@Nullable Wait waitsFor;

    /** Whether the queue is being read or the policy decides. */
    private boolean deciding;

    /** Whether something has changed in the meantime. */
    private boolean changed;

    private CompletableFuture<@Nullable MultiResult> granting =
        CompletableFuture.completedFuture(null);

    Entry(Ephemeral znode, OwnZnode presence) {
      this.znode = znode;
      this.presence = presence;
      this.aliases = RequestNames.aliasesOf(ZnodePath.name(znode.path()));
    }

    void stopWatching() {
      presence.close();
      watch.close();
    }
  }

  /**
   * Sends the request. The future completes on the I/O thread. If the caller ends it in any way,
   * the request is withdrawn, and a grant that comes too late is released. Call once.
   */
  public CompletableFuture<G> begin() {
    try {
      // On the caller's thread, so that it does not wait behind other tasks.
      enqueue();
      executor.execute(this::listen);
    } catch (IllegalArgumentException e) {
      result.completeExceptionally(e);
    }
    Futures.then(result, executor, ended -> withdraw(), failure -> withdraw());
    return result;
  }

  private void listen() {
    if (over) {
      return;
    }
    untilOver.add(meters.waiting());
    untilOver.add(
        client.onSessionLost(loss -> executor.execute(() -> onSessionEnd(loss.sessionId()))));
    if (!timeout.equals(ENDLESS)) {
      Duration effectiveTimeout = mayWait() ? timeout : client.requestTimeout();
      untilOver.add(client.spi().schedule(effectiveTimeout, () -> executor.execute(this::onTimer)));
    }
    if (entry != null && client.sessionId() != entry.znode.sessionId()) {
      // It ended before this listened.
      requeue();
    }
  }

  private boolean mayWait() {
    return hasTimeout() && !isOverdue;
  }

  private boolean hasTimeout() {
    return !timeout.isZero() && !timeout.isNegative();
  }

  private Duration elapsed() {
    return Duration.ofNanos(client.spi().nanoTime() - begunNanos);
  }

  private void onTimer() {
    Duration rest =
        (minimumTimeout == null ? client.requestTimeout() : minimumTimeout).minus(elapsed());
    if (!over && mayWait() && rest.compareTo(Duration.ZERO) > 0) {
      isOverdue = true;
      untilOver.add(client.spi().schedule(rest, () -> executor.execute(this::onTimeout)));
    } else {
      onTimeout();
    }
  }

  private void enqueue() {
    Futures.then(
        request.enqueue(untimed, FIRST_PAGE), executor, this::onEnqueued, this::onEnqueueFailed);
  }

  private void onEnqueued(MultiResult answer) {
    Ephemeral znode = Ephemeral.of(answer.created(0));
    if (over) {
      remove(znode, List.of());
      return;
    }
    Znode directory = request.directoryData == null ? null : answer.znode(2);
    if (directory != null && Parents.isUnwritten(directory.stat())) {
      // It was created as a parent of something else, and does not have its data yet.
      remove(znode, List.of());
      fillDirectory();
      return;
    }
    ChildrenPage page = answer.children(1);
    QueueView queue =
        QueueView.of(page.names(), ZnodePath.name(znode.path()), request.labelOf)
            .with(directory, true);
    OwnZnode presence =
        new OwnZnode(untimed, znode, () -> executor.execute(() -> onGone(znode)), version -> {});
    Entry mine = new Entry(znode, presence);
    entry = mine;
    if (client.sessionId() != znode.sessionId()) {
      // The session ended while this answer was under way.
      requeue();
      return;
    }
    if (page.more()) {
      read(mine);
    } else {
      decide(mine, queue);
    }
  }

  private void onEnqueueFailed(Throwable failure) {
    if (over) {
      return;
    }
    if (Futures.isSessionEnd(failure)) {
      enqueue();
    } else {
      fail(failure);
    }
  }

  private void fillDirectory() {
    Futures.then(
        request.fillDirectory(untimed),
        executor,
        done -> {
          if (!over) {
            enqueue();
          }
        },
        this::onEnqueueFailed);
  }

  /** Reads the queue. One at a time: a change in the meantime leads to one more reading. */
  private void read(Entry mine) {
    if (mine != entry) {
      return;
    }
    mine.changed = mine.deciding;
    if (mine.deciding) {
      return;
    }
    mine.deciding = true;
    // The directory is read after the queue. Contenders that have left since only make the decision
    // more careful.
    CompletableFuture<QueueView> names =
        QueueView.read(
            untimed, request.directory, ZnodePath.name(mine.znode.path()), request.labelOf);
    CompletableFuture<QueueView> queue =
        request.directoryData == null
            ? names
            : names.thenCombine(
                untimed.getAsync(request.directory), (read, znode) -> read.with(znode, false));
    Futures.then(
        queue, executor, read -> decide(mine, read), failure -> onUndecided(mine, failure));
  }

  private void decide(Entry mine, QueueView queue) {
    if (mine != entry) {
      return;
    }
    if (queue.index() < 0 || !queue.others().containsAll(mine.aliases)) {
      requeue();
      return;
    }
    if (!mine.aliases.isEmpty()) {
      QueueWarnings.log(client, request.directory, queue);
    }
    mine.index = queue.index();
    mine.mayBeFollowed = queue.mayBeFollowed();
    mine.deciding = true;
    CompletableFuture<Decision> decision = request.policy.decide(queue, mine.znode);
    Futures.then(
        decision,
        decision.isDone() ? Runnable::run : executor,
        chosen -> follow(mine, chosen),
        failure -> onUndecided(mine, failure));
  }

  private void follow(Entry mine, Decision decision) {
    mine.deciding = false;
    if (mine != entry) {
      return;
    }
    if (decision instanceof Decision.Granted granted) {
      grant(mine, granted.ops());
    } else if (decision instanceof Decision.Refused refused) {
      fail(refused.reason());
    } else if (mine.changed) {
      read(mine);
    } else if (decision instanceof Decision.Wait wait) {
      waitFor(mine, wait);
    }
  }

  private void onUndecided(Entry mine, Throwable failure) {
    mine.deciding = false;
    if (mine != entry || Futures.isSessionEnd(failure)) {
      // The end of a session is reported separately.
      return;
    }
    if (failure instanceof GrantLostException) {
      requeue();
    } else if (Futures.isGone(failure)
        || failure instanceof NodeExistsException
        || failure instanceof BadVersionException) {
      // Another client was faster.
      read(mine);
    } else {
      fail(failure);
    }
  }

  private void waitFor(Entry mine, Decision.Wait wait) {
    boolean watched = wait.equals(mine.waitsFor);
    if (mine.waitsFor == null && mayWait()) {
      mine.presence.readSoon();
    }
    mine.waitsFor = wait;
    // A cached holder may be idle, and releases the lock only when it sees this request.
    boolean mayYield = mine.index == 1 && wait.name().startsWith(RequestNames.CACHED_LOCK);
    if (minimumTimeout == null) {
      minimumTimeout = mayYield ? elapsed().plus(CachedRequests.TIME_TO_YIELD) : Duration.ZERO;
    }
    if (!mayWait() && !mayYield) {
      onTimeout();
    } else if (!watched) {
      if (!mayWait()) {
        untilOver.add(client.spi().schedule(CachedRequests.TIME_TO_YIELD, this::onTimeout));
      }
      mine.watch.close();
      mine.watch =
          client.watch(path(wait), event -> executor.execute(() -> onChange(mine, wait, event)))
              ::close;
      // Finds what changed before the watch was there.
      read(mine);
    }
  }

  private void onChange(Entry mine, Decision.Wait wait, ZnodeEvent event) {
    boolean isNext =
        request.policy == QueuePolicy.FIRST
            && mine.index == 1
            && event.type() == ZnodeEvent.Type.DELETED
            && !RequestNames.mayBeReplaced(wait.name());
    boolean isAwaited = mine == entry && !mine.deciding && wait.equals(mine.waitsFor);
    QueueView queue = request.queueIn(event, ZnodePath.name(mine.znode.path()));
    if (isAwaited && queue != null) {
      decide(mine, queue);
    } else if (isAwaited && isNext) {
      grant(mine, List.of());
    } else {
      read(mine);
    }
  }

  private String path(Decision.Wait wait) {
    return wait.name().isEmpty()
        ? request.directory
        : ZnodePath.child(request.directory, wait.name());
  }

  private void grant(Entry mine, List<Op> wanted) {
    if (wanted.isEmpty() && request.maxHold.isZero()) {
      onGranted(mine, null, null);
      return;
    }
    List<Op> ops = new ArrayList<>();
    ops.add(mine.znode.guard());
    ops.addAll(wanted);
    Deadline holdUntil;
    if (request.maxHold.isZero()) {
      holdUntil = null;
    } else {
      ops.add(Op.setExpiry(mine.znode.path(), request.maxHold));
      mine.znode.aliases().forEach(alias -> ops.add(Op.setExpiry(alias.path(), request.maxHold)));
      holdUntil = ZnodeGrant.holdUntil(client, request.maxHold);
    }
    mine.deciding = true;
    mine.granting = untimed.multiAsync(ops);
    Futures.then(
        mine.granting,
        executor,
        answer -> onGranted(mine, answer, holdUntil),
        failure -> onUndecided(mine, failure));
  }

  private void onGranted(Entry mine, @Nullable MultiResult answer, @Nullable Deadline holdUntil) {
    if (mine != entry
        || client.sessionId() != mine.znode.sessionId()
        || client.safeUntil().hasPassed()) {
      // The loss of the session is about to be reported.
      return;
    }
    entry = null;
    mine.stopWatching();
    end(null);
    ZnodeGrant grant =
        new ZnodeGrant(
            client,
            request.directory,
            mine.znode,
            mine.znode.czxid(),
            holdUntil,
            atRelease(answer),
            meters);
    grant.begin(request.listed);
    if (request.wakesNext && mine.mayBeFollowed) {
      grant.wakeNext(request.dataFor(client));
    }
    if (!result.complete(view.apply(grant))) {
      grant.close();
    }
  }

  private List<Op> atRelease(@Nullable MultiResult granted) {
    return granted == null ? List.of() : request.atRelease.apply(granted);
  }

  private void onSessionEnd(long sessionId) {
    if (entry != null && entry.znode.sessionId() == sessionId) {
      requeue();
    }
  }

  private void onGone(Ephemeral znode) {
    if (entry != null && entry.znode.equals(znode)) {
      requeue();
    }
  }

  /** The own znode is gone, so the request goes to the end of the queue. */
  private void requeue() {
    leaveQueue();
    if (mayWait()) {
      enqueue();
    } else {
      onTimeout();
    }
  }

  private void onTimeout() {
    Entry mine = entry;
    if (over) {
      return;
    }
    if (mine == null || client.state() != ConnectionState.CONNECTED) {
      fail(noAnswer());
      return;
    }
    QuorateClient brief = client.withRequestTimeout(TIME_TO_EXPLAIN);
    Futures.then(
        QueueView.read(brief, request.directory, ZnodePath.name(mine.znode.path()), request.labelOf)
            .thenCompose(queue -> explain(brief, mine, queue)),
        executor,
        why -> fail(new WaitTimeoutException(notGranted() + why)),
        failure ->
            fail(
                failure instanceof UnavailableException
                    ? noAnswer()
                    : new WaitTimeoutException(
                        notGranted() + "the holder is unknown: " + failure)));
  }

  private UnavailableException noAnswer() {
    return client.spi().unavailable(notGranted() + "no server answered in time; ");
  }

  private String notGranted() {
    return "%s was not granted%s to client '%s': "
        .formatted(
            request.what,
            hasTimeout() ? " within " + timeout.toMillis() + " ms" : "",
            client.clientName());
  }

  /** Describes what the request waits for. */
  private CompletableFuture<String> explain(QuorateClient brief, Entry mine, QueueView queue) {
    Decision.Wait wait = mine.waitsFor;
    if (queue.index() == 0 || queue.contenders().isEmpty()) {
      return CompletableFuture.completedFuture(
          wait == null ? "nobody holds it now" : "nobody holds it, but it waits for " + path(wait));
    }
    return brief
        .getAsync(ZnodePath.child(request.directory, queue.contenders().get(0).name()))
        .thenApply(
            znode -> {
              LockHolder holder = LockHolder.of(znode);
              String text = "held by " + holder;
              if (holder.sessionId() == client.sessionId()) {
                text += ", which is this client itself, in another thread or an enclosing call";
              } else if (holder.clientName().equals(client.clientName())) {
                text += ", an earlier session of this client, or another client with its name";
              }
              int others = queue.index() - 1;
              return others > 0 ? text + ", with " + others + " more before in the queue" : text;
            });
  }

  /** Has no effect on a request that was answered. */
  private void withdraw() {
    if (!over) {
      fail(new CancellationException());
    }
  }

  private void fail(Throwable failure) {
    if (!over) {
      end(failure);
      leaveQueue();
      result.completeExceptionally(failure);
    }
  }

  private void end(@Nullable Throwable failure) {
    over = true;
    untilOver.forEach(Subscription::close);
    meters.attempted(failure, client.spi().nanoTime() - begunNanos);
  }

  private void leaveQueue() {
    Entry mine = entry;
    entry = null;
    if (mine != null) {
      mine.stopWatching();
      // A grant that is under way may create more than the own znode. Otherwise, the znode is
      // deleted at once, before any later request of this client.
      Futures.then(
          mine.granting,
          mine.granting.isDone() ? Runnable::run : executor,
          granted -> remove(mine.znode, atRelease(granted)),
          failure -> remove(mine.znode, List.of()));
    }
  }

  private void remove(Ephemeral znode, List<Op> also) {
    new Removal(client, znode, also, () -> {}).begin();
  }
}
