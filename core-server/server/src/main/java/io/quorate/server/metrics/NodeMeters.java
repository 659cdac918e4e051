package io.quorate.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.base.NodeClock;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.PeerStatus;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Measures what a node does. The node calls it on its thread; the registry reads the gauges on
 * other threads, from the status after the last turn.
 */
public final class NodeMeters implements NodeObserver {
  private final ServerMeters meters;
  private final NodeClock clock;
  private final RequestMeters requests;
  private final Timer turn;
  private final Timer turnCpu;
  private final Timer apply;
  private final Timer election;
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  /** Processor time of the node thread at the end of its last turn; negative if not known. */
  private long processorNanos = -1;

  private final Counter roleChanges;
  private final Counter leaderChanges;
  private final Counter electionsWon;
  private final Counter divergences;
  private final Counter proposals;
  private final Counter committed;
  private final Counter watchEvents;
  private final Counter sessionsOpened;
  private final Counter sessionsAttached;
  private final Counter sessionsClosed;
  private final Counter sessionsExpired;

  private volatile @Nullable NodeStatus status;
  private long committedZxid;

  /** Whether this server serves with a leader. */
  private volatile boolean hasLeader;

  /** When {@link #hasLeader} has changed. */
  private volatile long leaderChangedNanos;

  private int lastLeader = EnsembleMember.NOBODY;
  private ReplicaStatus.Role lastRole = ReplicaStatus.Role.UNFOUNDED;

  /** The servers that have meters of their own. */
  private List<PeerStatus> peers = List.of();

  public NodeMeters(MeterRegistry registry, NodeClock clock, int serverId) {
    this.clock = clock;
    meters = new ServerMeters(registry, serverId);
    requests = new RequestMeters(meters);
    turn =
        meters.histogram(
            "quorate.server.turn", "Duration of a turn, which is one round of the event loop.");
    apply = meters.histogram("quorate.server.apply", "Time to apply a batch of committed entries.");
    turnCpu =
        meters.histogram(
            "quorate.server.turn.cpu", "CPU time of a turn and its sockets, without JVM pauses.");
    leaderChangedNanos = clock.monotonicNanos();
    election =
        meters.timer(
            "quorate.server.election", "Time without a leader, after a start or a lost leader.");
    meters.time(
        "quorate.server.leader.age",
        "Time since this server found or became the leader; 0 without one.",
        () -> hasLeader ? clock.monotonicNanos() - leaderChangedNanos : 0);
    roleChanges = meters.counter("quorate.server.role.changes", "Changes of role, epoch or phase.");
    leaderChanges =
        meters.counter("quorate.server.leader.changes", "Leader changes seen by this server.");
    divergences =
        meters.counter(
            "quorate.server.divergences", "Rebuilds of a state that differed from the majority.");
    electionsWon = meters.counter("quorate.server.elections.won", "Elections won.");
    proposals = meters.counter("quorate.server.proposals", "Commands proposed by this server.");
    committed =
        meters.counter("quorate.server.commands.committed", "Commands known to be committed.");
    watchEvents = meters.counter("quorate.server.watch.events", "Watch events sent.");
    sessionsOpened =
        meters.counter("quorate.server.sessions.opened", "Sessions opened in the whole ensemble.");
    sessionsAttached =
        meters.counter(
            "quorate.server.sessions.attached", "Sessions resumed in the whole ensemble.");
    sessionsClosed = sessionsEnded("close");
    sessionsExpired = sessionsEnded("expiry");
    for (SyncPlan.Kind way : SyncPlan.Kind.values()) {
      synchronizations(way);
    }
    refusals(ErrorCode.NOT_SERVING);
    registerPosition();
    registerState();
  }

  private Counter sessionsEnded(String how) {
    return meters.counter(
        "quorate.server.sessions.ended",
        "Sessions closed or expired in the whole ensemble.",
        "how",
        how);
  }

  private Counter synchronizations(SyncPlan.Kind way) {
    return meters.counter(
        "quorate.server.synchronizations",
        "Peers synchronized by this leader (nothing, diff, trunc, trunc_diff, snap).",
        "way",
        way.name().toLowerCase(Locale.ROOT));
  }

  private Counter refusals(ErrorCode code) {
    return meters.counter(
        "quorate.server.refusals",
        "Refused clients, by error code.",
        "code",
        code.name().toLowerCase(Locale.ROOT));
  }

  /** Registers the sizes of files in bytes, -1 if not known, which are read at each scrape. */
  public void registerFiles(LongSupplier log, LongSupplier snapshots) {
    String description = "Size of the log or the snapshots.";
    meters.size("quorate.server.disk.used", description, log::getAsLong, "what", "log");
    meters.size("quorate.server.disk.used", description, snapshots::getAsLong, "what", "snapshots");
  }

  /** Returns the work of this node and its storage so far. Any thread. */
  public Load load(StorageMeters storage) {
    return requests.load(storage.syncs());
  }

  private Supplier<Number> of(ToDoubleFunction<NodeStatus> value) {
    return () -> {
      NodeStatus present = status;
      return present == null ? 0 : value.applyAsDouble(present);
    };
  }

  private void registerPosition() {
    for (ReplicaStatus.Role role : ReplicaStatus.Role.values()) {
      meters.gauge(
          "quorate.server.role",
          "1 for the current role, otherwise 0.",
          of(s -> s.replica().role() == role ? 1 : 0),
          "role",
          role.name().toLowerCase(Locale.ROOT));
    }
    meters.gauge(
        "quorate.server.serving",
        "1 while this server serves clients.",
        of(s -> s.serving() ? 1 : 0));
    meters.gauge(
        "quorate.server.leader",
        "Id of the leader; -1 without a leader.",
        of(s -> s.replica().leaderId()));
    meters.gauge(
        "quorate.server.epoch",
        "Epoch that this server leads, follows or has promised.",
        of(s -> s.replica().epoch()));
    registerZxid("durable", s -> s.replica().durableZxid());
    registerZxid("committed", s -> s.replica().committedZxid());
    registerZxid("applied", NodeStatus::appliedZxid);
    registerZxid("leader", s -> s.more().leaderZxid());
    registerZxid("snapshot", s -> s.replica().snapshotZxid());
    meters.gauge(
        "quorate.server.lag.commands",
        "Committed commands not yet applied here; -1 without a leader.",
        of(NodeStatus::lagCommands));
    meters.time(
        "quorate.server.lag",
        "Time since this server was last up to date; 0 while it is.",
        of(s -> s.lagNanos(clock.monotonicNanos())));
    meters.time(
        "quorate.server.turn.age",
        "Time since the last turn. It grows while the server hangs.",
        of(s -> clock.monotonicNanos() - s.more().atNanos()));
  }

  private void registerZxid(String position, ToDoubleFunction<NodeStatus> value) {
    meters.gauge(
        "quorate.server.zxid",
        "Durable, committed, applied and snapshot positions. The values are rounded, so compare"
            + " servers by their lag.",
        of(value),
        "position",
        position);
  }

  private void registerState() {
    meters.gauge(
        "quorate.server.sessions", "Open sessions of the ensemble.", of(NodeStatus::sessions));
    meters.gauge(
        "quorate.server.clients",
        "Client connections that the node thread serves.",
        of(NodeStatus::connections));
    meters.gauge("quorate.server.watches", "Watches on this server.", of(NodeStatus::watches));
    meters.gauge("quorate.server.znodes", "Znodes in the tree.", of(NodeStatus::znodes));
    meters.gauge(
        "quorate.server.alarm",
        "1 while an operator must act. The status contains the reason.",
        of(s -> s.more().findings().isEmpty() ? 0 : 1));
    meters.size(
        "quorate.server.state",
        "Estimated memory of the state; 0 while it is loaded.",
        of(s -> s.more().stateBytes()));
    meters.size(
        "quorate.server.disk.usable",
        "Free space for the data directory; -1 if unknown.",
        of(s -> s.more().usableBytes()));
    meters.time(
        "quorate.server.snapshot.age",
        "Age of the last entry in the newest snapshot; 0 without a snapshot.",
        of(s -> TimeUnit.MILLISECONDS.toNanos(snapshotAgeMillis(s.more().snapshotTimeMillis()))));
  }

  private long snapshotAgeMillis(long stampedMillis) {
    return stampedMillis == 0 ? 0 : Math.max(0, clock.wallMillis() - stampedMillis);
  }

  private void updatePeers(List<PeerStatus> now) {
    boolean same = now.size() == peers.size();
    for (int i = 0; same && i < now.size(); i++) { // no stream, because each turn comes here
      same = now.get(i).id() == peers.get(i).id();
    }
    if (!same) {
      peers.forEach(peer -> meters.removeTagged("peer", String.valueOf(peer.id())));
      peers = now;
      peers.forEach(peer -> registerPeer(peer.id()));
    }
  }

  private void registerPeer(int peer) {
    String id = String.valueOf(peer);
    meters.gauge(
        "quorate.server.peer.linked",
        "1 while this server is connected to the peer.",
        ofPeer(peer, (s, p) -> p.linkUp() ? 1 : 0),
        "peer",
        id);
    meters.time(
        "quorate.server.peer.ack.age",
        "Time since the peer's last message; 0 except on the leader.",
        ofPeer(peer, (s, p) -> Math.max(0, p.ackAgeNanos())),
        "peer",
        id);
    meters.gauge(
        "quorate.server.peer.behind",
        "Committed commands of this epoch that the peer has not acknowledged; 0 except on the"
            + " leader.",
        ofPeer(
            peer,
            (s, p) ->
                p.sync() == PeerStatus.Sync.NONE
                    ? 0
                    : NodeStatus.commandsBetween(p.matchZxid(), s.replica().committedZxid())),
        "peer",
        id);
  }

  private Supplier<Number> ofPeer(int id, ToDoubleBiFunction<NodeStatus, PeerStatus> value) {
    return of(
        s ->
            s.more().peers().stream()
                .filter(peer -> peer.id() == id)
                .mapToDouble(peer -> value.applyAsDouble(s, peer))
                .findFirst()
                .orElse(0));
  }

  // --- calls of the node -------------------------------------------------------------------------

  @Override
  public void roleChanged(ReplicaStatus now, String cause) {
    roleChanges.increment();
    if (now.serving() != hasLeader) {
      long nanos = clock.monotonicNanos();
      if (now.serving()) {
        election.record(nanos - leaderChangedNanos, TimeUnit.NANOSECONDS);
      }
      leaderChangedNanos = nanos;
      hasLeader = now.serving();
    }
    if (now.leaderId() != EnsembleMember.NOBODY && now.leaderId() != lastLeader) {
      lastLeader = now.leaderId();
      leaderChanges.increment();
    }
    if (now.role() == ReplicaStatus.Role.LEADER && lastRole != ReplicaStatus.Role.LEADER) {
      electionsWon.increment();
    }
    lastRole = now.role();
  }

  @Override
  public void diverged(Divergence divergence) {
    divergences.increment();
  }

  @Override
  public void synced(int peer, SyncPlan plan) {
    synchronizations(plan.kind()).increment();
  }

  @Override
  public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
    if (result.answer() instanceof OpResult.Failure) {
      return;
    }
    switch (command.kind()) {
      case OPEN_SESSION -> sessionsOpened.increment();
      case ATTACH_SESSION ->
          (((Command.AttachSession) command).promised() == null ? sessionsAttached : sessionsOpened)
              .increment();
      case CLOSE_SESSION -> sessionsClosed.increment();
      case EXPIRE_SESSION -> sessionsExpired.increment();
      default -> {
        // Counted by the server that answers it.
      }
    }
  }

  @Override
  public void applyRan(long nanos) {
    apply.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void turnTaken(long nanos) {
    turn.record(nanos, TimeUnit.NANOSECONDS);
    noteProcessorTime();
  }

  /** Records the processor time since the last turn, which excludes pauses of the JVM. */
  private void noteProcessorTime() {
    long now = threads.isCurrentThreadCpuTimeSupported() ? threads.getCurrentThreadCpuTime() : -1;
    if (now >= 0 && processorNanos >= 0) {
      turnCpu.record(now - processorNanos, TimeUnit.NANOSECONDS);
    }
    processorNanos = now;
  }

  @Override
  public void proposed(int commands) {
    proposals.increment(commands);
  }

  @Override
  public void turnEnded(NodeStatus now) {
    status = now;
    updatePeers(now.more().peers());
    requests.turnEnded(now.more().atNanos());
    long commit = now.replica().committedZxid();
    if (commit > committedZxid) {
      committed.increment(NodeStatus.commandsBetween(committedZxid, commit));
    }
    committedZxid = commit;
  }

  @Override
  public void answered(
      Requester caller, ClientMessage request, OpResult result, long arrivedNanos) {
    requests.answered(request, result, arrivedNanos);
  }

  @Override
  public void fired(int watches) {
    watchEvents.increment(watches);
  }

  @Override
  public void refused(Requester caller, ErrorCode code, String reason, String remoteAddress) {
    refusals(code).increment();
  }
}
