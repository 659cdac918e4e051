package io.quorate.recipes.lock;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Acquisition;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.ZnodeGrant;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The cached locks of one client. See docs/adr/0032-cached-locks.md.
 *
 * <p>The requests for one path wait in a {@link Line}. Only the first of them queues at the
 * servers. Its znode becomes a {@link KeptZnode}, which serves further requests until another
 * client wants the lock.
 *
 * <p>Thread-safe. The monitor of this object guards all lines and kept znodes, so that a caller can
 * take an idle lock on its own thread. Code that holds the monitor neither waits nor calls the
 * application.
 */
final class LockCache {

  /** Above this number of idle locks, the client releases the one that is idle the longest. */
  static final int IDLE_LOCKS_MAX = 1000;

  private final QuorateClient client;
  private final RecipeMeters meters;

  /** Has only lines with a request or a znode. */
  private final Map<String, Line> lines = new HashMap<>();

  /** The lines with a znode that no grant uses, the oldest first. */
  private final Set<Line> idle = new LinkedHashSet<>();

  private LockCache(QuorateClient client) {
    this.client = client.spi().onIoThread();
    this.meters = new RecipeMeters(client.spi().meters(), "lock");
  }

  static LockCache of(QuorateClient client) {
    return client.spi().shared(LockCache.class, () -> new LockCache(client));
  }

  /**
   * Works like {@link Acquirable#begin}. The future is already complete if the lock was idle.
   *
   * @param enqueue queues at the servers with the given timeout
   */
  synchronized CompletableFuture<Grant> acquire(
      String path, Duration timeout, Function<Duration, CompletableFuture<ZnodeGrant>> enqueue) {
    Line line = lines.computeIfAbsent(path, Line::new);
    Request request = new Request(timeout, enqueue);
    line.add(request);
    return request.result;
  }

  private final class Request {
    private final Duration timeout;
    private final Function<Duration, CompletableFuture<ZnodeGrant>> enqueue;
    private final long begunNanos = client.spi().nanoTime();
    private final CompletableFuture<Grant> result = new CompletableFuture<>();

    /** The request at the servers, which then also enforces the timeout. */
    private @Nullable CompletableFuture<ZnodeGrant> queued;

    Request(Duration timeout, Function<Duration, CompletableFuture<ZnodeGrant>> enqueue) {
      this.timeout = timeout;
      this.enqueue = enqueue;
    }

    boolean mayWait() {
      return timeout.compareTo(Duration.ZERO) > 0;
    }

    boolean needsTimer() {
      return mayWait() && !timeout.equals(Acquisition.ENDLESS);
    }

    Duration remaining() {
      long waitedMillis = TimeUnit.NANOSECONDS.toMillis(client.spi().nanoTime() - begunNanos);
      return needsTimer() ? timeout.minusMillis(waitedMillis) : timeout;
    }

    void count(@Nullable Throwable failure) {
      meters.attempted(failure, client.spi().nanoTime() - begunNanos);
    }
  }

  /** The requests of this client for one lock, in the order in which they came. */
  private final class Line {
    private final String path;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();
    private @Nullable KeptZnode znode;

    Line(String path) {
      this.path = path;
    }

    void add(Request request) {
      boolean isBehind = !requests.isEmpty() || (znode != null && znode.isInUse());
      requests.add(request);
      advance();
      if (requests.peekLast() != request) {
        return;
      }
      Subscription waiting = meters.waiting();
      Subscription timer =
          request.needsTimer()
              ? client.spi().schedule(request.remaining(), () -> timeOut(request))
              : () -> {};
      var unused =
          request.result.whenComplete(
              (grant, failure) -> {
                waiting.close();
                timer.close();
                if (failure != null) {
                  withdraw(request, failure);
                }
              });
      if (isBehind && !request.mayWait()) {
        timeOut(request);
      }
    }

    /** Does whatever the state of the line allows. Call it after each change. */
    private void advance() {
      if (znode != null && znode.isSpent()) {
        znode.release();
        znode = null;
      }
      while (znode != null && znode.isReady() && !requests.isEmpty()) {
        grantFirst(znode);
      }
      Request first = requests.peek();
      if (znode == null && first == null) {
        lines.remove(path, this);
      } else if (znode == null && first != null && first.queued == null) {
        enqueue(first);
      }
      if (znode == null || znode.isInUse()) {
        idle.remove(this);
      } else if (idle.add(this) && idle.size() > IDLE_LOCKS_MAX) {
        idle.iterator().next().evict();
      }
    }

    private void evict() {
      if (znode != null) {
        znode.stopKeeping();
      }
    }

    private void grantFirst(KeptZnode from) {
      Request first = requests.remove();
      Grant grant = from.newGrant();
      if (first.result.complete(grant)) {
        first.count(null);
      } else {
        // Its caller has just given up. The release advances the line, so it must not run here.
        client.spi().executor().execute(grant::close);
      }
    }

    private void enqueue(Request first) {
      first.queued = first.enqueue.apply(first.remaining());
      Futures.then(
          first.queued,
          client.spi().executor(),
          granted -> onGranted(first, granted),
          first.result::completeExceptionally);
    }

    private void onGranted(Request request, ZnodeGrant granted) {
      synchronized (LockCache.this) {
        if (requests.peek() != request) {
          granted.close();
          return;
        }
        KeptZnode kept = new KeptZnode(client, granted, meters, LockCache.this, this::advance);
        znode = kept;
        kept.begin();
        grantFirst(kept);
      }
    }

    private void withdraw(Request request, Throwable failure) {
      synchronized (LockCache.this) {
        request.count(failure);
        requests.remove(request);
        if (request.queued != null) {
          request.queued.cancel(false);
        }
        advance();
      }
    }

    private void timeOut(Request request) {
      synchronized (LockCache.this) {
        // The first request waits only for an answer about the kept znode, which a request with a
        // timeout of zero does too.
        boolean isNext = requests.peek() == request && (znode == null || !znode.isInUse());
        if (request.queued != null || isNext) {
          return;
        }
        String text =
            "lock %s was not granted within %d ms to client '%s': "
                .formatted(
                    path, request.mayWait() ? request.timeout.toMillis() : 0, client.clientName());
        request.result.completeExceptionally(
            client.state() == ConnectionState.CONNECTED
                ? new WaitTimeoutException(
                    text + "an earlier request of this client holds it or waits for it")
                : client.spi().unavailable(text + "no server answered in time; "));
      }
    }
  }
}
