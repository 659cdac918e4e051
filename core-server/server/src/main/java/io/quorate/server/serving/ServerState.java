package io.quorate.server.serving;

import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.NodeClock;
import io.quorate.server.replication.DiskSpace;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.ReplicaStatus.Role;
import io.quorate.server.serving.Availability.Joined;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.status.Shortage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What this server can do for its clients at the moment.
 *
 * <p>The node reports events here. Each event that changes the {@link Availability} reaches the
 * listeners at once, so the node does not have to know who reacts to it. Only {@link #status} may
 * be called on other threads.
 */
public final class ServerState {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final Replica replica;
  private final NodeClock clock;
  private final long suspendAfterNanos;
  private final long startedNanos;
  private final int stateVersionMax;
  private final AppliedState applied;
  private final List<BiConsumer<Availability, Availability>> listeners = new ArrayList<>();

  private Availability availability;
  private long leaderHeardNanos;
  private long caughtUpNanos;
  private String alarm = "";
  private String fileProblems = "";
  private ServerStatus.Host host = ServerStatus.Host.NONE;
  private boolean sendsClientsAway;
  private boolean leaving;
  private boolean stopped;
  private volatile @Nullable NodeStatus status;

  /**
   * @param state the empty one
   * @param suspendAfterNanos silence of the leader after which clients are sent to other servers
   */
  public ServerState(Replica replica, StateMachine state, NodeClock clock, long suspendAfterNanos) {
    this.replica = replica;
    stateVersionMax = state.supportedVersion();
    applied = new AppliedState(state);
    this.clock = clock;
    this.suspendAfterNanos = suspendAfterNanos;
    availability =
        new Availability(new Joined(replica.status(), 0, 0), false, false, false, true, Zxid.NONE);
    startedNanos = clock.monotonicNanos();
    caughtUpNanos = startedNanos;
    leaderHeardNanos = startedNanos;
  }

  // --- availability ------------------------------------------------------------------------------

  public Availability availability() {
    return availability;
  }

  /** Calls the listener with the old and the new value after each change. */
  public void onChange(BiConsumer<Availability, Availability> listener) {
    listeners.add(listener);
  }

  private void change(Availability next) {
    Availability before = availability;
    if (!next.equals(before)) {
      availability = next;
      listeners.forEach(listener -> listener.accept(before, next));
    }
  }

  // --- leader ------------------------------------------------------------------------------------

  /** Whether clients are served: this server has a leader, or leads, and its state is current. */
  public boolean serves() {
    return role().serving() && !replays() && availability.trusted() && !stopped;
  }

  /**
   * Whether this server hears its leader and keeps up with it. Otherwise, its clients are sent to
   * other servers. The replica may look for another leader only later.
   */
  public boolean keepsUp() {
    return hearsLeader() && !replica.isBehind();
  }

  private boolean hearsLeader() {
    return leaderSilentNanos() < suspendAfterNanos;
  }

  /** For how long the leader has been silent; 0 unless this server follows one. */
  public long leaderSilentNanos() {
    boolean follows = role().role() == Role.FOLLOWER || role().role() == Role.OBSERVER;
    return follows ? clock.monotonicNanos() - leaderHeardNanos : 0;
  }

  /**
   * Whether this server has a leader, but its state is older than what was committed when it joined
   * that leader. After a start without a recent snapshot, this lasts for seconds.
   */
  public boolean replays() {
    return isBehind(availability.joined());
  }

  private boolean isBehind(Joined joined) {
    return joined.role().serving() && (applied.isLoading() || applied.zxid() < joined.zxid());
  }

  public ReplicaStatus role() {
    return availability.joined().role();
  }

  public void roleChanged(ReplicaStatus changed) {
    long committedZxid = Math.max(changed.committedZxid(), replica.leaderCommitZxid());
    Joined joined = new Joined(changed, availability.roleChanges() + 1, committedZxid);
    leaderHeard();
    change(availability.withRole(joined, isBehind(joined)));
  }

  /** A message of the leader arrived. */
  public void leaderHeard() {
    leaderHeardNanos = clock.monotonicNanos();
  }

  /**
   * A slice of the log was applied, which may have ended the replay or caught up with the leader.
   */
  public void noteApplied() {
    if (availability.replaying() && !replays()) {
      change(availability.withRole(availability.joined(), false));
    }
    if (role().serving() && !applied.isLoading() && applied.zxid() >= replica.leaderCommitZxid()) {
      caughtUpNanos = clock.monotonicNanos();
    }
  }

  /** The newest membership that is known to be committed. */
  public Membership membership() {
    return replica.membership();
  }

  public long clusterId() {
    return replica.clusterId();
  }

  /** Disk space for writes in the ensemble, as far as known here. */
  public DiskSpace room() {
    return replica.room();
  }

  /** Whether the disks are so full that not even refusals and ends of sessions are logged. */
  public boolean logsNothing() {
    return room().level() == DiskSpace.Level.SCARCE;
  }

  /** Takes over the disk space that the replica reports. Called once a turn. */
  public void noteRoom() {
    if (availability.full() != logsNothing()) {
      change(availability.withFull(logsNothing()));
    }
  }

  // --- replicated state --------------------------------------------------------------------------

  public AppliedState applied() {
    return applied;
  }

  /** The state is replaced by that of a snapshot; {@link #loaded} follows. */
  public void loading(long snapshotZxid) {
    applied.loading(snapshotZxid);
    change(availability.withLoading(true));
  }

  public void loaded(StateMachine state) {
    applied.loaded(state);
    change(availability.withLoading(false));
  }

  /** Whether clients that accept an old state may read this one, although there is no leader. */
  public boolean showsOldState() {
    return !role().serving()
        && !replica.isBehind()
        && !applied.isLoading()
        && availability.trusted()
        && !stopped;
  }

  // --- divergence --------------------------------------------------------------------------------

  /**
   * A rebuilt state is shown to clients only after it was found to agree with the other servers.
   */
  public void setTrusted(boolean agrees) {
    change(availability.withTrusted(agrees));
  }

  /** Whether the servers disagree and no majority is right: then nothing is added to the log. */
  public boolean holdsWrites() {
    return availability.alarmZxid() != Zxid.NONE;
  }

  /**
   * @param zxid at which the states of the servers differ; {@link Zxid#NONE} when that is over
   */
  public void setAlarm(long zxid, String text) {
    alarm = zxid == Zxid.NONE ? "" : text;
    change(availability.withAlarm(zxid));
  }

  // --- for operators -----------------------------------------------------------------------------

  /** See {@link NodeStatus.Detail#fileProblems}. */
  public void setFileProblems(String problems) {
    fileProblems = problems;
  }

  public void setHost(ServerStatus.Host facts) {
    host = facts;
  }

  /** See {@link NodeStatus.Detail#sendsClientsAway}. */
  public void setSendsClientsAway(boolean sends) {
    sendsClientsAway = sends;
  }

  /** Why clients are not served, in one line; empty if they are. */
  public String whyNotServing() {
    if (stopped) {
      return "has stopped";
    }
    if (leaving) {
      return "is shutting down";
    }
    String replicaWaits = replica.whyNotServing();
    if (replicaWaits != null) {
      return replicaWaits;
    }
    if (applied.isLoading()) {
      return "loads its state from the snapshot of " + Zxid.format(applied.loadingZxid());
    }
    if (replays()) {
      long left = replica.entriesAfter(applied.zxid(), availability.joined().zxid());
      return "replays its log: " + left + " entries are left";
    }
    if (!availability.trusted()) {
      return "has rebuilt its state and waits until it has been compared with the other servers";
    }
    if (!hearsLeader()) {
      return "suspended: has not heard from leader %d for %d ms"
          .formatted(role().leaderId(), leaderSilentNanos() / NANOS_PER_MILLI);
    }
    if (replica.isBehind()) {
      return "suspended: is too slow for the other servers. They have committed %s, and its disk has %s"
          .formatted(
              Zxid.format(replica.leaderCommitZxid()), Zxid.format(replica.status().durableZxid()));
    }
    return "";
  }

  /** Why no session can be opened or attached here, in one line; empty if one can. */
  public String whyNoSessions() {
    return serves() && holdsWrites() ? "accepts no writes: " + alarm : whyNotServing();
  }

  /**
   * What this server is short of, in one line; empty if nothing.
   *
   * @param refusal what a write that grows the state is refused with; null if it is accepted
   * @param disk of this server
   */
  public static String shortage(@Nullable Shortage refusal, DiskSpace disk) {
    if (refusal != null) {
      return "refuses writes that need %s: %s".formatted(refusal.resource(), refusal.describe());
    }
    return disk.isAmple()
        ? ""
        : "its disk is %s: %d bytes are usable"
            .formatted(disk.level().name().toLowerCase(Locale.ROOT), disk.usableBytes());
  }

  /**
   * Shows the present state to other threads. The last parameters are as for {@link #shortage}.
   *
   * @param connections of clients to this server
   */
  public void publish(int connections, int watches, @Nullable Shortage refusal, DiskSpace disk) {
    StateMachine shown = applied.isLoading() ? null : applied.machine();
    status =
        new NodeStatus(
            replica.status(),
            serves() && keepsUp() && !leaving,
            shown == null ? 0 : shown.appliedZxid(),
            shown == null ? 0 : applied.digest(),
            shown == null ? 0 : shown.sessions().count(),
            connections,
            watches,
            shown == null ? 0 : shown.znodeCount(),
            new NodeStatus.Detail(
                clock.monotonicNanos(),
                startedNanos,
                caughtUpNanos,
                replica.leaderCommitZxid(),
                shown == null ? 0 : shown.logTimeMillis(),
                replica.snapshotTimeMillis(),
                shown == null ? 0 : shown.version(),
                stateVersionMax,
                whyNotServing(),
                sendsClientsAway,
                availability.alarmZxid(),
                alarm,
                shortage(refusal, disk),
                fileProblems,
                host,
                shown == null ? 0 : shown.stateBytes(),
                disk.equals(DiskSpace.UNKNOWN) ? -1 : disk.usableBytes(),
                replica.peers(),
                membership().members(),
                membership().zxid(),
                clusterId()));
  }

  /** The status after the last turn. Any thread. */
  public NodeStatus status() {
    return Invariant.present(status, "the node has not published its status yet");
  }

  // --- end ---------------------------------------------------------------------------------------

  /** Whether this server is about to stop. It accepts no sessions, and probes find it not ready. */
  public boolean isLeaving() {
    return leaving;
  }

  public void leave() {
    leaving = true;
  }

  /** Whether this node has stopped for good. */
  public boolean hasStopped() {
    return stopped;
  }

  public void stop() {
    stopped = true;
  }
}
