package io.quorate.server.status;

import io.quorate.data.Zxid;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.NodeClock;
import io.quorate.server.replication.DiskSpace;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.ReplicaStatus.Role;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayDeque;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What this server can do for its clients at the moment: whether it has a leader, and the
 * replicated state as far as it is applied here.
 *
 * <p>The node keeps it current. The request path only reads it. Only {@link #status} may be called
 * on other threads.
 */
public final class ServerState {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final Replica replica;
  private final NodeClock clock;
  private final long suspendAfterNanos;
  private final long startedNanos;

  private ReplicaStatus role;

  /** What the leader had committed when this server joined it, or became the leader. */
  private long joinedAtZxid;

  private long leaderHeardNanos;
  private long caughtUpNanos;

  /** Null while it is loaded from a snapshot. */
  private @Nullable StateMachine state;

  /** The snapshot that is loaded, while {@link #state} is null. */
  private long loadingZxid;

  private boolean applying;

  /** Wait for the end of the command that is applied in part. */
  private final ArrayDeque<Runnable> readers = new ArrayDeque<>();

  private long digest;
  private boolean trusted = true;
  private long alarmZxid = Zxid.NONE;
  private String alarm = "";
  private String fileProblems = "";
  private boolean leaving;
  private boolean stopped;
  private volatile @Nullable NodeStatus status;

  /**
   * @param state the empty one
   * @param suspendAfterNanos silence of the leader after which clients are sent to other servers
   */
  public ServerState(Replica replica, StateMachine state, NodeClock clock, long suspendAfterNanos) {
    this.replica = replica;
    role = replica.status();
    this.state = state;
    this.clock = clock;
    this.suspendAfterNanos = suspendAfterNanos;
    digest = state.digest();
    startedNanos = clock.monotonicNanos();
    caughtUpNanos = startedNanos;
    leaderHeardNanos = startedNanos;
  }

  // --- leader ------------------------------------------------------------------------------------

  /** Whether clients are served: this server has a leader, or leads, and its state is current. */
  public boolean serves() {
    return role.serving() && !replays() && trusted && !stopped;
  }

  /**
   * Whether the leader was heard of lately. After a while without it, clients are sent to other
   * servers; the replica looks for another leader only later.
   */
  public boolean hearsLeader() {
    boolean follows = role.role() == Role.FOLLOWER || role.role() == Role.OBSERVER;
    return !follows || leaderSilentNanos() < suspendAfterNanos;
  }

  private long leaderSilentNanos() {
    return clock.monotonicNanos() - leaderHeardNanos;
  }

  /**
   * Whether this server has a leader, but its state is older than what was committed when it joined
   * that leader. After a start without a recent snapshot, this lasts for seconds.
   */
  public boolean replays() {
    return role.serving() && (isLoading() || appliedZxid() < joinedAtZxid);
  }

  public ReplicaStatus role() {
    return role;
  }

  public void roleChanged(ReplicaStatus changed) {
    role = changed;
    joinedAtZxid = Math.max(changed.committedZxid(), replica.leaderCommitZxid());
    leaderHeard();
  }

  /** A message of the leader arrived. */
  public void leaderHeard() {
    leaderHeardNanos = clock.monotonicNanos();
  }

  /** Records the time if everything that the leader has committed is applied here. */
  public void noteCaughtUp() {
    if (role.serving() && !isLoading() && appliedZxid() >= replica.leaderCommitZxid()) {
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

  // --- replicated state --------------------------------------------------------------------------

  /** The live state. Illegal while it is loaded; no client is connected then. */
  public StateMachine state() {
    return Invariant.present(state, "the state is being loaded");
  }

  /** Zxid of the last applied entry. */
  public long appliedZxid() {
    return state().appliedZxid();
  }

  public boolean isLoading() {
    return state == null;
  }

  /**
   * Whether the next entry is applied in part. Until it is applied completely, the state belongs to
   * no zxid, and no client may see it.
   */
  public boolean isApplying() {
    return applying;
  }

  public void setApplying(boolean inPart) {
    applying = inPart;
  }

  /** Runs a reader of the state now, or as soon as no command is applied in part. */
  public void betweenCommands(Runnable reader) {
    readers.add(reader);
    runReaders();
  }

  private void runReaders() {
    while (!applying && !readers.isEmpty()) {
      readers.remove().run();
    }
  }

  /** An entry was applied completely. */
  public void applied(long digestAfter) {
    digest = digestAfter;
    runReaders();
  }

  /** The state is replaced by that of a snapshot; {@link #loaded} follows. */
  public void loading(long snapshotZxid) {
    if (state != null) {
      state.views().revokeAll();
    }
    state = null;
    applying = false;
    loadingZxid = snapshotZxid;
    runReaders();
  }

  public void loaded(StateMachine loaded) {
    state = loaded;
    digest = loaded.digest();
  }

  /** The snapshot whose state is awaited while {@link #isLoading}. */
  public long loadingZxid() {
    return loadingZxid;
  }

  /** Whether clients that accept an old state may read this one, although there is no leader. */
  public boolean showsOldState() {
    return !role.serving() && !isLoading() && trusted && !stopped;
  }

  // --- divergence --------------------------------------------------------------------------------

  /**
   * A rebuilt state is shown to clients only after it was found to agree with the other servers.
   */
  public void setTrusted(boolean agrees) {
    trusted = agrees;
  }

  /** Whether the servers disagree and no majority is right: then nothing is added to the log. */
  public boolean holdsWrites() {
    return alarmZxid != Zxid.NONE;
  }

  /**
   * @param zxid at which the states of the servers differ; {@link Zxid#NONE} when that is over
   */
  public void setAlarm(long zxid, String text) {
    alarmZxid = zxid;
    alarm = zxid == Zxid.NONE ? "" : text;
  }

  // --- for operators -----------------------------------------------------------------------------

  /** See {@link NodeStatus.Detail#fileProblems}. */
  public void setFileProblems(String problems) {
    fileProblems = problems;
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
    if (isLoading()) {
      return "loads its state from the snapshot of " + Zxid.format(loadingZxid);
    }
    if (replays()) {
      long left = replica.entriesAfter(appliedZxid(), joinedAtZxid);
      return "replays its log: " + left + " entries are left";
    }
    if (!trusted) {
      return "has rebuilt its state and waits until it has been compared with the other servers";
    }
    if (!hearsLeader()) {
      return "suspended: has not heard from leader %d for %d ms"
          .formatted(role.leaderId(), leaderSilentNanos() / NANOS_PER_MILLI);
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
    StateMachine shown = state;
    status =
        new NodeStatus(
            replica.status(),
            serves() && hearsLeader() && !leaving,
            shown == null ? 0 : shown.appliedZxid(),
            shown == null ? 0 : digest,
            shown == null ? 0 : shown.sessionCount(),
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
                replica.tailCacheBytes(),
                whyNotServing(),
                alarmZxid,
                alarm,
                shortage(refusal, disk),
                fileProblems,
                shown == null ? 0 : shown.stateBytes(),
                disk.equals(DiskSpace.UNKNOWN) ? -1 : disk.usableBytes(),
                replica.peers(),
                membership().members(),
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
