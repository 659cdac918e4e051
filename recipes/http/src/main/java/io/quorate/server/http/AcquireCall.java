package io.quorate.server.http;

import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.ResultTooLargeException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.LeasedQueue;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.Placeholder;
import io.quorate.recipes.lock.internal.QueueEntry;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.server.web.HttpProblem;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request to acquire a lock or a leadership.
 *
 * <ol>
 *   <li>{@link #enqueue} creates its znode, or {@link #resume} finds that of an earlier copy.
 *   <li>{@link #decide} runs after each change of the queue.
 *   <li>{@link #grant} or {@link #withdraw} ends the wait.
 * </ol>
 *
 * <p>Only the first step uses the session of the lease, and so renews it. After half the time to
 * live, the client must repeat its request to show that it is alive.
 *
 * <p>A copy of the request can wait at another server, and may have told the client of the grant
 * already. So a waiter never ends the lease, and deletes its znode only while that is blocked.
 */
final class AcquireCall {
  /** The longest time that a grant waits for more tokens, as under a rate limit. */
  private static final Duration TOKENS_WAIT = Duration.ofMillis(250);

  private final FairScheduler.UserQueue userQueue;
  private final LocalClients clients;
  private final Leases leases;
  private final Feeds<LockQueue> orders;
  private final LeasedQueue queue;
  private final ApiRequest request;
  private final LeaseId lease;
  private final String owner;
  private final Duration wait;
  private final int tokensWanted;
  private final long reuse;
  private final CompletableFuture<Grants.Grant> result = new CompletableFuture<>();
  private Feed<LockQueue>.@Nullable Cursor cursor;
  private Duration ttl = Duration.ZERO;

  /** The time for which earlier copies of the request have waited. */
  private Duration waitedBefore = Duration.ZERO;

  /** The number of tokens that the request owns. A copy of the request knows of only one. */
  private CompletableFuture<Long> tokens = CompletableFuture.completedFuture(1L);

  private @Nullable Subscription timer;

  AcquireCall(
      FairScheduler scheduler,
      LocalClients clients,
      Leases leases,
      Feeds<LockQueue> orders,
      LeasedQueue queue,
      ApiRequest request,
      Parameters in) {
    userQueue = scheduler.of(request.user());
    this.clients = clients;
    this.leases = leases;
    this.orders = orders;
    this.queue = queue;
    this.request = request;
    lease = LeaseId.in(in);
    owner = in.text("owner");
    wait = Duration.ofMillis(in.number("waitMillis"));
    tokensWanted = in.has("tokens") ? in.number("tokens") : 1;
    reuse = in.longNumber("reuse", 0);
  }

  CompletableFuture<Grants.Grant> begin() {
    then(
        leases.once(request, lease, reuse, this::enqueue, this::resume),
        place -> {
          if (place.isGranted()) {
            grant(place.znode(), false);
          } else {
            read(place.znode());
          }
        });
    return result.whenComplete(
        (grant, failure) -> {
          cancelTimer();
          if (cursor != null) {
            cursor.close();
          }
        });
  }

  private CompletableFuture<LeasedQueue.Place> enqueue(LeaseSession session) {
    ttl = Duration.ofMillis(session.timeoutMillis());
    CompletableFuture<LeasedQueue.Place> place =
        queue.enqueue(session.client(), Codec.TEXT.encode(owner));
    if (tokensWanted > 1) {
      tokens =
          queue
              .reserveTokens(session.client(), tokensWanted)
              .thenCompose(zxid -> place.thenCompose(it -> countTokens(it.znode(), zxid)))
              .exceptionally(failure -> 1L);
    }
    return place.thenApply(
        queued -> {
          session.setRequest(queued.znode());
          return queued;
        });
  }

  private CompletableFuture<Long> countTokens(Ephemeral znode, long reservedZxid) {
    return clients
        .read(request.user(), client -> LeasedQueue.countTokens(client, znode, reservedZxid))
        .thenApply(owned -> Math.min(owned, tokensWanted));
  }

  private CompletableFuture<LeasedQueue.Place> resume(LeaseSession session, String path) {
    ttl = Duration.ofMillis(session.timeoutMillis());
    if (!queue.contains(path)) {
      throw lease.inUse(path);
    }
    return Znodes.find(session.client(), path, Consistency.SESSION)
        .thenApply(
            found -> {
              Znode znode =
                  found
                      .filter(it -> it.stat().ephemeralOwner() == lease.sessionId())
                      .orElseThrow(lease::spent);
              if (!Arrays.equals(znode.data(), Codec.TEXT.encode(owner))) {
                throw lease.inUse("another owner at " + path);
              }
              // The wall clock decides only when the wait ends, and never who holds the lock.
              long arrivedMillis = System.currentTimeMillis() - request.age().get().toMillis();
              waitedBefore =
                  Duration.ofMillis(Math.max(0, arrivedMillis - znode.stat().ctimeMillis()));
              return new LeasedQueue.Place(
                  new Ephemeral(path, znode.stat().czxid(), lease.sessionId()), false);
            });
  }

  private void read(Ephemeral znode) {
    then(follow().read().exceptionally(this::stillQueued), order -> decide(znode, order));
  }

  /** Other codes would promise that the request has left nothing in the queue. */
  private LockQueue stillQueued(Throwable failure) {
    if (Futures.unwrap(failure) instanceof ResultTooLargeException tooLarge) {
      throw HttpProblem.Code.UNAVAILABLE.because(
          "The request for the %s is queued, but this server cannot read the queue. Repeat the"
              + " request, or revoke the lease. %s",
          queue, String.valueOf(tooLarge.getMessage()));
    }
    throw new CompletionException(Futures.unwrap(failure));
  }

  /** Starts the watch. A free lock needs none. */
  private Feed<LockQueue>.Cursor follow() {
    if (cursor == null) {
      cursor = orders.follow(request.user(), queue.path());
      var unused = request.left().thenRun(cursor::wake);
    }
    return cursor;
  }

  private void decide(Ephemeral znode, LockQueue order) {
    // A client that has left keeps its place, because it may be waiting at another server.
    request.requireCurrent();
    QueueEntry entry = order.find(znode.name());
    if (entry == null) {
      throw lease.spent();
    }
    QueueEntry blocker = order.blockerOf(entry);
    if (blocker == null) {
      ifStillOwn(znode, stat -> grant(znode, LeasedQueue.isRecalled(stat)));
    } else {
      Duration minimum = order.minimumWaitFor(blocker);
      then(
          Placeholder.startDelay(clients.of(request.user()), queue.path(), blocker),
          started -> await(znode, order, wait.compareTo(minimum) < 0 ? minimum : wait));
    }
  }

  private void await(Ephemeral znode, LockQueue order, Duration timeout) {
    Duration age = request.age().get();
    long nanosToTimeout = timeout.minus(waitedBefore).minus(age).toNanos();
    long nanosToRepeat = ttl.dividedBy(2).minus(age).toNanos();
    if (nanosToTimeout <= 0) {
      withdraw(znode, order);
    } else if (nanosToRepeat <= 0) {
      throw HttpProblem.Code.STILL_WAITING.because(
          "The request for the %s is still waiting. Repeat it now to keep its place, or revoke the"
              + " lease.",
          queue);
    } else {
      cancelTimer();
      timer =
          userQueue.after(
              Duration.ofNanos(Math.min(nanosToTimeout, nanosToRepeat)), follow()::wake);
      follow().afterChange(() -> read(znode));
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.close();
    }
  }

  private void grant(Ephemeral znode, boolean recalled) {
    if (!tokens.isDone()) {
      cancelTimer();
      timer = userQueue.after(TOKENS_WAIT, () -> tokens.complete(1L));
    }
    then(tokens, count -> result.complete(Grants.Grant.of(znode, recalled, ttl.toMillis(), count)));
  }

  /** The queue has only names, and they repeat if somebody deletes its directory. */
  private void ifStillOwn(Ephemeral znode, Consumer<ZnodeStat> next) {
    then(
        clients.of(request.user()).existsAsync(znode.path()),
        found ->
            next.accept(
                found.filter(stat -> stat.czxid() == znode.czxid()).orElseThrow(lease::spent)));
  }

  private void withdraw(Ephemeral znode, LockQueue order) {
    QuorateClient client = clients.of(request.user());
    CompletableFuture<String> holder =
        new QueueInspector(client, queue.path(), LockQueue.Group.LOCKS)
            .explain(order)
            .exceptionally(failure -> "its holder could not be read");
    then(
        queue.withdraw(client, order, znode),
        withdrawn -> {
          if (withdrawn) {
            then(holder, this::refuse);
          } else {
            ifStillOwn(znode, stat -> read(znode));
          }
        });
  }

  private void refuse(String reason) {
    result.completeExceptionally(
        HttpProblem.Code.NOT_GRANTED.because(
            "The %s was not granted to '%s' within %d ms: %s. Use a new lease to try again.",
            queue, owner, wait.toMillis(), reason));
  }

  private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
    Futures.then(step.thenAccept(next), Runnable::run, done -> {}, result::completeExceptionally);
  }
}
