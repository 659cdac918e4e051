package io.quorate.server.divergence;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.divergence.DigestRound.Verdict;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Message;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.StateDigest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the states of all servers after the same entry, all the time.
 *
 * <pre>
 *   leader    every 200 ms, and at once when a state was found to differ: question
 *             (zxid that it has applied; the newest state that a majority agrees on; alarm)
 *   others    when they have applied that zxid: answer (state after it)
 *   all       compare the state agreed on with their own after the same zxid
 * </pre>
 *
 * <p>Each server judges itself. A server that differs from the majority of all voters stops and
 * rebuilds its state, whatever its role is. The leader raises the alarm if no majority can agree,
 * or if a server still differs after it was rebuilt. Nothing is proposed during the alarm. It ends
 * with a round in which all servers agree.
 *
 * <p>Only applied entries are compared. They are committed, so equal zxids mean equal logs. The
 * version in force is part of the state. Confined to the node thread; time is monotonic, in
 * nanoseconds.
 */
public final class DigestExchange {
  /** Between two questions of a leader. */
  public static final long ROUND_NANOS = 200_000_000L;

  /** A difference waits for so long for more answers, which may decide who is right. */
  public static final long ANSWER_TIMEOUT_NANOS = 500_000_000L;

  /** A round without a majority and without a difference is forgotten after so long. */
  static final long ROUND_NANOS_MAX = 5_000_000_000L;

  /** Questions that wait until this server has applied what they ask for. */
  static final int WAITING_MAX = 16;

  /** Applied entries after which the state is still known. */
  private static final int RECENT_MAX = 16_384;

  /** A proposed version is given so long to be applied before it is proposed again. */
  private static final long RAISE_NANOS = 1_000_000_000L;

  /** What the exchange wants done. */
  public interface Port {
    /** The state as it is at this moment; null while one is loaded. */
    @Nullable StateDigest present();

    /** The membership in force. */
    Membership membership();

    /** Of this server's present incarnation. */
    long incarnation();

    void send(int peer, Message message);

    /** This server's state is wrong: stop, and rebuild it. Nothing of this object matters then. */
    void diverged(Divergence divergence);

    /** A rebuilt state was found to agree: it may be shown. */
    void trusted();

    /** {@link #alarmZxid} changed. */
    void alarmChanged(String text);

    /** The version of the state machine that an operator asks for; 0 if nobody does. */
    int requestedVersion();

    /** As leader: all members know the requested version, which is above the one in force. */
    void raiseVersion(int version);

    /** The ensemble's version in force is not known here: stop. */
    void unsupported(int version);

    /**
     * A message for operators.
     *
     * @param urgent whether an operator should act
     */
    void notice(String text, boolean urgent);
  }

  private final int nodeId;
  private final int supportedVersion;
  private final Port port;

  // --- what is known of the own state ---

  /** The states after the newest applied entries, by zxid, the newest last. */
  private final LinkedHashMap<Long, StateDigest> recent = new LinkedHashMap<>();

  /** Why the present incarnation began with a rebuild; null if it did not. */
  private @Nullable Divergence rebuilt;

  /**
   * Snapshot that the state was loaded from; {@link Zxid#NONE} if it began empty. It was found to
   * agree before it was written.
   */
  private long loadedZxid = Zxid.NONE;

  /** Newest zxid at which the own state was the one agreed on, in this incarnation. */
  private long agreedZxid = Zxid.NONE;

  private boolean stillDiffers;
  private boolean over;

  // --- as leader ---

  private boolean leading;
  private long epoch;
  private long rounds;
  private long nextRoundNanos;
  private long nextRaiseNanos;
  private final List<DigestRound> open = new ArrayList<>();

  /** Newest state that a majority agreed on. */
  private StateDigest agreed = StateDigest.NONE;

  private long alarmZxid = Zxid.NONE;
  private long alarmNanos;

  /** The newest version of the state machine that each server knows, as it said last. */
  private final TreeMap<Integer, Integer> knownVersions = new TreeMap<>();

  // --- as follower ---

  private final List<Waiting> waiting = new ArrayList<>();

  private record Waiting(int leader, Message.DigestQuestion question) {}

  /**
   * @param supportedVersion newest version of the state machine that this server knows
   */
  public DigestExchange(int nodeId, int supportedVersion, Port port) {
    this.nodeId = nodeId;
    this.supportedVersion = supportedVersion;
    this.port = port;
  }

  // --- the own state -----------------------------------------------------------------------------

  /** This incarnation begins with a state that was rebuilt because it had diverged. */
  public void rebuiltAfter(Divergence divergence) {
    rebuilt = divergence;
  }

  /** An entry was applied; this is the state after it. */
  public void applied(long zxid, int version, long digest) {
    recent.put(zxid, new StateDigest(zxid, version, digest));
    if (recent.size() > RECENT_MAX) {
      recent.remove(recent.keySet().iterator().next());
    }
  }

  /** The state is being replaced by that of a snapshot. */
  public void loading() {
    recent.clear();
    agreedZxid = Zxid.NONE;
  }

  /** The state is that of a snapshot now. */
  public void loaded(long zxid, int version, long digest) {
    recent.clear();
    applied(zxid, version, digest);
    loadedZxid = zxid;
  }

  /** A walk over the state after {@code view} gave another digest than the rolling one. */
  public void alteredInMemory(StateDigest view, long walkedDigest) {
    if (!over) {
      diverged(view, walkedDigest);
    }
  }

  /** Newest zxid at which this server's state was the one agreed on; {@link Zxid#NONE} if none. */
  public long agreedZxid() {
    return agreedZxid;
  }

  /**
   * The first zxid at which the states differ and no majority has the same one; {@link Zxid#NONE}
   * if they agree. Nothing may be proposed while there is such a difference.
   */
  public long alarmZxid() {
    return alarmZxid;
  }

  private @Nullable StateDigest stateAfter(long zxid) {
    StateDigest present = port.present();
    // Not the noted one, because memory may have changed since then.
    return present == null || present.zxid() == zxid ? present : recent.get(zxid);
  }

  private void judgeSelf(StateDigest expected) {
    StateDigest own = stateAfter(expected.zxid());
    if (own == null || over) {
      return;
    }
    Divergence before = rebuilt;
    if (own.isSameState(expected)) {
      agreedZxid = Math.max(agreedZxid, own.zxid());
      stillDiffers = false;
      if (before != null && own.zxid() >= before.found().zxid()) {
        rebuilt = null;
        port.trusted();
        port.notice(
            "The rebuilt state matches that of the other servers at " + Zxid.format(own.zxid()),
            false);
      }
      return;
    }
    if (before == null) {
      diverged(own, expected.digest());
    } else if (!stillDiffers) {
      stillDiffers = true;
      port.notice(
          "The state still differs from that of the other servers after a rebuild: "
              + new Divergence(own, expected.digest(), Zxid.NONE).describe(),
          true);
    }
  }

  private void diverged(StateDigest own, long expectedDigest) {
    over = true;
    long trusted = Math.max(agreedZxid, loadedZxid);
    port.diverged(new Divergence(own, expectedDigest, trusted));
  }

  // --- roles -------------------------------------------------------------------------------------

  public void roleChanged(ReplicaStatus status, long nowNanos) {
    boolean leads = status.role() == ReplicaStatus.Role.LEADER && status.serving();
    if (leads && leading && epoch == status.epoch()) {
      return;
    }
    leading = leads;
    epoch = status.epoch();
    open.clear();
    waiting.clear();
    knownVersions.clear();
    agreed = StateDigest.NONE;
    nextRoundNanos = nowNanos;
    nextRaiseNanos = nowNanos;
    alarmNanos = nowNanos;
  }

  /** The link with that peer is gone. It may come back as an older program. */
  public void peerDown(int peer) {
    knownVersions.remove(peer);
  }

  // --- the leader asks ---------------------------------------------------------------------------

  /** Time passed. */
  public void tick(long nowNanos) {
    StateDigest present = port.present();
    if (!leading || over || present == null) {
      return;
    }
    closeRounds(nowNanos);
    if (nowNanos - nextRoundNanos >= 0) {
      nextRoundNanos = nowNanos + ROUND_NANOS;
      DigestRound round =
          new DigestRound(++rounds, present.zxid(), nowNanos, port.membership().voterCount());
      open.add(round);
      answered(round, nodeId, ownAnswer(present), nowNanos);
      if (!over) {
        ask(round);
        raise(present, nowNanos);
      }
    }
  }

  private DigestRound.Answer ownAnswer(StateDigest present) {
    boolean counts = port.membership().counts(nodeId, port.incarnation());
    return new DigestRound.Answer(present, counts, stillDiffers);
  }

  private void ask(DigestRound round) {
    for (EnsembleMember member : port.membership().members()) {
      if (member.id() != nodeId) {
        port.send(
            member.id(),
            new Message.DigestQuestion(epoch, round.number(), round.zxid(), agreed, alarmZxid));
      }
    }
  }

  /** Raises the version on request, if all members know it. An absent one might have to stop. */
  private void raise(StateDigest present, long nowNanos) {
    int known = supportedVersion;
    for (EnsembleMember member : port.membership().members()) {
      if (member.id() != nodeId) {
        known = Math.min(known, knownVersions.getOrDefault(member.id(), 0));
      }
    }
    if (known > present.version() && nowNanos - nextRaiseNanos >= 0) {
      int requested = port.requestedVersion();
      if (requested > present.version() && requested <= known) {
        nextRaiseNanos = nowNanos + RAISE_NANOS;
        port.raiseVersion(requested);
      }
    }
  }

  /**
   * As leader: returns the newest version that all servers know which have answered. The result is
   * empty until all voters have answered.
   */
  public OptionalInt commonVersion() {
    boolean isComplete =
        port.membership().members().stream()
            .allMatch(it -> !it.voter() || it.id() == nodeId || knownVersions.containsKey(it.id()));
    return isComplete
        ? OptionalInt.of(knownVersions.values().stream().reduce(supportedVersion, Math::min))
        : OptionalInt.empty();
  }

  /** Draws the conclusions from the rounds that were open for long enough. */
  private void closeRounds(long nowNanos) {
    Iterator<DigestRound> rest = open.iterator();
    while (rest.hasNext()) {
      DigestRound round = rest.next();
      long age = nowNanos - round.startedNanos();
      if (age < ANSWER_TIMEOUT_NANOS) {
        return; // all later ones are younger
      }
      Verdict verdict = round.verdict();
      if (verdict == Verdict.OPEN && age < ROUND_NANOS_MAX) {
        continue;
      }
      rest.remove();
      if (verdict == Verdict.AGREED) {
        endAlarm(round);
      } else if (verdict != Verdict.OPEN) {
        alarm(round.zxid(), nowNanos, "no majority has the same state");
      }
    }
  }

  private void endAlarm(DigestRound round) {
    StateDigest state = Invariant.present(round.agreed(), "no majority");
    if (alarmZxid != Zxid.NONE
        && round.startedNanos() - alarmNanos > 0
        && round.differing(state).isEmpty()) {
      alarmZxid = Zxid.NONE;
      port.alarmChanged(
          "the states agree again at " + Zxid.format(state.zxid()) + ", writes continue");
    }
  }

  private void alarm(long zxid, long nowNanos, String why) {
    alarmNanos = nowNanos;
    if (alarmZxid == Zxid.NONE) {
      alarmZxid = zxid;
      port.alarmChanged(
          "ALARM: the states of the servers differ at "
              + Zxid.format(zxid)
              + " and "
              + why
              + "; writes stop, reads continue");
    }
  }

  private void answered(DigestRound round, int server, DigestRound.Answer answer, long nowNanos) {
    round.put(server, answer);
    if (round.verdict() == Verdict.SPLIT) {
      alarm(round.zxid(), nowNanos, "no majority has the same state (digests " + round + ")");
      return;
    }
    StateDigest state = round.agreed();
    if (state == null || isDisputedBefore(round)) {
      return;
    }
    if (state.zxid() >= agreed.zxid()) {
      agreed = state;
    }
    if (round.rebuiltInVain(state)) {
      alarm(
          round.zxid(),
          nowNanos,
          "servers " + round.differing(state) + " still differ after a rebuild");
    } else if (!round.differing(state).isEmpty() && round.tellOnce()) {
      port.notice(
          "servers "
              + round.differing(state)
              + " have a different state than the majority. The digests are "
              + round,
          true);
      ask(round); // tells them now what the majority has
    }
    judgeSelf(state);
  }

  /**
   * Whether an earlier round is undecided and its answers differ. Until it is decided, an agreement
   * at a later zxid does not count: the difference may have been deleted in between, and a server
   * could trust a wrong snapshot from before.
   */
  private boolean isDisputedBefore(DigestRound round) {
    for (DigestRound earlier : open) {
      if (earlier.number() < round.number() && earlier.verdict() == Verdict.DISPUTED) {
        return true;
      }
    }
    return false;
  }

  // --- the others answer -------------------------------------------------------------------------

  /**
   * A question of the leader that is followed, or an answer to the leader that this server is, of
   * the present epoch.
   */
  public void received(int from, Message message, long nowNanos) {
    if (over) {
      return;
    }
    if (message instanceof Message.DigestQuestion question) {
      asked(from, question);
    } else if (message instanceof Message.DigestAnswer answer && leading) {
      knownVersions.put(from, answer.supportedVersion());
      for (DigestRound round : open) {
        if (round.number() == answer.round() && round.zxid() == answer.state().zxid()) {
          boolean counts =
              round.isAmong(port.membership())
                  && port.membership().counts(from, answer.incarnation());
          DigestRound.Answer given =
              new DigestRound.Answer(answer.state(), counts, answer.rebuilt());
          answered(round, from, given, nowNanos);
          return;
        }
      }
    }
  }

  private void asked(int leader, Message.DigestQuestion question) {
    if (question.agreed().version() > supportedVersion) {
      over = true;
      port.unsupported(question.agreed().version());
      return;
    }
    if (question.alarmZxid() != alarmZxid) {
      alarmZxid = question.alarmZxid();
      port.alarmChanged(
          alarmZxid == Zxid.NONE
              ? "The leader reports that the states agree again. Writes continue"
              : "ALARM: the leader says that the states of the servers differ at "
                  + Zxid.format(alarmZxid)
                  + "; writes stop, reads continue");
    }
    Waiting asked = new Waiting(leader, question);
    if (!waiting.isEmpty() || !answer(asked)) {
      if (waiting.size() < WAITING_MAX) {
        waiting.add(asked);
      }
    }
  }

  /** More was applied: answers what waited for it. */
  public void advanced() {
    while (!over && !waiting.isEmpty() && answer(waiting.get(0))) {
      waiting.remove(0);
    }
  }

  /** Judges and answers, if all that this needs is applied; whether that is so. */
  private boolean answer(Waiting asked) {
    Message.DigestQuestion question = asked.question();
    StateDigest present = port.present();
    if (present == null || present.zxid() < Math.max(question.zxid(), question.agreed().zxid())) {
      return false;
    }
    if (question.agreed().zxid() != Zxid.NONE) {
      judgeSelf(question.agreed());
    }
    StateDigest state = stateAfter(question.zxid());
    if (state != null && !over) {
      port.send(
          asked.leader(),
          new Message.DigestAnswer(
              question.epoch(),
              question.round(),
              port.incarnation(),
              state,
              supportedVersion,
              stillDiffers));
    }
    return true;
  }
}
