package io.quorate.server.divergence;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.StateDigest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the servers answered to one question of the leader: their states after one zxid. */
final class DigestRound {
  /** What the answers so far say. */
  enum Verdict {
    /** No two counted answers differ, and there is no majority yet. */
    OPEN,
    /** A majority of all voters has one state. Servers with another one are wrong. */
    AGREED,
    /** Two counted answers differ, and those still missing may decide. */
    DISPUTED,
    /** Two counted answers differ, and no answer could give a majority any more. */
    SPLIT
  }

  /**
   * @param counts whether it is the answer of a voter in its valid incarnation
   * @param rebuilt whether that server was rebuilt already because it differed, and still does
   */
  record Answer(StateDigest state, boolean counts, boolean rebuilt) {}

  private final long number;
  private final long zxid;
  private final long startedNanos;
  private final int voters;
  private final TreeMap<Integer, Answer> answers = new TreeMap<>();
  private boolean told;

  /**
   * @param voters of the ensemble when the round began
   */
  DigestRound(long number, long zxid, long startedNanos, int voters) {
    this.voters = voters;
    this.number = number;
    this.zxid = zxid;
    this.startedNanos = startedNanos;
  }

  long number() {
    return number;
  }

  long zxid() {
    return zxid;
  }

  long startedNanos() {
    return startedNanos;
  }

  /**
   * Returns true at the first call only. Otherwise each answer would cause another question,
   * without end.
   */
  boolean tellOnce() {
    boolean first = !told;
    told = true;
    return first;
  }

  /** Whether the number of voters is still the same. Otherwise, later answers must not count. */
  boolean isAmong(Membership membership) {
    return membership.voterCount() == voters;
  }

  void put(int server, Answer answer) {
    answers.put(server, answer);
  }

  /** What the answers say. */
  Verdict verdict() {
    if (agreed() != null) {
      return Verdict.AGREED;
    }
    int counted = 0;
    int most = 0;
    for (Answer answer : answers.values()) {
      if (answer.counts()) {
        counted++;
        most = Math.max(most, countOf(answer.state()));
      }
    }
    if (most == counted) {
      return Verdict.OPEN;
    }
    return most + voters - counted > voters / 2 ? Verdict.DISPUTED : Verdict.SPLIT;
  }

  /** The state that a majority of the voters has; null if there is none so far. */
  @Nullable StateDigest agreed() {
    return answers.values().stream()
        .filter(answer -> answer.counts() && countOf(answer.state()) > voters / 2)
        .map(Answer::state)
        .findFirst()
        .orElse(null);
  }

  private int countOf(StateDigest state) {
    return (int)
        answers.values().stream()
            .filter(answer -> answer.counts() && answer.state().isSameState(state))
            .count();
  }

  /** The servers, counted or not, that have another state than this one. */
  List<Integer> differing(StateDigest agreed) {
    return answers.entrySet().stream()
        .filter(answer -> !answer.getValue().state().isSameState(agreed))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether one of those was rebuilt already. */
  boolean rebuiltInVain(StateDigest agreed) {
    return answers.values().stream()
        .anyMatch(answer -> answer.rebuilt() && !answer.state().isSameState(agreed));
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("at ").append(Zxid.format(zxid));
    for (Map.Entry<Integer, Answer> answer : answers.entrySet()) {
      text.append(' ').append(answer.getKey()).append('=');
      text.append(Long.toHexString(answer.getValue().state().digest()));
      text.append(answer.getValue().counts() ? "" : " (not counted)");
    }
    return text.toString();
  }
}
