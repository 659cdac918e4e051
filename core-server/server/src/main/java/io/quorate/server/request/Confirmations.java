package io.quorate.server.request;

import io.quorate.server.replication.ConfirmKind;
import io.quorate.server.replication.Confirmation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests that wait for a quorum round: pings, linearizable reads and syncs. The pings of a turn
 * share one round, and so do its other requests. Each attempt has its own token, so that a late
 * answer to an earlier attempt is ignored.
 *
 * <p>A request waits for the next round, for its confirmation by the leader, and until its index is
 * applied here.
 */
public final class Confirmations {
  /** The session of a ping that only waits for the entries that are committed already. */
  static final long NOBODY = -1;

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
  public record Batch(long token, ConfirmKind kind, List<Long> sessionIds) {}

  private final List<Waiter> gathered = new ArrayList<>();
  private final TreeMap<Long, List<Waiter>> underWay = new TreeMap<>();

  /** Confirmed requests by their index. A ping can have a lower one than an earlier read. */
  private final TreeMap<Long, List<Waiter>> unapplied = new TreeMap<>();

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

  /** Returns the next round, for reads before pings; null if no request waits for one. */
  public @Nullable Batch next() {
    gathered.removeIf(waiter -> !waiter.isLive().getAsBoolean());
    if (gathered.isEmpty()) {
      return null;
    }
    List<Waiter> reads = new ArrayList<>();
    List<Waiter> pings = new ArrayList<>();
    for (Waiter waiter : gathered) {
      (waiter.touchedSession() == 0 ? reads : pings).add(waiter);
    }
    gathered.clear();
    lastToken++;
    if (!reads.isEmpty()) {
      gathered.addAll(pings);
      underWay.put(lastToken, reads);
      return new Batch(lastToken, ConfirmKind.READ, List.of());
    }
    Set<Long> touched = new LinkedHashSet<>();
    pings.forEach(ping -> touched.add(ping.touchedSession()));
    touched.remove(NOBODY);
    underWay.put(lastToken, pings);
    return new Batch(lastToken, ConfirmKind.PING, List.copyOf(touched));
  }

  /** The leader confirmed the round. Ignores unknown tokens, which belong to earlier attempts. */
  public void confirmed(long token, Confirmation confirmation) {
    List<Waiter> waiters = underWay.remove(token);
    for (Waiter waiter : waiters == null ? List.<Waiter>of() : waiters) {
      long zxid = confirmation.zxidFor(waiter.touchedSession());
      unapplied.computeIfAbsent(zxid, index -> new ArrayList<>()).add(waiter);
    }
  }

  /** Settles the requests whose index is applied now. */
  void applied(long zxid) {
    while (!unapplied.isEmpty() && unapplied.firstKey() <= zxid) {
      for (Waiter waiter : unapplied.pollFirstEntry().getValue()) {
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
