package io.quorate.server.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Confirmations that wait for a quorum round. The round must begin after they arrived.
 *
 * <p>Rounds are numbered from 1 and go out with heartbeats. A confirmed round confirms all earlier
 * ones.
 */
final class Rounds {
  private static final int WAITING_MAX = 100_000;

  /**
   * @param peer that asked, which may be this node
   * @param token the asker's
   * @param zxid that the asker has to apply before it relies on the confirmation
   */
  record Waiting(long round, int peer, long token, long zxid) {}

  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long begun;
  private long confirmed;

  /** Newest round begun. */
  long begun() {
    return begun;
  }

  /** Waits for a round that begins later; false if too many wait. */
  boolean add(int peer, long token, long zxid) {
    if (waiting.size() >= WAITING_MAX) {
      return false;
    }
    waiting.add(new Waiting(begun + 1, peer, token, zxid));
    return true;
  }

  /** Whether a request waits for a new round, and no round is in progress. */
  boolean wanted() {
    Waiting last = waiting.peekLast();
    return last != null && last.round() > begun && confirmed == begun;
  }

  void begin() {
    begun++;
  }

  /** A quorum has answered that round. Returns what waited for it. */
  List<Waiting> confirm(long round) {
    confirmed = Math.max(confirmed, round);
    List<Waiting> done = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.element().round() <= confirmed) {
      done.add(waiting.remove());
    }
    return done;
  }
}
