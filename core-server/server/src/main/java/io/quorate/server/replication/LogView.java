package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of its log, without doing any I/O. The package comment defines the
 * positions.
 *
 * <pre>
 *   base &lt;= snapshot &lt;= delivered &lt;= committed &lt;= last
 *           snapshot &lt;= durable &lt;= last
 * </pre>
 *
 * <p>All are zxids of entries of one history (or of what it begins after), so that plain comparison
 * orders them. With damaged entries in the log, durable ends before the first of them.
 */
final class LogView {
  private final TailCache cache;

  /** Last entries of epochs that end at or below the base. */
  private final List<EpochBoundary> purgedBoundaries = new ArrayList<>();

  /**
   * Memberships that the log names, committed or not, oldest first; the first is in force at the
   * snapshot if there is one.
   */
  private final List<Membership> memberships = new ArrayList<>();

  private final LogIdentifiers ids;
  private @Nullable SnapshotMeta snapshot;

  /** Known by zxid and hash, but not readable; all above the snapshot. */
  private final TreeMap<Long, Recovered.Hole> holes = new TreeMap<>();

  /** The last entry that storage has made durable, even if damaged entries precede it. */
  private long storedZxid;

  private long committedZxid;
  private long deliveredZxid;
  private long timeMillisMax;

  /**
   * @param recovered what storage has: at the start, or after the history was replaced
   */
  LogView(long cacheBytesMax, Recovered recovered) {
    cache = new TailCache(cacheBytesMax);
    ids = recovered.log().copy();
    snapshot = recovered.snapshot();
    long snapshotZxid = snapshotZxid();
    Invariant.check(
        ids.contains(snapshotZxid, snapshot == null ? 0 : snapshot.chainHash()),
        "the snapshot 0x%x is not on the log after 0x%x up to 0x%x",
        snapshotZxid,
        ids.baseZxid(),
        ids.lastZxid());
    for (Recovered.Hole hole : recovered.holes()) {
      if (hole.zxid() > snapshotZxid) {
        holes.put(hole.zxid(), hole);
      } else {
        // The snapshot covers this damaged entry, so drop the log up to it instead of repairing it.
        ids.purgeUpTo(hole.zxid());
      }
    }
    cache.clear(ids.lastZxid());
    storedZxid = ids.lastZxid();
    timeMillisMax =
        Math.max(recovered.lastTimeMillis(), snapshot == null ? 0 : snapshot.timeMillis());
    committedZxid = snapshotZxid;
    deliveredZxid = snapshotZxid;
    if (snapshot != null) {
      for (EpochBoundary boundary : snapshot.boundaries()) {
        if (boundary.lastZxid() <= ids.baseZxid()) {
          purgedBoundaries.add(boundary);
        }
      }
      if (!snapshot.isImported()) {
        memberships.add(snapshot.membership());
      }
    }
    for (LogEntry record : recovered.records()) {
      if (record.zxid() > snapshotZxid) {
        note(record);
      }
    }
  }

  LogIdentifiers ids() {
    return ids;
  }

  TailCache cache() {
    return cache;
  }

  @Nullable SnapshotMeta snapshot() {
    return snapshot;
  }

  long snapshotZxid() {
    return snapshot == null ? Zxid.NONE : snapshot.zxid();
  }

  long lastZxid() {
    return ids.lastZxid();
  }

  long lastHash() {
    return ids.lastHash();
  }

  /** Up to here every entry is durable and can be read, so it may be acknowledged. */
  long durableZxid() {
    return holes.isEmpty() ? storedZxid : before(holes.firstKey()).lastZxid();
  }

  /** Up to here every entry is in memory or can be read, so it may be committed and delivered. */
  long intactZxid() {
    return holes.isEmpty() ? lastZxid() : durableZxid();
  }

  /** Frees the memory of entries that storage has. */
  void trimCache() {
    cache.trim(storedZxid);
  }

  /** Whether every entry can be read. */
  boolean isWhole() {
    return holes.isEmpty();
  }

  /** Damaged entries above the snapshot, by zxid. */
  SortedMap<Long, Recovered.Hole> holes() {
    return Collections.unmodifiableSortedMap(holes);
  }

  /** A damaged entry was repaired. */
  void repaired(LogEntry entry) {
    if (ids.contains(entry.zxid(), entry.chainHash())) {
      holes.remove(entry.zxid());
      note(entry);
    }
  }

  /** The position that precedes an entry of this log. */
  EpochBoundary before(long zxid) {
    return ids.floor(zxid - 1);
  }

  long committedZxid() {
    return committedZxid;
  }

  long deliveredZxid() {
    return deliveredZxid;
  }

  boolean isEmpty() {
    return ids.lastZxid() == Zxid.NONE;
  }

  /** Whether no ensemble has written to it: it is empty, or holds just an imported state. */
  boolean isUnfounded() {
    return isEmpty()
        || (snapshot != null && snapshot.isImported() && snapshot.zxid() == ids.lastZxid());
  }

  /** Nothing at or below this can be cut: purged, in a snapshot, or committed. */
  long floorZxid() {
    return Math.max(ids.baseZxid(), Math.max(snapshotZxid(), committedZxid));
  }

  /** The membership of the founding if this log still begins with its record. */
  @Nullable Membership founding() {
    boolean begins = !memberships.isEmpty() && Zxid.counter(memberships.get(0).zxid()) == 0;
    return begins ? memberships.get(0) : null;
  }

  /** The newest membership that the log names, committed or not. */
  @Nullable Membership newestMembership() {
    return memberships.isEmpty() ? null : memberships.get(memberships.size() - 1);
  }

  /**
   * The membership before the newest one. It is committed, because a leader appends a membership
   * only after the previous one is committed.
   */
  @Nullable Membership previousMembership() {
    return memberships.size() < 2 ? null : memberships.get(memberships.size() - 2);
  }

  /** Adds entries that follow the last one; the caller hands them to storage. */
  void append(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      Invariant.check(
          entry.follows(ids.lastHash()),
          "entry 0x%x does not follow 0x%x by its hash",
          entry.zxid(),
          ids.lastZxid());
      LogEntry last = cache.last();
      Invariant.check(
          last == null || entry.timeMillis() >= last.timeMillis(),
          "time of entry 0x%x is before that of its predecessor",
          entry.zxid());
      note(entry);
      ids.append(entry.zxid(), entry.chainHash());
      cache.add(entry);
    }
  }

  private void note(LogEntry entry) {
    timeMillisMax = Math.max(timeMillisMax, entry.timeMillis());
    Membership membership = entry.membership();
    if (membership != null) {
      memberships.add(membership);
      memberships.sort(Comparator.comparingLong(Membership::zxid)); // a repaired one may be older
    }
  }

  /** Forgets every entry above {@code zxid}. */
  void truncateAfter(long zxid) {
    Invariant.check(zxid >= floorZxid(), "cut after 0x%x below the floor 0x%x", zxid, floorZxid());
    ids.truncateAfter(zxid);
    cache.truncateAfter(zxid);
    storedZxid = Math.min(storedZxid, zxid);
    holes.tailMap(zxid, false).clear();
    memberships.removeIf(membership -> membership.zxid() > zxid);
  }

  void markDurable(long zxid) {
    Invariant.check(
        zxid <= ids.lastZxid(), "durable up to 0x%x, log up to 0x%x", zxid, ids.lastZxid());
    storedZxid = Math.max(storedZxid, zxid);
  }

  /** Everything up to {@code zxid} is committed; whether that is news. */
  boolean commit(long zxid) {
    if (zxid <= committedZxid) {
      return false;
    }
    Invariant.check(
        zxid <= ids.lastZxid(), "committed up to 0x%x, log up to 0x%x", zxid, ids.lastZxid());
    committedZxid = zxid;
    return true;
  }

  /** The next entries were delivered. */
  void delivered(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      Invariant.check(
          entry.zxid() > deliveredZxid && ids.contains(entry.zxid(), entry.chainHash()),
          "delivered 0x%x, which is not on the log after 0x%x",
          entry.zxid(),
          deliveredZxid);
      deliveredZxid = entry.zxid();
    }
  }

  /** The membership in force after that entry; null if the log does not say. */
  @Nullable Membership membershipAt(long zxid) {
    Membership inForce = null;
    for (Membership membership : memberships) {
      inForce = membership.zxid() <= zxid ? membership : inForce;
    }
    return inForce;
  }

  /** A newer snapshot exists. */
  void snapshotTaken(SnapshotMeta meta) {
    Invariant.check(
        meta.zxid() <= Math.min(deliveredZxid, storedZxid),
        "a snapshot at 0x%x, delivered up to 0x%x, durable up to 0x%x",
        meta.zxid(),
        deliveredZxid,
        storedZxid);
    if (meta.zxid() > snapshotZxid()) {
      snapshot = meta;
    }
  }

  /** Storage no longer has entries up to {@code zxid}. */
  void purgedUpTo(long zxid) {
    if (zxid <= ids.baseZxid() || zxid > snapshotZxid() || ids.indexOf(zxid) < 0) {
      return;
    }
    List<EpochBoundary> upTo = boundaries(zxid);
    purgedBoundaries.clear();
    purgedBoundaries.addAll(upTo);
    ids.purgeUpTo(zxid);
    while (memberships.size() > 1 && memberships.get(1).zxid() <= zxid) {
      memberships.remove(0);
    }
  }

  /** Retained entries behind {@code afterZxid}, up to and including {@code zxid}. */
  int entriesAfter(long afterZxid, long zxid) {
    return Math.max(0, ids.countUpTo(zxid) - ids.countUpTo(afterZxid));
  }

  /** Last entry of each epoch up to {@code zxid}, oldest first, bounded to the newest ones. */
  List<EpochBoundary> boundaries(long zxid) {
    List<EpochBoundary> candidates = new ArrayList<>(purgedBoundaries);
    candidates.addAll(ids.boundaries());
    candidates.add(ids.floor(zxid));
    TreeMap<Long, EpochBoundary> byEpoch = new TreeMap<>();
    for (EpochBoundary boundary : candidates) {
      if (boundary.lastZxid() <= zxid && boundary.lastZxid() != Zxid.NONE) {
        byEpoch.put(Zxid.epoch(boundary.lastZxid()), boundary);
      }
    }
    List<EpochBoundary> all = List.copyOf(byEpoch.values());
    return all.subList(Math.max(0, all.size() - SnapshotMeta.BOUNDARIES_MAX), all.size());
  }

  /** Describes a snapshot of the state after a delivered entry. */
  SnapshotMeta metaAt(
      long zxid, long timeMillis, long clusterId, int stateMachineVersion, long digest) {
    Invariant.check(
        zxid <= deliveredZxid && zxid >= snapshotZxid(),
        "snapshot at 0x%x, but the last one is at 0x%x and delivered is 0x%x",
        zxid,
        snapshotZxid(),
        deliveredZxid);
    EpochBoundary at = ids.floor(zxid);
    Invariant.check(at.lastZxid() == zxid, "snapshot at 0x%x, which is no entry", zxid);
    return new SnapshotMeta(
        clusterId,
        zxid,
        at.chainHash(),
        timeMillis,
        boundaries(zxid),
        Invariant.present(membershipAt(zxid), "no membership is in force"),
        stateMachineVersion,
        digest);
  }

  /** No entry of this log has a later time. */
  long timeMillisMax() {
    return timeMillisMax;
  }
}
