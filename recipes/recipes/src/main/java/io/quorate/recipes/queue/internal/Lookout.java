package io.quorate.recipes.queue.internal;

import io.quorate.client.Deadline;
import io.quorate.client.Subscription;
import io.quorate.client.WatchListener;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Waits for work, without polling. Idle consumers form a line, of which only the first two watch
 * the ready folder. The first one also makes an {@link IdleOffer}. The second one reacts later, and
 * matters only if the first one has stopped.
 *
 * <p>Confined to the I/O thread.
 */
final class Lookout {
  private static final Duration DEPUTY_DELAY = Duration.ofMillis(100);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** A longer wait ends 1 % early, because this clock can be slower than that of the servers. */
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  private final QueueCore core;
  private final String consumer;
  private final long sessionId;
  private final IdleOffer offer;
  private final Runnable onWork;
  private final WatchListener listener = this::onChange;

  private @Nullable ConsumerLine line;
  private int rank = ConsumerLine.BEHIND;
  private boolean isAwaiting;
  private boolean isWatching;
  private boolean mayOffer;
  private long seenZxid;
  private long changedZxid;
  private @Nullable Deadline due;
  private Subscription timer = () -> {};

  Lookout(QueueCore core, String consumer, long sessionId, IdleOffer offer, Runnable onWork) {
    this.offer = offer;
    this.core = core;
    this.consumer = consumer;
    this.sessionId = sessionId;
    this.onWork = onWork;
  }

  /** See {@link ConsumerMachine.Effects#awaitWork}. */
  void await(long zxid, @Nullable Duration dueIn, boolean isOnlyConsumer, boolean wantsOffer) {
    isAwaiting = true;
    mayOffer = wantsOffer;
    seenZxid = zxid;
    due = dueIn == null ? null : Deadline.after(early(dueIn), core::nanoTime);
    if (line == null && isOnlyConsumer) {
      rank = 0;
    } else if (line == null) {
      enterLine();
    }
    check();
  }

  private static Duration early(Duration wait) {
    return wait.compareTo(LONG_WAIT) > 0 ? wait.minus(wait.dividedBy(100)) : wait;
  }

  private void enterLine() {
    rank = ConsumerLine.BEHIND;
    String name = HexFormat.of().toHexDigits(Long.MAX_VALUE - seenZxid) + consumer;
    line =
        new ConsumerLine(
            core,
            core.layout.idle,
            name,
            found -> {
              rank = found;
              check();
            });
    // If the servers refuse the znode, the others do not count this consumer, and one more watches.
    var unused = core.untimed.createAsync(line.path(), null, CreateMode.EPHEMERAL);
    line.look();
  }

  void leaveLine() {
    offer.withdraw();
    isAwaiting = false;
    timer.close();
    rank = ConsumerLine.BEHIND;
    if (line != null) {
      line.leave();
      remove(line.path());
      line = null;
    }
  }

  /** A place that stayed would keep the consumers behind it waiting. */
  private void remove(String place) {
    if (core.io.sessionId() == sessionId) {
      Futures.then(
          Futures.orIfGone(core.untimed.deleteAsync(place), null),
          core.loop,
          deleted -> {},
          failure -> core.io.spi().schedule(RETRY, () -> remove(place)));
    }
  }

  private void check() {
    timer.close();
    if (!isAwaiting || rank == ConsumerLine.BEHIND) {
      return;
    }
    Duration delay = rank == 0 ? Duration.ZERO : DEPUTY_DELAY;
    if (changedZxid > seenZxid) {
      wakeAfter(delay);
      return;
    }
    if (!isWatching) {
      watch();
    }
    if (rank == 0 && mayOffer) {
      mayOffer = false;
      offer.open();
    }
    if (due != null) {
      wakeAfter(due.remaining().plus(delay));
    }
  }

  private void watch() {
    isWatching = true;
    Futures.then(
        core.untimed.spi().childrenPageAsync(core.layout.ready, "", 1, listener),
        core.loop,
        page -> {
          if (!page.names().isEmpty() && page.stat().pzxid() > changedZxid) {
            changedZxid = page.stat().pzxid();
            check();
          }
        },
        failure -> {
          isWatching = false;
          if (isAwaiting) {
            wakeAfter(RETRY); // the take reports the cause
          }
        });
  }

  private void onChange(ZnodeEvent event) {
    isWatching = false;
    // After a put that has followed the offer, the folder is empty again. The next read shows that.
    if (!offer.isOpen()) {
      changedZxid = Math.max(changedZxid, event.zxid());
    }
    check();
  }

  private void wakeAfter(Duration delay) {
    timer.close();
    if (delay.isZero()) {
      wake();
    } else {
      timer = core.io.spi().schedule(delay, this::wake);
    }
  }

  private void wake() {
    isAwaiting = false;
    core.meters.wokeUp();
    onWork.run();
  }
}
