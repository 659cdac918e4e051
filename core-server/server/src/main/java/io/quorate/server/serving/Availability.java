package io.quorate.server.serving;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.ReplicaStatus;

/**
 * The conditions that decide whether the requests of clients reach the log. {@link ServerState}
 * holds the current value and reports each change.
 *
 * @param joined the role of this server, and how it began
 * @param loading whether the state is being loaded from a snapshot
 * @param replaying whether the replay that began with this role has not ended yet
 * @param full whether the disks were too full for the log in the last turn
 * @param trusted false while a rebuilt state has not been compared with the other servers
 * @param alarmZxid at which the states of the servers differ; {@link Zxid#NONE} if they agree
 */
public record Availability(
    Joined joined,
    boolean loading,
    boolean replaying,
    boolean full,
    boolean trusted,
    long alarmZxid) {

  /**
   * One period in one role.
   *
   * @param number counts the changes of the role, so that two equal roles in a row differ
   * @param zxid what the leader had committed when this period began
   */
  public record Joined(ReplicaStatus role, long number, long zxid) {}

  /** Counts the changes of the role. Each of them makes earlier proposals void. */
  public long roleChanges() {
    return joined.number();
  }

  /**
   * Whether unanswered requests must be proposed again after the change to this value. Either their
   * proposals may be lost, or an obstacle that held them back is gone.
   */
  public boolean needsProposalsAgain(Availability before) {
    return roleChanges() != before.roleChanges()
        || alarmZxid != before.alarmZxid
        || endsReplay(before)
        || (before.loading && !loading)
        || (before.full && !full)
        || (!before.trusted && trusted);
  }

  /** Whether the change to this value completes the replay of the log. */
  public boolean endsReplay(Availability before) {
    return before.replaying && !replaying && roleChanges() == before.roleChanges();
  }

  Availability withRole(Joined next, boolean replays) {
    return new Availability(next, loading, replays, full, trusted, alarmZxid);
  }

  Availability withLoading(boolean loads) {
    return new Availability(joined, loads, replaying, full, trusted, alarmZxid);
  }

  Availability withFull(boolean logsNothing) {
    return new Availability(joined, loading, replaying, logsNothing, trusted, alarmZxid);
  }

  Availability withTrusted(boolean agrees) {
    return new Availability(joined, loading, replaying, full, agrees, alarmZxid);
  }

  Availability withAlarm(long zxid) {
    return new Availability(joined, loading, replaying, full, trusted, zxid);
  }
}
