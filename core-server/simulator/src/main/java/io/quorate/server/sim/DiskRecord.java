package io.quorate.server.sim;

import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Member;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Recovered;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the disk of a simulated computer is known to hold, and whether that counts towards quorums:
 * the record of one who sees every write and every fault, to hold against what the server says.
 */
final class DiskRecord {
  private final int id;
  private final Marks marks;
  private final DurableLog log = new DurableLog();
  private boolean kept = true;
  private boolean rot;

  /** Whether no start has looked at the damage yet. */
  private boolean unseenRot;

  /** Whether all that was lost may come back, because there was everything before the damage. */
  private boolean wholeBeforeRot;

  /** Entries that recovery found damaged, and that peers have to give back. */
  private final TreeSet<Long> damaged = new TreeSet<>();

  private boolean switchUnderWay;
  private @Nullable DurableLog lostLog;

  /** The last one that it made durable; null if it has none, or another disk since. */
  private @Nullable HardState hardState;

  DiskRecord(int id, Marks marks) {
    this.id = id;
    this.marks = marks;
  }

  DurableLog log() {
    return log;
  }

  /** False between a wipe and the readmission. */
  boolean isKept() {
    return kept;
  }

  /**
   * Whether it counts and does not say yet that the other, as it is now, does, too. As long as only
   * a leader that is gone knew it, the two are no quorum, however committed the readmission is
   * (R14).
   */
  boolean disregards(DiskRecord other) {
    Membership membership = hardState == null ? null : hardState.membership();
    return kept && membership != null && other.hardState != null && !other.isNamedIn(membership);
  }

  /**
   * Whether that membership names the incarnation that the disk is in, or one that this continues.
   */
  boolean isNamedIn(Membership named) {
    return hardState != null && names(named, id, hardState);
  }

  /** Written anew, so that a mistake in the product is not made here too. */
  static boolean names(Membership membership, int id, HardState hardState) {
    Member member = membership.member(id);
    return member != null
        && member.voter()
        && hardState.incarnations().contains(member.incarnation());
  }

  /** Whether it has damage that was not found, or not repaired yet. */
  boolean hasRot() {
    return rot;
  }

  boolean hasUnseenRot() {
    return unseenRot;
  }

  /** Entries that recovery found damaged, and that are not repaired yet. */
  int damagedEntries() {
    return damaged.size();
  }

  /** Whether the server died while it exchanged its history: this is the old or the new one. */
  boolean isSwitching() {
    return switchUnderWay;
  }

  @Nullable HardState hardState() {
    return hardState;
  }

  /** What was lost last; null once the disk counts again. */
  @Nullable DurableLog lostLog() {
    return lostLog;
  }

  /** A committed entry says that the disk counts; with damage, once that is repaired. */
  void readmitted() {
    if (!rot) {
      wholeBeforeRot = false;
      kept = true;
      lostLog = null;
    } else if (!wholeBeforeRot) {
      loseLog();
      wholeBeforeRot = true;
    }
  }

  private void loseLog() {
    DurableLog lost = new DurableLog();
    lost.recovered(log.identifiers());
    lostLog = lost;
    kept = false;
  }

  /** An empty disk, or an old image, is in its place. */
  void wiped() {
    if (kept) {
      loseLog();
    }
    unseenRot = false;
    switchUnderWay = false;
    forget();
  }

  private void forget() {
    rot = false;
    wholeBeforeRot = false;
    damaged.clear();
    hardState = null;
    log.wiped();
  }

  /** Something of it was changed or lost while no process ran. */
  void damaged() {
    rot = true;
    unseenRot = true;
    if (kept) {
      loseLog();
      wholeBeforeRot = true;
    }
  }

  /**
   * Holds what recovery found against the damage that there is.
   *
   * @return whether the server says that it lost its hard state or its log, and counts as wiped
   * @throws Violation if less is there than before, and nobody says so
   */
  boolean findsItselfWiped(Recovered found) {
    unseenRot = false;
    if (!rot) {
      return false;
    }
    if (found.hardState() == null || continuesNothing(found.hardState())) {
      forget();
      marks.hit(Mark.ROT_FOUND);
      return true;
    }
    if (found.log().baseZxid() <= log.lastZxid()
        && !found.log().contains(log.lastZxid(), log.lastHash())) {
      throw new Violation(
          "S7 DamageIsDetected",
          id,
          String.format(
              "had 0x%x durable, found 0x%x after damage, and says nothing",
              log.lastZxid(), found.log().lastZxid()));
    }
    damaged.clear();
    for (Recovered.Hole hole : found.holes()) {
      if (found.snapshot() == null || hole.zxid() > found.snapshot().zxid()) {
        damaged.add(hole.zxid());
      }
    }
    if (damaged.isEmpty()) {
      whole();
    } else {
      marks.hit(Mark.ROT_FOUND);
    }
    return false;
  }

  private static boolean continuesNothing(HardState found) {
    return found.clusterId() != 0 && found.incarnation() == 0;
  }

  void recovered(Recovered found) {
    switchUnderWay = false;
    log.recovered(found.log());
  }

  void promised(HardState made) {
    hardState = made;
  }

  private void whole() {
    rot = false;
    if (wholeBeforeRot) {
      readmitted();
    }
  }

  private void undamaged(boolean news) {
    if (news && damaged.isEmpty()) {
      whole();
    }
  }

  /** Entries came back from a peer. */
  void repaired(List<LogEntry> entries) {
    boolean news = false;
    for (LogEntry entry : entries) {
      news |= damaged.remove(entry.zxid());
    }
    undamaged(news);
  }

  /** From here on a death may leave either: less is what can be relied on. */
  void truncating(long afterZxid) {
    log.truncated(afterZxid);
  }

  /** Not before does the damage go with the entries: a death in between leaves it. */
  void truncated(long afterZxid) {
    undamaged(damaged.removeIf(zxid -> zxid > afterZxid));
  }

  void switching() {
    switchUnderWay = true;
  }

  void switched(Recovered installed) {
    switchUnderWay = false;
    log.replaced(installed.log());
    undamaged(damaged.removeIf(zxid -> true));
  }
}
