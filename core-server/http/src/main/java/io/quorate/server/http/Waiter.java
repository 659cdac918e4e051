package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.client.ResultTooLargeException;
import io.quorate.client.Subscription;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.LeasedQueue;
import io.quorate.server.web.HttpProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request to acquire a lock or a leadership.
 *
 * <ol>
 *   <li>{@link #enter} finds the znode of an earlier copy of the request, or creates one.
 *   <li>{@link #decide} runs after each change of the queue.
 *   <li>{@link #grant} or {@link #withdraw} ends the request.
 * </ol>
 *
 * <p>A copy of the request can wait at another server, and may have told the client of the grant
 * already. So a waiter never withdraws a request that is first in its queue. It deletes such a
 * request only if an operator has already deleted one of its znodes.
 */
final class Waiter {
  /** A waiter renews its lease so many times in one time to live, like the pings of a client. */
  private static final int RENEWALS_PER_TTL = 4;

  private final FairScheduler.UserQueue userQueue;
  private final LocalClients clients;
  private final Leases leases;
  private final Feeds<LeasedQueue.Order> orders;
  private final LeasedQueue queue;
  private final ApiRequest request;
  private final LeaseId lease;
  private final String owner;
  private final Duration wait;
  private final CompletableFuture<Grants.Grant> result = new CompletableFuture<>();
  private final List<Subscription> untilOver = new ArrayList<>();
  private Feed<LeasedQueue.Order>.@Nullable Cursor cursor;
  private Duration ttl = Duration.ZERO;

  /** A time at or before the last confirmed write or renewal; null if there was none. */
  private @Nullable Long renewedNanos;

  private boolean hasTimer;
  private boolean timeIsOver;

  Waiter(
      FairScheduler scheduler,
      LocalClients clients,
      Leases leases,
      Feeds<LeasedQueue.Order> orders,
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
  }

  CompletableFuture<Grants.Grant> begin() {
    enter();
    return result.whenComplete((grant, failure) -> untilOver.forEach(Subscription::close));
  }

  private void enter() {
    then(
        leases.change(request, lease, true, this::findOrEnqueue),
        place -> {
          if (place.order() == null) {
            read(place.znode());
          } else if (place.order().grants(place.znode())) {
            grant(place.znode(), false);
          } else {
            decide(place.znode(), place.order());
          }
        });
  }

  private CompletableFuture<LeasedQueue.Place> findOrEnqueue(LeaseSession session) {
    ttl = Duration.ofMillis(session.timeoutMillis());
    LeaseRequests requests = session.requests();
    return requests
        .load()
        .thenCompose(loaded -> requests.find(queue.path(), owner))
        .thenCompose(
            found -> {
              request.requireCurrent();
              if (found.isPresent()) {
                return completedFuture(new LeasedQueue.Place(found.get(), null));
              }
              return queue
                  .enqueue(session.client(), Codec.TEXT.encode(owner))
                  .thenApply(
                      place -> {
                        renewedNanos = request.arrivedNanos(); // each write renews the lease
                        requests.add(owner, place.znode());
                        return place;
                      });
            });
  }

  private void read(Ephemeral znode) {
    then(follow().read("").exceptionally(this::stillQueued), order -> decide(znode, order));
  }

  /** Other codes would promise that the request has left nothing in the queue. */
  private LeasedQueue.Order stillQueued(Throwable failure) {
    if (Futures.unwrap(failure) instanceof ResultTooLargeException tooLarge) {
      throw HttpProblem.Code.UNAVAILABLE.because(
          "The request for the %s is queued, but this server cannot read the queue. Repeat the"
              + " request, or revoke the lease. %s",
          queue, String.valueOf(tooLarge.getMessage()));
    }
    throw new CompletionException(Futures.unwrap(failure));
  }

  /** Starts the watch and the timers. A free lock needs none of them. */
  private Feed<LeasedQueue.Order>.Cursor follow() {
    if (cursor == null) {
      cursor = orders.follow(request.user(), queue.path());
      untilOver.add(cursor::close);
      untilOver.add(userQueue.every(ttl.dividedBy(RENEWALS_PER_TTL), this::keepAlive));
      var unused = request.left().thenRun(this::giveUp);
    }
    return cursor;
  }

  private void decide(Ephemeral znode, LeasedQueue.Order order) {
    if (!order.containsAllOf(znode)) {
      onGone(znode);
    } else if (order.grants(znode)) {
      ifStillOwn(znode, stat -> grant(znode, stat.version() > 0));
    } else if (timeIsOver || timeLeft(order.effectiveTimeout(znode, wait)).isZero()) {
      withdraw(znode, order);
    } else if (!hasTimer) {
      hasTimer = true;
      untilOver.add(userQueue.after(timeLeft(order.effectiveTimeout(znode, wait)), this::giveUp));
      read(znode); // finds what changed before the watch was there
    } else {
      follow().afterChange(() -> read(znode));
    }
  }

  private Duration timeLeft(Duration timeout) {
    return Duration.ofNanos(
        Math.max(0, timeout.toNanos() - (System.nanoTime() - request.arrivedNanos())));
  }

  private void giveUp() {
    timeIsOver = true;
    if (cursor != null) {
      cursor.wake();
    }
  }

  /** A frozen client must lose its other locks, so this renews only a lease without any. */
  private void keepAlive() {
    long sentNanos = System.nanoTime();
    Futures.then(
        leases.keepAlive(request, lease, queue.znodesPerRequest()),
        Runnable::run,
        open -> renewedNanos = open.renewed() ? Long.valueOf(sentNanos) : renewedNanos,
        failure -> {}); // the feed shows the end of the lease, and the loss of the quorum
  }

  private void grant(Ephemeral znode, boolean recalled) {
    long now = System.nanoTime();
    Long renewed = renewedNanos;
    if (renewed != null && now - renewed <= ttl.toNanos() / RENEWALS_PER_TTL) {
      complete(znode, renewed, recalled);
    } else {
      then(leases.renew(request, lease), open -> complete(znode, now, recalled));
    }
  }

  private void complete(Ephemeral znode, long renewed, boolean recalled) {
    long safe = Leases.safeForMillis(request, renewed, ttl.toMillis());
    result.complete(Grants.Grant.of(znode, safe, recalled));
  }

  /** The queue has only names, and they repeat if somebody deletes its directory. */
  private void ifStillOwn(Ephemeral znode, Consumer<ZnodeStat> next) {
    then(
        clients.of(request.user()).existsAsync(znode.path()),
        found ->
            found
                .filter(stat -> stat.czxid() == znode.czxid())
                .ifPresentOrElse(next, () -> onGone(znode)));
  }

  /**
   * The lease has ended, or an operator or another copy of the request has deleted the znode or an
   * alias. This removes the rest. Only the client may queue again, because it may have given this
   * copy up.
   */
  private void onGone(Ephemeral znode) {
    String reason =
        "Another copy of the request, or an operator, has deleted " + znode.path() + ".";
    then(
        LeasedQueue.remove(clients.of(request.user()), znode)
            .thenCompose(removed -> leases.keepAlive(request, lease, 0)),
        open -> {
          if (!timeIsOver) {
            throw HttpProblem.Code.UNAVAILABLE.because(
                reason + " Repeat the request to queue again.");
          }
          refuse(reason);
        });
  }

  private void withdraw(Ephemeral znode, LeasedQueue.Order order) {
    timeIsOver = true;
    QuorateClient client = clients.of(request.user());
    CompletableFuture<String> holder = order.describeHolder(client);
    then(
        order.withdraw(client, znode),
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
            "The %s was not granted to '%s' within %d ms. %s",
            queue, owner, wait.toMillis(), reason));
  }

  private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
    Futures.then(step.thenAccept(next), Runnable::run, done -> {}, result::completeExceptionally);
  }
}
