package io.quorate.client;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.quorate.client.dispatch.SerialExecutor;
import io.quorate.client.internal.ClientSpi;
import io.quorate.client.session.SessionMachine;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.OpResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** The {@link ClientSpi} of one view of a client. */
final class DefaultClientSpi implements ClientSpi {
  private final ClientCore core;
  private final Paths paths;
  private final Duration requestTimeout;
  private final SerialExecutor futures;
  private final SerialExecutor listeners;
  private final Executor executor;
  private final DefaultQuorateClient view;

  DefaultClientSpi(
      ClientCore core,
      Paths paths,
      Duration requestTimeout,
      SerialExecutor futures,
      SerialExecutor listeners,
      DefaultQuorateClient view) {
    this.view = view;
    this.core = core;
    this.paths = paths;
    this.requestTimeout = requestTimeout;
    this.futures = futures;
    this.listeners = listeners;
    this.executor = named(listeners, "a scheduled task");
  }

  @Override
  public CompletableFuture<OpResult.HistoryPage> historyAsync(
      String path, String fromKey, int versions) {
    return view.historyAsync(path, fromKey, versions);
  }

  @Override
  public CompletableFuture<ChildrenPage> childrenPageAsync(
      String path, String afterName, int limit, WatchListener listener) {
    return view.childrenPageAsync(path, afterName, limit, listener);
  }

  @Override
  public CompletableFuture<Children> childrenAsync(String path, NumberRange numbers) {
    return view.childrenAsync(path, numbers);
  }

  @Override
  public CompletableFuture<Long> timeAsync() {
    return view.timeAsync();
  }

  @Override
  public CompletableFuture<Void> requireVersionAsync(int version) {
    return view.requireVersionAsync(version);
  }

  @Override
  public OpResult resultOf(MultiResult multi, int index) {
    return multi.results.get(index);
  }

  @Override
  public QuorateClient forRecipes() {
    return new DefaultQuorateClient(core, paths, requestTimeout, core.internal, core.internal);
  }

  @Override
  public QuorateClient onIoThread() {
    return new DefaultQuorateClient(core, paths, requestTimeout, core.steps, core.steps);
  }

  @Override
  public QuorateClient withoutRequestTimeout() {
    return new DefaultQuorateClient(
        core, paths, DefaultQuorateClient.NO_TIMEOUT, futures, listeners);
  }

  @Override
  public QuorateClient withReadLimit(long bytesMax) {
    return new DefaultQuorateClient(
        core, paths, requestTimeout, futures, listeners, new ReadLimit(bytesMax));
  }

  @Override
  public QuorateClient withoutNamespace() {
    return new DefaultQuorateClient(core, new Paths("/"), requestTimeout, futures, listeners);
  }

  @Override
  public long nanoTime() {
    return core.platformClock.getAsLong();
  }

  @Override
  public long nextLong() {
    return core.random.getAsLong();
  }

  @Override
  public long nextSecret() {
    return core.secrets.getAsLong();
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public Executor newSerialExecutor(String name) {
    return named(listeners == core.steps ? core.internal : listeners, name);
  }

  @Override
  public Executor newCallbackExecutor(String name) {
    return named(core.callbacks, name);
  }

  @Override
  public List<Executor> allExecutors(String name) {
    List<Executor> all = new ArrayList<>();
    all.add(core.io::execute);
    core.dispatchers.forEach(dispatcher -> all.add(named(dispatcher, name)));
    return all;
  }

  private static Executor named(SerialExecutor runner, String name) {
    return new Executor() {
      @Override
      public void execute(Runnable task) {
        runner.execute(this, task);
      }

      @Override
      public String toString() {
        return name;
      }
    };
  }

  @Override
  public Subscription schedule(Duration delay, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Runnable unlessCancelled =
        () -> {
          if (!cancelled.get()) {
            task.run();
          }
        };
    Runnable cancel =
        core.io.schedule(Deadline.nanos(delay), () -> executor.execute(unlessCancelled));
    return () -> {
      cancelled.set(true);
      cancel.run();
    };
  }

  @Override
  public Subscription keepJvmAlive(String why) {
    return core.io.keepJvmAlive(why)::run;
  }

  @Override
  public CompletableFuture<Optional<ZnodeStat>> peek(String path) {
    return view.peek(path);
  }

  @Override
  public Subscription keepSession(long sessionId) {
    return core.sessionUsers.add(sessionId);
  }

  @Override
  public boolean onCallbackThread() {
    return core.onCallbackThread();
  }

  @Override
  public boolean isOutOfReach() {
    return core.state != ConnectionState.CONNECTED
        && core.clock.getAsLong() - core.disconnectedNanos >= SessionMachine.CLOSE_TIMEOUT_NANOS;
  }

  @Override
  public List<String> servers() {
    return core.settings.session().servers();
  }

  @Override
  public long clusterId() {
    return core.clusterId;
  }

  @Override
  public long lastContactNanos() {
    return core.originNanos + core.contactNanos;
  }

  @Override
  public UnavailableException unavailable(String failure) {
    String message = failure + "the client is " + core.describeConnection();
    return core.server == null && core.serversAreForeign
        ? new OtherEnsembleException(message)
        : new UnavailableException(message);
  }

  @Override
  public MeterRegistry meters() {
    return core.registry;
  }

  @Override
  public ObservationRegistry observations() {
    return core.observations;
  }

  @Override
  public <T> T shared(Class<T> type, Supplier<T> creator) {
    return type.cast(core.shared.computeIfAbsent(type, missing -> creator.get()));
  }
}
