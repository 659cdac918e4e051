package io.quorate.recipes.lock.internal;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.Deadline;
import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.client.internal.ClientSpi;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices when somebody deletes an ephemeral znode of this client or writes to it.
 *
 * <p>It reads the znode and leaves a one-shot watch, which the deletion of the znode uses up. It
 * does not report the end of the session. Thread-safe.
 *
 * <p>A deletion goes unnoticed before the first read, after an event, and while a new connection
 * restores the watch. Pings extend the session even then. So the safe time of a lock stands still
 * until a read has found its znode, or it could outlast the placeholder of a {@link Break}.
 *
 * <p>That read waits behind the earlier writes of the session, and a server without memory refuses
 * its watch. Meanwhile, {@linkplain ClientSpi#peek peeks} find the znode and move the limit on.
 */
final class OwnZnode implements Subscription {
  private static final Duration RETRY = Duration.ofMillis(200);

  /** Most znodes are gone before this time, and then cost no read and no watch. */
  private static final Duration SOON = Duration.ofMillis(100);

  private final QuorateClient client;
  private final Ephemeral znode;
  private final Runnable whenGone;
  private final CompletableFuture<Void> recalled = new CompletableFuture<>();

  /** How often this client has written to the znode. Any further write is a recall. */
  private volatile AtomicInteger ownWrites = new AtomicInteger();

  /** The data that this client has last written; null if it is unknown. */
  private final AtomicReference<byte @Nullable []> shown;

  private volatile Subscription timer = () -> {};
  private volatile boolean closed;

  /** The end of the safe time while a deletion could go unnoticed; otherwise null. */
  private volatile @Nullable Deadline limit;

  /** The safe time when an event arrived that still waits for its listener; otherwise null. */
  private volatile @Nullable Deadline atEvent;

  /** Null unless the safe time is limited. Then all reads run on the I/O thread. */
  private volatile @Nullable Runnable whenUnconfirmed;

  private volatile Subscription limitTimer = () -> {};
  private volatile Subscription peekTimer = () -> {};
  private volatile @Nullable Subscription connection;
  private int readsInFlight;

  /**
   * @param whenGone is called once or several times, also shortly after {@link #close}
   */
  OwnZnode(QuorateClient client, Ephemeral znode, byte @Nullable [] data, Runnable whenGone) {
    this.client = client;
    this.znode = znode;
    this.whenGone = whenGone;
    this.shown = new AtomicReference<>(data);
  }

  /** Continues the work of an earlier object for the same znode. */
  void takeOver(OwnZnode earlier) {
    ownWrites = earlier.ownWrites;
    shown.set(earlier.shown.get());
  }

  /**
   * Makes {@link #safeUntil} depend on the reads. The client must be a view on the I/O thread.
   *
   * @param first the safe time until the first read
   * @param whenPassed is called if the safe time ends before a read has found the znode
   */
  void limitSafeTime(Deadline first, Runnable whenPassed) {
    limit = first;
    whenUnconfirmed = whenPassed;
  }

  /** Replaces the listener of {@link #limitSafeTime}. */
  void whenPassed(Runnable listener) {
    whenUnconfirmed = listener;
  }

  /** Returns until when neither an expiry of the session nor a safe break admits another holder. */
  Deadline safeUntil() {
    // The order matters, because each of these is set before the previous one stops limiting.
    return earlier(earlier(client.safeUntil(), atEvent), limit);
  }

  static Deadline earlier(Deadline one, @Nullable Deadline other) {
    return other != null && other.isBefore(one) ? other : one;
  }

  /** Returns whether the znode was seen so long ago that little of the safe time is left. */
  boolean needsConfirmation() {
    return safeUntil().remaining().compareTo(client.safeUntil().remaining().dividedBy(2)) < 0;
  }

  /** Completes when another client has written to the znode. */
  CompletableFuture<Void> recalled() {
    return recalled;
  }

  /** Writes data for tools in the background, if it has changed. A failure does no harm. */
  void show(byte[] data) {
    if (!Arrays.equals(shown.get(), data) && client.state() == ConnectionState.CONNECTED) {
      var unused = rewrite(data);
    }
  }

  /** Replaces the data of the znode, which does not count as a recall. */
  CompletableFuture<MultiResult> rewrite(byte[] data) {
    shown.set(data);
    ownWrites.incrementAndGet();
    return client
        .spi()
        .withoutRequestTimeout()
        .multiAsync(znode.guard(), Op.set(znode.path(), data))
        .whenComplete(
            (written, failure) -> {
              if (failure != null) {
                // A recall in the meantime was mistaken for this write.
                ownWrites.decrementAndGet();
                client.spi().executor().execute(this::read);
              }
            });
  }

  /** Reads the znode in a moment. */
  void readSoon() {
    Deadline own = limit;
    Duration inTime = own == null ? SOON : own.remaining().dividedBy(4);
    schedule(inTime.compareTo(SOON) < 0 ? inTime : SOON, this::read);
  }

  /** Reads the znode now, and after each event. */
  void read() {
    if (!closed) {
      var unused = confirm();
    }
  }

  /** Like {@link #read}. The future completes when the answer has been dealt with. */
  CompletableFuture<?> confirm() {
    if (whenUnconfirmed != null && connection == null) {
      connection = client.onStateChange(this::onStateChange);
    }
    // With exists, a watch on a deleted znode would stay until the session ends.
    return check(() -> client.getAsync(znode.path(), new Watcher()));
  }

  private void onStateChange(ConnectionState state) {
    if (state != ConnectionState.CONNECTED && !closed) {
      // The client restores the watch before it sends this read.
      var unused = check(() -> client.getAsync(znode.path()));
    }
  }

  private CompletableFuture<?> check(Supplier<CompletableFuture<Znode>> read) {
    Deadline before = client.safeUntil();
    stopSafeTime();
    Retry retry = Retries.withBackoff(client.spi(), RETRY, RETRY, this::shouldRetry);
    return Retries.run(retry, this::schedule, () -> Futures.orIfGone(read.get(), null))
        .thenApply(found -> Optional.ofNullable(found).map(Znode::stat))
        .thenAcceptAsync(stat -> onRead(stat, before, 1), client.spi().executor());
  }

  private void peek() {
    if (closed || client.sessionId() != znode.sessionId()) {
      return;
    }
    Deadline before = client.safeUntil();
    Futures.then(
        client.spi().peek(znode.path()),
        client.spi().executor(),
        stat -> onRead(stat, before, 0),
        failure -> peekLater());
  }

  private void peekLater() {
    peekTimer.close();
    Deadline until = limit;
    if (until != null && !closed) {
      Duration pause = until.remaining().dividedBy(4);
      peekTimer = client.spi().schedule(pause.compareTo(RETRY) < 0 ? RETRY : pause, this::peek);
    }
  }

  /**
   * @param before the safe time of the session before the read
   * @param endedReads 0 for a peek, after which a deletion can still go unnoticed
   */
  private void onRead(Optional<ZnodeStat> stat, Deadline before, int endedReads) {
    if (stat.isEmpty() || stat.get().czxid() != znode.czxid()) {
      whenGone.run();
      return;
    }
    resumeSafeTime(before, endedReads);
    if (stat.get().version() > ownWrites.get()) {
      recalled.complete(null);
    }
  }

  private void stopSafeTime() {
    if (whenUnconfirmed != null) {
      readsInFlight++;
      setLimit(safeUntil());
    }
  }

  /**
   * @param confirmed the safe time of the session before the read that has found the znode
   */
  private void resumeSafeTime(Deadline confirmed, int endedReads) {
    if (whenUnconfirmed != null) {
      checkLimit(); // a grant that has ended must not come back
      readsInFlight -= endedReads;
      Deadline present = safeUntil();
      Deadline later = present.isBefore(confirmed) ? confirmed : present;
      setLimit(readsInFlight == 0 ? null : later);
    }
  }

  private void setLimit(@Nullable Deadline until) {
    limit = until;
    limitTimer.close();
    if (until != null && !closed) {
      limitTimer = client.spi().schedule(until.remaining(), this::checkLimit);
    }
    peekLater();
    if (closed) {
      close(); // another thread may have missed the new timer and the listener
    }
  }

  private void checkLimit() {
    Runnable action = whenUnconfirmed;
    // The loss of the session is reported separately.
    if (action != null && safeUntil().hasPassed() && !client.safeUntil().hasPassed()) {
      action.run();
    }
  }

  /** One read from the socket can bring an event and a later pong. */
  private final class Watcher implements ClientSpi.EarlyListener {
    @Override
    public void onArrival() {
      if (whenUnconfirmed != null) {
        atEvent = safeUntil();
      }
    }

    @Override
    public void onEvent(ZnodeEvent event) {
      if (event.type() == ZnodeEvent.Type.DELETED) {
        stopSafeTime();
        whenGone.run();
      } else {
        read();
      }
      atEvent = null;
    }
  }

  private boolean shouldRetry(Throwable failure) {
    return !closed && !Futures.isSessionEnd(failure) && !(failure instanceof ClientClosedException);
  }

  private void schedule(Duration delay, Runnable task) {
    timer = client.spi().schedule(delay, task);
  }

  @Override
  public void close() {
    closed = true;
    timer.close();
    peekTimer.close();
    limitTimer.close();
    Subscription listener = connection;
    if (listener != null) {
      listener.close();
    }
  }
}
