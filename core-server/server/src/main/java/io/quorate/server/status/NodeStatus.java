package io.quorate.server.status;

import io.quorate.data.internal.Addresses;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.NodeClock;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.PeerStatus;
import io.quorate.server.replication.ReplicaStatus;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The immutable status of a node after one of its turns, for other threads. Nanoseconds are of the
 * node's monotonic clock.
 *
 * @param replica role, leader, epoch, durable and committed zxid
 * @param serving whether clients are served: the replica is in touch with a leader and heard of it
 *     lately, and no state is being loaded
 * @param digest rolling digest of the state at {@code appliedZxid}
 * @param sessions open sessions of the whole ensemble
 * @param connections of clients to this server
 * @param more what changes less often, or matters only to operators
 */
public record NodeStatus(
    ReplicaStatus replica,
    boolean serving,
    long appliedZxid,
    long digest,
    int sessions,
    int connections,
    int watches,
    long znodes,
    Detail more) {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  /**
   * @param atNanos when the turn ended: old if the event loop hangs
   * @param startedNanos when the node was made
   * @param caughtUpNanos when everything that the leader committed was applied here last
   * @param leaderZxid what the leader has committed, as far as heard; 0 without a leader
   * @param logTimeMillis in the newest applied entry; 0 while loading
   * @param snapshotTimeMillis in the last entry of the newest snapshot; 0 without one
   * @param stateVersion of the state machine in force; 0 while loading
   * @param stateVersionMax the newest one that this server knows
   * @param reason why clients are not served; empty if they are
   * @param sendsClientsAway whether the reason has lasted so long that clients must leave
   * @param alarmZxid where the states of the servers were first seen to differ with no majority to
   *     say who is right, so that writes stopped; 0 if all is well
   * @param alarm what an operator must act upon; empty if nothing
   * @param shortage why this server refuses writes that grow the state, or that its disk is low;
   *     empty if neither
   * @param fileProblems what is wrong with the files of users, keys and certificates; empty if
   *     nothing
   * @param stateBytes estimate of what the state takes in memory; 0 while loading
   * @param usableBytes free on the disk when it was measured last; -1 if it was not
   */
  public record Detail(
      long atNanos,
      long startedNanos,
      long caughtUpNanos,
      long leaderZxid,
      long logTimeMillis,
      long snapshotTimeMillis,
      int stateVersion,
      int stateVersionMax,
      String reason,
      boolean sendsClientsAway,
      long alarmZxid,
      String alarm,
      String shortage,
      String fileProblems,
      ServerStatus.Host host,
      long stateBytes,
      long usableBytes,
      List<PeerStatus> peers,
      List<EnsembleMember> members,
      long membersZxid,
      long clusterId) {

    /** Returns all that an operator must act upon, in one line; empty if nothing. */
    public String findings() {
      return Stream.of(alarm, shortage, fileProblems)
          .filter(finding -> !finding.isEmpty())
          .collect(Collectors.joining("; "));
    }
  }

  /** Whether this node is the established leader. */
  public boolean leads() {
    return serving && replica.role() == ReplicaStatus.Role.LEADER;
  }

  /**
   * Commands that the leader has committed and this node has not applied; those of earlier epochs
   * are not counted, so it is a lower bound then. -1 without a leader.
   */
  public long lagCommands() {
    long leader = more.leaderZxid();
    if (leader == Zxid.NONE) {
      return -1;
    }
    if (leader <= appliedZxid) {
      return 0;
    }
    return commandsBetween(appliedZxid, leader);
  }

  /** Counts the commands after one zxid up to another. Those of earlier epochs are not known. */
  public static long commandsBetween(long after, long upTo) {
    boolean sameEpoch = Zxid.epoch(after) == Zxid.epoch(upTo);
    return Math.max(0, Zxid.counter(upTo) + (sameEpoch ? -Zxid.counter(after) : 1));
  }

  /** For how long, at that moment, this node has not been up to date; 0 if it is. */
  public long lagNanos(long nowNanos) {
    return serving && lagCommands() == 0 ? 0 : Math.max(0, nowNanos - more.caughtUpNanos());
  }

  /** Returns the answer to the status query of a client. */
  public ServerMessage.Status toMessage(long xid, NodeClock clock) {
    return new ServerMessage.Status(xid, toServerStatus(clock));
  }

  /**
   * Returns this status as clients and operators see it now.
   *
   * @param clock of the node
   */
  public ServerStatus toServerStatus(NodeClock clock) {
    long nowNanos = clock.monotonicNanos();
    long snapshotTime = more.snapshotTimeMillis();
    return new ServerStatus(
        replica.nodeId(),
        replica.role().name().toLowerCase(Locale.ROOT),
        replica.leaderId(),
        replica.epoch(),
        serving,
        replica.durableZxid(),
        appliedZxid,
        digest,
        replica.snapshotZxid(),
        sessions,
        connections,
        watches,
        znodes,
        replica.committedZxid(),
        more.leaderZxid(),
        lagCommands(),
        lagNanos(nowNanos) / NANOS_PER_MILLI,
        more.logTimeMillis(),
        (nowNanos - more.startedNanos()) / NANOS_PER_MILLI,
        snapshotTime == 0 ? -1 : Math.max(0, clock.wallMillis() - snapshotTime),
        more.stateVersion(),
        more.stateVersionMax(),
        more.reason(),
        more.findings(),
        more.peers().stream().map(NodeStatus::toPeer).toList(),
        more.members().stream().map(NodeStatus::addressOf).toList(),
        more.clusterId(),
        more.startedNanos(),
        more.membersZxid(),
        more.host());
  }

  /**
   * Returns the vitals that the probes need.
   *
   * @param logBusyNanos duration of the log thread's present operation so far; 0 if it is idle
   */
  public Vitals toVitals(NodeClock clock, long logBusyNanos) {
    long ageMillis = (clock.monotonicNanos() - more.atNanos()) / NANOS_PER_MILLI;
    boolean writesHeld = !more.alarm().isEmpty();
    return new Vitals(ageMillis, logBusyNanos / NANOS_PER_MILLI, writesHeld, null, 0, List.of());
  }

  private static String addressOf(EnsembleMember member) {
    return member.id() + "@" + Addresses.format(member.host(), member.peerPort());
  }

  private static ServerStatus.Peer toPeer(PeerStatus peer) {
    return new ServerStatus.Peer(
        peer.id(),
        peer.voter() ? "voter" : "observer",
        peer.linkUp(),
        peer.sync().name().toLowerCase(Locale.ROOT),
        peer.counts(),
        peer.matchZxid(),
        peer.ackAgeNanos() < 0 ? -1 : peer.ackAgeNanos() / NANOS_PER_MILLI);
  }
}
