package io.quorate.server.status;

import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * How far a server is behind: the worse of its own view and the view of its leader.
 *
 * @param writes committed writes that the server lacks; -1 if that is unknown
 */
public record Lag(long writes, long millis) {
  /** The longest time for which a healthy server is not up to date. */
  static final long MILLIS_MAX = 2_000;

  /**
   * @param own null if the server has not answered
   * @param leader the status of its leader; any other status adds nothing
   */
  public static Lag of(
      int serverId, @Nullable ServerStatus own, @Nullable Vitals vitals, ServerStatus leader) {
    long writes = own == null ? -1 : own.lagCommands();
    long millis =
        Math.max(own == null ? 0 : own.lagMillis(), vitals == null ? 0 : vitals.diskWaitMillis());
    for (ServerStatus.Peer link : leader.peers()) {
      if (link.serverId() == serverId) {
        if (link.matchZxid() != Zxid.NONE && link.matchZxid() < leader.committedZxid()) {
          writes =
              Math.max(
                  writes, NodeStatus.commandsBetween(link.matchZxid(), leader.committedZxid()));
        }
        millis = Math.max(millis, writes > 0 ? link.ackAgeMillis() : 0);
      }
    }
    return new Lag(writes, millis);
  }

  public boolean exceedsLimit() {
    return millis > MILLIS_MAX;
  }
}
