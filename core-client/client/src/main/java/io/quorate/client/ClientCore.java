package io.quorate.client;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.client.connection.SessionDriver;
import io.quorate.client.connection.SessionIo;
import io.quorate.client.connection.SessionRunner;
import io.quorate.client.dispatch.CallbackDispatcher;
import io.quorate.client.dispatch.SerialExecutor;
import io.quorate.client.internal.ClientSpi;
import io.quorate.client.session.SessionConfig;
import io.quorate.client.session.SessionInput;
import io.quorate.client.session.SessionMachine;
import io.quorate.client.session.SessionOutput;
import io.quorate.client.session.SessionRequest;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Credential;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.LogLimit;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The session, the callbacks and the listeners that all views of a client share. */
final class ClientCore {
  private static final Logger LOG = LoggerFactory.getLogger(ClientCore.class);

  /** How long close waits for running callbacks, in addition to the request timeout. */
  private static final Duration CLOSE_GRACE = Duration.ofSeconds(2);

  /** How often the client logs that it can reach no server. */
  private static final long OUTAGE_LOG_PERIOD_NANOS = Duration.ofMinutes(1).toNanos();

  /** The settings from the builder. */
  record Settings(
      SessionConfig session,
      String namespace,
      Duration requestTimeout,
      @Nullable MeterRegistry meters,
      ObservationRegistry observations,
      @Nullable Executor executor) {}

  final Paths paths;
  final LongSupplier platformClock;

  /** The time of the platform at which {@link #clock} was 0. */
  final long originNanos;

  /** Starts at 0, so the session can compare times directly. No reading may leave the client. */
  final LongSupplier clock;

  final SessionIo io;
  final String clientName;
  final Settings settings;
  final LongSupplier random;
  final LongSupplier secrets;
  final Listeners<ConnectionState> stateListeners = new Listeners<>("onStateChange");
  final Listeners<SessionLoss> lossListeners = new Listeners<>("onSessionLost");
  final SessionUsers sessionUsers = new SessionUsers(this::onUnused);
  final AtomicLong watchIds = new AtomicLong();

  /** The registry from the settings, or an empty one that records nothing. */
  final MeterRegistry registry;

  final ObservationRegistry observations;

  /** See {@link ClientSpi#shared}. */
  final ConcurrentMap<Class<?>, Object> shared = new ConcurrentHashMap<>();

  /** Runs the callbacks of recipes and blocking calls, on threads of the client itself. */
  final CallbackDispatcher internal;

  /** Runs the steps of recipes that neither wait nor call code of the application. */
  final SerialExecutor steps;

  /** Runs the callbacks of the application, on its executor if there is one. */
  final CallbackDispatcher callbacks;

  final List<CallbackDispatcher> dispatchers;
  private final SessionRunner driver;
  private final ClientMeters meters;

  /** False if the platform has the threads, as in a simulation. */
  private final boolean hasOwnThreads;

  private final AtomicBoolean overtakingScheduled = new AtomicBoolean();
  private final AtomicBoolean closeBegun = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);

  // Written by the I/O thread.
  volatile ConnectionState state = ConnectionState.SUSPENDED;

  /** The id of the current session; 0 if there is none. */
  volatile long sessionId;

  /** The server that serves the session; null if there is none. */
  volatile @Nullable String server;

  /** A text that lists each server with the result of the last attempt. */
  private volatile String servers;

  /** Whether every server belongs to an ensemble that this client cannot use. */
  volatile boolean serversAreForeign;

  volatile long disconnectedNanos;

  /** See {@link SessionMachine#safeUntilNanos}. */
  volatile long safeUntilNanos = Long.MIN_VALUE / 2;

  /** See {@link SessionMachine#contactNanos}. */
  volatile long contactNanos = Long.MIN_VALUE / 2;

  volatile long clusterId;

  /** The newest version of the state machine that a server has shown to this session. */
  volatile int stateVersion = 1;

  volatile Duration sessionTimeout;

  ClientCore(Settings settings, ClientPlatform platform) {
    this.settings = settings;
    this.clientName = settings.session().clientName();
    this.paths = new Paths(settings.namespace());
    this.servers = String.join(", ", settings.session().servers()) + ": not reached yet";
    this.sessionTimeout = Duration.ofMillis(settings.session().timeoutMillis());
    this.io = platform.io();
    this.hasOwnThreads = platform.threads() == null;
    this.platformClock = platform.clock();
    this.originNanos = platformClock.getAsLong();
    this.clock = () -> platformClock.getAsLong() - originNanos;
    this.disconnectedNanos = clock.getAsLong();
    this.random = platform.random();
    this.secrets = platform.secrets();
    this.observations = settings.observations();
    MeterRegistry given = settings.meters();
    this.registry = given == null ? new CompositeMeterRegistry() : given;
    this.meters =
        new ClientMeters(
            registry,
            clientName,
            () -> state,
            () -> Math.max(0, safeUntilNanos - clock.getAsLong()));
    this.internal = new CallbackDispatcher(platform.threads(), clock, "quorate-callbacks");
    this.steps = new IoThreadExecutor(io, internal);
    this.callbacks =
        settings.executor() == null
            ? internal
            : new CallbackDispatcher(settings.executor(), clock, "quorate-callbacks");
    this.dispatchers = callbacks == internal ? List.of(internal) : List.of(internal, callbacks);
    this.driver = io.runner(settings.session(), clock, random, new Outputs());
  }

  void start() {
    driver.start();
    createNamespace();
  }

  /** See {@link QuorateClient#describeConnection}. */
  String describeConnection() {
    String connected = server;
    return connected != null ? state + " to " + connected : state + " (" + servers + ")";
  }

  /**
   * Submits a request to the session.
   *
   * @param deadlineNanos see {@link SessionInput.Submit}
   */
  <T> CompletableFuture<T> submit(ClientCall<T> call, SessionRequest request, long deadlineNanos) {
    if (!driver.submit(new SessionInput.Submit(call, request, deadlineNanos))) {
      // The I/O thread may have ended before it could complete the call.
      complete(
          call, new SessionOutput.Unanswered(SessionOutput.Reason.CLOSED, "the client is closed"));
    }
    return call.future;
  }

  private void complete(ClientCall<?> call, SessionOutput.Outcome outcome) {
    meters.ended(call.operation, call.outcomeName(outcome), clock.getAsLong() - call.begunNanos);
    if (call.awaited && internal.isIdle()) {
      // No event has to come first, so the waiting thread can continue at once.
      call.complete(outcome);
      return;
    }
    long bytes = outcome instanceof SessionOutput.Answered answered ? answered.result().bytes() : 0;
    call.executor.execute(call, bytes, () -> call.complete(outcome));
  }

  /** Creates the namespace before the first user operation. Repeats this if the session is lost. */
  private void createNamespace() {
    if (paths.isRoot()) {
      return;
    }
    String root = paths.root();
    for (int slash = root.indexOf('/', 1); slash > 0; slash = root.indexOf('/', slash + 1)) {
      createQuietly(root.substring(0, slash));
    }
    createQuietly(root);
  }

  private void createQuietly(String serverPath) {
    WriteOp create = new WriteOp.Create(serverPath, null, CreateMode.PERSISTENT);
    ClientCall<Created> call =
        new ClientCall<>(
            internal,
            false,
            "create",
            serverPath,
            List.of(),
            clock.getAsLong(),
            settings.requestTimeout(),
            Converters::created);
    var unused =
        submit(call, new SessionRequest.Write(create), Long.MAX_VALUE)
            .whenComplete(
                (done, failure) -> {
                  if (failure instanceof SessionLostException
                      || failure instanceof OutcomeUnknownException) {
                    createQuietly(serverPath);
                  } else if (failure != null
                      && serverPath.equals(paths.root()) // its parents may belong to others
                      && !(failure instanceof NodeExistsException)
                      && !(failure instanceof ClientClosedException)) {
                    LOG.warn("The client cannot create the namespace {}.", paths.root(), failure);
                  }
                });
  }

  private void onUnused(long lostSessionId) {
    driver.submit(new SessionInput.Unused(lostSessionId));
  }

  void close() {
    if (closeBegun.compareAndSet(false, true)) {
      long deadline = Deadline.after(settings.requestTimeout(), clock).atNanos();
      if (!driver.submit(new SessionInput.Close(deadline))) {
        closed.countDown();
      }
    }
    if (onCallbackThread()) {
      return;
    }
    try {
      Duration timeout = settings.requestTimeout().plus(CLOSE_GRACE);
      if (!closed.await(timeout.toMillis(), TimeUnit.MILLISECONDS)
          || !internal.drain(CLOSE_GRACE)
          || !callbacks.drain(CLOSE_GRACE)) {
        LOG.warn("Client {} did not close in time.", clientName);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  // ---- outputs ----------------------------------------------------------------------------------

  /** Handles the outputs of the session machine, on the I/O thread. */
  private final class Outputs implements SessionDriver.Sink {
    private final Set<Credential> warnedOf = new HashSet<>();
    private final LogLimit outageLimit = new LogLimit(1, OUTAGE_LOG_PERIOD_NANOS);
    private boolean outageLogged;

    @Override
    public void safeUntil(long nanos, long lastContactNanos) {
      safeUntilNanos = nanos;
      contactNanos = lastContactNanos;
    }

    @Override
    public void output(SessionOutput output) {
      if (output instanceof SessionOutput.Complete complete) {
        if (complete.outcome() instanceof SessionOutput.Answered answered
            && answered.result() instanceof OpResult.EnsembleInfo info) {
          stateVersion = Math.max(stateVersion, info.stateVersion());
        }
        complete((ClientCall<?>) complete.handle(), complete.outcome());
      } else if (output instanceof SessionOutput.WatchNotice notice) {
        WatchTarget target = (WatchTarget) notice.listener();
        WatchEvent event = notice.event();
        if (event != null) {
          target.announceEvent();
        }
        target.executor.execute(
            target, event == null ? 0 : event.contentBytes(), () -> target.tell(notice));
      } else if (output instanceof SessionOutput.SessionBegan began) {
        clusterId = began.clusterId();
        sessionId = began.sessionId();
        sessionTimeout = Duration.ofMillis(began.timeoutMillis());
      } else if (output instanceof SessionOutput.SessionEnded ended) {
        meters.sessionsLost.increment();
        // A listener that is added too late for this event can see that there is no session.
        sessionId = 0;
        stateVersion = 1; // the next session can be with a restored ensemble
        sessionLost(ended.sessionId(), ended.reason());
      } else if (output instanceof SessionOutput.StateChanged changed) {
        stateChanged(changed);
      } else if (output instanceof SessionOutput.ConnectionFailed failed) {
        connectionFailed(failed);
      } else if (output instanceof SessionOutput.OtherEnsemble other) {
        LOG.error("Client {} {}", clientName, other.text());
      } else if (output instanceof SessionOutput.CredentialRefused refused) {
        credentialRefused(refused);
      } else if (output instanceof SessionOutput.Closed) {
        meters.close();
        if (hasOwnThreads) {
          Executor timer =
              CompletableFuture.delayedExecutor(
                  CallbackDispatcher.SLOW_NANOS, TimeUnit.NANOSECONDS, Runnable::run);
          dispatchers.forEach(dispatcher -> dispatcher.leaveUnattended(timer));
        }
        io.shutDown();
        closed.countDown();
      }
    }

    /** Work gets at least the time to stop that it has when the servers end the session. */
    private void sessionLost(long id, String reason) {
      Subscription margin = sessionUsers.lost(id);
      lossListeners.tell(new SessionLoss(id, reason), () -> sessionUsers.add(id));
      if (!closeBegun.get()) {
        long timeoutNanos = sessionTimeout.toNanos();
        io.schedule(timeoutNanos - SessionMachine.safeSpan(timeoutNanos), margin::close);
      }
    }

    private void connectionFailed(SessionOutput.ConnectionFailed failed) {
      servers = failed.servers();
      serversAreForeign = failed.foreign();
      if (failed.all() && outageLimit.permits(clock.getAsLong())) {
        outageLogged = true;
        LOG.warn("Client {} has no connection and keeps trying: {}", clientName, failed.servers());
      }
    }

    private void credentialRefused(SessionOutput.CredentialRefused refused) {
      if (warnedOf.add(refused.credential())) {
        LOG.warn(
            "The server refused a {} with {}. Client {} continues without this identity.",
            refused.credential(),
            refused.code(),
            clientName);
      }
    }

    private void stateChanged(SessionOutput.StateChanged changed) {
      ConnectionState to =
          switch (changed.to()) {
            case CONNECTED -> ConnectionState.CONNECTED;
            case SUSPENDED -> ConnectionState.SUSPENDED;
            case LOST -> ConnectionState.LOST;
          };
      LOG.debug("{}: {} -> {}: {}", clientName, state, to, changed.cause());
      server = to == ConnectionState.CONNECTED ? changed.cause() : null;
      if (state == ConnectionState.CONNECTED) {
        disconnectedNanos = clock.getAsLong();
      }
      state = to;
      if (to == ConnectionState.CONNECTED) {
        meters.connections.increment();
        if (outageLogged) {
          outageLogged = false;
          LOG.info("Client {} is connected to {}", clientName, changed.cause());
        }
      }
      // A client that is closed on purpose must not look like an outage.
      if (to != ConnectionState.LOST || !closeBegun.get()) {
        stateListeners.tell(to);
      }
    }

    @Override
    public boolean wantsMore() {
      for (CallbackDispatcher dispatcher : dispatchers) {
        if (dispatcher.isFull()) {
          return false;
        }
      }
      return true;
    }

    @Override
    public void batchEnded() {
      if (overtakingScheduled.compareAndSet(false, true)) {
        overtakeSlowCallbacks();
      }
    }

    /** Lets other callbacks overtake a slow one. Repeats this while callbacks run. */
    private void overtakeSlowCallbacks() {
      driver.readIfWanted();
      boolean busy = !wantsMore();
      for (CallbackDispatcher dispatcher : dispatchers) {
        busy |= dispatcher.overtakeSlow();
      }
      if (busy) {
        io.schedule(CallbackDispatcher.SLOW_NANOS, this::overtakeSlowCallbacks);
      } else {
        overtakingScheduled.set(false);
      }
    }
  }

  boolean onCallbackThread() {
    return io.inThread() || dispatchers.stream().anyMatch(CallbackDispatcher::onCallbackThread);
  }
}
