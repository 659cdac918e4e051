package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.LeasedQueue;
import io.quorate.recipes.lock.internal.LockKeys;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.QueueEntry;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The endpoints for locks, or those for elections. Only the names of their znodes differ. */
final class Grants {
  /** The state of a lock reads the znodes of so many holders, and of so many requests. */
  private static final int READS_MAX = 100;

  private static final int GRANTS_REMEMBERED = 10_000;

  private final FairScheduler scheduler;
  private final LocalClients clients;
  private final Leases leases;
  private final Function<String, LeasedQueue> queues;
  private final Feeds<LockQueue> orders;
  private final View view;

  /**
   * The czxids of requests that this server has seen as granted. They stay so until they are
   * deleted.
   */
  private final Set<Long> granted =
      Collections.newSetFromMap(
          Caffeine.newBuilder()
              .executor(Runnable::run)
              .maximumSize(GRANTS_REMEMBERED)
              .<Long, Boolean>build()
              .asMap());

  /** Lets a client pass a lock among its own threads. */
  record Turn(long tokens, long millis) {}

  /**
   * @param turn null unless the request owns several tokens
   */
  record Grant(
      String path,
      String znode,
      String fencingToken,
      long safeForMillis,
      boolean recalled,
      @Nullable Turn turn) {
    static Grant of(Ephemeral znode, boolean recalled, long ttlMillis, long tokens) {
      String token = Long.toString(znode.czxid());
      return new Grant(
          ZnodePath.parent(znode.path()),
          znode.path(),
          token,
          Leases.safeForMillis(ttlMillis),
          recalled,
          tokens > 1 ? new Turn(tokens, LeasedQueue.TURN.toMillis()) : null);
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

  /**
   * Keeps the lock from its waiters, although its holder has left.
   *
   * @param untilMillis null until a waiter has started the lock delay
   */
  record Delay(String reason, @Nullable Long untilMillis) {}

  record Lock(
      String path,
      String revision,
      List<Holder> holders,
      long waiters,
      @Nullable Delay delay,
      List<String> warnings)
      implements View.State {}

  /** Has no waiters, so that polls wake up only for a new leader. */
  record Election(String path, String revision, @Nullable Holder leader, List<String> warnings)
      implements View.State {}

  private Grants(
      FairScheduler scheduler,
      LocalClients clients,
      Leases leases,
      Function<String, LeasedQueue> queues,
      WatchScope scope,
      Feeds.Reader<View.State> states) {
    this.scheduler = scheduler;
    this.clients = clients;
    this.leases = leases;
    this.queues = queues;
    orders =
        new Feeds<>(
            scheduler, clients, WatchScope.ZNODE, (client, path) -> LockQueue.read(client, path));
    view = new View(scheduler, clients, scope, states);
  }

  static Grants ofLocks(FairScheduler scheduler, LocalClients clients, Leases leases) {
    // The number of waiters also depends on the data of the children.
    return new Grants(
        scheduler,
        clients,
        leases,
        LeasedQueue::ofLock,
        WatchScope.RECURSIVE,
        (client, path) -> read(client, tree -> lockAt(tree, path)));
  }

  static Grants ofElections(FairScheduler scheduler, LocalClients clients, Leases leases) {
    return new Grants(
        scheduler,
        clients,
        leases,
        LeasedQueue::ofElection,
        WatchScope.ZNODE,
        (client, path) -> read(client, tree -> electionAt(tree, path)));
  }

  /** Reads again if a holder has just left, because the lock may have the next one already. */
  private static CompletableFuture<View.State> read(
      QuorateClient client, Function<ZnodeReader, Optional<View.State>> state) {
    return RemoteTree.read(client, state)
        .thenCompose(
            found ->
                found.map(CompletableFuture::completedFuture).orElseGet(() -> read(client, state)));
  }

  private static Optional<View.State> lockAt(ZnodeReader tree, String path) {
    LockQueue queue = LockQueue.inspect(tree, path);
    long waiters =
        QueueInspector.waiting(queue, QueueInspector.describe(tree, path, queue, READS_MAX));
    long until =
        queue.pauses(tree, path).stream().mapToLong(LockQueue.Pause::untilMillis).max().orElse(0);
    Delay delay =
        queue.placeholders().stream()
            .findFirst()
            .map(QueueEntry::placeholder)
            .map(it -> new Delay(it.description(), until == 0 ? null : until))
            .orElse(null);
    List<String> warnings = queue.warnings();
    return holders(tree, path, queue, READS_MAX)
        .map(
            all ->
                new Lock(
                    path,
                    View.revisionOf(all, waiters, String.valueOf(delay), warnings),
                    all,
                    waiters,
                    delay,
                    warnings));
  }

  private static Optional<View.State> electionAt(ZnodeReader tree, String path) {
    LockQueue queue = LockQueue.inspect(tree, path);
    List<String> warnings = queue.warnings();
    return holders(tree, path, queue.only(LockQueue.Group.LOCKS), 1)
        .map(
            first ->
                new Election(
                    path,
                    View.revisionOf(first, warnings),
                    first.isEmpty() ? null : first.get(0),
                    warnings));
  }

  /** Returns empty if one of the holders has left. */
  private static Optional<List<Holder>> holders(
      ZnodeReader tree, String path, LockQueue queue, int max) {
    List<QueueEntry> entries = queue.holders().stream().limit(max).toList();
    List<Holder> found = new ArrayList<>();
    for (QueueEntry entry : entries) {
      Znode znode = tree.get(ZnodePath.child(path, entry.name()));
      if (znode != null) {
        found.add(Holder.of(znode));
      }
    }
    return found.size() == entries.size() ? Optional.of(found) : Optional.empty();
  }

  private LeasedQueue queueIn(Parameters in) {
    String parent = in.recipePath("path");
    String path =
        in.has("key")
            ? Parameters.recipePath("path and key", parent + "/" + LockKeys.name(in.text("key")))
            : parent;
    return Parameters.validated(() -> queues.apply(path));
  }

  CompletableFuture<Response> get(ApiRequest request, Parameters in) {
    return view.answer(request, in, queueIn(in).path());
  }

  CompletableFuture<Grant> acquire(ApiRequest request, Parameters in) {
    return new AcquireCall(scheduler, clients, leases, orders, queueIn(in), request, in)
        .begin()
        .thenApply(
            grant -> {
              granted.add(Long.valueOf(grant.fencingToken()));
              return grant;
            });
  }

  CompletableFuture<Grant> renew(ApiRequest request, Parameters in) {
    LeasedQueue queue = queueIn(in);
    LeaseId lease = LeaseId.in(in);
    long token = in.fencingToken();
    return leases
        .renew(request, lease)
        .thenCompose(
            open -> {
              String path =
                  Leases.servedAmong(open.ephemerals())
                      .filter(queue::contains)
                      .orElseThrow(() -> lost(queue, token));
              Ephemeral znode = new Ephemeral(path, token, lease.sessionId());
              if (!LeasedQueue.isComplete(znode, open.ephemerals())) {
                throw lost(queue, token);
              }
              return clients
                  .readState(request.user(), state -> confirm(state, queue, znode))
                  .thenApply(
                      stat ->
                          Grant.of(znode, LeasedQueue.isRecalled(stat), open.timeoutMillis(), 1));
            });
  }

  /** Returns the stat of a request, and fails unless it is granted. */
  private CompletableFuture<ZnodeStat> confirm(
      QuorateClient state, LeasedQueue queue, Ephemeral znode) {
    CompletableFuture<Boolean> waiting =
        granted.contains(znode.czxid()) ? completedFuture(false) : queue.waits(state, znode);
    return waiting
        .thenCompose(
            waits -> {
              if (waits) {
                throw lost(queue, znode.czxid());
              }
              return state.existsAsync(znode.path());
            })
        .thenApply(
            found -> {
              ZnodeStat stat =
                  found
                      .filter(
                          it ->
                              it.czxid() == znode.czxid()
                                  && it.ephemeralOwner() == znode.sessionId())
                      .orElseThrow(() -> lost(queue, znode.czxid()));
              granted.add(stat.czxid());
              return stat;
            });
  }

  private static HttpProblem lost(LeasedQueue queue, long token) {
    return HttpProblem.Code.GRANT_LOST.because(
        "This lease does not have the %s with the token %d. An operator may have broken it. Stop"
            + " the work.",
        queue, token);
  }

  CompletableFuture<?> release(ApiRequest request, Parameters in) {
    LeasedQueue queue = queueIn(in);
    LeaseId lease = LeaseId.in(in);
    long token = in.fencingToken();
    BiFunction<QuorateClient, String, CompletableFuture<Boolean>> isMeant =
        (client, served) ->
            queue.contains(served)
                ? client
                    .existsAsync(served)
                    .thenApply(stat -> stat.isEmpty() || stat.get().czxid() == token)
                : completedFuture(false);
    return in.has("keepLease") && in.flag("keepLease")
        ? leases.recycle(
            request, lease, own -> own.czxid() == token && queue.contains(own.path()), isMeant)
        : leases.release(request, lease, isMeant);
  }
}
