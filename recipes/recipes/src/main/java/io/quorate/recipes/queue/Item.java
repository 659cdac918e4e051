package io.quorate.recipes.queue;

import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.Subscription;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.ZnodeGrant;
import io.quorate.recipes.queue.internal.QueueZnodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An item that was taken from a queue. The consumer owns it until it acknowledges or releases it.
 * The consumer loses it if the session ends or the visibility timeout passes.
 *
 * <p>The fencing token is new with each delivery. You can still try to acknowledge a lost item.
 * That succeeds if no other consumer has taken it yet.
 *
 * <p>{@link #close} and {@link #releaseAsync} put an item that is not acknowledged back to the head
 * of its priority, and the attempt does not count.
 *
 * <p>The methods that return a future have no request timeout. They retry while the session lives.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class Item<T> extends ForwardingGrant {
  private final QueueCore core;
  private final Envelope envelope;
  private final T value;
  private final ZnodeGrant grant;
  private final AtomicReference<@Nullable CompletableFuture<Void>> settled =
      new AtomicReference<>();

  // ---- confined to the serial executor
  private Deadline visibleUntil;

  /** Extensions without an answer. Each of them may already be in force. */
  private int extensions;

  private Item(
      QueueCore core, Envelope envelope, T value, ZnodeGrant grant, Deadline visibleUntil) {
    super(grant);
    this.core = core;
    this.envelope = envelope;
    this.value = value;
    this.grant = grant;
    this.visibleUntil = visibleUntil;
  }

  /**
   * Returns an item that was just claimed.
   *
   * @param claim expires at the end of the visibility
   */
  static <T> Item<T> claimed(
      QueueCore core, Envelope envelope, T value, Ephemeral claim, Deadline visibleUntil) {
    List<Op> atRelease =
        List.of(
            Op.delete(core.path(QueueZnodes.INFLIGHT, envelope.id())),
            core.toFront(envelope.attempt(envelope.attempts() - 1)));
    ZnodeGrant grant =
        new ZnodeGrant(
            core.client, claim.path(), claim, claim.czxid(), visibleUntil, atRelease, core.meters);
    Item<T> item = new Item<>(core, envelope, value, grant, visibleUntil);
    grant.begin();
    grant.onLost(item::onLost);
    return item;
  }

  private void onLost(GrantLoss loss) {
    if (loss.cause() == GrantLoss.Cause.HOLD_EXPIRED) {
      String late =
          "item %s, attempt %d, was not acknowledged in time: extend it, or give the queue a longer visibility, or a longer maxHold for its consumers"
              .formatted(id(), attempt());
      core.problem.set(new GrantLostException(late, path(), 0, fencingToken(), 0));
    }
  }

  /** Extends the item whenever half of its time is left, until {@code end}. */
  void keepUntil(Deadline end) {
    Duration visibility = core.settings.visibility;
    grant.closeAtEnd(
        core.after(
            visibility.dividedBy(4),
            () -> {
              if (isHeld() && !end.hasPassed()) {
                if (extensions == 0
                    && visibleUntil.remaining().compareTo(visibility.dividedBy(2)) < 0) {
                  var unused = extendAsync(visibility);
                }
                keepUntil(end);
              }
            }));
  }

  /** {@return the value that was put} */
  public T value() {
    return value;
  }

  /** {@return the id of the item, which is the same in all deliveries} */
  public String id() {
    return envelope.id();
  }

  /** {@return the number of this delivery, beginning with 1} */
  public int attempt() {
    return envelope.attempts();
  }

  // ---- requests

  /**
   * Acknowledges the item, which deletes it from the queue. You may call this twice.
   *
   * @throws GrantLostException if another client has the item; then that client processes it again
   * @throws OutcomeUnknownException after the request timeout. The client keeps trying
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void ack() throws InterruptedException {
    await("ack", this::ackAsync);
  }

  /** {@return a future that completes when {@link #ack} would return} */
  public CompletableFuture<Void> ackAsync() {
    return settle(List.of(), core::acked);
  }

  /**
   * Reports a failure. The item is delivered again after a pause, or becomes a dead letter after
   * the last attempt.
   *
   * @param reason for people who look at the dead letters
   * @throws GrantLostException if another client has the item
   * @throws OutcomeUnknownException after the request timeout. The client keeps trying
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void retry(String reason) throws InterruptedException {
    await("retry", () -> retryAsync(reason));
  }

  /**
   * {@return a future that completes when {@link #retry} would return}
   *
   * @param reason for people who look at the dead letters
   */
  public CompletableFuture<Void> retryAsync(String reason) {
    if (attempt() >= core.settings.maxAttempts) {
      Envelope dead = envelope.because("attempt " + attempt() + ", the last, failed: " + reason);
      return settle(List.of(core.toDead(dead)), () -> core.buried(dead));
    }
    return settle(
        core.toDelayed(envelope.because(reason), core.backoff(attempt())),
        () -> core.moved("retried"));
  }

  /**
   * Ends the claim in one transaction with {@code then}. This is tried even if the item seems to be
   * lost, because the ensemble decides by the token.
   */
  private CompletableFuture<Void> settle(List<Op> then, Runnable whenDone) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    CompletableFuture<Void> earlier = settled.compareAndExchange(null, result);
    if (earlier != null) {
      return earlier.copy();
    }
    grant.endBy(result);
    core.ends.put(id(), result);
    var unused = result.whenComplete((done, failure) -> core.ends.remove(id()));
    List<Op> ops = new ArrayList<>();
    ops.add(guard());
    ops.add(Op.delete(path()));
    ops.add(Op.delete(core.path(QueueZnodes.INFLIGHT, id())));
    ops.addAll(then);
    Futures.then(
        core.multi(core.untimed, envelope.priority(), ops),
        core.callbacks,
        done -> {
          whenDone.run();
          result.complete(null);
        },
        result::completeExceptionally);
    return result.copy();
  }

  /**
   * Extends the visibility.
   *
   * @param visibility how long the item belongs to this taker, from now on
   * @throws GrantLostException if the item was lost
   * @throws OutcomeUnknownException after the request timeout. The client keeps trying
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void extend(Duration visibility) throws InterruptedException {
    await("extend", () -> extendAsync(visibility));
  }

  /**
   * {@return a future that completes when {@link #extend} would return}
   *
   * @param visibility how long the item belongs to this taker, from now on
   */
  public CompletableFuture<Void> extendAsync(Duration visibility) {
    List<Op> ops = List.of(guard(), Op.setExpiry(path(), visibility));
    CompletableFuture<Void> extended = new CompletableFuture<>();
    core.executor.execute(
        () -> {
          Deadline until = ZnodeGrant.holdUntil(core.client, visibility);
          extensions++;
          if (until.isBefore(visibleUntil)) {
            // A shorter time counts before the answer, a longer one after it.
            setVisibleUntil(until);
          }
          Futures.then(
              core.untimed.multiAsync(ops),
              core.executor,
              done -> {
                if (--extensions == 0) {
                  setVisibleUntil(until);
                }
                core.callbacks.execute(() -> extended.complete(null));
              },
              failure -> {
                extensions--;
                core.callbacks.execute(() -> extended.completeExceptionally(failure));
              });
        });
    return extended;
  }

  private void setVisibleUntil(Deadline until) {
    visibleUntil = until;
    grant.endAt(until);
  }

  /** These requests go on for as long as the session lives, but nobody waits so long. */
  private void await(String method, Supplier<CompletableFuture<Void>> request)
      throws InterruptedException {
    core.await(
        method + " of item " + id(),
        () -> {
          CompletableFuture<Void> answer = request.get();
          Subscription limit =
              core.after(
                  core.client.requestTimeout(),
                  () ->
                      answer.completeExceptionally(
                          new OutcomeUnknownException(
                              "no server confirmed %s of item %s in time; the client goes on trying"
                                  .formatted(method, id()))));
          return answer.whenComplete((done, failure) -> limit.close());
        });
  }

  @Override
  public String toString() {
    return "Item(%s, attempt %d, %s)".formatted(id(), attempt(), grant);
  }
}
