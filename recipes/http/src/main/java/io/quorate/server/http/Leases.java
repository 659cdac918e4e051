package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.session.SessionMachine;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.LeasedQueue;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.server.QuorateServer;
import io.quorate.server.request.Renewals;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for leases, and the changes that need a lease's session.
 *
 * <p>Only the first write of a lease can queue a request or register an instance. The ensemble
 * counts the writes of each session, so a late copy creates nothing at any server. A release can
 * keep the lease for another lock. The next request then names the number of writes so far, and the
 * same rule applies from there.
 *
 * <p>A change attaches the session to this server unless it is here already. Both the attach and
 * the write renew the lease, so a change must follow a request of the client directly.
 */
final class Leases {
  /** Two servers can take a session from each other in turn. */
  private static final int ATTEMPTS_MAX = 10;

  private static final Duration PAUSE_FIRST = Duration.ofMillis(20);
  private static final Duration PAUSE_LONGEST = Duration.ofMillis(100);

  /** A renewal returns the paths of so many znodes. */
  private static final int LISTED_MAX = 1_000;

  private final QuorateServer server;
  private final FairScheduler scheduler;
  private final LocalClients clients;

  private final Retry retry =
      Retry.of(
          "lease",
          RetryConfig.custom()
              .maxAttempts(ATTEMPTS_MAX)
              .retryOnException(SessionMoved.class::isInstance)
              .intervalBiFunction((failures, outcome) -> pauseAfter(failures).toMillis())
              .build());

  /** The sessions at this server. An idle one only saves the attach before its next change. */
  private final Map<LeaseId, LeaseSession> attached;

  /** The end of the last change of each lease that has one under way. */
  private final Map<LeaseId, CompletableFuture<?>> busy = new HashMap<>();

  record Lease(
      String lease, String sessionId, long ttlMillis, long safeForMillis, List<String> znodes) {}

  record Ended(boolean ended) {}

  /**
   * @param reuse the number of writes of a lease that was kept; null if it has ended
   */
  record Released(boolean ended, @Nullable Long reuse) {}

  /** A change may run again. The cause is its answer if no attempt is left. */
  private static final class SessionMoved extends RuntimeException {
    SessionMoved(Throwable answer) {
      super("Another server has taken the session.", answer, false, false);
    }
  }

  Leases(QuorateServer server, FairScheduler scheduler, LocalClients clients) {
    this.server = server;
    this.scheduler = scheduler;
    this.clients = clients;
    attached =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(LocalClients.idleMax(server))
            // An entry without weight is never evicted, so idle leases cannot displace a change.
            .<LeaseId, LeaseSession>weigher((id, session) -> busy.containsKey(id) ? 0 : 1)
            .removalListener(Leases::onRemoval)
            .build()
            .asMap();
  }

  private static void onRemoval(
      @Nullable LeaseId id, @Nullable LeaseSession session, RemovalCause cause) {
    if (session != null && cause.wasEvicted()) {
      session.detach("too many leases are attached");
    }
  }

  /**
   * Returns how long a lease lasts at least, from the moment at which the client sent a request.
   * The time in transit is thus part of it, and no two clocks are compared.
   */
  static long safeForMillis(long ttlMillis) {
    return TimeUnit.NANOSECONDS.toMillis(
        SessionMachine.safeSpan(TimeUnit.MILLISECONDS.toNanos(ttlMillis)));
  }

  /** Returns the first of the znodes of a lease that is more than the alias of a request. */
  static Optional<String> servedAmong(List<String> paths) {
    return paths.stream().filter(path -> !RequestNames.isAlias(ZnodePath.name(path))).findFirst();
  }

  CompletableFuture<Lease> create(ApiRequest request, Parameters in) {
    LeaseSession session =
        LeaseSession.open(clients, request.user(), in.number("ttlMillis"), in.text("name"));
    return inTime(session, session.ready())
        .handle(
            (ready, failure) -> {
              if (failure != null) {
                throw refusal(session.over().join());
              }
              keep(session.id(), session);
              return lease(session.id(), session.timeoutMillis(), List.of());
            });
  }

  CompletableFuture<Lease> renew(ApiRequest request, Parameters in) {
    LeaseId id = LeaseId.in(in);
    return renew(request, id)
        .thenApply(
            open -> {
              // The holder of a broken lock must not get a new safe time.
              if (open.hasWritten() && servedAmong(open.ephemerals()).isEmpty()) {
                throw id.spent();
              }
              return lease(id, open.timeoutMillis(), open.ephemerals());
            });
  }

  private static Lease lease(LeaseId id, long ttlMillis, List<String> znodes) {
    long safe = safeForMillis(ttlMillis);
    return new Lease(id.text(), Zxid.format(id.sessionId()), ttlMillis, safe, znodes);
  }

  CompletableFuture<Ended> revoke(ApiRequest request, Parameters in) {
    return end(request, LeaseId.in(in), session -> session.revoke().thenApply(done -> true));
  }

  /**
   * Ends a lease, unless it serves another znode than the request means.
   *
   * @param isMeant gets a client of the lease, and the path of its znode
   */
  CompletableFuture<Ended> release(
      ApiRequest request,
      LeaseId id,
      BiFunction<QuorateClient, String, CompletableFuture<Boolean>> isMeant) {
    return end(request, id, session -> revokeIfMeant(session, isMeant));
  }

  /**
   * Deletes the request of a lease, and keeps the lease for another one. It acts like {@link
   * #release} unless this server has queued that request and can delete it.
   */
  CompletableFuture<Released> recycle(
      ApiRequest request,
      LeaseId id,
      Predicate<Ephemeral> isOwn,
      BiFunction<QuorateClient, String, CompletableFuture<Boolean>> isMeant) {
    return end(
        request,
        id,
        new Released(false, null),
        session ->
            deleteRequest(session, isOwn)
                .thenCompose(
                    deleted ->
                        deleted
                            ? completedFuture(new Released(true, session.writes()))
                            : revokeIfMeant(session, isMeant)
                                .thenApply(ended -> new Released(ended, null))));
  }

  private static CompletableFuture<Boolean> deleteRequest(
      LeaseSession session, Predicate<Ephemeral> isMeant) {
    Ephemeral queued = session.request();
    if (queued == null || !isMeant.test(queued)) {
      return completedFuture(false);
    }
    session.setRequest(null);
    return LeasedQueue.delete(session.client(), queued);
  }

  private static CompletableFuture<Boolean> revokeIfMeant(
      LeaseSession session, BiFunction<QuorateClient, String, CompletableFuture<Boolean>> isMeant) {
    return session
        .znode()
        .thenCompose(
            znode -> {
              if (znode.isEmpty()) {
                return session.revoke().thenApply(done -> false);
              }
              return isMeant
                  .apply(session.client(), znode.get())
                  .thenCompose(
                      meant -> {
                        if (!meant) {
                          throw HttpProblem.Code.CONFLICT.because(
                              "The request does not match %.1000s, which the %s serves."
                                  + " Ignore this if it is a late copy of an earlier release."
                                  + " Otherwise correct the request, or revoke the lease.",
                              znode.get(), session.id());
                        }
                        return session.revoke().thenApply(done -> true);
                      });
            });
  }

  private CompletableFuture<Ended> end(
      ApiRequest request, LeaseId id, Function<LeaseSession, CompletableFuture<Boolean>> removal) {
    return end(request, id, false, removal).thenApply(Ended::new);
  }

  /** Runs a change that ends a lease or its request, however late it is. */
  private <T> CompletableFuture<T> end(
      ApiRequest request,
      LeaseId id,
      T ifEnded,
      Function<LeaseSession, CompletableFuture<T>> removal) {
    return inOrder(request, id, () -> attempt(request, id, removal))
        .exceptionallyCompose(
            failure ->
                Futures.unwrap(failure) instanceof HttpProblem problem
                        && problem.code() == HttpProblem.Code.LEASE_ENDED
                    ? completedFuture(ifEnded)
                    : failedFuture(failure));
  }

  /** Renews a lease. Afterwards, this server has applied every change from before the request. */
  CompletableFuture<Renewals.Open> renew(ApiRequest request, LeaseId id) {
    request.requireRecent();
    FairScheduler.UserQueue userQueue = scheduler.of(request.user());
    CompletableFuture<Renewals.Outcome> outcome = new CompletableFuture<>();
    Subscription timer =
        userQueue.after(
            LocalClients.TIMEOUT, () -> outcome.complete(new Renewals.Unavailable(noAnswer())));
    server.post(
        node ->
            node.betweenCommands(
                () -> node.renewals().renew(id.sessionId(), id.secret(), LISTED_MAX, outcome)));
    return userQueue
        .nextAfter(outcome)
        .thenApply(
            answer -> {
              timer.close();
              if (answer instanceof Renewals.Unavailable why) {
                throw refusal(new ServerMessage.Refused(ErrorCode.NOT_SERVING, why.reason()));
              }
              if (answer instanceof Renewals.Open open) {
                return open;
              }
              throw id.ended();
            });
  }

  /**
   * Runs a change in the session of a lease, after the earlier changes of this lease. The change
   * runs again if another server takes the session meanwhile.
   */
  private <T> CompletableFuture<T> change(
      ApiRequest request, LeaseId id, Function<LeaseSession, CompletableFuture<T>> action) {
    return inOrder(
        request,
        id,
        () -> {
          request.requireRecent();
          request.requireCurrent();
          return attempt(request, id, action);
        });
  }

  /**
   * Creates the znode of an unused lease. Otherwise renews the lease, and continues with its znode.
   *
   * @param again gets the path of the znode
   */
  <T> CompletableFuture<T> once(
      ApiRequest request,
      LeaseId id,
      Function<LeaseSession, CompletableFuture<T>> create,
      BiFunction<LeaseSession, String, CompletableFuture<T>> again) {
    return once(request, id, 0, create, again);
  }

  /**
   * Like the other form, for a lease that may have been {@linkplain #recycle recycled}.
   *
   * @param writes the number of writes after which the lease was unused
   */
  <T> CompletableFuture<T> once(
      ApiRequest request,
      LeaseId id,
      long writes,
      Function<LeaseSession, CompletableFuture<T>> create,
      BiFunction<LeaseSession, String, CompletableFuture<T>> again) {
    return change(
        request,
        id,
        session ->
            session.writes() != writes || session.request() != null
                ? renew(request, id)
                    .thenCompose(
                        open ->
                            again.apply(
                                session, servedAmong(open.ephemerals()).orElseThrow(id::spent)))
                : create.apply(session));
  }

  private <T> CompletableFuture<T> inOrder(
      ApiRequest request, LeaseId id, Supplier<CompletableFuture<T>> attempt) {
    CompletableFuture<?> before = busy.getOrDefault(id, completedFuture(null));
    CompletableFuture<Void> done = new CompletableFuture<>();
    busy.put(id, done);
    FairScheduler.UserQueue userQueue = scheduler.of(request.user());
    return before
        .thenCompose(turn -> Retries.run(retry, userQueue::after, attempt))
        .exceptionallyCompose(
            failure ->
                failedFuture(
                    Futures.unwrap(failure) instanceof SessionMoved last
                        ? Objects.requireNonNull(last.getCause())
                        : failure))
        .whenComplete(
            (result, failure) -> {
              busy.remove(id, done);
              attached.computeIfPresent(id, (key, session) -> session); // updates its weight
              // Not at once, or a long line would overflow the stack.
              userQueue.execute(() -> done.complete(null));
            });
  }

  private <T> CompletableFuture<T> attempt(
      ApiRequest request, LeaseId id, Function<LeaseSession, CompletableFuture<T>> action) {
    LeaseSession session = sessionOf(id, request.user());
    return inTime(session, session.ready().thenCompose(ready -> action.apply(session)))
        .exceptionallyCompose(
            wrapped -> {
              Throwable failure = Futures.unwrap(wrapped);
              if (!session.over().isDone() || !Futures.isSessionEnd(failure)) {
                return failedFuture(failure);
              }
              ServerMessage.Refused why = session.over().join();
              if (why.code() == ErrorCode.SESSION_EXPIRED
                  || why.code() == ErrorCode.SESSION_SECRET_MISMATCH) {
                return failedFuture(id.ended());
              }
              if (why.code() == ErrorCode.TOO_MANY_IN_FLIGHT) {
                return failedFuture(
                    HttpProblem.Code.TOO_LARGE.because(
                        "The path has too many missing parents: %s.", why.reason()));
              }
              Throwable answer =
                  failure instanceof OutcomeUnknownException ? failure : refusal(why);
              return failedFuture(
                  why.code() == ErrorCode.SESSION_MOVED ? new SessionMoved(answer) : answer);
            });
  }

  private static Duration pauseAfter(int failures) {
    return Backoff.after(
        failures - 1, PAUSE_FIRST, PAUSE_LONGEST, ThreadLocalRandom.current()::nextLong);
  }

  private LeaseSession sessionOf(LeaseId id, User user) {
    LeaseSession present = attached.remove(id);
    if (present != null && present.user().equals(user)) {
      attached.put(id, present);
      return present;
    }
    // The permissions belong to the connection, so another user needs another one.
    LeaseSession session = LeaseSession.attach(clients, user, id);
    if (present != null) {
      present.detach("another client uses the lease");
    }
    keep(id, session);
    return session;
  }

  private void keep(LeaseId id, LeaseSession session) {
    attached.put(id, session);
    var unused = session.over().thenRun(() -> attached.remove(id, session));
  }

  private <T> CompletableFuture<T> inTime(LeaseSession session, CompletableFuture<T> work) {
    Subscription timer =
        scheduler.of(session.user()).after(LocalClients.TIMEOUT, () -> session.detach(noAnswer()));
    return work.whenComplete((result, failure) -> timer.close());
  }

  private static String noAnswer() {
    return "the ensemble has not answered within " + LocalClients.TIMEOUT.toMillis() + " ms";
  }

  private HttpProblem refusal(ServerMessage.Refused why) {
    HttpProblem.Code code =
        switch (why.code()) {
          case OVERLOADED, QUOTA_EXCEEDED, SHARE_EXCEEDED -> HttpProblem.Code.LIMIT_REACHED;
          case INSUFFICIENT_SPACE -> HttpProblem.Code.INSUFFICIENT_SPACE;
          default -> HttpProblem.Code.UNAVAILABLE;
        };
    return code.because("Server %d cannot serve the lease: %s.", server.id(), why.reason());
  }
}
