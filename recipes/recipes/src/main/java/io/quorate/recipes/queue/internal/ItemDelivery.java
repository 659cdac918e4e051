package io.quorate.recipes.queue.internal;

import io.quorate.client.Consistency;
import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateException;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.Task;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.attempts.AttemptCall;
import io.quorate.recipes.internal.attempts.AttemptTimeout;
import io.quorate.recipes.internal.attempts.FailureText;
import io.quorate.recipes.queue.internal.ItemEnd.Ending;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One delivery of an item. It lasts as long as its consumer's registration, so it needs no znode,
 * watch or timer of its own. It ends once, by a settlement or a loss. Thread-safe.
 */
public final class ItemDelivery implements Grant {
  private final ConsumerSession session;
  private final QueueCore core;
  private final HeldItem item;
  private final CompletableFuture<GrantLoss> lost = new CompletableFuture<>();
  private final CompletableFuture<Void> acknowledged = new CompletableFuture<>();

  /** The {@link ItemEnd} or {@link GrantLoss} that has ended it. */
  private final AtomicReference<@Nullable Object> end = new AtomicReference<>();

  private final AttemptTimeout timeout;
  private volatile boolean hasHandler;
  private volatile boolean isClosedByHandler;

  private final AttemptCall call = new AttemptCall();

  /** The thread of the handler, guarded by this. */
  private @Nullable Thread worker;

  ItemDelivery(ConsumerSession session, QueueCore core, HeldItem item) {
    this.session = session;
    this.core = core;
    this.item = item;
    this.timeout = new AttemptTimeout(core.io, core.attempts());
  }

  void startClock() {
    timeout.start(() -> session.onExpired(this));
  }

  void stopClock() {
    timeout.stop();
  }

  public QueueCore core() {
    return core;
  }

  HeldItem item() {
    return item;
  }

  public Ticket ticket() {
    return item.ticket();
  }

  /** Returns a text that this item keeps through all its moves, and that no other item has. */
  public String identity() {
    return item.identity();
  }

  public long putMillis() {
    return item.putMillis();
  }

  /**
   * @throws CodecException if the znode is no item
   */
  public Envelope envelope() {
    return Envelope.decode(item.data());
  }

  public String id() {
    return ticket().id() == null
        ? ticket().serial()
        : Objects.requireNonNullElse(Envelope.forDisplay(item.data()).id(), ticket().serial());
  }

  // ---- for the SQL fence

  /** Runs an action, which must not block, when the servers have confirmed the acknowledgement. */
  public void afterAck(Runnable action) {
    var unused = acknowledged.thenRun(action);
  }

  public AttemptCall call() {
    return call;
  }

  void onAcknowledged() {
    acknowledged.complete(null);
  }

  // ---- for consumers

  /** Runs a handler on this thread, which a loss of the item interrupts. Then settles the item. */
  public void handle(Task<ItemDelivery, Exception> handler) {
    if (!call.decide()) {
      session.onSkipped();
      return;
    }
    hasHandler = true;
    startClock();
    long began = core.nanoTime();
    Throwable failure = null;
    Ending ending = Ending.UNTOUCHED;
    bind(Thread.currentThread());
    try {
      if (isHeld()) {
        ending = Ending.DONE;
        handler.run(this);
      }
    } catch (Throwable e) {
      failure = call.judge(e, false) == AttemptCall.Result.DONE ? null : e;
    }
    bind(null);
    if (failure == null && isClosedByHandler && end.get() == null) {
      failure =
          new IllegalStateException(
              "The handler has closed its item without ack(). A consumer acknowledges and closes"
                  + " each item itself, so remove the close or the try-with-resources.");
    }
    if (lost.isDone()) {
      var unused = Thread.interrupted();
    } else if (failure instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    long nanos = core.nanoTime() - began;
    String cause = failure == null ? "" : FailureText.summary(failure);
    ItemEnd settlement =
        switch (call.judge(failure, session.isClosing())) {
          case DONE -> claim(ending, cause);
          case FAILED -> claim(Ending.FAILED, cause);
          case HOPELESS -> claim(Ending.HOPELESS, cause);
          case HANDED_OVER -> claim(Ending.RELEASED, cause);
        };
    if (failure != null && settlement != null) {
      session.report(
          "The handler of item %s of %s failed at attempt %d of %d."
              .formatted(id(), core, ticket().attempt(), core.attempts().maxAttempts()),
          failure);
    }
    core.meters.handled(nanos);
    session.onHandled(this, settlement, nanos);
  }

  /** Gives the item back unless its handler has begun. An executor may never run it. */
  void withdraw() {
    if (call.decide()) {
      giveBack();
    }
  }

  private synchronized void bind(@Nullable Thread thread) {
    worker = thread;
  }

  private synchronized void interrupt() {
    if (worker != null) {
      worker.interrupt();
    }
  }

  /** Makes the item a dead letter, because its payload cannot be decoded. */
  public void bury(Throwable cause) {
    session.report(
        "The item %s of %s cannot be decoded: %s".formatted(id(), core, cause.getMessage()), cause);
    var unused = reject(FailureText.summary(cause));
  }

  /** As {@link #bury}, for a codec in another process. The future completes on the I/O thread. */
  public CompletableFuture<Void> reject(String cause) {
    return settle(Ending.HOPELESS, "It cannot be decoded: " + cause);
  }

  /** Gives back an item that the application has not seen. */
  public void giveBack() {
    var unused = settle(Ending.UNTOUCHED, "");
  }

  /** Returns a future that completes on the I/O thread. */
  public CompletableFuture<Void> ack() {
    return settle(Ending.DONE, "");
  }

  /** Returns a future that completes on the I/O thread. */
  public CompletableFuture<Void> fail(String cause) {
    return settle(Ending.FAILED, cause);
  }

  private CompletableFuture<Void> settle(Ending ending, String cause) {
    ItemEnd settlement = claim(ending, cause);
    session.onSettled(this, settlement, !hasHandler);
    return !lost.isDone() && end.get() instanceof ItemEnd first && first.ending == ending
        ? first.stored.copy()
        : CompletableFuture.failedFuture(lostException());
  }

  /**
   * Ends the delivery; null if it is over. The work on a lost item may have been cut short, so it
   * must not count as done.
   */
  private @Nullable ItemEnd claim(Ending ending, String cause) {
    ItemEnd settlement = new ItemEnd(item, ending, cause);
    return isHeld() && end.compareAndSet(null, settlement) ? settlement : null;
  }

  /** Returns whether neither a settlement, a loss nor its timer ends this delivery. */
  boolean isUnsettled() {
    return end.get() == null && !timeout.hasPassed();
  }

  GrantLostException lostException() {
    GrantLoss loss = lost.getNow(null);
    String reason =
        loss != null
            ? loss.reason()
            : end.get() != null ? "It was settled before." : "Its safe time has passed.";
    return new GrantLostException(
        "This consumer no longer holds item %s of %s. %s".formatted(id(), core, reason),
        path(),
        0,
        fencingToken(),
        0);
  }

  /** Ends the delivery because its time is up. Returns null if it has ended before. */
  @Nullable ItemEnd expire() {
    String cause =
        "Attempt %d took longer than maxHold, which is %s."
            .formatted(ticket().attempt(), core.attempts().timeout());
    ItemEnd settlement = new ItemEnd(item, Ending.FAILED, cause);
    if (!end.compareAndSet(null, settlement)) {
      return null;
    }
    reportLoss(new GrantLoss(path(), GrantLoss.Cause.HOLD_EXPIRED, fencingToken(), cause));
    return settlement;
  }

  void lose(GrantLoss.Cause cause, String reason) {
    GrantLoss loss = new GrantLoss(path(), cause, fencingToken(), reason);
    if (end.compareAndSet(null, loss)) {
      reportLoss(loss);
    }
  }

  private void reportLoss(GrantLoss loss) {
    core.meters.moved("lost", 1);
    lost.complete(loss);
    core.io.spi().newSerialExecutor("the interrupt of a handler").execute(this::interrupt);
  }

  // ---- Grant

  @Override
  public String path() {
    return core.root();
  }

  @Override
  public String namespace() {
    return core.io.namespace();
  }

  @Override
  public long fencingToken() {
    return item.token();
  }

  @Override
  public Deadline safeUntil() {
    Deadline registered = session.safeUntil();
    if (end.get() != null) {
      return Deadline.after(Duration.ZERO, core::nanoTime);
    }
    return timeout.bound(registered);
  }

  @Override
  public boolean isHeld() {
    return !safeUntil().hasPassed();
  }

  @Override
  public boolean confirmHeld() {
    try {
      return end.get() == null && Waits.uninterrupted(core.io, toString(), this::confirmHeldAsync);
    } catch (QuorateException e) {
      return false;
    }
  }

  /** As {@link #confirmHeld}, but the future fails if no server answers. */
  public CompletableFuture<Boolean> confirmHeldAsync() {
    return core.io
        .existsAsync(znode(), Consistency.LINEARIZABLE)
        .thenApply(
            found ->
                found.filter(stat -> stat.czxid() == item.token()).isPresent()
                    && end.get() == null);
  }

  /** Returns the end of {@code maxHold}; null without that limit. */
  public @Nullable Deadline holdUntil() {
    return timeout.end();
  }

  /** Returns the path of the held item, whose czxid is the fencing token. */
  public String znode() {
    return core.layout.held + "/" + item.name();
  }

  @Override
  public Grant onLost(Consumer<GrantLoss> listener) {
    var unused =
        lost.thenAccept(
            loss ->
                core.io
                    .spi()
                    .newCallbackExecutor("onLost of an item of " + core)
                    .execute(() -> listener.accept(loss)));
    return this;
  }

  @Override
  public Op guard() {
    // The znode outlives the end of the delivery for a moment, but it never has a child.
    return Op.guard(end.get() == null ? znode() : znode() + "/released", item.token());
  }

  private CompletableFuture<Void> release() {
    var unused = settle(Ending.RELEASED, "");
    return end.get() instanceof ItemEnd first
        ? first.stored.exceptionally(failure -> null)
        : CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> releaseAsync() {
    return Waits.forCaller(core.io, release(), done -> {});
  }

  @Override
  public void close() {
    if (hasHandler) {
      // A release here would repeat the item without a pause, and hide the handler's exception.
      isClosedByHandler = true;
    } else {
      Waits.forEnsemble(core.io, release());
    }
  }

  @Override
  public String toString() {
    return "item %s of %s, attempt %d".formatted(id(), core, ticket().attempt());
  }
}
