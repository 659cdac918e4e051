package io.quorate.server.node;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.NodeClock;
import io.quorate.server.base.RandomSource;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.peer.PeerInbox;
import io.quorate.server.peer.PeerTransport;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaConfig;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.request.ServerView;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.status.Observers;
import io.quorate.server.storage.Storage;
import io.quorate.server.threads.Threads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Node} in real time, on the event loop that also serves all sockets.
 *
 * <p>The sockets call the node directly. Every other thread uses {@link #post}. The turn ends after
 * the loop has read all sockets that are ready, so one turn answers many messages. The node ticks
 * every 10 ms.
 *
 * <p>An exception in the node is final: the fault handler is told, and the node is not called any
 * more.
 */
public final class NodeRunner implements PeerInbox, ClientInbox, AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(10);

  private final ScheduledExecutorService loop;
  private final ServerConfig config;
  private final StateVersions versions;
  private final StorageWorker worker;
  private final LogThread logThread;
  private final SnapshotThread snapshotThread;
  private final Replica replica;
  private final NodeClock clock;
  private final RandomSource random;
  private final FaultHandler faults;
  private final Observers observers;

  /** Null before {@link #start}. Volatile for {@link #status}. */
  private volatile @Nullable Node node;

  private volatile boolean closing;

  /** Whether a thread gave up its work at the end, because the disk was full. */
  private volatile boolean gaveUp;

  private final CountDownLatch departed = new CountDownLatch(1);

  // Only the event loop's thread uses the following fields.
  private @Nullable Thread loopThread;

  private boolean running;
  private @Nullable ScheduledFuture<?> ticks;

  /** The present call, followed by calls that it has caused. */
  private final ArrayDeque<Consumer<Node>> calls = new ArrayDeque<>();

  /** The end of the present turn; null if nothing has happened since the last one. */
  private @Nullable ScheduledFuture<?> endOfTurn;

  /** Calls of the present turn, and when the first one began. */
  private int turnCalls;

  private long turnStartNanos;

  /**
   * @param loop of one thread; outlives this
   * @param random secure: session secrets and incarnations are drawn from it
   * @param observers told what the node and its storage do
   */
  public NodeRunner(
      ScheduledExecutorService loop,
      ServerConfig config,
      StateVersions versions,
      ReplicaConfig replicaConfig,
      Storage storage,
      NodeClock clock,
      RandomSource random,
      FaultHandler faults,
      List<NodeObserver> observers) {
    this.loop = loop;
    this.config = config;
    this.versions = versions;
    this.clock = clock;
    this.random = random;
    this.faults = faults;
    int id = config.serverId();
    this.observers = new IsolatedObservers(id, observers);
    replica = new Replica(replicaConfig, random);
    // The disk does not follow a clock that a test moves.
    worker = new StorageWorker(storage, new RealClock(), this.observers);
    logThread =
        new LogThread(
            id, worker, done -> post(owned -> owned.storageDone(done)), this::storageFailed);
    snapshotThread =
        new SnapshotThread(
            id,
            versions.newest(),
            config.storage().snapshotWriteRate(),
            storage,
            this::post,
            clock,
            this::storageFailed,
            this.observers);
  }

  /**
   * Recovers the storage on the calling thread, then starts the threads. Once, before the sockets
   * are opened.
   *
   * @param rebuilt why the state has to be rebuilt, without the snapshots that may be wrong; null
   *     for an ordinary start
   * @throws io.quorate.server.storage.StorageException if the storage can't be used
   */
  public void start(PeerTransport peers, @Nullable Divergence rebuilt) {
    Recovered recovered = worker.recover(rebuilt, random);
    node =
        new Node(
            config,
            versions,
            replica,
            new NodePorts(
                peers, logThread, snapshotThread, clock, random, random, faults, observers));
    logThread.start();
    loop.execute(
        () -> {
          loopThread = Thread.currentThread();
          running = true;
          call(owned -> owned.start(recovered, rebuilt));
          // Only now, so that the state is loaded first.
          snapshotThread.verifyFound();
          ticks = Threads.every(loop, TICK, () -> call(Node::tick));
        });
  }

  // --- what the sockets call ---------------------------------------------------------------------

  @Override
  public void linkUp(int peer) {
    call(owned -> owned.peerUp(peer));
  }

  @Override
  public void linkDown(int peer, String reason) {
    call(owned -> owned.peerDown(peer, reason));
  }

  @Override
  public void received(int peer, byte[] body) {
    call(owned -> owned.peerMessage(peer, body));
  }

  @Override
  public void opened(ClientConnection connection) {
    call(owned -> owned.requests().opened(connection));
  }

  @Override
  public void received(ClientConnection connection, ClientMessage message, int bytes) {
    call(owned -> owned.requests().received(connection, message, bytes));
  }

  /** Not a call like the others, because almost every answer that leaves causes one. */
  @Override
  public void resumed(ClientConnection connection) {
    Node owned = node;
    if (running && owned != null && owned.requests().resumed(connection)) {
      endTurnSoon();
    }
  }

  @Override
  public void closed(ClientConnection connection) {
    call(owned -> owned.requests().closed(connection));
  }

  @Override
  public void ask(Consumer<ServerView> question) {
    call(owned -> question.accept(owned.view()));
  }

  // --- turns -------------------------------------------------------------------------------------

  /** Calls the node. A call that the node itself causes waits until the node has returned. */
  private void call(Consumer<Node> call) {
    Invariant.check(Thread.currentThread() == loopThread, "the node is called off its event loop");
    if (!running) {
      return;
    }
    endTurnSoon();
    calls.add(call);
    if (calls.size() == 1) {
      runCalls();
    }
  }

  private void runCalls() {
    if (turnCalls == 0) {
      turnStartNanos = clock.monotonicNanos();
    }
    try {
      Node owned = Invariant.present(node, "the node is not started");
      for (Consumer<Node> next = calls.peek(); next != null; next = calls.peek()) {
        next.accept(owned);
        calls.remove();
        turnCalls++;
      }
    } catch (Throwable e) {
      running = false;
      faults.fatal("node " + config.serverId(), e);
    }
  }

  private void endTurnSoon() {
    if (endOfTurn == null) {
      // Unlike execute(), this lets the loop read its sockets first.
      endOfTurn = Threads.after(loop, Duration.ZERO, this::endTurn);
    }
  }

  private void endTurn() {
    if (!running) {
      return;
    }
    endOfTurn = null;
    calls.add(
        owned -> {
          if (owned.endOfTurn()) {
            endTurnSoon();
          }
          if (owned.hasDeparted()) {
            departed.countDown();
          }
        });
    runCalls();
    long turnNanos = clock.monotonicNanos() - turnStartNanos;
    observers.forEach(each -> each.turnTaken(turnNanos));
    turnCalls = 0;
  }

  // --- any thread --------------------------------------------------------------------------------

  /** Calls the node on its event loop soon. Does nothing if the node ends before. */
  public void post(Consumer<Node> call) {
    try {
      loop.execute(() -> call(call));
    } catch (RejectedExecutionException e) {
      // The loop has ended, and with it the node.
    }
  }

  /** The status after the last turn. Illegal before {@link #start}. */
  public NodeStatus status() {
    return Invariant.present(node, "the node is not started").status();
  }

  /** Returns how long the log thread has waited for the disk; 0 if it does not. */
  public long logBusyNanos() {
    return worker.busyNanos();
  }

  /**
   * Returns whether the log or snapshot thread should wait until a full disk has room. It should
   * not once this closes; the lost work was never acknowledged.
   */
  public boolean waitsForRoom() {
    if (closing) {
      gaveUp = true;
      return false;
    }
    post(owned -> owned.storageDone(List.of(new Input.SpaceMeasured(0))));
    return true;
  }

  private void storageFailed(String where, Throwable cause) {
    if (!gaveUp) {
      faults.fatal(where, cause);
    }
  }

  /**
   * Hands over leadership and moves the clients to other servers. Must not be called on the event
   * loop.
   *
   * @return false if that took longer than {@code atMost}
   */
  public boolean depart(Duration atMost) throws InterruptedException {
    post(Node::depart);
    return closing || departed.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Refuses the clients, finishes the submitted storage work and ends the threads. Must not be
   * called on the event loop. Does nothing after {@link #kill}.
   */
  @Override
  public void close() {
    if (closing) {
      return;
    }
    end(
        owned -> {
          owned.closing();
          owned.endOfTurn();
        });
    logThread.close();
    snapshotThread.close();
  }

  /**
   * Ends the threads as if the process were killed: clients hear nothing, waiting work is dropped.
   */
  public void kill() {
    end(owned -> {});
    logThread.kill();
    snapshotThread.close();
  }

  private void end(Consumer<Node> lastCall) {
    closing = true;
    if (node == null) {
      return;
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    try {
      loop.execute(
          () -> {
            call(lastCall);
            running = false;
            if (ticks != null) {
              ticks.cancel(false);
            }
            ended.complete(true);
          });
    } catch (RejectedExecutionException e) {
      return; // the loop has ended, and with it the node
    }
    ended.join();
  }
}
