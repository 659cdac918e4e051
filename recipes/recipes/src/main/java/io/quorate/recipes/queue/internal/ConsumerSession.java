package io.quorate.recipes.queue.internal;

import io.quorate.client.ClientClosedException;
import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.Moved;
import io.quorate.client.MultiResult;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.Subscription;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link ConsumerMachine} for one registration of a consumer. The registration is a grant,
 * and all items end with it.
 *
 * <p>Confined to the I/O thread, except for the methods that deliveries call.
 */
final class ConsumerSession implements ConsumerMachine.Effects {
  private static final Logger LOG = LoggerFactory.getLogger(ConsumerSession.class);
  private static final Duration PAUSE_FIRST = Duration.ofMillis(200);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(5);

  private final Taker taker;
  private final QueueCore core;
  private final ZnodeGrant registration;
  private final String name;
  private final ConsumerMachine machine;
  private final IdleOffer offer;
  private final Lookout lookout;
  private final Keeper keeper;
  private final Backoff refusals;
  private final SuspectTurn turn;
  private final Runnable onTurn;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** The deliveries on which the application works, also after their loss. */
  private final Set<ItemDelivery> working = new LinkedHashSet<>();

  /** The settlements whose future is open. */
  private final Map<ItemEnd, ItemDelivery> settling = new LinkedHashMap<>();

  private boolean isReady;
  private boolean isOver;
  private Subscription timer = () -> {};
  private @Nullable Long timerNanos;

  ConsumerSession(Taker taker, QueueCore core, ZnodeGrant registration, HandlerPace pace) {
    this.taker = taker;
    this.core = core;
    this.registration = registration;
    name = registration.node().name();
    machine = new ConsumerMachine(this, core.attempts(), pace);
    offer = new IdleOffer(core, registration.node(), this::onOffered);
    lookout =
        new Lookout(
            core, name, registration.node().sessionId(), offer, () -> taker.post(machine::onWork));
    keeper = new Keeper(core, name, taker::onFailure);
    turn = SuspectTurn.of(core.io);
    onTurn = () -> taker.post(machine::onTurn);
    refusals = new Backoff(core.io.spi(), PAUSE_FIRST, PAUSE_LONGEST);
  }

  void begin() {
    var unused = registration.whenLost().thenAccept(loss -> taker.post(() -> onLoss(loss)));
    var unusedLook = keeper.start().thenRun(() -> taker.post(() -> isReady = true));
  }

  /** Completes when the application has ended its work, and the registration is gone. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  ConsumerMachine machine() {
    return machine;
  }

  /** Takes no more items, and ends when the begun ones are settled. */
  void close() {
    machine.close();
    withdrawUnbegun();
  }

  private void withdrawUnbegun() {
    if (taker.runsHandlers()) {
      working.forEach(ItemDelivery::withdraw);
    }
  }

  boolean isIdle() {
    return working.isEmpty() && settling.isEmpty();
  }

  void step(int demand) {
    if (!isOver && (isReady || machine.state() == ConsumerMachine.State.CLOSING)) {
      machine.step(demand, core.nanoTime());
    }
  }

  /** The machine must know the item before its next step, which could take a later one. */
  private void onOffered(HeldItem item) {
    core.meters.wokeUp();
    machine.onOffered(item);
    taker.post(() -> {});
  }

  // ---- called by deliveries, on any thread

  Deadline safeUntil() {
    return registration.safeUntil();
  }

  void report(String failure, Throwable cause) {
    taker.report(failure, cause);
  }

  void onHandled(ItemDelivery delivery, @Nullable ItemEnd settlement, long nanos) {
    taker.post(
        () -> {
          accept(delivery, settlement, true);
          taker.onHandled(nanos);
        });
  }

  /** The task of a withdrawn item has left the executor. */
  void onSkipped() {
    taker.post(() -> taker.changeDemand(1));
  }

  void onExpired(ItemDelivery delivery) {
    taker.post(() -> onTimeout(delivery));
  }

  void onSettled(ItemDelivery delivery, @Nullable ItemEnd settlement, boolean endsWork) {
    taker.post(() -> accept(delivery, settlement, endsWork));
  }

  private void accept(ItemDelivery delivery, @Nullable ItemEnd settlement, boolean endsWork) {
    if (settlement != null) {
      delivery.stopClock();
      if (isOver) {
        settlement.stored.completeExceptionally(delivery.lostException());
      } else {
        settling.put(settlement, delivery);
        machine.onSettlement(settlement);
      }
    } else if (delivery.isUnsettled()) {
      end(GrantLoss.Cause.SESSION_LOST, "The safe time of its session has passed.");
    }
    if (endsWork) {
      working.remove(delivery);
      unregisterIfDone();
    }
  }

  // ---- effects

  @Override
  public void start(List<HeldItem> items) {
    List<ItemDelivery> deliveries = new ArrayList<>(items.size());
    for (HeldItem item : items) {
      ItemDelivery delivery = new ItemDelivery(this, core, item);
      if (!taker.runsHandlers()) {
        delivery.startClock();
      }
      working.add(delivery);
      deliveries.add(delivery);
    }
    taker.deliver(deliveries);
  }

  private void onTimeout(ItemDelivery delivery) {
    ItemEnd settlement = delivery.expire();
    if (settlement != null) {
      taker.onFailure(delivery.lostException());
      accept(delivery, settlement, false);
    }
  }

  @Override
  public void write(List<ItemEnd> settlements, ConsumerMachine.@Nullable Take take) {
    if (take != null) {
      offer.withdraw();
    }
    List<ItemChange> changes = settlements.stream().map(this::changeFor).toList();
    List<Op> taking =
        take == null
            ? List.of()
            : List.of(
                registration.node().guard(),
                core.layout.take(name, take.lanes(), take.count()),
                Op.exists(core.layout.consumers));
    ChangeBatch batch = new ChangeBatch(changes, taking);
    var unused =
        batch
            .send(core.untimed)
            .whenComplete(
                (result, failure) ->
                    taker.post(
                        () -> {
                          if (failure == null) {
                            onWritten(settlements, changes, batch, take != null, result);
                          } else if (!isOver) {
                            onRefused(settlements, batch, take != null, Futures.unwrap(failure));
                          }
                        }));
  }

  /** Any thread may call it. */
  boolean isClosing() {
    return taker.isClosing();
  }

  private ItemChange changeFor(ItemEnd settlement) {
    String item = settlement.item.name();
    Ticket ticket = settlement.item.ticket();
    QueueLayout layout = core.layout;
    return switch (settlement.ending) {
      case DONE -> layout.acknowledge(item, ticket, core.limits());
      case UNTOUCHED -> layout.giveBack(item);
      case RELEASED -> layout.release(item, ticket);
      case HOPELESS -> layout.bury(item, ticket, settlement.cause);
      case FAILED -> {
        Duration pause = core.attempts().pauseAfter(ticket.attempt(), core.io.spi()::nextLong);
        yield pause == null
            ? layout.bury(item, ticket, settlement.cause)
            : layout.retry(item, ticket, settlement.cause, pause);
      }
    };
  }

  private void onWritten(
      List<ItemEnd> settlements,
      List<ItemChange> changes,
      ChangeBatch batch,
      boolean hasTaken,
      MultiResult result) {
    refusals.reset();
    for (int i = 0; i < settlements.size(); i++) {
      ItemEnd settlement = settlements.get(i);
      ItemDelivery delivery = settling.remove(settlement);
      String outcome = changes.get(i).outcome();
      core.meters.moved(outcome, 1);
      if (outcome.equals(ItemChange.RETRIED)) {
        result.moved(batch.startOf(i) + 1).children().forEach(it -> machine.onRetry(it.name()));
      } else if (outcome.equals(ItemChange.DEAD)) {
        LOG.warn(
            "The {} is a dead letter{}: {}",
            oneLine(String.valueOf(delivery)),
            settlement.item.ticket().key() == null ? "" : ", and blocks its key",
            oneLine(settlement.cause));
      } else if (outcome.equals(ItemChange.ACKED) && delivery != null) {
        delivery.onAcknowledged();
        taker.onAcknowledged();
      }
      settlement.stored.complete(null);
    }
    machine.onWritten(hasTaken ? taken(result, batch.furtherAt()) : null, core.nanoTime());
  }

  /** Ids and causes come from other programs, which must not forge a line of the log. */
  private static String oneLine(String text) {
    return text.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]+", " ");
  }

  private ConsumerMachine.Taken taken(MultiResult result, int takingAt) {
    Moved moved = result.moved(takingAt + 1);
    long now = core.nanoTime();
    List<HeldItem> items = new ArrayList<>(moved.children().size());
    for (Moved.Child child : moved.children()) {
      Ticket ticket = QueueLayout.ticketAfterPrefix(child.name());
      items.add(
          new HeldItem(
              child.name(), ticket, result.zxid(), child.ctimeMillis(), child.data(), now));
    }
    int consumers = result.existence(takingAt + 2).map(ZnodeStat::numChildren).orElse(1);
    return new ConsumerMachine.Taken(
        items, moved.remaining(), result.zxid(), moved.timeMillis(), consumers, moved.blocked());
  }

  private void onRefused(
      List<ItemEnd> settlements, ChangeBatch batch, boolean hasTaken, Throwable failure) {
    List<ItemEnd> others = new ArrayList<>(settlements);
    int culprit = batch.refusedChange(failure);
    long now = core.nanoTime();
    if (Futures.isSessionEnd(failure) || failure instanceof ClientClosedException) {
      settlements.forEach(each -> each.stored.completeExceptionally(failure));
      end(GrantLoss.Cause.SESSION_LOST, "Its session has ended.");
    } else if (batch.isItemGone(failure)) {
      ItemEnd gone = others.remove(culprit);
      settling.remove(gone);
      GrantLostException loss = deleted("Somebody has deleted a held item of " + core + ".", gone);
      gone.stored.completeExceptionally(loss);
      taker.onFailure(loss);
      machine.onRefused(others, 1, Duration.ZERO, now);
    } else if (Futures.isGone(failure) || failure instanceof GrantLostException) {
      onDeleted();
    } else if (culprit >= 0 || (!hasTaken && settlements.size() == 1)) {
      // It waits aside, so that the other items go on.
      ItemEnd refused = others.remove(Math.max(0, culprit));
      taker.onFailure(failure);
      core.io.spi().schedule(PAUSE_LONGEST, () -> taker.post(() -> machine.onSettlement(refused)));
      machine.onRefused(others, 0, Duration.ZERO, now);
    } else {
      taker.onFailure(failure);
      machine.onRefused(others, 0, refusals.next(), now);
    }
  }

  private GrantLostException deleted(String message, ItemEnd settlement) {
    return new GrantLostException(message, core.root(), 0, settlement.item.token(), 0);
  }

  @Override
  public void awaitWork(
      long zxid, @Nullable Duration dueIn, boolean isOnlyConsumer, boolean isQuiet) {
    // A poll is often over before its offer would get an item.
    lookout.await(zxid, dueIn, isOnlyConsumer, isQuiet && taker.runsHandlers());
  }

  @Override
  public void leaveLine() {
    lookout.leaveLine();
  }

  @Override
  public boolean claimTurn() {
    return turn.claim(onTurn);
  }

  @Override
  public void releaseTurn() {
    turn.release(onTurn);
  }

  @Override
  public void foundNothing(long sentNanos) {
    taker.onNothingFound(sentNanos);
  }

  @Override
  public void stepAt(long nanos) {
    if (timerNanos == null || nanos - timerNanos < 0) {
      timer.close();
      timerNanos = nanos;
      timer =
          core.io
              .spi()
              .schedule(
                  Duration.ofNanos(nanos - core.nanoTime()),
                  () -> taker.post(() -> timerNanos = null));
    }
  }

  @Override
  public void closed() {
    stop();
    unregisterIfDone();
  }

  // ---- the end

  private void onLoss(GrantLoss loss) {
    if (loss.cause() == GrantLoss.Cause.ZNODE_DELETED) {
      onDeleted();
    } else {
      end(loss.cause(), "It has lost its " + loss.reason());
    }
  }

  private void onDeleted() {
    if (!isOver) {
      String reason = "Somebody has deleted " + core + " or a part of it.";
      taker.onDeleted(
          new NoNodeException(reason + " Its consumers create it again.", core.root(), 0));
      end(GrantLoss.Cause.ZNODE_DELETED, reason);
    }
  }

  /** The keepers return the items when the registration is gone. */
  private void end(GrantLoss.Cause cause, String reason) {
    if (isOver) {
      return;
    }
    stop();
    for (ItemDelivery delivery : working) {
      delivery.stopClock();
      delivery.lose(cause, reason);
    }
    withdrawUnbegun();
    settling
        .keySet()
        .forEach(
            open ->
                open.stored.completeExceptionally(
                    cause == GrantLoss.Cause.ZNODE_DELETED
                        ? deleted(reason, open)
                        : new OutcomeUnknownException(
                            "The session ended before the servers confirmed the result of an item of %s. The item may be delivered again."
                                .formatted(core))));
    unregisterIfDone();
  }

  private void stop() {
    isOver = true;
    timer.close();
    releaseTurn();
    lookout.leaveLine();
    keeper.close();
    taker.onEnd(this);
  }

  private void unregisterIfDone() {
    if (isOver && working.isEmpty()) {
      var unused = registration.releaseAsync().whenComplete((done, never) -> ended.complete(null));
    }
  }
}
