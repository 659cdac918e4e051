package io.quorate.server.sim;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.base.RandomSource;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.node.Node;
import io.quorate.server.node.NodePorts;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.Replica;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.file.FileStorage;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The server process of a {@link Machine}: a real {@link Node} and its event loop. Each start is a
 * new incarnation, which drops the steps of earlier ones. While the process is paused, its inputs
 * wait.
 */
final class ServerProcess {
  private static final long MILLI = SimConfig.MILLI;
  private static final long TURN_NANOS_MAX = 200_000;

  private final Machine machine;
  private final Simulation simulation;
  private final Scheduler scheduler;
  private final SimConfig config;
  private final int id;
  private final Xoshiro256 random;

  private final SimLogThread logThread;
  private final NodeMonitor monitor;
  private final Supervisor supervisor;

  private long incarnation;
  private boolean alive;
  private @Nullable Replica replica;
  private @Nullable Node node;
  private long pausedUntilNanos;
  private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
  private boolean turnPending;

  ServerProcess(Machine machine) {
    this.machine = machine;
    simulation = machine.simulation();
    scheduler = machine.scheduler();
    config = machine.config();
    id = machine.id();
    random = machine.random();
    logThread = new SimLogThread(machine);
    monitor = new NodeMonitor(machine);
    supervisor = new Supervisor(machine);
  }

  long incarnation() {
    return incarnation;
  }

  /** Whether the process runs. It has no node until it has recovered its disk. */
  boolean isAlive() {
    return alive;
  }

  @Nullable Node node() {
    return node;
  }

  @Nullable Replica replica() {
    return replica;
  }

  SimLogThread logThread() {
    return logThread;
  }

  void start() {
    alive = true;
    incarnation++;
    turnPending = false;
    pausedUntilNanos = 0;
    monitor.processStarted();
    scheduler.trace().add(scheduler.now(), Trace.Kind.START, id, incarnation, 0);
    Storage real =
        new FileStorage(
            machine.disk().files(),
            id,
            machine.settings().storageOptions(),
            text -> scheduler.note("n" + id + " storage: " + text));
    Storage storage = new ObservedStorage(real, machine);
    logThread.start(storage);
    later(incarnation, machine.disk().delay(), () -> recover(storage));
  }

  void kill() {
    if (logThread.hasWork()) {
      scheduler.coverage().hit(CoveragePoint.DEATH_WITH_DISK_WORK_PENDING);
    }
    monitor.declare();
    alive = false;
    incarnation++;
    node = null;
    replica = null;
    backlog.clear();
  }

  private void recover(Storage storage) {
    Divergence rebuilt = supervisor.takeDivergence();
    // The fixed seeds depend on the name of this stream.
    Recovered found =
        logThread.recover(rebuilt, scheduler.random("life/" + id + "/" + incarnation));
    if (found.snapshot() != null) {
      scheduler.coverage().hit(CoveragePoint.RESTART_FROM_SNAPSHOT);
    }
    long now = incarnation;
    MachineSettings settings = machine.settings();
    RandomSource replicaRandom = scheduler.random("replica/" + id + "/" + incarnation);
    replica = new Replica(settings.replicaConfig(), replicaRandom);
    RandomSource secrets = scheduler.random("secrets/" + id + "/" + incarnation);
    RandomSource jitter = scheduler.random("jitter/" + id + "/" + incarnation);
    NodePorts ports =
        new NodePorts(
            simulation.network().transportOf(machine, now),
            effects -> logThread.submit(now, effects),
            new SimSnapshotThread(machine, storage),
            machine.clock(),
            secrets,
            jitter,
            Supervisor::fatal,
            List.of(machine.corruption(), monitor)::forEach);
    Node fresh = new Node(settings.nodeConfig(), settings.versions(), replica, ports);
    node = fresh;
    fresh.start(found, rebuilt);
    turn();
    simulation.network().started(id);
    later(now, 0, () -> tick(now));
  }

  private void tick(long ofIncarnation) {
    node.tick();
    for (Checker checker : simulation.checkers()) {
      checker.ticked(machine);
    }
    turn();
    later(ofIncarnation, config.tickNanos() + random.below(1_000_000), () -> tick(ofIncarnation));
  }

  /** Pauses the process for the given time. Its inputs wait. */
  void pause(long nanos) {
    scheduler.coverage().hit(CoveragePoint.PAUSE);
    pausedUntilNanos = Math.max(pausedUntilNanos, scheduler.now() + nanos);
    scheduler.at(pausedUntilNanos, this::resume);
  }

  /** Ends a pause early. */
  void wake() {
    pausedUntilNanos = 0;
    resume();
  }

  private void resume() {
    if (scheduler.now() < pausedUntilNanos) {
      return;
    }
    long now = incarnation;
    while (now == incarnation && !backlog.isEmpty() && scheduler.now() >= pausedUntilNanos) {
      execute(backlog.removeFirst());
    }
  }

  private void execute(Runnable step) {
    if (supervisor.survives(step)) {
      monitor.observe();
    }
  }

  private boolean isPaused() {
    return scheduler.now() < pausedUntilNanos || !backlog.isEmpty();
  }

  /**
   * Runs the action after a delay as one step of the process, if the incarnation is still the same.
   */
  void later(long ofIncarnation, long delayNanos, Runnable action) {
    scheduler.after(delayNanos, () -> run(ofIncarnation, action));
  }

  /** Runs one step of the given incarnation, either now or after the current pause. */
  void run(long ofIncarnation, Runnable action) {
    if (!alive || incarnation != ofIncarnation) {
      return;
    }
    if (isPaused()) {
      backlog.add(action);
      return;
    }
    execute(action);
  }

  /** Ends the node's turn a moment later. Inputs that arrive until then belong to the same turn. */
  void turn() {
    if (!turnPending) {
      turnPending = true;
      long now = incarnation;
      later(now, random.nextBelow(TURN_NANOS_MAX), this::endTurn);
    }
  }

  private void endTurn() {
    turnPending = false;
    if (node.endOfTurn()) {
      turn();
    }
  }

  /** Simulates SIGTERM. The process ends when the node has departed, or after two seconds. */
  void shutDown(long downTimeNanos) {
    if (node != null) {
      boolean led = machine.leads();
      long ofIncarnation = incarnation;
      input(() -> node.depart());
      endWhenDeparted(ofIncarnation, led, scheduler.now() + 2 * SimConfig.SECOND, downTimeNanos);
    }
  }

  private void endWhenDeparted(
      long ofIncarnation, boolean led, long untilNanos, long downTimeNanos) {
    if (incarnation != ofIncarnation) {
      return;
    }
    if (!node.hasDeparted() && scheduler.now() < untilNanos) {
      scheduler.after(
          5 * MILLI, () -> endWhenDeparted(ofIncarnation, led, untilNanos, downTimeNanos));
      return;
    }
    if (led && !machine.leads() && replica.status().serving()) {
      scheduler.coverage().hit(CoveragePoint.HANDOVER);
    }
    machine.dieAndRestart(false, downTimeNanos);
  }

  void linkUp(int peer) {
    input(
        () -> {
          simulation.network().heardOfLink(id, peer);
          node.peerUp(peer);
        });
  }

  void linkDown(int peer, String reason) {
    input(() -> node.peerDown(peer, reason));
  }

  void received(int peer, byte[] body) {
    input(
        () -> {
          for (Checker checker : simulation.checkers()) {
            checker.peerHeard(machine, peer);
          }
          if (machine.leads() && simulation.operator().isHeardByLeader(peer)) {
            SessionRenewals.in(body, replica.status().epoch(), this::hear);
          }
          node.peerMessage(peer, body);
        });
  }

  private void hear(long session) {
    for (Checker checker : simulation.checkers()) {
      checker.heard(machine, session);
    }
  }

  /** A write has arrived on a connection of this session. */
  void writeArrived(long session, long number) {
    input(
        () -> {
          if (machine.leads()) {
            for (Checker checker : simulation.checkers()) {
              checker.writeArrived(machine, session, number);
            }
          }
        });
  }

  void clientOpened(ClientConnection connection) {
    input(() -> node.requests().opened(connection));
  }

  void clientReceived(ClientConnection connection, ClientMessage message) {
    input(() -> node.requests().received(connection, message, 0));
  }

  void clientClosed(ClientConnection connection) {
    input(() -> node.requests().closed(connection));
  }

  private void input(Runnable call) {
    if (node != null) {
      run(
          incarnation,
          () -> {
            call.run();
            turn();
          });
    }
  }
}
