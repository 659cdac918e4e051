package io.quorate.server.node;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.Zxid;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.divergence.DigestExchange;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.members.FinalizeRequest;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Message;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.replication.StateDigest;
import io.quorate.server.request.Proposals;
import io.quorate.server.request.RequestPath;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives inputs to the {@link Replica} and executes the effects that it returns: storage work,
 * messages to other servers, committed entries and changes of the role. It also does the same for
 * the {@link DigestExchange}.
 */
final class ReplicaDriver {
  /** Size of an entry with several commands, at most. A server decodes an entry in one step. */
  private static final int BATCH_BYTES_MAX = 64 << 10;

  private final int nodeId;
  private final int stateMachineVersionMax;
  private final NodePorts ports;
  private final Replica replica;
  private final ServerState server;
  private final AppliedState applied;
  private final Proposals proposals;
  private final RequestPath requests;
  private final LeaderDuties duties;
  private final DiskGauge disk;
  private final SnapshotCoordinator snapshots;
  private final DigestExchange digests;
  private final FirstEntry firstEntry;
  private final ApplyLoop applyLoop;
  private final PeerOutbox outbox;
  private final List<Effect.Storage> storageWork = new ArrayList<>();

  /** What the replica was told last, see {@link Input.Backlog}. */
  private boolean backlogIsFull;

  ReplicaDriver(
      ServerConfig config,
      int stateMachineVersionMax,
      NodePorts ports,
      Replica replica,
      ServerState server,
      Proposals proposals,
      RequestPath requests,
      LeaderDuties duties,
      DiskGauge disk,
      SnapshotCoordinator snapshots) {
    nodeId = config.serverId();
    this.stateMachineVersionMax = stateMachineVersionMax;
    this.ports = ports;
    this.replica = replica;
    this.server = server;
    applied = server.applied();
    this.proposals = proposals;
    this.requests = requests;
    this.duties = duties;
    this.disk = disk;
    this.snapshots = snapshots;
    digests = new DigestExchange(nodeId, stateMachineVersionMax, new Digests());
    firstEntry = new FirstEntry(server, digests, ports.clock(), config.auth().closesRoot());
    applyLoop =
        new ApplyLoop(
            config.watches(),
            ports,
            applied,
            requests,
            duties,
            snapshots,
            digests,
            this::haltForVersion);
    outbox = new PeerOutbox(ports.peers());
  }

  DigestExchange digests() {
    return digests;
  }

  FirstEntry firstEntry() {
    return firstEntry;
  }

  void start(Recovered recovered) {
    firstEntry.started(recovered);
    step(new Input.Start(recovered));
  }

  void step(Input input) {
    if (server.hasStopped()) {
      return;
    }
    long nowNanos = ports.clock().monotonicNanos();
    for (Effect effect : replica.step(input, nowNanos, ports.clock().wallMillis())) {
      execute(effect);
    }
  }

  /**
   * Proposes commands in their order, with as many in an entry as fit.
   *
   * @param endedSessions see {@link Input.Propose}
   */
  void propose(List<byte[]> commands, List<Long> endedSessions) {
    long before = server.availability().roleChanges();
    int next = 0;
    // After a change of the role, the requests are proposed again in the next turn.
    while (next < commands.size() && server.availability().roleChanges() == before) {
      int first = next;
      int bytes = 0;
      while (next < commands.size()
          && (next == first || bytes + commands.get(next).length <= BATCH_BYTES_MAX)) {
        bytes += commands.get(next++).length;
      }
      ByteWriter payload = new ByteWriter(bytes);
      commands.subList(first, next).forEach(payload::putRaw);
      int count = next - first;
      proposals.logged(bytes);
      ports.observers().forEach(each -> each.proposed(count));
      step(new Input.Propose(count, payload.toBytes(), endedSessions));
    }
  }

  void measureDisk() {
    storageWork.add(new Effect.MeasureSpace());
  }

  /** Gives the accumulated work to the log thread, and the messages to the transport. */
  void flush() {
    if (!storageWork.isEmpty()) {
      boolean judgedAnew = false;
      for (Effect.Storage work : storageWork) {
        if (work instanceof Effect.Append append) {
          judgedAnew |= disk.logged(append.entries());
        }
      }
      if (judgedAnew) {
        step(new Input.DiskMeasured(disk.space()));
      }
      ports.storage().submit(List.copyOf(storageWork));
      storageWork.clear();
    }
    outbox.flush();
  }

  /** Applies a slice of the committed entries; returns whether more can be applied at once. */
  boolean apply(long extraNanos) {
    boolean more = applyLoop.run(extraNanos);
    if (backlogIsFull != applyLoop.isFull()) {
      backlogIsFull = applyLoop.isFull();
      step(new Input.Backlog(backlogIsFull));
      more |= !backlogIsFull; // the step may have delivered entries
    }
    digests.advanced();
    server.noteApplied();
    outbox.flush();
    return more;
  }

  /** Whether no entry is applied in part. The other servers have the same state at some time. */
  boolean isBetweenEntries() {
    return applyLoop.isBetweenEntries();
  }

  /** Publishes the status for other threads. */
  void publishStatus() {
    server.publish(
        requests.connections().count(),
        requests.watches().count(),
        applied.isLoading() ? null : requests.resources().shortage(),
        disk.space());
  }

  // --- effects -----------------------------------------------------------------------------------

  private void execute(Effect effect) {
    if (effect instanceof Effect.Send send) {
      outbox.send(send);
    } else if (effect instanceof Effect.Storage work) {
      storageWork.add(work);
    } else if (effect instanceof Effect.Deliver deliver) {
      applyLoop.deliver(deliver.entries());
    } else if (effect instanceof Effect.Confirmed confirmed) {
      requests.confirmations().confirmed(confirmed.token(), confirmed.confirmation());
    } else if (effect instanceof Effect.Touched touched) {
      duties.touched(touched.sessionIds());
    } else if (effect instanceof Effect.RoleChanged changed) {
      roleChanged(changed.status(), changed.cause());
    } else if (effect instanceof Effect.LoadSnapshot load) {
      loadSnapshot(load.meta());
    } else if (effect instanceof Effect.DigestMessage digest) {
      digests.received(digest.from(), digest.message(), ports.clock().monotonicNanos());
    } else if (effect instanceof Effect.Synced synced) {
      ports.observers().forEach(each -> each.synced(synced.peer(), synced.plan()));
    } else if (effect instanceof Effect.Notice notice) {
      notice(notice.text(), notice.urgent());
    } else if (effect instanceof Effect.Connect connect) {
      ports.peers().connect(connect.peers());
    } else if (effect instanceof Effect.Removed removed) {
      stop(new RemovedException(removed.reason()));
    } else if (effect instanceof Effect.Halt halt) {
      stop(new NodeHaltedException(halt.reason()));
    } else {
      throw new IllegalStateException("unknown effect " + effect);
    }
  }

  private void notice(String text, boolean urgent) {
    ports.observers().forEach(each -> each.notice(text, urgent));
  }

  private void roleChanged(ReplicaStatus changed, String cause) {
    server.roleChanged(changed);
    snapshots.dropWaiting();
    ports.observers().forEach(each -> each.roleChanged(changed, cause));
    digests.roleChanged(changed, ports.clock().monotonicNanos());
    duties.roleChanged(changed);
    firstEntry.roleChanged(duties.isLeading());
  }

  /**
   * Replaces the state by a snapshot. The clients are sent to other servers, because their watches
   * would miss the changes in between.
   */
  private void loadSnapshot(SnapshotMeta meta) {
    String zxid = Zxid.format(meta.zxid());
    if (meta.stateMachineVersion() > stateMachineVersionMax) {
      haltForVersion("snapshot " + zxid, meta.stateMachineVersion());
      return;
    }
    requests.connections().refuseSessions(ErrorCode.NOT_SERVING, "this server loads a snapshot");
    notice("Loading the state from the snapshot at " + zxid, false);
    requests.replies().stateLoading();
    applyLoop.clear();
    server.loading(meta.zxid());
    digests.loading();
    snapshots.replaced();
    ports.snapshots().load(meta);
  }

  // --- end ---------------------------------------------------------------------------------------

  private void stop(RuntimeException why) {
    server.stop();
    requests.connections().closeAll("this server stops");
    ports.faults().fatal("node " + nodeId, why);
  }

  /** Stops this server, because it does not know the rules in force and its state would diverge. */
  private void haltForVersion(String where, int version) {
    stop(
        new NodeHaltedException(
            "version "
                + version
                + " of the state machine is in use at "
                + where
                + ", but this server supports only versions up to "
                + stateMachineVersionMax
                + "; run the release that the other servers run"));
  }

  // --- divergence --------------------------------------------------------------------------------

  private final class Digests implements DigestExchange.Port {
    @Override
    public @Nullable StateDigest present() {
      if (applied.isLoading() || !isBetweenEntries()) {
        return null;
      }
      StateMachine state = applied.machine();
      return new StateDigest(state.appliedZxid(), state.version(), state.digest());
    }

    @Override
    public Membership membership() {
      return replica.membership();
    }

    @Override
    public long incarnation() {
      return replica.incarnation();
    }

    @Override
    public void send(int peer, Message message) {
      outbox.send(new Effect.Send(peer, message));
    }

    @Override
    public void diverged(Divergence divergence) {
      server.stop();
      publishStatus(); // before an operator reads the log line and looks at the status
      ports.observers().forEach(each -> each.diverged(divergence));
      stop(new DivergedException(divergence));
    }

    @Override
    public void alarmChanged(String text) {
      server.setAlarm(digests.alarmZxid(), text);
      snapshots.dropWaiting();
      notice(text, true);
    }

    @Override
    public void trusted() {
      server.setTrusted(true);
    }

    @Override
    public int requestedVersion() {
      return FinalizeRequest.versionIn(applied.machine());
    }

    @Override
    public void raiseVersion(int version) {
      notice(
          "An operator finalizes the upgrade, so the ensemble switches to version "
              + version
              + " of the state machine",
          false);
      proposals.add(new Command.RaiseVersion(version));
    }

    @Override
    public void unsupported(int version) {
      haltForVersion("the leader's state", version);
    }

    @Override
    public void notice(String text, boolean urgent) {
      ReplicaDriver.this.notice(text, urgent);
    }
  }
}
