package io.quorate.recipes.lock.internal;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The fencing tokens of one request for an exclusive lock.
 *
 * <p>A request owns the numbers from its own czxid up to the czxid of the next request, excluding
 * that one. The ranges follow each other like the holders do. So a holder that needs only one token
 * uses its czxid, as HTTP clients, Curator and kazoo do.
 *
 * <p>The next request can have the very next zxid. To make room, {@link #reserve} sends writes that
 * change nothing, each of which uses up a zxid. Then {@link #readLimit} finds out how many came
 * before the next request. Only that read matters for safety.
 *
 * <p>Guarded by the monitor of the {@link LocalQueues}.
 */
final class Tokens {
  /** The largest number of tokens that a request asks for in advance. */
  static final int RESERVE_MAX = 256;

  /** How many of the later requests one read examines, because some may have just left. */
  private static final int SUCCESSORS_READ = 4;

  private final Cohort cohort;
  private final QuorateClient client;

  /** Null until the servers have created the request. */
  private @Nullable Ephemeral znode;

  /** The unused tokens are in [next, limit). The first one needs no write. */
  private long next;

  private long limit = 1;

  // The empty writes so far: counted <= answered <= sent. The limit reflects the counted ones.
  private long sent;
  private long answered;
  private long counted;

  private long answeredZxid;
  private boolean reading;

  /** Whether further writes would be in vain. */
  private boolean stopped;

  /**
   * The end of a range.
   *
   * @param isFinal whether another request follows, so that the range cannot grow
   */
  private record Limit(long zxid, boolean isFinal) {
    static final Limit UNKNOWN = new Limit(0, true);
  }

  Tokens(Cohort cohort) {
    this.cohort = cohort;
    this.client = cohort.client;
  }

  /** Returns the tokens of a new znode. These are new ones if the request had to queue again. */
  Tokens of(Ephemeral created) {
    if (znode != null) {
      stop();
      return new Tokens(cohort).of(created);
    }
    znode = created;
    next = created.czxid();
    limit = next + 1;
    count();
    return this;
  }

  long available() {
    return limit - next;
  }

  long take() {
    if (znode == null || next >= limit) {
      throw new IllegalStateException("The request " + znode + " has no token below " + limit);
    }
    return next++;
  }

  /** Returns whether an answer is on its way that can add tokens. */
  boolean expectsMore() {
    return !stopped && counted < sent;
  }

  private long expected() {
    return available() + sent - counted;
  }

  /** Tries to have this number of tokens available soon. */
  void reserve(int wanted) {
    WriteBudget budget = cohort.queues.emptyWrites;
    // One write at a time is always allowed, because queueing again would cost more.
    long writes = Math.min(wanted - expected(), Math.max(budget.free(), sent == counted ? 1 : 0));
    if (stopped || writes <= 0) {
      return;
    }
    List<Op> empty = List.of(Op.check(cohort.path, WriteOp.ANY_VERSION));
    for (long i = 1; i < writes; i++) {
      var unused = client.multiAsync(empty);
    }
    sent += writes;
    Subscription spent = budget.spend(writes);
    cohort.after(
        client.multiAsync(empty),
        last -> {
          spent.close();
          answered += writes;
          answeredZxid = last.zxid();
          count();
        },
        () -> {
          spent.close();
          stop();
        });
  }

  /**
   * Like {@link #reserve}, but only once half of the tokens are used, so that writes are batched.
   */
  void keepAhead(int wanted) {
    if (expected() <= wanted / 2) {
      reserve(wanted);
    }
  }

  void stop() {
    stopped = true;
  }

  /** Turns the answered writes into tokens. */
  private void count() {
    if (stopped || reading || znode == null || counted == answered) {
      return;
    }
    long writes = answered;
    reading = true;
    cohort.after(
        readLimit(znode, answeredZxid),
        found -> {
          reading = false;
          counted = writes;
          limit = Math.max(limit, found.zxid());
          stopped |= found.isFinal();
          count();
        },
        this::stop);
  }

  /**
   * Reads a number that no later holder's token will be below.
   *
   * @param seen a zxid that this session has seen. A request that the reads miss is newer
   */
  private CompletableFuture<Limit> readLimit(Ephemeral own, long seen) {
    return RemoteTree.read(client, tree -> limitIn(tree, own, seen))
        .thenCompose(
            // A later request that has left was never granted, but only if the own one still
            // exists.
            found ->
                client
                    .existsAsync(own.path())
                    .thenApply(
                        stat ->
                            stat.isPresent() && stat.get().czxid() == own.czxid()
                                ? found
                                : Limit.UNKNOWN));
  }

  private Limit limitIn(ZnodeReader tree, Ephemeral own, long seen) {
    LockQueue queue = LockQueue.inspect(tree, cohort.path);
    QueueEntry request = queue.find(own.name());
    if (request == null) {
      return Limit.UNKNOWN;
    }
    List<QueueEntry> later = queue.after(request);
    long first = Long.MAX_VALUE;
    for (QueueEntry each : later.subList(0, Math.min(later.size(), SUCCESSORS_READ))) {
      ZnodeStat stat = tree.stat(ZnodePath.child(cohort.path, each.name()));
      if (stat != null && stat.ephemeralOwner() != 0) {
        first = Math.min(first, stat.czxid());
      }
    }
    boolean isFollowed = first != Long.MAX_VALUE;
    return isFollowed || later.size() <= SUCCESSORS_READ
        ? new Limit(Math.min(first, seen + 1), first <= seen)
        : Limit.UNKNOWN;
  }
}
