package io.quorate.server.replication;

import java.util.List;

/**
 * Says which entries a server must apply before it relies on a quorum round.
 *
 * @param zxid covers each entry that any server had committed when the request arrived
 * @param ending the renewed sessions whose end is in the leader's log. They must get no answer to a
 *     ping. The others must not wait for these ends, which need the disks
 * @param endZxid covers the ends of these sessions
 */
public record Confirmation(long zxid, List<Long> ending, long endZxid) {
  public Confirmation {
    ending = List.copyOf(ending);
  }

  /** Returns the entry that a request of this session waits for. */
  public long zxidFor(long sessionId) {
    return ending.contains(sessionId) ? Math.max(zxid, endZxid) : zxid;
  }

  Confirmation atLeast(long otherZxid) {
    return otherZxid > zxid ? new Confirmation(otherZxid, ending, endZxid) : this;
  }
}
