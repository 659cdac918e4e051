package io.quorate.server.sim;

import io.quorate.client.session.SessionConfig;
import io.quorate.client.session.SessionInput;
import io.quorate.client.session.SessionMachine;
import io.quorate.client.session.SessionOutput;
import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.client.session.SessionRequest;
import io.quorate.client.session.SessionState;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.tree.AppliedChange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One client process. It runs the real session machine over a simulated connection, with a workload
 * and an occasional lock. It can be paused, isolated, killed and restarted with a new session.
 */
final class SimClient {
  private static final long MILLI = SimConfig.MILLI;

  /** The longest time for which a client still works after the loss of its session. */
  static final long WORK_NANOS_MAX = 100 * MILLI;

  /** A one-shot watch that a read has set. */
  static final class Watch {
    final long id;
    final String path;
    WatchKind kind = WatchKind.DATA;

    /** The watch must fire for a change after this zxid. */
    long sinceZxid;

    boolean left;
    boolean fired;

    /**
     * Whether the client has reconnected since. It may then miss a znode that was created and
     * deleted in between.
     */
    boolean resumed;

    @Nullable Runnable then;

    Watch(long id, String path) {
      this.id = id;
      this.path = path;
    }

    /** Whether the watch waits for this kind of change. */
    boolean isDue(AppliedChange event) {
      return switch (kind) {
        case DATA ->
            event.type() == WatchEvent.Type.NODE_DATA_CHANGED
                || event.type() == WatchEvent.Type.NODE_DELETED;
        case EXIST -> event.type() != WatchEvent.Type.NODE_CHILDREN_CHANGED;
        case CHILDREN ->
            event.type() == WatchEvent.Type.NODE_CHILDREN_CHANGED
                || event.type() == WatchEvent.Type.NODE_DELETED;
        case PERSISTENT, PERSISTENT_RECURSIVE -> true;
      };
    }
  }

  private final Simulation simulation;
  private final Scheduler scheduler;
  private final SimConfig config;
  private final int id;
  private final Xoshiro256 random;
  private final SimClock clock;
  private final Workload workload;
  private final LockUser lockUser;

  private @Nullable SessionMachine machine;
  private long incarnation;
  private long sessionId;

  /** Stays set after the session was released, because its last answers still arrive. */
  private long answeringSession;

  private long timeoutMillis;
  private boolean closing;
  private final TreeMap<Long, ClientCall> outstanding = new TreeMap<>();
  private final TreeMap<Long, Watch> watches = new TreeMap<>();
  private final TreeMap<Long, Watch> watchOfCall = new TreeMap<>();
  private final List<PersistentWatch> lastingWatches = new ArrayList<>();
  private long connectedAtZxid;
  private long nextWatch = 1;
  private ClientNetwork.@Nullable Connection connection;
  private int server;
  private long pausedUntilNanos;
  private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
  private long timer;
  private boolean idle;

  /** Whether restarts that earlier deaths have scheduled are cancelled. */
  private boolean silenced;

  SimClient(Simulation simulation, Scheduler scheduler, SimConfig config, int index) {
    this.simulation = simulation;
    this.scheduler = scheduler;
    this.config = config;
    this.id = SimConfig.CLIENT_ID_BASE + index;
    this.random = scheduler.random("client/" + id);
    long rate = config.clockRatePpm();
    this.clock =
        new SimClock(
            scheduler,
            random.between(0, 1_000_000) * SimConfig.SECOND,
            rate == 0 ? 0 : random.between(-rate, rate),
            0);
    this.workload = new Workload(id, scheduler.random("workload/" + id));
    this.lockUser = new LockUser(simulation, this, workload, scheduler.random("lock/" + id));
    this.timeoutMillis = config.sessionTimeoutMillis();
  }

  int id() {
    return id;
  }

  Workload workload() {
    return workload;
  }

  LockUser lockUser() {
    return lockUser;
  }

  long timeoutNanos() {
    return timeoutMillis * MILLI;
  }

  /** The session that the client believes to be alive, or 0. */
  long liveSession() {
    return machine == null ? 0 : sessionId;
  }

  /**
   * Whether the safe deadline is still ahead on the client's clock. It is not once the client knows
   * of a loss.
   */
  boolean isSafe() {
    return machine != null
        && sessionId != 0
        && machine.safeUntilNanos() - clock.monotonicNanos() > 0;
  }

  /** Whether a tick is due at this instant, so that the client is about to notice the time. */
  boolean isTickDue() {
    return machine != null && machine.nextTickNanos() - clock.monotonicNanos() <= MILLI;
  }

  /** Changes with each start and each death of the process. */
  long incarnation() {
    return incarnation;
  }

  boolean isClosing() {
    return closing;
  }

  boolean isPaused() {
    return scheduler.now() < pausedUntilNanos || !backlog.isEmpty();
  }

  /** The server that it is connected to; 0 if there is none. */
  int server() {
    return connection == null ? 0 : server;
  }

  /** The status of the connected server, or null if there is no connection. */
  @Nullable ReplicaStatus serverStatus() {
    return connection == null ? null : simulation.machines().get(server - 1).status();
  }

  /** The session and the identities with which the call was made. */
  ReferenceModel.Asker asker(ClientCall call) {
    return new ReferenceModel.Asker(call.session, workload.identities());
  }

  /** Calls that have not ended. */
  int outstanding() {
    return outstanding.size();
  }

  // --- lifecycle ---------------------------------------------------------------------------------

  void start() {
    if (machine != null) {
      return;
    }
    incarnation++;
    closing = false;
    silenced = false;
    List<String> servers = new ArrayList<>();
    for (Machine server : simulation.machines()) {
      servers.add(String.valueOf(server.id()));
    }
    Xoshiro256 own = scheduler.random("session/" + id + "/" + incarnation);
    machine =
        new SessionMachine(
            new SessionConfig(
                servers, config.sessionTimeoutMillis(), "client-" + id, workload.credentials()),
            own::nextLong);
    run(new SessionInput.Tick());
    lastingWatches.clear();
    for (int i = random.below(4); i > 0; i--) {
      addWatch();
    }
    think();
  }

  private void addWatch() {
    boolean recursive = random.chance(2, 3);
    PersistentWatch watch =
        new PersistentWatch(
            nextWatch++,
            workload.watched(recursive),
            recursive ? WatchKind.PERSISTENT_RECURSIVE : WatchKind.PERSISTENT);
    lastingWatches.add(watch);
    ClientCall call = workload.addWatch();
    call.calledAtNanos = scheduler.now();
    call.then =
        () -> {
          if (call.outcome == ClientCall.Outcome.ANSWERED && call.result instanceof OpResult.Done) {
            watch.held = true;
            watch.toldZxid = Math.max(watch.toldZxid, call.zxid);
          } else {
            lastingWatches.remove(watch);
          }
        };
    outstanding.put(call.number, call);
    step(
        new SessionInput.Submit(
            call,
            new SessionRequest.AddWatch(watch.id, watch.path, watch.kind, watch),
            Long.MAX_VALUE));
  }

  List<PersistentWatch> lastingWatches() {
    return lastingWatches;
  }

  /** Stops the workload. */
  void rest() {
    idle = true;
  }

  /** Kills the process. A new one starts later with a new session. */
  void die(long downTimeNanos) {
    end();
    scheduler.after(
        downTimeNanos,
        () -> {
          if (!silenced) {
            start();
          }
        });
  }

  /** Kills the process without a restart. */
  void fallSilent() {
    silenced = true;
    end();
  }

  private void end() {
    if (machine == null) {
      return;
    }
    incarnation++;
    if (connection != null) {
      connection.closeByClient();
      connection = null;
    }
    machine = null;
    pausedUntilNanos = 0;
    backlog.clear();
    sessionGone();
    for (ClientCall call : List.copyOf(outstanding.values())) {
      finish(
          call, call.write != null ? ClientCall.Outcome.UNKNOWN : ClientCall.Outcome.NOT_APPLIED);
    }
  }

  private void sessionGone() {
    sessionId = 0;
    watches.clear();
    watchOfCall.clear();
    lockUser.sessionLost();
  }

  void pause(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, scheduler.now() + nanos);
    scheduler.at(pausedUntilNanos, this::resume);
  }

  void wake() {
    pausedUntilNanos = 0;
    resume();
  }

  private void resume() {
    if (scheduler.now() < pausedUntilNanos) {
      return;
    }
    long now = incarnation;
    if (random.chance(1, 2)) {
      backlog.addFirst(() -> run(new SessionInput.Tick()));
    }
    while (now == incarnation && !backlog.isEmpty() && scheduler.now() >= pausedUntilNanos) {
      backlog.removeFirst().run();
    }
    if (now == incarnation && machine != null) {
      run(new SessionInput.Tick());
    }
  }

  void cut() {
    if (connection != null) {
      simulation.clientNetwork().cut(connection);
    }
  }

  void isolate(int server, boolean out, boolean in, long nanos) {
    for (Machine each : simulation.machines()) {
      if (server == 0 || each.id() == server) {
        ClientNetwork network = simulation.clientNetwork();
        network.block(id, each.id(), out, in);
        scheduler.after(nanos, () -> network.unblock(id, each.id(), out, in));
      }
    }
  }

  // --- calls -------------------------------------------------------------------------------------

  private void think() {
    long now = incarnation;
    scheduler.after(
        random.around(simulation.thinkNanos()),
        () -> {
          if (now != incarnation) {
            return;
          }
          if (!idle && !isPaused()) {
            act();
          }
          think();
        });
  }

  private void act() {
    int burst = (int) random.between(1, config.pipeline());
    for (int i = 0; i < burst && outstanding.size() < config.pipeline() && !closing; i++) {
      if (!simulation.mayCall()) {
        return;
      }
      if (random.chance(1, 12)) {
        lockUser.want();
      } else if (random.chance(1, 150)) {
        close();
      } else {
        submit(workload.next());
      }
    }
  }

  /** Sends a write, unless the client is paused. */
  void write() {
    if (machine != null && !isPaused()) {
      submit(workload.change());
    }
  }

  /** Sends a read that a deposed leader must not answer, or a write that makes its answer stale. */
  void probe(int deposed) {
    if (machine != null && !isPaused() && connection != null && outstanding.size() < 4) {
      submit(server == deposed ? workload.probe() : workload.change());
    }
  }

  /**
   * Writes to a znode that a sweep may be about to delete. Creates such a znode if the path is
   * null.
   */
  void race(@Nullable String path) {
    if (machine != null && !isPaused() && connection != null && outstanding.size() < 4) {
      submit(path == null ? workload.emptiedContainer() : workload.race(path));
    }
  }

  /** Sends a write and closes the session at once, unless the client is paused. */
  void writeAndClose() {
    if (sessionId != 0 && !closing && !isPaused()) {
      submit(workload.change());
      close();
    }
  }

  /** Closes the session and opens a new one. */
  private void close() {
    closing = true;
    lockUser.released();
    step(new SessionInput.Close(clock.monotonicNanos() + 3 * SimConfig.SECOND));
  }

  void submit(ClientCall call) {
    if (machine == null || closing) {
      return;
    }
    simulation.called(this);
    call.calledAtNanos = scheduler.now();
    call.acknowledgedBefore = simulation.acknowledgedZxid();
    outstanding.put(call.number, call);
    if (scheduler.trace().isPrinted()) {
      scheduler.trace().add(scheduler.now(), Trace.Kind.CALL, id, call.number, 0, call.toString());
    } else {
      scheduler.trace().add(scheduler.now(), Trace.Kind.CALL, id, call.number, 0);
    }
    for (Checker checker : simulation.checkers()) {
      checker.called(this, call);
    }
    long deadline =
        random.chance(1, 10)
            ? clock.monotonicNanos() + random.between(100, 4_000) * MILLI
            : Long.MAX_VALUE;
    step(new SessionInput.Submit(call, request(call), deadline));
  }

  private SessionRequest request(ClientCall call) {
    if (call.write != null) {
      return new SessionRequest.Write(call.write);
    }
    if (call.sync) {
      return new SessionRequest.Sync();
    }
    ReadOp op = call.read;
    if (!call.watch) {
      return SessionRequest.Read.plain(op, call.linearizable);
    }
    Watch watch = new Watch(nextWatch++, op.path());
    watchOfCall.put(call.number, watch);
    return new SessionRequest.Read(op, call.linearizable, watch.id, watch);
  }

  /** Returns the watch that this answered call has set, or null. */
  @Nullable Watch left(ClientCall call) {
    Watch watch = watchOfCall.get(call.number);
    return watch != null && watch.left ? watch : null;
  }

  private void finish(ClientCall call, ClientCall.Outcome outcome) {
    outstanding.remove(call.number);
    call.outcome = outcome;
    if (outcome == ClientCall.Outcome.UNKNOWN) {
      scheduler.coverage().hit(CoveragePoint.OUTCOME_UNKNOWN);
    }
    if (scheduler.trace().isPrinted()) {
      scheduler
          .trace()
          .add(
              scheduler.now(),
              Trace.Kind.ANSWER,
              id,
              call.number,
              call.zxid,
              outcome + " " + call.result);
    } else {
      scheduler.trace().add(scheduler.now(), Trace.Kind.ANSWER, id, call.number, call.zxid);
    }
    simulation.answered(this, call);
    call.then.run();
    watchOfCall.remove(call.number);
  }

  // --- the session machine -----------------------------------------------------------------------

  private void run(SessionInput input) {
    if (machine == null) {
      return;
    }
    if (scheduler.now() < pausedUntilNanos) {
      backlog.add(() -> step(input));
      return;
    }
    step(input);
  }

  private void step(SessionInput input) {
    SessionMachine own = machine;
    if (own == null) {
      return;
    }
    long now = incarnation;
    List<SessionOutput> outputs;
    try {
      outputs = own.step(input, clock.monotonicNanos());
    } catch (RuntimeException e) {
      throw new Violation("R34 AssertionsHold", id, e.toString(), e);
    }
    for (SessionOutput output : outputs) {
      if (now != incarnation) {
        return;
      }
      execute(output);
    }
    if (now == incarnation && machine != null) {
      schedule();
    }
  }

  private void schedule() {
    long mine = ++timer;
    long now = incarnation;
    long due = machine.nextTickNanos() - clock.monotonicNanos();
    // The clock may be 5 % slow or fast, so check a little early and then at the exact time.
    long delay = due <= 0 ? 1_000 : Math.min(due - due / 16 + 1_000, SimConfig.SECOND);
    scheduler.after(
        delay,
        () -> {
          if (mine == timer && now == incarnation && machine != null && !isPaused()) {
            if (machine.nextTickNanos() - clock.monotonicNanos() <= 0) {
              step(new SessionInput.Tick());
            } else {
              schedule();
            }
          }
        });
  }

  private void execute(SessionOutput output) {
    if (output instanceof SessionOutput.Connect connect) {
      connect(connect);
    } else if (output instanceof SessionOutput.Send send) {
      if (connection != null) {
        connection.sendToServer(NativeCodec.encode(send.message()));
      }
    } else if (output instanceof SessionOutput.Disconnect) {
      if (connection != null) {
        scheduler.trace().add(scheduler.now(), Trace.Kind.CONNECTION, id, 0, 0);
        connection.closeByClient();
        connection = null;
      }
    } else if (output instanceof SessionOutput.Complete complete) {
      completed((ClientCall) complete.handle(), complete.outcome());
    } else if (output instanceof WatchNotice notice) {
      notified(notice);
    } else if (output instanceof SessionOutput.SessionBegan began) {
      sessionId = began.sessionId();
      answeringSession = sessionId;
      timeoutMillis = began.timeoutMillis();
      scheduler.trace().add(scheduler.now(), Trace.Kind.SESSION, id, sessionId, 0, "began");
    } else if (output instanceof SessionOutput.SessionEnded ended) {
      scheduler
          .trace()
          .add(
              scheduler.now(),
              Trace.Kind.SESSION,
              id,
              ended.sessionId(),
              1,
              "ended: " + ended.reason());
      if (ended.reason().startsWith("SESSION_EXPIRED")) {
        requireEnded(ended.sessionId());
      }
      sessionGone();
      long process = incarnation;
      scheduler.after(
          random.between(0, WORK_NANOS_MAX),
          () -> {
            if (process == incarnation) {
              run(new SessionInput.Unused(ended.sessionId()));
            }
          });
    } else if (output instanceof SessionOutput.StateChanged changed) {
      if (changed.cause().contains("server fault")) {
        throw new Violation("Z13 OnlyLegalMessages", id, changed.cause());
      }
      scheduler
          .trace()
          .add(
              scheduler.now(),
              Trace.Kind.SESSION,
              id,
              sessionId,
              2 + changed.to().ordinal(),
              changed.to() + ": " + changed.cause());
      for (Checker checker : simulation.checkers()) {
        checker.stateChanged(this, changed.to(), changed.cause());
      }
      if (changed.to() == SessionState.LOST) {
        scheduler.coverage().hit(CoveragePoint.LOST);
      }
    } else if (output instanceof SessionOutput.Closed) {
      die(random.between(1, 300) * MILLI);
    }
  }

  private void requireEnded(long session) {
    if (Zxid.epoch(session) == 0) {
      scheduler
          .coverage()
          .hit(CoveragePoint.ONLY_READ); // known to one server only, while the disks were full
      return;
    }
    ReferenceModel.Session known = simulation.oracle().model().session(session);
    if (known == null || known.isOpen()) {
      throw new Violation(
          "E8 ExpiredOnlyIfEnded", id, String.format("session 0x%x is open", session));
    }
  }

  private void connect(SessionOutput.Connect connect) {
    server = Integer.parseInt(connect.server());
    int dialled = server;
    long number = connect.connection();
    long now = incarnation;
    for (Watch watch : watches.values()) {
      watch.resumed = true;
    }
    connection =
        simulation
            .clientNetwork()
            .connect(
                id,
                server,
                new ClientNetwork.Listener() {
                  @Override
                  public void opened() {
                    if (now == incarnation) {
                      scheduler.trace().add(scheduler.now(), Trace.Kind.CONNECTION, id, dialled, 1);
                      connectedAtZxid = simulation.acknowledgedZxid();
                      run(new SessionInput.Connected(number));
                    }
                  }

                  @Override
                  public void received(byte[] bytes) {
                    if (now == incarnation) {
                      try {
                        run(
                            new SessionInput.Received(
                                number, NativeCodec.decodeServer(ByteBuffer.wrap(bytes))));
                      } catch (ProtocolException e) {
                        throw new Violation("Z13 OnlyLegalMessages", dialled, e.getMessage(), e);
                      }
                    }
                  }

                  @Override
                  public void closed(String reason) {
                    if (now == incarnation) {
                      scheduler
                          .trace()
                          .add(scheduler.now(), Trace.Kind.CONNECTION, id, dialled, 0, reason);
                      run(new SessionInput.Disconnected(number, reason));
                    }
                  }
                });
  }

  private void completed(ClientCall call, SessionOutput.Outcome outcome) {
    if (call.outcome != ClientCall.Outcome.PENDING) {
      throw new Violation("C2 OneAnswerPerCall", id, call + " ends twice");
    }
    call.session = answeringSession;
    if (outcome instanceof SessionOutput.Answered answered) {
      call.zxid = answered.zxid();
      call.result = answered.result();
      leave(call);
      boolean unknown =
          call.result instanceof OpResult.Failure failure
              && failure.code() == ErrorCode.OUTCOME_UNKNOWN;
      finish(call, unknown ? ClientCall.Outcome.UNKNOWN : ClientCall.Outcome.ANSWERED);
    } else if (outcome instanceof SessionOutput.Unanswered unanswered) {
      finish(
          call,
          unanswered.reason() == SessionOutput.Reason.OUTCOME_UNKNOWN
              ? ClientCall.Outcome.UNKNOWN
              : ClientCall.Outcome.NOT_APPLIED);
    }
  }

  /**
   * Records the watch that a read has set. The answer decides whether there is one, and of which
   * kind.
   */
  private void leave(ClientCall call) {
    Watch watch = watchOfCall.get(call.number);
    if (watch == null || call.result instanceof OpResult.Failure) {
      return;
    }
    watch.sinceZxid = call.zxid;
    watch.kind =
        call.result instanceof OpResult.ChildNames
            ? WatchKind.CHILDREN
            : call.result instanceof OpResult.Existence existence && existence.stat() == null
                ? WatchKind.EXIST
                : WatchKind.DATA;
    if (!watch.fired) {
      watch.left = true;
      watches.put(watch.id, watch);
    }
  }

  private void notified(WatchNotice notice) {
    OpResult.Failure refusal = notice.refusal();
    if (refusal != null) {
      if (notice.listener() instanceof PersistentWatch watch
          && !watch.held
          && ClientCall.isForMemory(refusal)) {
        return; // R16 checks the answer to the call that adds it
      }
      throw new Violation("W4 EveryChangeIsDelivered", id, "a watch is refused: " + notice);
    }
    WatchEvent event = notice.event();
    if (event != null) {
      simulation.checkers().forEach(checker -> checker.notified(this, event));
    }
    if (notice.listener() instanceof PersistentWatch lasting) {
      told(lasting, event);
      return;
    }
    Watch watch = (Watch) notice.listener();
    long zxid = event == null ? 0 : event.zxid();
    scheduler.trace().add(scheduler.now(), Trace.Kind.EVENT, id, watch.id, zxid, watch.path);
    if (event != null) {
      scheduler.coverage().hit(CoveragePoint.WATCH_FIRED);
      for (Checker checker : simulation.checkers()) {
        checker.fired(this, watch, zxid);
      }
      simulation.shown(zxid);
    }
    watch.fired = true;
    watches.remove(watch.id);
    if (watch.then != null) {
      watch.then.run();
    }
  }

  private void told(PersistentWatch watch, @Nullable WatchEvent event) {
    long zxid = event == null ? 0 : event.zxid();
    scheduler.trace().add(scheduler.now(), Trace.Kind.EVENT, id, watch.id, zxid, watch.path);
    if (event == null) {
      for (Checker checker : simulation.checkers()) {
        checker.resynced(this, watch);
      }
      return;
    }
    if (zxid <= connectedAtZxid) {
      scheduler.coverage().hit(CoveragePoint.TOLD_FROM_HISTORY);
    }
    for (Checker checker : simulation.checkers()) {
      checker.told(this, watch, event);
    }
    simulation.shown(zxid);
  }

  /** The watches that are set and have not fired. */
  List<Watch> openWatches() {
    return new ArrayList<>(watches.values());
  }
}
