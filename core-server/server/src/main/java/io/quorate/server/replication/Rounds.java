package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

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
   * @param confirmation as of the arrival of the request
   * @param leaderAckZxid for a ping, the newest entry that the leader had acknowledged when it
   *     arrived. A follower may have committed up to there. 0 for other requests.
   */
  record Waiting(long round, int peer, long token, Confirmation confirmation, long leaderAckZxid) {}

  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** Pings whose round is confirmed. They wait until the leader knows of all earlier commits. */
  private final Deque<Waiting> held = new ArrayDeque<>();

  private long begun;
  private long confirmed;

  /** Newest round begun. */
  long begun() {
    return begun;
  }

  /** Waits for a round that begins later; false if too many wait. */
  boolean add(int peer, long token, Confirmation confirmation, long leaderAckZxid) {
    if (waiting.size() + held.size() >= WAITING_MAX) {
      return false;
    }
    waiting.add(new Waiting(begun + 1, peer, token, confirmation, leaderAckZxid));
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

  /**
   * A quorum has answered that round. Returns the requests that wait no longer.
   *
   * @param knowsEarlierCommits whether the leader knows of all commits before a ping
   */
  List<Waiting> confirm(long round, Predicate<Waiting> knowsEarlierCommits) {
    confirmed = Math.max(confirmed, round);
    List<Waiting> done = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.element().round() <= confirmed) {
      Waiting next = waiting.remove();
      (next.leaderAckZxid() == Zxid.NONE ? done : held).add(next);
    }
    while (!held.isEmpty() && knowsEarlierCommits.test(held.element())) {
      done.add(held.remove());
    }
    return done;
  }
}
