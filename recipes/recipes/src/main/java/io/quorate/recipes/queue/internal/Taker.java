package io.quorate.recipes.queue.internal;

import io.quorate.client.ClientClosedException;
import io.quorate.client.Created;
import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateException;
import io.quorate.client.QuotaExceededException;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.CurrentProblem;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import io.quorate.recipes.lock.internal.work.RunningWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Takes items for one receiver. It registers as a consumer when the receiver wants an item, and
 * again after each loss of its registration.
 *
 * <p>All events pass through {@link #post}. The machine steps after the waiting ones, so that many
 * events lead to one write.
 */
public final class Taker {
  private static final Duration PAUSE_FIRST = Duration.ofMillis(200);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(5);

  /** Lets the deletion of a queue finish. */
  private static final Duration PAUSE_AFTER_DELETION = Duration.ofSeconds(1);

  /** Its methods run on the I/O thread. */
  public interface Receiver {
    /** Gets items, each of which has used up one unit of the demand. */
    void receive(List<ItemDelivery> deliveries);

    /** Learns that a take that was sent at this time has left no item. */
    default void onNothingFound(long sentNanos) {}

    /** Learns of a failure of the servers or the client. */
    default void onFailure(Throwable failure) {}

    /** Follows each step. */
    default void afterStep() {}
  }

  private final QueueCore core;
  private final Receiver receiver;
  private final CurrentProblem problem;
  private final BiFunction<String, Throwable, QuorateException> itemFailed;
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  // Confined to the I/O thread.
  private final Backoff failures;
  private final List<CompletableFuture<Void>> ending = new ArrayList<>();
  private HandlerPace pace = new HandlerPace(0);
  private boolean runsHandlers;
  private @Nullable ConsumerSession session;
  private int demand;
  private boolean isRegistering;
  private boolean isPausing;
  private boolean needsRepair;

  /** Handlers read it too. */
  private volatile boolean isClosing;

  /**
   * @param itemFailed makes the exception for a failure of the application
   */
  public Taker(
      QueueCore core,
      Receiver receiver,
      BiFunction<String, Throwable, QuorateException> itemFailed) {
    this.core = core;
    this.receiver = receiver;
    this.itemFailed = itemFailed;
    problem =
        new CurrentProblem(
            "a consumer of " + core, core.io.spi().newCallbackExecutor("onProblem of " + core));
    failures = new Backoff(core.io.spi(), PAUSE_FIRST, PAUSE_LONGEST);
  }

  // ---- on any thread

  public CurrentProblem problem() {
    return problem;
  }

  /** Reports a failure of the application. */
  public void report(String failure, Throwable cause) {
    problem.set(itemFailed.apply(failure, cause));
  }

  /** Begins to take items for so many handlers. The end of a handler renews its demand. */
  public void startHandlers(int concurrency) {
    core.endSetup();
    post(
        () -> {
          runsHandlers = true;
          pace = new HandlerPace(concurrency);
          demand = concurrency;
        });
  }

  /** Asks for one more item after a pause. */
  public void demandAfter(Duration pause) {
    core.io.spi().schedule(pause, () -> post(() -> demand++));
  }

  /** Takes no more items. The future completes when all work has ended and is stored. */
  public CompletableFuture<Void> close() {
    post(
        () -> {
          isClosing = true;
          unregister();
        });
    return closed;
  }

  /** Runs an event on the I/O thread, and then a step. */
  void post(Runnable event) {
    inbox.add(event);
    if (isScheduled.compareAndSet(false, true)) {
      core.loop.execute(this::drain);
    }
  }

  // ---- on the I/O thread

  private void drain() {
    isScheduled.set(false);
    for (Runnable event = inbox.poll(); event != null; event = inbox.poll()) {
      event.run();
    }
    if (session != null) {
      session.step(demand);
    } else if (demand > 0 && !isRegistering && !isPausing && !isClosing) {
      register();
    }
    if (isClosing && session == null && !isRegistering) {
      var unused = Futures.all(ending).thenRun(() -> closed.complete(null));
    }
    receiver.afterStep();
  }

  void changeDemand(int by) {
    demand += by;
  }

  /** Makes sure that a take follows, also if the queue seemed empty. */
  void look() {
    if (session != null) {
      session.machine().onPoll();
    }
  }

  boolean runsHandlers() {
    return runsHandlers;
  }

  boolean holdsBack() {
    return session != null && session.machine().holdsBack();
  }

  boolean isIdle() {
    return session == null || session.isIdle();
  }

  /** Ends the present registration after its work. A new demand leads to a new one. */
  void unregister() {
    if (session != null) {
      session.close();
    }
  }

  private void register() {
    isRegistering = true;
    String path = core.layout.consumers + "/" + HexFormat.of().toHexDigits(random());
    Op create = Op.create(path, Codec.TEXT.encode(core.io.clientName()), CreateMode.EPHEMERAL);
    Futures.then(
        Futures.call(
            () ->
                (needsRepair ? core.repair() : core.open())
                    .thenCompose(opened -> createOrUseReserve(create))),
        this::post,
        this::onRegistered,
        this::onNotRegistered);
  }

  private long random() {
    return core.io.spi().nextSecret();
  }

  /** A queue that has used up a quota must still get the consumers that empty it. */
  private CompletableFuture<Created> createOrUseReserve(Op create) {
    CompletableFuture<MultiResult> usual = core.untimed.multiAsync(create);
    var unused = usual.thenCompose(registered -> core.fillReserve());
    return Futures.recover(
            QuotaExceededException.class,
            usual,
            () ->
                core.io
                    .childrenPageAsync(core.layout.reserve, "", 1)
                    .thenCompose(
                        reserve ->
                            reserve.names().isEmpty()
                                ? usual
                                : core.untimed.multiAsync(
                                    Op.delete(core.layout.reserve + "/" + reserve.last()), create)))
        .thenApply(result -> result.created(result.size() - 1));
  }

  private void onRegistered(Created created) {
    isRegistering = false;
    needsRepair = false;
    failures.reset();
    ZnodeGrant registration =
        new ZnodeGrant(
            core.io, core.root(), Ephemeral.of(created), null, List.of(), core.meters.consumers);
    registration.begin();
    session = new ConsumerSession(this, core, registration, pace);
    session.begin();
    Runnable stop =
        () -> {
          var unused = close();
        };
    if (runsHandlers && !RunningWork.of(core.io).addTask(registration, stop)) {
      isClosing = true;
    }
    if (isClosing) {
      unregister();
    }
  }

  private void onNotRegistered(Throwable failure) {
    isRegistering = false;
    if (Futures.isGone(failure) && !needsRepair) {
      needsRepair = true;
      return;
    }
    onFailure(failure);
    pause(failures.next());
  }

  private void pause(Duration time) {
    isPausing = true;
    core.io.spi().schedule(time, () -> post(() -> isPausing = false));
  }

  // ---- events of the session

  void deliver(List<ItemDelivery> deliveries) {
    demand -= deliveries.size();
    receiver.receive(deliveries);
  }

  void onHandled(long nanos) {
    demand++;
    pace.onHandled(nanos);
  }

  void onAcknowledged() {
    if (problem.get().isPresent()) {
      problem.set(null);
    }
  }

  void onNothingFound(long sentNanos) {
    receiver.onNothingFound(sentNanos);
  }

  void onFailure(Throwable failure) {
    if (failure instanceof ClientClosedException) {
      isClosing = true;
    }
    problem.set(
        failure instanceof QuorateException known
            ? known
            : itemFailed.apply("A consumer of " + core + " has failed.", failure));
    receiver.onFailure(failure);
  }

  void onDeleted(QuorateException deletion) {
    needsRepair = true;
    problem.set(deletion);
    pause(PAUSE_AFTER_DELETION);
  }

  void onEnd(ConsumerSession over) {
    session = null;
    ending.removeIf(CompletableFuture::isDone);
    ending.add(over.ended());
    post(() -> {});
  }

  boolean isClosing() {
    return isClosing;
  }
}
