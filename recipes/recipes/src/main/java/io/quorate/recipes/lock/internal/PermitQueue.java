package io.quorate.recipes.lock.internal;

import io.quorate.client.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one client that wait for the permits of one semaphore. Each of the first few has a
 * request at the servers.
 *
 * <p>If permits come back faster than a server can grant them, one request serves a batch of equal
 * calls in a {@link Turn}. A batch has only calls that began before its request was sent. So each
 * of them obeys every change of the limit that came before it.
 */
final class PermitQueue extends LocalQueue<AcquireRequest, TurnGrant> {
  static final int BATCH_MAX = 32;

  /** The requests and their turns, in the order in which they were sent. */
  private final List<Batch> batches = new ArrayList<>();

  /** A request that misses its directory is sent again, so later ones could overtake it. */
  private boolean hasDirectory;

  /** The time that the last request has waited for its grant. */
  private long waitNanos;

  /** The moving average of the length of a grant. Its end writes it without the monitor. */
  private final AtomicLong holdNanos = new AtomicLong(Turn.LENGTH.toNanos());

  PermitQueue(
      LocalQueues queues, String path, Consumer<LocalQueue<AcquireRequest, TurnGrant>> whenUnused) {
    super(queues, path, whenUnused);
  }

  @Override
  void advance() {
    int waiting;
    do {
      waiting = waiters.size();
      send(distribute());
      List.copyOf(batches).forEach(Batch::serve);
      blockWaiters();
    } while (waiters.size() != waiting || batches.stream().anyMatch(Batch::isSpent));
  }

  /** Gives each batch the next waiters, ends those that get none, and returns the next waiters. */
  private Deque<Waiter<AcquireRequest, TurnGrant>> distribute() {
    Deque<Waiter<AcquireRequest, TurnGrant>> next = new ArrayDeque<>();
    int reach = batches.stream().mapToInt(Batch::room).sum() + Window.REQUESTS_MAX * batchSize();
    waiters.stream().limit(reach).forEach(next::add);
    batches.forEach(Batch::clear);
    for (Iterator<Batch> all = batches.iterator(); all.hasNext(); ) {
      Batch batch = all.next();
      batch.fill(next);
      if (batch.calls.isEmpty()) {
        all.remove();
        batch.end();
      }
    }
    return next;
  }

  /** A longer batch would let its last call wait longer than a request of its own. */
  private int batchSize() {
    long fitting = Math.min(waitNanos, Turn.LENGTH.toNanos()) / Math.max(1, holdNanos.get());
    return (int) Math.max(1, Math.min(BATCH_MAX, fitting));
  }

  private void onHeld(long nanos) {
    long counted = Math.min(nanos, 2 * Turn.LENGTH.toNanos());
    holdNanos.updateAndGet(average -> (3 * average + counted) / 4);
  }

  /** While a batch is under way, the next one waits until it is full. */
  private void send(Deque<Waiter<AcquireRequest, TurnGrant>> next) {
    int size = batchSize();
    while (!next.isEmpty()
        && (batches.isEmpty() || !canGrow(next, size))
        && batches.size() + withdrawing < Window.REQUESTS_MAX
        && (hasDirectory || batches.isEmpty())) {
      Batch batch = new Batch(next.element(), size);
      batches.add(batch);
      batch.fill(next);
      batch.send();
    }
  }

  /** Other calls than those of the last batch take their place at the servers at once. */
  private boolean canGrow(Deque<Waiter<AcquireRequest, TurnGrant>> next, int size) {
    return next.size() < size && next.stream().allMatch(batches.get(batches.size() - 1)::isLike);
  }

  private void blockWaiters() {
    for (Batch batch : batches) {
      if (batch.isBlocked) {
        batch.calls.stream().filter(call -> !call.hasLeft).forEach(this::block);
        blockAll();
      }
    }
  }

  /** Returns the number of calls that tools cannot see as requests. */
  private int unsent() {
    return waiters.size() - batches.size();
  }

  @Override
  boolean hasRequest() {
    return !batches.isEmpty();
  }

  @Override
  boolean needsTick() {
    return lastTicket > 1;
  }

  @Override
  void onTick() {
    if (hasRequest()) {
      if (client.spi().nanoTime() - batches.get(0).sentNanos > TICK.toNanos()) {
        holdNanos.set(Turn.LENGTH.toNanos()); // behind long holders, each call needs its place
      }
      batches.get(batches.size() - 1).acquisition.showWaiting(Math.max(0, unsent()));
    }
  }

  @Override
  CompletableFuture<String> explain(Waiter<AcquireRequest, TurnGrant> waiter) {
    return readHolder(
        LockQueue.Group.PERMITS,
        batches.stream()
            .filter(batch -> batch.calls.get(0).ticket <= waiter.ticket)
            .reduce((earlier, later) -> later)
            .map(batch -> batch.acquisition)
            .orElse(null));
  }

  /** One request, and the calls that it is going to serve. */
  private final class Batch implements Acquisition.Listener {
    private final AcquireRequest request;
    private final Acquisition acquisition;
    private final long sentNanos = client.spi().nanoTime();
    private final long newestTicket = lastTicket;
    private final List<Waiter<AcquireRequest, TurnGrant>> calls = new ArrayList<>();
    private Tokens tokens = new Tokens(PermitQueue.this, false);
    private int size;
    private boolean isBlocked;

    private @Nullable ZnodeGrant granted;
    private @Nullable Turn turn;
    private @Nullable Subscription endOfTurn;

    Batch(Waiter<AcquireRequest, TurnGrant> first, int size) {
      this.request = first.request;
      this.size = size;
      this.acquisition = new Acquisition(first.client, request, unsent() - 1, this);
    }

    /** Returns how many more calls it can serve. */
    int room() {
      return turn == null ? size : Math.min(size, turn.remaining());
    }

    boolean isSpent() {
      return room() == 0;
    }

    void fill(Deque<Waiter<AcquireRequest, TurnGrant>> next) {
      int room = room();
      while (calls.size() < room && !next.isEmpty() && fits(next.element())) {
        unblocked.remove(next.element()); // its own request finds that out
        calls.add(next.remove());
      }
    }

    private boolean fits(Waiter<AcquireRequest, TurnGrant> call) {
      return call.ticket <= newestTicket && isLike(call);
    }

    boolean isLike(Waiter<AcquireRequest, TurnGrant> call) {
      return call.request.prefix.equals(request.prefix)
          && call.request.maxHold.equals(request.maxHold);
    }

    void clear() {
      calls.stream().filter(call -> !call.hasLeft && !call.wasBlocked).forEach(unblocked::add);
      calls.clear();
    }

    void send() {
      size = calls.size();
      acquisition.begin();
      tokens.reserve(size);
    }

    /** A turn begins when it has its tokens, so that a slow network does not use up its time. */
    void serve() {
      if (turn == null
          && granted != null
          && (tokens.available() >= calls.size() || !tokens.expectsMore())) {
        turn = new Turn(PermitQueue.this, granted, tokens, request.maxHold, newestTicket);
        turn.begin(false);
      }
      if (turn == null || turn.isInUse()) {
        return;
      }
      Waiter<AcquireRequest, TurnGrant> first = calls.get(0);
      if (!turn.canServe(first)) {
        size = 0;
        return;
      }
      TurnGrant grant = turn.nextGrant(first.client);
      long begunNanos = client.spi().nanoTime();
      grant.closeAtEnd(() -> onHeld(client.spi().nanoTime() - begunNanos));
      grant(first, grant);
      if (--size > 0 && endOfTurn == null) {
        endOfTurn = client.spi().schedule(Turn.LENGTH, () -> update(this::onOverdue));
      }
    }

    /** The remaining calls get requests of their own, because other permits may be free. */
    private void onOverdue() {
      size = 0;
      onHeld(Turn.LENGTH.toNanos());
    }

    void end() {
      tokens.stop();
      if (endOfTurn != null) {
        endOfTurn.close();
      }
      if (turn != null) {
        turn.end();
      } else if (granted != null) {
        var unused = granted.release();
      } else {
        withdraw(acquisition);
      }
    }

    @Override
    public void onQueued(Ephemeral znode) {
      update(
          () -> {
            hasDirectory = true;
            tokens = tokens.of(znode);
          });
    }

    @Override
    public void onBlocked() {
      update(() -> isBlocked = granted == null);
    }

    @Override
    public void onGranted(ZnodeGrant grant) {
      update(
          () -> {
            if (batches.contains(this)) {
              granted = grant;
              isBlocked = false;
              waitNanos = client.spi().nanoTime() - sentNanos;
            } else {
              var unused = grant.release();
            }
          });
    }

    /** The other calls try again, because the reason may pass, as with a full quota. */
    @Override
    public void onFailed(Throwable failure) {
      update(
          () -> {
            if (batches.contains(this)) {
              size = 0;
              fail(calls.get(0), failure);
            }
          });
    }
  }
}
