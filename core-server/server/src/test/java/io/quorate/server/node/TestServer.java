package io.quorate.server.node;

import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.base.RandomSource;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.peer.PeerTransport;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaConfigBuilder;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateDefect;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One server of a {@link TestEnsemble}: its disk, and its node while it is up. */
final class TestServer {
  final int id;
  final MemoryStorage storage;

  /** The plans that this server chose to synchronize other servers. */
  final List<SyncPlan> plans = new ArrayList<>();

  private final TestEnsemble ensemble;
  private final RandomSource random;
  private final List<Runnable> snapshotWork = new ArrayList<>();
  private final List<Effect.Storage> storageWork = new ArrayList<>();
  private StorageWorker worker;
  private @Nullable Node node;
  private boolean diskHeld;

  /** Whether snapshots are neither written nor loaded. */
  boolean snapshotsHeld;

  /** How often it has read entries from its log on disk. */
  long logReads;

  /** Called after each command that this server applies; may alter its state. */
  Consumer<Command> afterCommand = command -> {};

  /** Newest version of the state machine that this server knows. */
  StateVersions versions = StateVersions.OF_THIS_BUILD;

  /** The notices that it has logged for operators. */
  final List<String> notices = new ArrayList<>();

  /** Why its node stopped itself, oldest first. */
  final List<RuntimeException> stops = new ArrayList<>();

  /** The divergences that it has detected in its own state. */
  final List<Divergence> divergences = new ArrayList<>();

  private @Nullable Divergence toRebuild;
  private boolean stopped;

  TestServer(TestEnsemble ensemble, int id) {
    this.ensemble = ensemble;
    this.id = id;
    SplittableRandom seeded = new SplittableRandom(4711 + id);
    random = seeded::nextLong;
    storage = new MemoryStorage(ensemble.shelf);
    worker = new StorageWorker(storage, ensemble.clock(id), event -> {});
  }

  void start() {
    start(null);
  }

  private void start(@Nullable Divergence rebuilt) {
    NodePorts ports =
        new NodePorts(
            new Peers(),
            storageWork::addAll,
            new Snapshots(),
            ensemble.clock(id),
            random,
            () -> 0, // a snapshot comes after exactly as many entries as configured
            this::onFault,
            List.of(new Observer())::forEach);
    Replica replica =
        new Replica(new ReplicaConfigBuilder(id, ensemble.membership).build(), random);
    node = new Node(ensemble.config.with("server.id", id), versions, replica, ports);
    Recovered recovered = worker.recover(rebuilt, random);
    node.start(recovered, rebuilt);
  }

  private void onFault(String where, Throwable cause) {
    if (cause instanceof DivergedException diverged) {
      divergences.add(diverged.divergence());
      toRebuild = diverged.divergence();
    } else if (cause instanceof NodeHaltedException halted) {
      stops.add(halted);
      stopped = true;
    } else {
      throw new AssertionError(where, cause);
    }
  }

  /** Kills the process and discards its unsynced data. */
  void crash() {
    node = null;
    storageWork.clear();
    snapshotWork.clear();
    storage.crash();
    worker = new StorageWorker(storage, ensemble.clock(id), event -> {});
    diskHeld = false;
    ensemble.disconnectAll(id);
  }

  /** Starts again on what the disk holds. */
  void restart() {
    start();
    ensemble.connectAll();
  }

  /** Replaces data in the state of this server only, as defective memory would. */
  void alter(String path, String data) {
    StateDefect.setData(node(), path, TestClient.bytes(data));
  }

  boolean isUp() {
    return node != null;
  }

  boolean serves() {
    return node().status().serving();
  }

  boolean leads() {
    return node().status().leads();
  }

  /** The version of the state machine that its state uses. */
  int stateVersion() {
    return status().more().stateVersion();
  }

  NodeStatus status() {
    return node().status();
  }

  Node node() {
    return Objects.requireNonNull(node, "server " + id + " is down");
  }

  /** Holds back or resumes storage work. */
  void holdDisk(boolean hold) {
    diskHeld = hold;
  }

  // --- what the ensemble does --------------------------------------------------------------------

  void tick() {
    if (node != null) {
      node.tick();
    }
  }

  void receive(int from, byte[] body) {
    node().peerMessage(from, body);
  }

  void linkUp(int peer) {
    if (node != null) {
      node.peerUp(peer);
    }
  }

  void linkDown(int peer) {
    if (node != null) {
      node.peerDown(peer, "cut");
    }
  }

  /** Runs one turn, including the disk and snapshot work. Returns whether anything happened. */
  boolean turn() {
    Node running = node;
    if (running == null) {
      return false;
    }
    boolean busy = running.endOfTurn();
    Divergence divergence = toRebuild;
    if (divergence != null) {
      toRebuild = null;
      crash();
      start(divergence);
      ensemble.connectAll();
      return true;
    }
    if (stopped) {
      stopped = false;
      crash();
      return true;
    }
    if (!storageWork.isEmpty() && !diskHeld) {
      List<Effect.Storage> batch = List.copyOf(storageWork);
      storageWork.clear();
      logReads += batch.stream().filter(Effect.ReadLog.class::isInstance).count();
      running.storageDone(worker.execute(batch));
      busy = true;
    }
    while (!snapshotWork.isEmpty() && !snapshotsHeld) {
      snapshotWork.remove(0).run();
      busy = true;
    }
    return busy;
  }

  // --- what clients do ---------------------------------------------------------------------------

  void opened(ClientConnection connection) {
    node().requests().opened(connection);
  }

  void received(ClientConnection connection, ClientMessage message) {
    node().requests().received(connection, message, NativeCodec.encode(message).length);
  }

  void closed(ClientConnection connection) {
    if (node != null) {
      node.requests().closed(connection);
    }
  }

  @Override
  public String toString() {
    return "server " + id + (node == null ? " is down" : ": " + node.status());
  }

  private final class Peers implements PeerTransport {
    @Override
    public void send(int peer, byte[] body) {
      ensemble.send(id, peer, body);
    }

    @Override
    public void connect(List<EnsembleMember> peers) {}

    @Override
    public boolean hasAnsweredAllCalls() {
      return true;
    }

    @Override
    public void flush() {}

    @Override
    public void reset(int peer, String reason) {
      snapshotWork.add(() -> ensemble.reset(id, peer));
    }
  }

  private final class Snapshots implements SnapshotPort {
    @Override
    public void write(StateView view, SnapshotMeta meta) {
      snapshotWork.add(
          () -> {
            try {
              if (SnapshotThread.writeNow(storage, view, meta)) {
                node().snapshotWritten(meta);
              } else {
                node().snapshotDropped();
              }
            } catch (AlteredStateException e) {
              node().snapshotDiffers(meta, e.digest());
            }
          });
    }

    @Override
    public void load(SnapshotMeta meta) {
      snapshotWork.add(
          () -> {
            StateMachine state = SnapshotThread.loadNow(storage, meta, versions.newest());
            if (state != null) {
              node().stateLoaded(state);
            }
          });
    }
  }

  private final class Observer implements NodeObserver {
    @Override
    public void notice(String text, boolean urgent) {
      notices.add(text);
    }

    @Override
    public void synced(int peer, SyncPlan plan) {
      plans.add(plan);
    }

    @Override
    public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
      afterCommand.accept(command);
    }
  }
}
