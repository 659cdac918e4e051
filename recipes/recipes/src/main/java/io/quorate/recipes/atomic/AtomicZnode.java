package io.quorate.recipes.atomic;

import io.quorate.client.Consistency;
import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A znode whose new data is computed from its present data.
 *
 * <p>The updates of one client run one after another, so they do not compete. Each object remembers
 * what it wrote. So its next update needs no read, unless somebody else has written since.
 */
final class AtomicZnode {
  private static final Duration RECEIPT_TTL_MIN = Duration.ofMinutes(10);

  /** A receipt cannot live much longer. */
  private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

  /**
   * What an update does.
   *
   * @param data the new data; null to write nothing
   * @param result for the caller
   */
  record Step<R>(byte @Nullable [] data, R result) {}

  /** A view on the I/O thread. The caller's function and its future run on {@link #executor}. */
  private final QuorateClient client;

  private final String path;
  private final String name;
  private final boolean receipts;
  private final Executor executor;
  private final RecipeMeters meters;

  // ---- only used by the update that is running

  /** The znode as the last update left it; null if that is not known. */
  private @Nullable Znode known;

  /**
   * The session in which the running update has read, or in which {@link #known} was current. A
   * restore ends all sessions, and the same version can then mean other data.
   */
  private long knownInSession;

  /** The session that has written a receipt, as far as is known. */
  private long receiptedSession;

  /**
   * @param what for messages and meters: "value" or "ids"
   * @param receipts whether each update must be applied exactly once. Otherwise it can be applied
   *     twice if its session ends before the answer
   */
  AtomicZnode(QuorateClient client, String path, String what, boolean receipts) {
    this.client = client.spi().onIoThread();
    this.path = RecipePaths.valid(path, what);
    this.name = what + " " + path;
    this.receipts = receipts;
    this.executor = client.spi().newSerialExecutor(name);
    this.meters = new RecipeMeters(client.spi().meters(), what);
  }

  String path() {
    return path;
  }

  @Override
  public String toString() {
    return name;
  }

  <T> T decode(Codec<T> codec, Znode znode) {
    byte[] data = znode.data();
    try {
      return codec.decode(data == null ? new byte[0] : data);
    } catch (CodecException e) {
      throw new CodecException(name + ": " + e.getMessage(), e);
    }
  }

  /**
   * Replaces the data. A caller that cancels the future stops further attempts.
   *
   * @param change gets the znode, or null if there is none. It can be called several times. If it
   *     throws an exception for the present data, the future fails with it
   */
  <R> CompletableFuture<R> update(Function<@Nullable Znode, Step<R>> change) {
    Update<R> update = new Update<>(change);
    UpdateOrder.append(client, path, update::run, executor);
    return update.result;
  }

  /**
   * A write whose session ended before the answer.
   *
   * @param czxid of the znode whose data it replaces; 0 for none
   * @param result of the update, if the write was applied
   */
  private record Doubtful<R>(String receiptPath, Receipt receipt, long czxid, R result) {
    /** Whether the write can still be applied. */
    boolean fits(@Nullable Znode current) {
      return receipt.replaced() == version(current);
    }
  }

  private static int version(@Nullable Znode znode) {
    return znode == null ? Receipt.CREATED : znode.stat().version();
  }

  /** One call of {@link #update}. */
  private final class Update<R> {
    private final Function<@Nullable Znode, Step<R>> change;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Attempts attempts = new Attempts(client, name);
    private final long begunNanos = client.spi().nanoTime();
    private final List<Doubtful<R>> doubtful = new ArrayList<>();

    Update(Function<@Nullable Znode, Step<R>> change) {
      this.change = change;
    }

    /** Returns a future that completes when the next update can begin. It never fails. */
    CompletableFuture<?> run() {
      return attempts.repeat(this::attempt).handleAsync(this::end, executor);
    }

    private boolean end(@Nullable R value, @Nullable Throwable failure) {
      Throwable cause = failure == null ? null : Futures.unwrap(failure);
      meters.attempted(cause, client.spi().nanoTime() - begunNanos);
      if (cause == null) {
        return result.complete(value);
      }
      return result.completeExceptionally(
          doubtful.isEmpty() || cause instanceof OutcomeUnknownException ? cause : unknown(cause));
    }

    private OutcomeUnknownException unknown(Object reason) {
      return new OutcomeUnknownException(
          "%s: the session ended before the answer to a write, which may have been applied: %s"
              .formatted(name, reason));
    }

    private CompletableFuture<R> attempt(QuorateClient inTime) {
      if (result.isDone()) {
        return CompletableFuture.failedFuture(new CancellationException());
      }
      Znode remembered = knownInSession == client.sessionId() ? known : null;
      known = null;
      knownInSession = client.sessionId();
      if (!doubtful.isEmpty()) {
        return readLatest(inTime);
      }
      return remembered != null
          ? tryOn(remembered, inTime)
          : read(inTime, Consistency.SESSION)
              .thenComposeAsync(seen -> tryOn(seen, inTime), executor);
    }

    /**
     * The znode can be outdated. That is good enough for a conditional write, but not for an answer
     * without one.
     */
    private CompletableFuture<R> tryOn(@Nullable Znode seen, QuorateClient inTime) {
      Step<R> step;
      try {
        step = change.apply(seen);
      } catch (RuntimeException | Error e) {
        return readLatest(inTime);
      }
      return step.data() == null ? readLatest(inTime) : write(seen, step);
    }

    private CompletableFuture<R> readLatest(QuorateClient inTime) {
      return read(inTime, Consistency.LINEARIZABLE).thenCompose(this::continueWith);
    }

    private CompletableFuture<R> continueWith(@Nullable Znode current) {
      return applied(current)
          .thenComposeAsync(
              earlier ->
                  earlier.isPresent()
                      ? CompletableFuture.completedFuture(earlier.get().result())
                      : change(current),
              executor);
    }

    private CompletableFuture<R> change(@Nullable Znode current) {
      doubtful.removeIf(write -> !write.fits(current));
      Step<R> step = change.apply(current);
      if (step.data() != null) {
        return write(current, step);
      }
      known = current;
      return CompletableFuture.completedFuture(step.result());
    }

    private CompletableFuture<@Nullable Znode> read(QuorateClient inTime, Consistency consistency) {
      CompletableFuture<@Nullable Znode> znode =
          Futures.orIfGone(inTime.getAsync(path, consistency), null);
      long session = client.sessionId();
      if (!receipts || session == 0) {
        return znode;
      }
      return inTime
          .existsAsync(receiptPath(session))
          .thenCombine(
              znode,
              (receipt, current) -> {
                receiptedSession = receipt.isPresent() ? session : 0;
                return current;
              });
    }

    private CompletableFuture<R> write(@Nullable Znode current, Step<R> step) {
      List<Op> ops = Parents.replace(path, current, step.data());
      long session = client.sessionId();
      Receipt receipt = new Receipt(version(current), client.spi().nextLong());
      if (session == 0 || session != knownInSession) {
        throw new SessionLostException(name + ": the session ended before the write was sent");
      }
      if (receipts) {
        ops.add(writeReceipt(session, receipt));
      }
      return attempts
          .inTime()
          .multiAsync(ops)
          .thenApply(
              written -> {
                known = new Znode(step.data(), written.stat(0), written.zxid());
                receiptedSession = session;
                return step.result();
              })
          .exceptionallyCompose(
              failure -> {
                Throwable cause = Futures.unwrap(failure);
                if (!(cause instanceof OutcomeUnknownException)) {
                  return CompletableFuture.failedFuture(cause);
                }
                if (receipts) {
                  long czxid = current == null ? 0 : current.stat().czxid();
                  doubtful.add(new Doubtful<>(receiptPath(session), receipt, czxid, step.result()));
                }
                // Leads to another attempt, which finds out whether this one was applied.
                return CompletableFuture.failedFuture(
                    new SessionLostException(String.valueOf(cause.getMessage())));
              });
    }

    /** The receipts are below the value, so that both are deleted together. */
    private String receiptPath(long session) {
      return ZnodePath.child(path, RecipePaths.RECEIPT + Zxid.format(session));
    }

    private Op writeReceipt(long session, Receipt receipt) {
      if (receiptedSession == session) {
        return Op.set(receiptPath(session), receipt.bytes());
      }
      Duration timeout = Collections.min(List.of(client.requestTimeout(), TIMEOUT_MAX));
      CreateOptions options = CreateOptions.timeToLive(RECEIPT_TTL_MIN.plus(timeout));
      return Op.create(receiptPath(session), receipt.bytes(), options);
    }

    /** Returns the doubtful write that was applied. */
    private CompletableFuture<Optional<Doubtful<R>>> applied(@Nullable Znode current) {
      return Futures.all(doubtful.stream().map(write -> ifApplied(write, current)).toList())
          .thenApply(all -> all.stream().flatMap(Optional::stream).findFirst());
    }

    private CompletableFuture<Optional<Doubtful<R>>> ifApplied(
        Doubtful<R> write, @Nullable Znode current) {
      return Futures.orIfGone(
              attempts.inTime().getAsync(write.receiptPath(), Consistency.LINEARIZABLE), null)
          .thenApply(
              znode -> {
                Receipt found = znode == null ? null : Receipt.parse(znode.data());
                Receipt.Fate fate = write.receipt().fate(write.czxid(), current, found);
                // Later, the receipt may have expired, so that its absence proves nothing.
                if (fate == Receipt.Fate.UNKNOWN || attempts.isOver()) {
                  throw unknown("its receipt is gone");
                }
                return Optional.of(write).filter(applied -> fate == Receipt.Fate.APPLIED);
              });
    }
  }
}
