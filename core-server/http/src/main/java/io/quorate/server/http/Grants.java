package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.data.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RemoteTree;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.LeasedQueue;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.recipes.internal.lock.QueueEntry;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import io.quorate.server.web.User;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The endpoints for locks, or those for elections. Only the names of their znodes differ. */
final class Grants {
  private static final int HOLDERS_MAX = 100;

  /** A longer name is not from this API, and would take much memory. */
  private static final int NAME_CHARS_MAX = 100;

  private static final int GRANTED_MAX = 10_000;

  private final FairScheduler scheduler;
  private final LocalClients clients;
  private final Leases leases;
  private final Function<String, LeasedQueue> queues;
  private final Feeds<LeasedQueue.Order> orders;
  private final View view;

  /**
   * The names of requests that this server has seen first in their queues, by fencing token. Such a
   * request stays first as long as it exists, so its renewal reads only its own znode.
   */
  private final Cache<Long, String> granted =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(GRANTED_MAX).build();

  record Grant(
      String path, String znode, String fencingToken, long safeForMillis, boolean recalled) {
    static Grant of(Ephemeral znode, long safeForMillis, boolean recalled) {
      String token = Long.toString(znode.czxid());
      return new Grant(
          ZnodePath.parent(znode.path()), znode.path(), token, safeForMillis, recalled);
    }
  }

  record Holder(String owner, String fencingToken, String sessionId, long sinceMillis) {
    static Holder of(Znode znode) {
      LockHolder it = LockHolder.of(znode);
      return new Holder(
          it.clientName(),
          Long.toString(it.fencingToken()),
          Zxid.format(it.sessionId()),
          it.sinceMillis());
    }
  }

  record Lock(
      String path, String revision, List<Holder> holders, int waiters, List<String> warnings)
      implements View.State {}

  /** Has no waiters, so that subscribers wake up only for a new leader. */
  record Election(String path, String revision, @Nullable Holder leader, List<String> warnings)
      implements View.State {}

  private Grants(
      FairScheduler scheduler,
      LocalClients clients,
      Leases leases,
      Function<String, LeasedQueue> queues,
      Function<Lock, View.State> shown) {
    this.scheduler = scheduler;
    this.clients = clients;
    this.leases = leases;
    this.queues = queues;
    orders =
        new Feeds<>(
            scheduler,
            clients,
            WatchScope.ZNODE,
            (client, path, after) -> queues.apply(path).read(client));
    view =
        new View(
            scheduler,
            clients,
            WatchScope.ZNODE,
            false,
            (client, path, after) -> read(client, path).thenApply(shown));
  }

  static Grants ofLocks(FairScheduler scheduler, LocalClients clients, Leases leases) {
    return new Grants(scheduler, clients, leases, LeasedQueue::ofLock, lock -> lock);
  }

  static Grants ofElections(FairScheduler scheduler, LocalClients clients, Leases leases) {
    return new Grants(
        scheduler,
        clients,
        leases,
        LeasedQueue::ofElection,
        lock -> {
          List<Holder> first = lock.holders().stream().limit(1).toList();
          return new Election(
              lock.path(),
              View.revisionOf(first, lock.warnings()),
              first.isEmpty() ? null : first.get(0),
              lock.warnings());
        });
  }

  private static CompletableFuture<Lock> read(QuorateClient client, String path) {
    return RemoteTree.read(client, tree -> LockQueue.inspect(tree, path))
        .thenCompose(
            queue -> {
              List<QueueEntry> holding = queue.holders();
              int waiters = queue.requests().size() - holding.size();
              List<String> warnings = queue.warnings();
              CompletableFuture<Lock> lock =
                  Futures.all(
                          holding.stream()
                              .limit(HOLDERS_MAX)
                              .map(each -> client.getAsync(ZnodePath.child(path, each.name())))
                              .toList())
                      .thenApply(znodes -> znodes.stream().map(Holder::of).toList())
                      .thenApply(
                          all ->
                              new Lock(
                                  path,
                                  View.revisionOf(all, waiters, warnings),
                                  all,
                                  waiters,
                                  warnings));
              // If the holder has just left, the lock is not free but has the next one.
              return Futures.recover(NoNodeException.class, lock, () -> read(client, path));
            });
  }

  private LeasedQueue queueIn(Parameters in) {
    return queues.apply(in.recipePath("path"));
  }

  CompletableFuture<Response> get(ApiRequest request, Parameters in) {
    return view.answer(request, in, queueIn(in).path());
  }

  CompletableFuture<Grant> acquire(ApiRequest request, Parameters in) {
    return new Waiter(scheduler, clients, leases, orders, queueIn(in), request, in)
        .begin()
        .thenApply(this::remember);
  }

  private Grant remember(Grant grant) {
    Long token = Long.valueOf(grant.fencingToken());
    String name = ZnodePath.name(grant.znode());

    if (name.length() <= NAME_CHARS_MAX) {
      granted.put(token, name);
    }

    return grant;
  }

  CompletableFuture<Grant> renew(ApiRequest request, Parameters in) {
    LeasedQueue queue = queueIn(in);
    LeaseId lease = LeaseId.in(in);
    long token = in.fencingToken();
    // After the renewal, this server has applied every change from before the request.
    return leases
        .renew(request, lease)
        .thenCompose(
            open ->
                holder(request.user(), queue, token)
                    .thenApply(
                        found -> {
                          LeasedQueue.Holder holder =
                              found
                                  .filter(it -> it.znode().czxid() == token)
                                  .filter(it -> it.znode().sessionId() == lease.sessionId())
                                  .orElseThrow(() -> lost(queue, token));
                          long safe =
                              Leases.safeForMillis(
                                  request, request.arrivedNanos(), open.timeoutMillis());
                          return remember(Grant.of(holder.znode(), safe, holder.recalled()));
                        }));
  }

  /** Returns the holder if it has this token. Otherwise the result is empty, or has another one. */
  private CompletableFuture<Optional<LeasedQueue.Holder>> holder(
      User user, LeasedQueue queue, long token) {
    String name = granted.getIfPresent(token);
    return name == null
        ? clients.read(user, queue::holder)
        : queue.holderNamed(clients.of(user), name);
  }

  private static HttpProblem lost(LeasedQueue queue, long token) {
    return HttpProblem.Code.GRANT_LOST.because(
        "This lease does not have the %s with the token %d. It was released, or somebody has"
            + " deleted its znode. Stop the work.",
        queue, token);
  }

  CompletableFuture<Leases.Ended> release(ApiRequest request, Parameters in) {
    LeasedQueue queue = queueIn(in);
    long token = in.fencingToken();
    return leases.end(
        request,
        LeaseId.in(in),
        session ->
            session
                .requests()
                .load()
                .thenCompose(
                    loaded ->
                        session
                            .requests()
                            .byToken(queue.path(), token)
                            .map(session.requests()::release)
                            .orElse(completedFuture(false))));
  }
}
