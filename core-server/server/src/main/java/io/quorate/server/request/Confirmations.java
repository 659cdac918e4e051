package io.quorate.server.request;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests that wait for a quorum round: pings, linearizable reads and syncs. All requests of a
 * turn share one round. Each attempt has its own token, so that a late answer to an earlier attempt
 * is ignored.
 *
 * <p>A request waits for the next round, for its confirmation by the leader, and until its index is
 * applied here.
 */
public final class Confirmations {
  /**
   * A request that waits.
   *
   * @param isLive false when its connection is closed, so that it can be dropped
   * @param touchedSession the session whose timeout the leader restarts, or 0
   * @param settled called when the round is confirmed and its index is applied here
   */
  record Waiter(BooleanSupplier isLive, long touchedSession, Runnable settled) {}

  /**
   * A round to request from the leader.
   *
   * @param sessionIds sessions whose timeout the leader restarts, each once
   */
  public record Batch(long token, List<Long> sessionIds) {}

  private record Confirmed(long zxid, List<Waiter> waiters) {}

  private final List<Waiter> gathered = new ArrayList<>();
  private final TreeMap<Long, List<Waiter>> underWay = new TreeMap<>();
  private final ArrayDeque<Confirmed> unapplied = new ArrayDeque<>();
  private long lastToken;

  /**
   * @param firstToken from a random start, so that no earlier incarnation of this server used the
   *     tokens
   */
  Confirmations(long firstToken) {
    lastToken = firstToken;
  }

  void add(Waiter waiter) {
    gathered.add(waiter);
  }

  /** Runs an action when all writes acknowledged so far are applied here, if it is still wanted. */
  public void sync(BooleanSupplier wanted, Runnable action) {
    add(new Waiter(wanted, 0, action));
  }

  /** Returns the next round; null if no request waits for one. */
  public @Nullable Batch next() {
    gathered.removeIf(waiter -> !waiter.isLive().getAsBoolean());
    if (gathered.isEmpty()) {
      return null;
    }
    Set<Long> touched = new LinkedHashSet<>();
    for (Waiter waiter : gathered) {
      if (waiter.touchedSession() != 0) {
        touched.add(waiter.touchedSession());
      }
    }
    lastToken++;
    underWay.put(lastToken, List.copyOf(gathered));
    gathered.clear();
    return new Batch(lastToken, List.copyOf(touched));
  }

  /** The leader confirmed the round. Ignores unknown tokens, which belong to earlier attempts. */
  public void confirmed(long token, long zxid) {
    List<Waiter> waiters = underWay.remove(token);
    if (waiters != null) {
      unapplied.add(new Confirmed(zxid, waiters));
    }
  }

  /** Settles the requests whose index is applied now, in their order. */
  void applied(long zxid) {
    while (!unapplied.isEmpty() && unapplied.element().zxid() <= zxid) {
      for (Waiter waiter : unapplied.remove().waiters()) {
        if (waiter.isLive().getAsBoolean()) {
          waiter.settled().run();
        }
      }
    }
  }

  /** The rounds under way are lost. Their requests wait for a new one. */
  void askAgain() {
    List<Waiter> again = new ArrayList<>();
    underWay.values().forEach(again::addAll);
    underWay.clear();
    gathered.addAll(0, again);
  }
}
