package io.quorate.recipes.lock.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the numbers of a {@link TokenRange}, and widens it in advance.
 *
 * <p>Guarded by the monitor of the {@link LocalQueues}.
 */
final class Tokens {
  /** The largest number of tokens that a request asks for in advance. */
  static final int RESERVE_MAX = 256;

  private final LocalQueue<?, ?> queue;
  private final QuorateClient client;

  /**
   * The zxids of the request and of its empty writes; null for an exclusive lock. Permits use only
   * these, because another number of the range can be the token of a permit that has ended already.
   */
  private final @Nullable NavigableSet<Long> own;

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

  Tokens(LocalQueue<?, ?> queue, boolean isExclusive) {
    this.own = isExclusive ? null : new TreeSet<>();
    this.queue = queue;
    this.client = queue.client;
  }

  /** Returns the tokens of a new znode. These are new ones if the request had to queue again. */
  Tokens of(Ephemeral created) {
    if (znode != null) {
      stop();
      return new Tokens(queue, own == null).of(created);
    }
    znode = created;
    next = created.czxid();
    limit = next + 1;
    note(List.of(next));
    count();
    return this;
  }

  private void note(List<Long> zxids) {
    if (own != null) {
      own.addAll(zxids);
    }
  }

  long available() {
    return own == null || znode == null ? limit - next : own.subSet(next, limit).size();
  }

  long take() {
    if (znode == null || available() == 0) {
      throw new IllegalStateException("The request " + znode + " has no token below " + limit);
    }
    if (own != null) {
      next = own.tailSet(next).first();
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
    WriteBudget budget = queue.queues.emptyWrites;
    // One write at a time is always allowed, because queueing again would cost more.
    long writes = Math.min(wanted - expected(), Math.max(budget.free(), sent == counted ? 1 : 0));
    if (stopped || writes <= 0) {
      return;
    }
    sent += writes;
    Subscription spent = budget.spend(writes);
    queue.after(
        TokenRange.widen(client, queue.path, writes),
        zxids -> {
          spent.close();
          answered += writes;
          answeredZxid = Collections.max(zxids);
          note(zxids);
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
    queue.after(
        TokenRange.read(client, znode, answeredZxid),
        found -> {
          reading = false;
          counted = writes;
          limit = Math.max(limit, found.limit());
          stopped |= found.isFinal();
          count();
        },
        this::stop);
  }
}
