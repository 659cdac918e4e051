package io.quorate.recipes.queue;

import io.quorate.client.Children;
import io.quorate.client.ClientClosedException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.Subscription;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.Backoff;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.queue.internal.QueueZnodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Brings items back to {@code ready}: those in flight whose claim is gone, and delayed ones whose
 * timer is gone.
 *
 * <p>Each client that takes items has a place in the line of keepers, and the first one works for
 * all. Two clients that both act as the first do no harm, because each move checks the czxid of the
 * item. The keeper watches claims and timers. It also reads all names when it becomes first, when
 * it may have missed an event, and every 30 s. Confined to the serial executor.
 */
final class Keeper {
  private static final Duration ROUND = Duration.ofSeconds(30);

  private final QueueCore core;
  final LinePlace place;
  private final List<Watch> watches = new ArrayList<>();
  private Subscription nextRound = () -> {};
  private int failures;

  /**
   * @param needed whether this client still takes items
   */
  Keeper(QueueCore core, BooleanSupplier needed) {
    this.core = core;
    this.place =
        new LinePlace(
            core, QueueZnodes.KEEPERS, needed, this::onFirst, this::onNotFirst, this::onFailure);
  }

  private void onFirst() {
    watch(QueueZnodes.INFLIGHT, QueueZnodes.CLAIMS);
    watch(QueueZnodes.DELAYED, QueueZnodes.TIMERS);
    // The watches are registered before this reads, so nothing is missed.
    readAll();
  }

  private void onNotFirst() {
    watches.forEach(Watch::close);
    watches.clear();
    nextRound.close();
  }

  private void watch(String items, String companions) {
    watches.add(
        core.client.watch(
            core.path(companions),
            WatchScope.RECURSIVE,
            event -> core.executor.execute(() -> onEvent(event, items, companions))));
  }

  private void onEvent(ZnodeEvent event, String items, String companions) {
    if (place.isFirst() && event.type() == ZnodeEvent.Type.RESYNC) {
      readAll();
    } else if (place.isFirst() && event.type() == ZnodeEvent.Type.DELETED) {
      String id = ZnodePath.name(event.path());
      CompletableFuture<Void> end = core.ends.get(id);
      if (end == null) {
        bringBack(items, companions, id);
      } else {
        // This client ends the claim, and takes care of the item in the same transaction.
        Futures.then(end, core.executor, done -> {}, failure -> bringBack(items, companions, id));
      }
    }
  }

  private void readAll() {
    readAllAfter(Backoff.jittered(core.client.spi(), ROUND));
    readAll(QueueZnodes.INFLIGHT, QueueZnodes.CLAIMS);
    readAll(QueueZnodes.DELAYED, QueueZnodes.TIMERS);
  }

  private void readAllAfter(Duration pause) {
    nextRound.close();
    nextRound = core.after(pause, this::readAll);
  }

  private void readAll(String items, String companions) {
    // In this order: an item and its companion are created together.
    CompletableFuture<Children> all = core.client.childrenAsync(core.path(items));
    Futures.then(
        all.thenCombine(
            core.client.childrenAsync(core.path(companions)),
            (names, present) -> {
              List<String> alone = new ArrayList<>(names.names());
              alone.removeAll(new HashSet<>(present.names()));
              return alone;
            }),
        core.executor,
        alone -> {
          failures = 0;
          if (place.isFirst()) {
            alone.forEach(id -> bringBack(items, companions, id));
          }
        },
        this::onFailure);
  }

  /** Nothing happens if the item was acknowledged, or is claimed or delayed again. */
  private void bringBack(String items, String companions, String id) {
    String path = core.path(items, id);
    Futures.then(
        core.client
            .getAsync(path)
            .thenCombine(
                core.client.existsAsync(core.path(companions, id)),
                (znode, companion) -> Optional.of(znode).filter(alone -> companion.isEmpty())),
        core.executor,
        found ->
            found.ifPresent(
                znode -> bringBack(path, id, znode, items.equals(QueueZnodes.INFLIGHT))),
        this::onFailure);
  }

  private void bringBack(String path, String id, Znode znode, boolean wasTaken) {
    List<Op> ops = new ArrayList<>();
    ops.add(Op.checkCzxid(path, znode.stat().czxid()));
    ops.add(Op.delete(path));
    Envelope item;
    try {
      item = Envelope.decode(Envelope.bytes(znode));
    } catch (IllegalArgumentException e) {
      bury(
          ops,
          new Envelope(id, 0, false, 0, String.valueOf(e.getMessage()), Envelope.bytes(znode)));
      return;
    }
    if (wasTaken && item.attempts() >= core.settings.maxAttempts) {
      bury(
          ops,
          item.because(
              "attempt %d, the last, was not acknowledged: its process died, or took longer than the visibility (a consumer: than maxHold) of the queue"
                  .formatted(item.attempts())));
    } else if (item.attempts() == 0) {
      Futures.then(
          core.appenders.get(item.priority()).append(ops, List.of(item.encode()), List.of()),
          core.executor,
          done -> core.moved("due"),
          this::onFailure);
    } else {
      ops.add(core.toFront(item));
      carryOut(ops, item.priority(), () -> core.moved(wasTaken ? "redelivered" : "due"));
    }
  }

  private void bury(List<Op> ops, Envelope dead) {
    ops.add(core.toDead(dead));
    carryOut(ops, dead.priority(), () -> core.buried(dead));
  }

  private void carryOut(List<Op> ops, int priority, Runnable whenDone) {
    Futures.then(
        core.multi(core.untimed, priority, ops),
        core.executor,
        done -> whenDone.run(),
        this::onFailure);
  }

  private void onFailure(Throwable failure) {
    if (Futures.isGone(failure) || failure instanceof ClientClosedException) {
      return;
    }
    if (failure instanceof OperationException refusal) {
      core.problem.set(refusal);
    }
    if (place.isFirst()) {
      readAllAfter(core.pause(failures++));
    }
  }
}
