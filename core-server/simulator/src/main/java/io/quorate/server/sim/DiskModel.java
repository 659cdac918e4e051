package io.quorate.server.sim;

import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Recovered;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what a simulated disk holds and whether it counts towards quorums. The simulator sees
 * every write and every fault, so it can check the server's claims against this record.
 */
final class DiskModel {
  private final int id;
  private final Coverage coverage;
  private final DurableLog log = new DurableLog();
  private boolean kept = true;
  private boolean rot;

  /** Whether the disk has damage that no recovery has seen yet. */
  private boolean unseenRot;

  /** Whether the disk was complete before the damage, so that all lost data can be restored. */
  private boolean wholeBeforeRot;

  /** Entries that recovery found damaged and that must be fetched from peers. */
  private final TreeSet<Long> damaged = new TreeSet<>();

  private boolean switchUnderWay;
  private @Nullable DurableLog lostLog;

  /** The last durable hard state. Null if there is none or the disk has been replaced. */
  private @Nullable HardState hardState;

  DiskModel(int id, Coverage coverage) {
    this.id = id;
    this.coverage = coverage;
  }

  DurableLog log() {
    return log;
  }

  /** False between a wipe and the readmission. */
  boolean isKept() {
    return kept;
  }

  /**
   * Whether this disk counts but does not yet record that the other disk counts too. If only a
   * former leader knew of the readmission, the two do not form a quorum, even if the readmission is
   * committed (R14).
   */
  boolean disregards(DiskModel other) {
    Membership membership = hardState == null ? null : hardState.membership();
    return kept && membership != null && other.hardState != null && !other.isNamedIn(membership);
  }

  /** Whether the membership names the disk's current incarnation or one of its predecessors. */
  boolean isNamedIn(Membership named) {
    return hardState != null && names(named, id, hardState);
  }

  /** Reimplements the check, so that it cannot share a bug with the server. */
  static boolean names(Membership membership, int id, HardState hardState) {
    EnsembleMember member = membership.member(id);
    return member != null
        && member.voter()
        && hardState.incarnations().contains(member.incarnation());
  }

  /** Whether the disk has damage that is undetected or not yet repaired. */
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

  /**
   * Whether the server died while replacing its history, so that the disk holds the old or the new
   * one.
   */
  boolean isSwitching() {
    return switchUnderWay;
  }

  @Nullable HardState hardState() {
    return hardState;
  }

  /** The log that was lost most recently. Null once the disk counts again. */
  @Nullable DurableLog lostLog() {
    return lostLog;
  }

  /** A committed entry has readmitted the disk. A damaged disk counts only after its repair. */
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

  /** The disk was replaced by an empty one or by an old image. */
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

  /** Data on the disk was changed or lost while no process was running. */
  void damaged() {
    rot = true;
    unseenRot = true;
    if (kept) {
      loseLog();
      wholeBeforeRot = true;
    }
  }

  /**
   * Compares the result of recovery with the injected damage.
   *
   * @return whether the server reports that it lost its hard state or its log, and counts as wiped
   * @throws Violation if data is missing and the server does not report it
   */
  boolean findsItselfWiped(Recovered found) {
    unseenRot = false;
    if (!rot) {
      return false;
    }
    if (found.hardState() == null || continuesNothing(found.hardState())) {
      forget();
      coverage.hit(CoveragePoint.ROT_FOUND);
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
      coverage.hit(CoveragePoint.ROT_FOUND);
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

  /**
   * A truncation begins. A crash may leave the old or the new log, so only the shorter one is
   * reliable.
   */
  void truncating(long afterZxid) {
    log.truncated(afterZxid);
  }

  /**
   * Forgets the damage of the removed entries only now, because a crash during the truncation keeps
   * it.
   */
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
