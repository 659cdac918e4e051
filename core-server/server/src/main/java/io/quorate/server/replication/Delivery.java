package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Delivers the committed entries in order, once, in slices.
 *
 * <p>A committed entry is on the disks of a majority, so its delivery does not wait for the own
 * disk. The lead is limited, because storage keeps these entries in memory. See ADR 0047.
 */
final class Delivery {
  private final NodeState node;
  private boolean reading;
  private boolean paused;

  /** The delivered entries that are not durable here, and the sum of their bytes. */
  private final Deque<LogEntry> ahead = new ArrayDeque<>();

  private long aheadBytes;

  /** A commit whose delivery is timed, and when this server knew of it. */
  private long awaitedZxid;

  private long awaitedSinceNanos;
  private boolean late;

  Delivery(NodeState node) {
    this.node = node;
  }

  /** Stops or resumes the deliveries. A read that is under way is still delivered. */
  void pause(boolean pause) {
    paused = pause;
  }

  /** Delivers one slice. The next step continues. */
  void pump() {
    LogView log = node.log;
    while (!ahead.isEmpty() && ahead.element().zxid() <= log.durableZxid()) {
      aheadBytes -= ahead.remove().bodyLength();
    }
    if (paused || reading || isTooFarAhead() || log.deliveredZxid() >= log.committedZxid()) {
      return;
    }
    List<LogEntry> slice =
        log.cache()
            .after(
                log.deliveredZxid(),
                log.committedZxid(),
                node.config.limits().deliverEntriesMax(),
                node.config.limits().appendBytesMax());
    if (!slice.isEmpty()) {
      deliver(slice);
      return;
    }
    reading = true;
    node.readLog(
        log.deliveredZxid(),
        entries -> {
          reading = false;
          if (log == node.log) { // else another history has taken its place
            onLogRead(entries);
          }
        });
  }

  private void onLogRead(List<LogEntry> entries) {
    LogView log = node.log;
    long until = log.committedZxid();
    // The read may have preceded a cut, and the commit does not wait for that cut.
    List<LogEntry> slice =
        entries.stream()
            .takeWhile(
                entry ->
                    entry.zxid() <= until && log.ids().contains(entry.zxid(), entry.chainHash()))
            .toList();
    if (slice.isEmpty()) {
      node.halt(
          "entries after %s are committed and durable up to %s, but storage has none"
              .formatted(Zxid.format(log.deliveredZxid()), Zxid.format(until)));
      return;
    }
    deliver(slice);
  }

  private void deliver(List<LogEntry> slice) {
    node.log.delivered(slice);
    node.emit(new Effect.Deliver(List.copyOf(slice)));
    for (LogEntry entry : slice) {
      if (entry.zxid() > node.log.durableZxid()) {
        ahead.add(entry);
        aheadBytes += entry.bodyLength();
      }
    }
    Membership delivered = node.log.membershipAt(node.log.deliveredZxid());
    if (delivered != null) {
      node.hardState.learn(delivered);
    }
  }

  /** Whether the deliveries wait until the own disk has more of the delivered entries. */
  boolean isTooFarAhead() {
    return aheadBytes >= node.config.limits().inFlightBytesMax();
  }

  boolean isReading() {
    return reading;
  }

  /** Times one commit after the other. A pause does not count, because every server needs it. */
  void onTick() {
    boolean overdue = node.now() - awaitedSinceNanos >= node.config.electionTimeoutMinNanos();
    if (paused || node.log.deliveredZxid() >= awaitedZxid) {
      late &= overdue;
      awaitedZxid = node.role().leaderCommitZxid();
      awaitedSinceNanos = node.now();
    } else {
      late |= overdue || node.isStorageStalled();
    }
  }

  /** Whether commits wait for an election timeout, or for storage that is stalled. */
  boolean isLate() {
    return late;
  }
}
