package io.quorate.recipes.internal.report;

import io.quorate.client.BadArgumentsException;
import io.quorate.client.ClientClosedException;
import io.quorate.client.Created;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.Removal;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this process's report about one subject. Thread-safe; no method waits or fails.
 *
 * <p>A single change is written at once. Frequent changes are combined, so that a report costs at
 * most two writes per second in the long run. Each new znode has a random name, so that no other
 * client can occupy it.
 *
 * @param <T> the type of the report
 */
public final class Report<T> implements Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(Report.class);

  private static final Duration PAUSE_FIRST = Duration.ofMillis(25);
  private static final Duration PAUSE_LONGEST = Duration.ofMillis(500);
  private static final Duration RETRY_LONGEST = Duration.ofSeconds(10);

  /** Each refused write appears in the audit log. */
  private static final Duration RETRY_AFTER_REFUSAL = Duration.ofMinutes(5);

  private final QuorateClient client;
  private final Reports<T> reports;
  private final String subject;
  private final String prefix;
  private final Supplier<T> state;
  private final Executor executor;
  private final Backoff backoff;

  private volatile boolean hasLeft;

  /** Only the executor writes it. */
  private volatile @Nullable Ephemeral znode;

  // ---- confined to the executor

  /** The data of the last write, unless it must be sent again. */
  private byte @Nullable [] sent;

  private @Nullable Subscription losses;
  private Subscription timer = () -> {};
  private long lostSession;
  private long pauseNanos;
  private long writtenNanos;
  private boolean busy;
  private boolean urgent;
  private boolean failed;
  private boolean closed;
  private boolean enabled = true;

  /**
   * Creates a report that exists from the first call of {@link #changed} or {@link #flush}.
   *
   * @param subject an absolute path
   * @param state returns the present content on any thread, and must not wait
   */
  public Report(QuorateClient client, Reports<T> reports, String subject, Supplier<T> state) {
    this(client, reports, subject, "", state);
  }

  /** As above, for a znode whose name begins with a prefix. */
  Report(
      QuorateClient client, Reports<T> reports, String subject, String prefix, Supplier<T> state) {
    this.prefix = prefix;
    this.client = client.spi().onIoThread().spi().withoutRequestTimeout();
    this.reports = reports;
    this.subject = subject;
    this.state = state;
    this.executor = this.client.spi().newSerialExecutor("a report about " + subject);
    this.backoff = new Backoff(this.client.spi(), PAUSE_LONGEST, RETRY_LONGEST);
  }

  /** Writes the present content soon, unless it is written already. */
  public void changed() {
    executor.execute(this::step);
  }

  /** As {@link #changed}, but without a pause. Use it if another process waits for the report. */
  public void flush() {
    flush(() -> {});
  }

  /**
   * Writes like {@link #flush()}, and then runs a task. It does not wait for the answer.
   *
   * @param next must not block. The servers handle its requests after the first write
   */
  public void flush(Runnable next) {
    executor.execute(
        () -> {
          urgent = true;
          step();
          next.run();
        });
  }

  /** Removes the report, or lets the next {@link #changed} write it again. */
  public void setEnabled(boolean on) {
    executor.execute(
        () -> {
          enabled = on;
          if (!on) {
            step();
          }
        });
  }

  @Override
  public void close() {
    executor.execute(
        () -> {
          closed = true;
          step();
        });
  }

  /**
   * Empties the report, and then closes it. This tells an orderly stop from the end of a session.
   * It sends the write before it returns, so the caller can close the client at once.
   */
  public void leave() {
    hasLeft = true;
    Ephemeral own = znode;
    if (own != null) {
      var unused = client.setAsync(own.path(), new byte[0]);
    }
    close();
  }

  private void step() {
    if (busy) {
      return;
    }
    if (closed || hasLeft || !enabled) {
      withdraw();
      return;
    }
    if (losses == null) {
      losses = client.onSessionLost(loss -> executor.execute(() -> onLost(loss.sessionId())));
    }
    if (znode != null && znode.sessionId() <= lostSession) {
      forget();
    }
    byte[] data = reports.codec().encode(state.get());
    if (!Arrays.equals(data, sent)) {
      long left = pauseNanos - (client.spi().nanoTime() - writtenNanos);
      if (pauseNanos > 0 && left > 0 && !urgent) {
        after(Duration.ofNanos(left), this::resend);
      } else {
        write(data);
      }
    }
    urgent = false;
  }

  private void write(byte[] data) {
    timer.close();
    if (znode != null || failed) {
      long now = client.spi().nanoTime();
      boolean isFrequent = pauseNanos > 0 && now - writtenNanos < 2 * PAUSE_LONGEST.toNanos();
      writtenNanos = now;
      pauseNanos =
          isFrequent ? Math.min(2 * pauseNanos, PAUSE_LONGEST.toNanos()) : PAUSE_FIRST.toNanos();
    }
    String path =
        znode == null
            ? reports
                .topic()
                .entry(subject, prefix + HexFormat.of().toHexDigits(client.spi().nextLong()))
            : znode.path();
    CompletableFuture<ZnodeStat> answer =
        znode == null
            ? client.createAsync(path, data, CreateMode.EPHEMERAL).thenApply(Created::stat)
            : client.setAsync(path, data);
    busy = true;
    sent = data;
    Futures.then(answer, executor, stat -> onWritten(path, stat), this::onFailure);
  }

  private void onWritten(String path, ZnodeStat stat) {
    busy = false;
    failed = false;
    backoff.reset();
    znode = new Ephemeral(path, stat.czxid(), stat.ephemeralOwner());
    step();
  }

  private void onFailure(Throwable failure) {
    busy = false;
    if (failure instanceof ClientClosedException) {
      closed = true;
    } else if (Futures.isSessionEnd(failure)
        || (znode != null && (Futures.isGone(failure) || znode.sessionId() <= lostSession))) {
      forget();
    } else {
      if (!failed) {
        LOG.warn(
            "Cannot report about {}, so other processes do not wait for this one: {}",
            subject,
            failure.getMessage());
      }
      failed = true;
      boolean lasts =
          failure instanceof NoAuthException || failure instanceof BadArgumentsException;
      after(lasts ? RETRY_AFTER_REFUSAL : backoff.next(), this::resend);
    }
    step();
  }

  private void onLost(long sessionId) {
    lostSession = Math.max(lostSession, sessionId);
    step();
  }

  private void resend() {
    if (failed) {
      sent = null;
    }
    step();
  }

  private void after(Duration time, Runnable task) {
    timer.close();
    timer = client.spi().schedule(time, () -> executor.execute(task));
  }

  private void withdraw() {
    timer.close();
    if (losses != null) {
      losses.close();
      losses = null;
    }
    if (znode != null) {
      new Removal(client, znode, List.of(), () -> {}).begin();
    }
    forget();
  }

  private void forget() {
    znode = null;
    sent = null;
  }
}
