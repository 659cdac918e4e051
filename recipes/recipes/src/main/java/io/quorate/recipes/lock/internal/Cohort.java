package io.quorate.recipes.lock.internal;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets all calls of one client for an exclusive lock share one request at the servers. This is lock
 * cohorting (Dice, Marathe and Shavit, "Lock Cohorting: A General Technique for Designing NUMA
 * Locks", 2012).
 *
 * <p>When the request is granted, a {@link Turn} passes the lock from one waiter to the next. After
 * the turn, the remaining waiters queue again behind the other clients.
 */
final class Cohort extends LocalQueue<LockOptions, TurnGrant> {
  /** At most one of the request and the turn exists. */
  private @Nullable Request request;

  private @Nullable Turn turn;

  /** Those of the turn. Only calls with equal options can share it. */
  private @Nullable LockOptions turnOptions;

  /** The grants of the last turn. Their threads are probably about to ask again. */
  private int lastGrants;

  /** How many grants the next turn could make, judging by the last one. */
  private int capacity = Tokens.RESERVE_MAX;

  Cohort(LocalQueues queues, String path, Consumer<LocalQueue<LockOptions, TurnGrant>> whenUnused) {
    super(queues, path, whenUnused);
  }

  @Override
  void advance() {
    beginTurn();
    continueTurn();
    if ((turn != null && turn.isInUse()) || (request != null && request.isBlocked)) {
      blockAll();
    }
    if (turn == null) {
      queueAtServers();
    }
    limitIdleLocks();
  }

  private @Nullable Waiter<LockOptions, TurnGrant> first() {
    return waiters.isEmpty() ? null : waiters.iterator().next();
  }

  private void queueAtServers() {
    Waiter<LockOptions, TurnGrant> first = first();
    if (request != null && (first == null || !first.request.equals(request.options))) {
      request.withdraw();
      request = null;
    }
    if (request == null && withdrawing == 0 && first != null) {
      request = new Request(first);
      request.acquisition.begin();
    }
    if (request != null && request.granted == null) {
      request.tokens.reserve(Math.min(capacity, Math.max(nextWith(request.options), lastGrants)));
      lastGrants = 0;
    }
  }

  /** Counts the waiters at the front that one turn with these options could serve. */
  private int nextWith(LockOptions options) {
    int count = 0;
    for (Waiter<LockOptions, TurnGrant> waiter : waiters) {
      if (count == capacity || !waiter.request.equals(options)) {
        break;
      }
      count++;
    }
    return count;
  }

  /** A turn begins when it has its tokens, so that a slow network does not use up its time. */
  private void beginTurn() {
    Request ready = request;
    if (ready != null
        && ready.granted != null
        && (ready.tokens.available() >= waiters.size() || !ready.tokens.expectsMore())) {
      request = null;
      turn = new Turn(this, ready.granted, ready.tokens, ready.options.maxHold(), lastTicket);
      turnOptions = ready.options;
      turn.begin(ready.options.cached());
    }
  }

  private void continueTurn() {
    Turn present = turn;
    if (present == null || present.isInUse()) {
      return;
    }
    Waiter<LockOptions, TurnGrant> first = first();
    boolean fits = first == null || first.request.equals(turnOptions);
    if (fits && first != null && present.canServe(first)) {
      grant(first, present.nextGrant(first.client));
    } else if (!fits || !present.staysCached()) {
      turn = null;
      lastGrants = present.grants();
      capacity = present.capacity();
      present.end();
    }
  }

  private void limitIdleLocks() {
    if (turn == null || turn.isInUse()) {
      queues.idle.remove(this);
    } else if (queues.idle.add(this) && queues.idle.size() > LocalQueues.IDLE_LOCKS_MAX) {
      Cohort oldest = queues.idle.iterator().next();
      Objects.requireNonNull(oldest.turn).stopCaching();
      oldest.settle();
    }
  }

  @Override
  boolean hasRequest() {
    return request != null || turn != null;
  }

  @Override
  boolean needsTick() {
    return lastTicket > 1 || (turn != null && turn.isCached());
  }

  @Override
  void onTick() {
    if (turn != null) {
      turn.onTick(waiters.size());
    } else if (request != null) {
      request.acquisition.showWaiting(waiters.size() - 1);
    }
  }

  @Override
  CompletableFuture<String> explain(Waiter<LockOptions, TurnGrant> waiter) {
    return turn == null
        ? readHolder(LockQueue.Group.LOCKS, request == null ? null : request.acquisition)
        : CompletableFuture.completedFuture(
            "held by client '" + client.clientName() + "'" + QueueInspector.THIS_CLIENT);
  }

  /** The request of the whole cohort, with the options of its first waiter. */
  private final class Request implements Acquisition.Listener {
    private final LockOptions options;
    private final Acquisition acquisition;
    private Tokens tokens = new Tokens(Cohort.this, true);
    private boolean isBlocked;
    private @Nullable ZnodeGrant granted;

    Request(Waiter<LockOptions, TurnGrant> first) {
      options = first.request;
      acquisition =
          new Acquisition(client, options.request(client, first.meters), waiters.size() - 1, this);
    }

    void withdraw() {
      Cohort.this.withdraw(acquisition);
      tokens.stop();
      if (granted != null) {
        var unused = granted.release();
      }
    }

    @Override
    public void onQueued(Ephemeral znode) {
      update(() -> tokens = tokens.of(znode));
    }

    @Override
    public void onBlocked() {
      update(() -> isBlocked = true);
    }

    @Override
    public void onGranted(ZnodeGrant grant) {
      update(
          () -> {
            if (request == this) {
              granted = grant;
            } else {
              var unused = grant.release();
            }
          });
    }

    /** The other waiters try again, because the reason may pass, as with a full quota. */
    @Override
    public void onFailed(Throwable failure) {
      update(
          () -> {
            if (request == this) {
              request = null;
              capacity = 1;
              fail(Objects.requireNonNull(first()), failure);
            }
          });
    }
  }
}
