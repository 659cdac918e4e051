package io.quorate.recipes.sim;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.InsufficientSpaceException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.OverloadedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.server.sim.SimEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One incarnation of a simulated process, with its client and its jobs. */
final class ClientContext {
  private final SimEnvironment environment;
  private final RecipeMonitor monitor;
  private final int program;
  private final String name;
  private final SimProcess process;
  private final QuorateClient client;
  private final RandomStream network;
  private final List<Job> jobs;
  private final Runnable crash;
  private boolean settling;
  private boolean closing;

  /**
   * @param program the number of the program, from 0; the same in each incarnation
   * @param incarnation counted from 1
   * @param crash kills the process, and starts its successor later
   */
  ClientContext(
      SimEnvironment environment,
      RecipeMonitor monitor,
      int program,
      int incarnation,
      SimEnvironment.Clock clock,
      List<Function<ClientContext, Job>> jobs,
      Runnable crash) {
    this.crash = crash;
    this.environment = environment;
    this.monitor = monitor;
    this.program = program;
    this.name = "p" + program + "/" + incarnation;
    this.process =
        new SimProcess(environment, program, clock, random("process"), monitor::throwIfViolated);
    this.network = random("network");
    long origin = clock.nanos();
    String servers =
        IntStream.rangeClosed(1, environment.servers())
            .mapToObj(server -> "server:" + server)
            .collect(Collectors.joining(","));
    RandomStream own = random("client");
    this.client =
        QuorateClient.builder(servers)
            .spi()
            .platform(
                security ->
                    new ClientPlatform(
                        () -> clock.nanos() - origin,
                        own.source()::nextLong,
                        own.source()::nextLong,
                        process,
                        process.callbacks()))
            .namespace(SimEnvironment.ROOT)
            .clientName(name)
            .sessionTimeout(Duration.ofMillis(environment.sessionTimeoutMillis()))
            .requestTimeout(own.millis(1_000, 15_000))
            .build();
    client.onSessionLost(lost -> note(Kind.SESSION_LOST, "session", lost.sessionId(), 0, ""));
    this.jobs = jobs.stream().map(job -> job.apply(this)).toList();
    found();
  }

  /** Creates the znode for guarded writes if it is missing, and starts the jobs. */
  private void found() {
    then(
        client.createAsync(RecordedGrant.GUARDED, new byte[0]),
        made -> jobs.forEach(Job::begin),
        failure -> {
          if (failure instanceof NodeExistsException) {
            jobs.forEach(Job::begin);
          } else {
            after(100 * RandomStream.MILLI, this::found);
          }
        });
  }

  // ---- for the run ------------------------------------------------------------------------------

  /** Lets the jobs finish, and then closes the client. */
  void settle() {
    settling = true;
    jobs.forEach(Job::settle);
    poll();
  }

  private void poll() {
    if (process.isDead() || closing) {
      return;
    }
    if (jobs.stream().allMatch(Job::isSettled)) {
      closing = true;
      client.spi().executor().execute(client::close);
    } else {
      environment.after(100 * RandomStream.MILLI, this::poll);
    }
  }

  /** Whether the client still believes that the grants of this session are safe. */
  boolean reliesOn(long session) {
    return client.sessionId() == session && !client.safeUntil().hasPassed();
  }

  String describe() {
    return name
        + " "
        + client.state()
        + " waits for "
        + jobs.stream().filter(job -> !job.isSettled()).map(Object::toString).toList();
  }

  // ---- for its jobs -----------------------------------------------------------------------------

  SimProcess process() {
    return process;
  }

  RecipeMonitor monitor() {
    return monitor;
  }

  int program() {
    return program;
  }

  String name() {
    return name;
  }

  QuorateClient client() {
    return client;
  }

  Quorate recipes() {
    return Quorate.on(client);
  }

  /** Whether the jobs must stop starting new work. */
  boolean isSettling() {
    return settling;
  }

  RandomStream random(String user) {
    return new RandomStream(environment.random(name + "/" + user));
  }

  /** Runs the task as a callback after a delay on this process's clock. */
  void after(long nanos, Runnable task) {
    var unused = client.spi().schedule(Duration.ofNanos(nanos), task);
  }

  /** Handles the result of a call. An exception in a handler is reported as a bug. */
  <T> void then(
      CompletableFuture<T> answer,
      Consumer<? super T> onValue,
      Consumer<? super Throwable> onFailure) {
    Futures.then(answer, Runnable::run, onValue, onFailure);
  }

  /** Runs {@code next} when the work has completed, normally or exceptionally. */
  void afterwards(CompletableFuture<?> work, Runnable next) {
    then(work, value -> next.run(), failure -> next.run());
  }

  /** Simulates a caller that ends the future at a random moment and in a random way. */
  void cancelAtRandom(CompletableFuture<?> asked, RandomStream random) {
    long nanos = random.between(0, (random.oneIn(2) ? 10 : 300) * RandomStream.MILLI);
    boolean cancels = random.oneIn(2);
    after(
        nanos,
        () -> {
          boolean ended =
              cancels
                  ? asked.cancel(false)
                  : asked.completeExceptionally(new TimeoutException("the caller stopped waiting"));
          if (ended) {
            note(Kind.GIVEN_UP, "request", 0, 0, "");
          }
        });
  }

  /** Pauses the process until its session is lost, if the run has such faults. */
  CompletableFuture<Void> stall() {
    if (!settling && environment.faultEveryNanos("CLIENT_PAUSE") > 0) {
      freeze();
    }
    CompletableFuture<Void> awake = new CompletableFuture<>();
    after(RandomStream.MILLI, () -> awake.complete(null));
    return awake;
  }

  /** Pauses the process until its session is lost. */
  void freeze() {
    process.pause(tooLongNanos());
  }

  /** Cuts the machine off from all servers until its session is lost. */
  void isolate() {
    for (int server = 1; server <= environment.servers(); server++) {
      environment.block(program, server, true, true, tooLongNanos());
    }
  }

  private long tooLongNanos() {
    return environment.sessionTimeoutMillis() * 3 / 2 * RandomStream.MILLI;
  }

  /** Kills the process. Sometimes its successor reaches no server at first. */
  void crash() {
    crash.run();
    if (network.oneIn(4)) {
      isolate();
    }
  }

  void trace(String text) {
    environment.trace(program, 0, text);
  }

  /** Delivers a message after a network delay, even if this process dies in the meantime. */
  void network(Runnable arrival) {
    environment.after(
        network.oneIn(10)
            ? network.between(0, 4_000 * RandomStream.MILLI)
            : network.between(0, 5 * RandomStream.MILLI),
        arrival);
  }

  void note(Kind kind, String subject, long token, long value, String text) {
    monitor.note(program, name, kind, subject, token, value, text);
  }

  /** Records a failed call, unless the failure is documented. */
  void failed(String what, Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    boolean announced =
        cause instanceof SessionLostException
            || cause instanceof UnavailableException
            || cause instanceof OutcomeUnknownException
            || cause instanceof WaitTimeoutException
            || cause instanceof CancellationException
            || cause instanceof TimeoutException
            || cause instanceof InsufficientSpaceException
            || cause instanceof OverloadedException
            || (closing && cause instanceof ClientClosedException);
    if (!announced) {
      note(Kind.UNEXPECTED, what, 0, 0, String.valueOf(cause));
    }
  }
}
