package io.quorate.recipes.leader;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.report.StandbyReports;
import io.quorate.recipes.lock.internal.LockQueue;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the queue of a large election short and sorted. The head of the queue passes its turn on
 * while a higher rank waits, so each such waiter would cost two writes at a change of the leader.
 *
 * <p>A participant stands by outside the queue while {@link #QUEUED} others outrank it. Each
 * standby watches the next higher one. The highest watches the head of the queue, and joins when
 * there is room. Only the queue decides who leads.
 *
 * <p>The waiters do not watch the queue, so that a departure wakes only a few. A participant that
 * has just queued looks once, and rings if a waiter should leave or move to the end.
 *
 * <p>Confined to the serial executor of the participant.
 */
final class StandbyPlace {
  static final int QUEUED = 12;

  /** Lets the writes that belong together arrive. */
  private static final Duration SOON = Duration.ofMillis(100);

  private static final Duration LATER = Duration.ofSeconds(1);

  /** Any reader can report a high rank, and must not keep the others out of an empty queue. */
  private static final Duration RECHECK = Duration.ofSeconds(30);

  private final QuorateClient client;
  private final String path;
  private final String id;
  private final Executor executor;
  private final Runnable onChange;
  private final Runnable requeue;

  /** The rank with which the participant waits; null if it does not wait. */
  private @Nullable String label;

  private boolean isOutside;

  /** Whether the participant has not seen its present request yet. */
  private boolean isNew;

  private @Nullable Subscription report;
  private String watched = "";
  private Subscription watch = () -> {};
  private Subscription timer = () -> {};

  /** Whether the timer is for an event. Further events must not postpone it. */
  private boolean isWoken;

  /** Only the answer to the last look counts. */
  private int looks;

  /**
   * @param onChange runs when {@link #isOutside} has changed
   * @param requeue moves the participant to the end of the queue
   */
  StandbyPlace(
      QuorateClient client,
      String path,
      String id,
      Executor executor,
      Runnable onChange,
      Runnable requeue) {
    this.client = client;
    this.path = path;
    this.id = id;
    this.executor = executor;
    this.onChange = onChange;
    this.requeue = requeue;
  }

  /** Returns whether the participant must stay out of the queue. */
  boolean isOutside() {
    return isOutside;
  }

  /** Sets the rank with which the participant waits, or null. Each new rank begins in the queue. */
  void waitAs(@Nullable String next) {
    if (!Objects.equals(label, next)) {
      label = next;
      looks++;
      isOutside = false;
      isNew = true;
      withdraw();
      timer.close();
      isWoken = false;
      watch(next == null ? "" : StandbyReports.bell(client, path));
      wake(SOON);
    }
  }

  private void watch(String znode) {
    if (znode.equals(watched)) {
      return;
    }
    watch.close();
    watched = znode;
    if (!znode.isEmpty()) {
      Runnable wake = () -> wake(isOutside ? LATER : SOON);
      Watch added = client.watch(znode, WatchScope.ZNODE, event -> executor.execute(wake));
      watch = added::close;
      // The znode may have changed before the watch began.
      Futures.then(added.awaitAsync(), executor, done -> wake.run(), failure -> wake.run());
    }
  }

  private void wake(Duration delay) {
    if (label != null && !isWoken) {
      isWoken = true;
      lookIn(delay, false);
    }
  }

  private void lookIn(Duration delay, boolean isRecheck) {
    timer.close();
    timer = client.spi().schedule(delay, () -> executor.execute(() -> look(isRecheck)));
  }

  private void look(boolean isRecheck) {
    isWoken = false;
    String mine = label;
    if (mine == null) {
      return;
    }
    CompletableFuture<Optional<String>> above =
        isOutside
            ? StandbyReports.above(client, path, mine)
            : CompletableFuture.completedFuture(Optional.empty());
    then(
        above,
        next -> {
          if (next.isPresent() && !isRecheck) {
            standBy(mine, next.get());
          } else {
            then(LockQueue.read(client, path), queue -> decide(mine, queue, next.orElse(null)));
          }
        });
  }

  private <T> void then(CompletableFuture<T> read, Consumer<T> reaction) {
    int mine = ++looks;
    Futures.then(
        read,
        executor,
        found -> {
          if (mine == looks) {
            reaction.accept(found);
          }
        },
        failure -> {
          if (!(failure instanceof ClientClosedException)) {
            wake(LATER);
          }
        });
  }

  /**
   * @param above the report of the next higher standby, if this one stands by behind another
   */
  private void decide(String mine, LockQueue queue, @Nullable String above) {
    List<String> queued = queue.ranks();
    if (higher(mine, queued) >= (above == null ? QUEUED : 1)) {
      standBy(mine, above != null ? above : ZnodePath.child(path, queue.requests().get(0).name()));
    } else if (isOutside) {
      isOutside = false;
      isNew = true;
      watch(StandbyReports.bell(client, path));
      onChange.run();
    } else if (!queued.contains(mine)) {
      wake(LATER);
    } else {
      withdraw(); // Not before, or the next standby would find the same room.
      keepOrder(mine, queued);
    }
  }

  private void standBy(String mine, String toWatch) {
    if (report == null) {
      report = StandbyReports.announce(client, path, mine, id);
    }
    boolean wasOutside = isOutside;
    isOutside = true;
    watch(toWatch);
    if (!isWoken) {
      lookIn(Backoff.jittered(client.spi(), RECHECK), true);
    }
    if (!wasOutside) {
      onChange.run();
    }
  }

  private void keepOrder(String mine, List<String> queued) {
    String misplaced = queued.size() < QUEUED ? "" : highestMisplaced(queued);
    if (misplaced.equals(mine) && Collections.frequency(queued, mine) == 1) {
      isNew = true;
      requeue.run();
      wake(SOON);
    } else if (isNew) {
      isNew = false;
      if (!misplaced.isEmpty()
          || queued.stream().skip(1).anyMatch(it -> higher(it, queued) >= QUEUED)) {
        StandbyReports.ring(client, path);
      }
    }
  }

  private static long higher(String rank, List<String> queued) {
    return queued.stream().filter(it -> it.compareTo(rank) > 0).count();
  }

  /** Returns the highest waiter that has a higher one behind it; empty if there is none. */
  private static String highestMisplaced(List<String> queued) {
    String highestBehind = "";
    String misplaced = "";
    for (int place = queued.size() - 1; place > 0; place--) {
      String each = queued.get(place);
      if (each.compareTo(highestBehind) >= 0) {
        highestBehind = each;
      } else if (each.compareTo(misplaced) > 0) {
        misplaced = each;
      }
    }
    return misplaced;
  }

  private void withdraw() {
    if (report != null) {
      report.close();
      report = null;
    }
  }
}
