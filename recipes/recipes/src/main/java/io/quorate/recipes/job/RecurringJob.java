package io.quorate.recipes.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.BadVersionException;
import io.quorate.client.ClientClosedException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.Task;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LocalCopy;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.internal.Backoff;
import io.quorate.recipes.internal.Fitness;
import io.quorate.recipes.internal.FitnessWatch;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Parents;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.Removal;
import io.quorate.recipes.internal.lock.ZnodeGrant;
import io.quorate.recipes.internal.work.GrantScope;
import io.quorate.recipes.internal.work.RunningWork;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task at each planned time, in one of the processes that have started this job. This
 * process takes part from {@link #start} to {@link #close}, and its JVM keeps running meanwhile.
 *
 * <p>Each period is run, or is recorded as skipped or failed. The periods run in order, and never
 * overlap while sessions live. If a process dies or loses its session during a run, another one
 * repeats the period, at most nine times. So a task can run twice for one period. With {@code
 * FencedTransactions}, its SQL still takes effect only once. A task that throws {@link
 * InterruptedException} is repeated in the same way, for example after the shutdown of its
 * executor.
 *
 * <p>The clock of the servers decides when a period is due. A process whose health check fails
 * leaves the job to a healthy one, see {@code Quorate.health}. So does a process that cannot read
 * the stored state, for example because a newer build has written it.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
// A run takes two transactions. The first creates the ephemeral znode of the run, and stores the
// attempt. The second deletes that znode, and stores the outcome. An attempt without that znode is
// lost, so no stored flag can block the job (quartz-scheduler/quartz#145).
public final class RecurringJob extends LocalCopy<RecurringJob, Void> {
  private static final Logger LOG = LoggerFactory.getLogger(RecurringJob.class);
  private static final Duration PAUSE_FIRST = Duration.ofMillis(100);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(10);

  /** Other jobs can correct the clock while this one sleeps. */
  private static final long SLEEP_MILLIS_MAX = 60_000;

  private static final Duration STAND_BACK_FIRST = Duration.ofSeconds(1);
  private static final Duration STAND_BACK_LONGEST = Duration.ofSeconds(30);

  private final Task<? super JobRun, ?> task;
  private final Executor executor;
  private final Executor serial = this::execute;
  private final String runnerName;
  private final PersistentNode<String> runner;
  private final EnsembleTime clock;
  private final RecipeMeters meters;
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  private final Setup setup = new Setup();
  private volatile Timetable timetable;
  private volatile int retries;
  private volatile Duration retryPause = Duration.ZERO;
  private volatile Duration handOver = Duration.ofSeconds(10);

  private volatile Subscription jvmAlive = () -> {};

  // ---- confined to the serial executor
  private final Backoff pause;
  private final Backoff standingBack;
  private JobZnodes view;
  private long viewZxid;

  /** The view must show the last write of this process before the next one. */
  private long writtenZxid;

  private @Nullable Fitness fitness;
  private boolean standsBack;

  /** Whether this process can read the state and the switch that the view shows. */
  private boolean canRead = true;

  /** Other threads read it too. */
  private volatile boolean isWriting;

  /** Whether the state was just written, so that its stat proves the time of the servers. */
  private boolean isTimeProven;

  /** Other threads read it too. */
  private volatile @Nullable Execution running;

  private CompletableFuture<Boolean> reported = CompletableFuture.completedFuture(true);
  private Subscription health = () -> {};
  private Subscription timer = () -> {};
  private boolean closing;

  /**
   * Use {@code Quorate.job}.
   *
   * @param client the client that sends the requests
   * @param path the path that all processes of this job share
   * @param schedule the planned times
   * @param executor runs the task
   * @param task the work of one run
   */
  public RecurringJob(
      QuorateClient client,
      String path,
      Schedule schedule,
      Executor executor,
      Task<? super JobRun, ?> task) {
    super(client, "job", RecipePaths.valid(path, "a job"), (earlier, later) -> later);
    this.timetable = new Timetable(Objects.requireNonNull(schedule, "schedule"), 1);
    this.executor = Objects.requireNonNull(executor, "executor");
    this.task = Objects.requireNonNull(task, "task");
    this.view = new JobZnodes(path, Map.of());
    this.runnerName = JobZnodes.RUNNER + HexFormat.of().toHexDigits(client.spi().nextLong());
    this.runner = new PersistentNode<>(client, view.pathOf(runnerName), Codec.TEXT, "");
    this.clock = EnsembleTime.of(client);
    this.meters = new RecipeMeters(client.spi().meters(), "job");
    this.pause = new Backoff(client.spi(), PAUSE_FIRST, PAUSE_LONGEST);
    this.standingBack = new Backoff(client.spi(), STAND_BACK_FIRST, STAND_BACK_LONGEST);
  }

  /**
   * Sets how many missed periods still run after an outage, a pause or a long run. The older ones
   * are recorded as skipped.
   *
   * @param periods 1 by default, which runs only the latest. With 0, a period is skipped if it
   *     cannot begin within 5 s, and before the next one
   * @return this
   * @throws IllegalArgumentException if the number is negative
   */
  public RecurringJob catchUp(int periods) {
    setup.allow(this, "catchUp");
    timetable =
        new Timetable(
            timetable.schedule(), Numbers.inRange("catchUp", periods, 0, Integer.MAX_VALUE));
    return this;
  }

  /**
   * Repeats a run whose task has thrown an exception. Later periods wait meanwhile.
   *
   * @param times the further attempts; 0 by default
   * @param delay the time before each of them
   * @return this
   * @throws IllegalArgumentException if an argument is negative
   */
  public RecurringJob retries(int times, Duration delay) {
    setup.allow(this, "retries");
    retries = Numbers.inRange("retries", times, 0, Integer.MAX_VALUE);
    retryPause = Numbers.notNegative("the delay of a retry", delay);
    return this;
  }

  /**
   * Sets how long a run may continue after {@link #close}. Then it is interrupted, and another
   * process repeats it.
   *
   * @param atMost zero or more; 10 s by default
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public RecurringJob handOver(Duration atMost) {
    setup.allow(this, "handOver");
    handOver = Numbers.notNegative("the hand-over time", atMost);
    return this;
  }

  /**
   * Takes part. Does not wait, also if no server is there yet. The first period of a new job is the
   * first one after this call.
   *
   * @return this
   */
  public RecurringJob start() {
    setup.start(this);
    jvmAlive = client.spi().keepJvmAlive("quorate-runs " + path());
    execute(
        () -> health = closing ? health : FitnessWatch.of(client).follow(serial, this::onFitness));
    begin(1);
    return this;
  }

  /** Returns why this process cannot run the job, for example a missing permission. */
  @Override
  public Optional<QuorateException> problem() {
    return runner.problem().or(super::problem);
  }

  @Override
  public RecurringJob onProblem(Consumer<? super QuorateException> listener) {
    runner.onProblem(listener);
    return super.onProblem(listener);
  }

  /**
   * Leaves like {@link #close}, without waiting.
   *
   * @return a future that completes when a run has ended, and the ensemble has confirmed both
   */
  public CompletableFuture<Void> closeAsync() {
    setup.end();
    execute(this::leave);
    return left.copy();
  }

  /**
   * Leaves the job to the other processes. Waits for a run, at most the time of {@link #handOver}
   * and the request timeout. Never throws.
   */
  @Override
  public void close() {
    CompletableFuture<Void> end = closeAsync();
    if (isWriting || running != null) {
      Waits.quietly(client, end, handOver);
    }
    Waits.forEnsemble(client, end);
  }

  // ---- deciding; from here on confined to the serial executor -----------------------------------

  @Override
  protected @Nullable Void present() {
    return null;
  }

  @Override
  protected @Nullable Void update(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    Map<String, Znode> children = new HashMap<>();
    znodes.forEach(
        (at, znode) -> {
          clock.passed(znode.stat().mtimeMillis());
          if (!at.equals(path())) {
            children.put(ZnodePath.name(at), znode);
          }
        });
    view = new JobZnodes(path(), children);
    viewZxid = zxid;
    List<String> records = List.of(view.pathOf(JobZnodes.STATE), view.pathOf(JobZnodes.SWITCH));
    if (changes.stream().anyMatch(change -> records.contains(change.path()))) {
      checkRecords();
    }
    step();
    return null;
  }

  /** Each process checks, so that the turn goes straight to one that can read the job. */
  private void checkRecords() {
    UnreadableRecordException problem = null;
    try {
      var unused = view.state();
    } catch (UnreadableRecordException e) {
      problem = e;
    }
    canRead = problem == null;
    checked(view.pathOf(JobZnodes.STATE), problem);
    if (fitness != null) {
      publish();
    }
  }

  private void onFitness(Fitness now) {
    boolean isFirst = fitness == null;
    fitness = now;
    publish();
    if (isFirst && !closing) {
      runner.start();
    }
  }

  /** The others must not choose a process that stands back, or whose lost attempt still runs. */
  private void publish() {
    Execution execution = running;
    boolean isAbsent = standsBack || !canRead || (execution != null && !execution.run.isHeld());
    String now = isAbsent ? JobZnodes.ABSENT : Objects.requireNonNull(fitness).text();
    if (!closing && !now.equals(runner.get())) {
      var unused = runner.setAsync(now);
    }
  }

  /** Leaves the job to other processes for a while, because this one cannot run it. */
  private void standBack() {
    standsBack = true;
    publish();
    later(
        standingBack.next().toMillis(),
        () -> {
          standsBack = false;
          publish();
          step();
        });
  }

  private void step() {
    if (closing || standsBack || isWriting || running != null || viewZxid < writtenZxid) {
      return;
    }
    timer.close();
    try {
      if (canRead && view.isTurnOf(runnerName)) {
        advance();
      }
    } catch (RuntimeException | Error e) {
      checked(
          path(),
          new InvalidValueException(
              path(), viewZxid, "its schedule is invalid: " + e.getMessage(), e));
      standBack();
    }
  }

  private void advance() {
    long joinedMillis = statOf(runnerName).ctimeMillis();
    long nowMillis = clock.nowMillis();
    boolean wasProven = isTimeProven;
    isTimeProven = false;
    JobState state = view.state().orElse(null);
    if (state == null) {
      // If somebody has deleted only the state, the periods so far have run already.
      long fromMillis = view.children().containsKey(JobZnodes.SWITCH) ? nowMillis : joinedMillis;
      write(JobState.first(fromMillis, timetable.next(fromMillis)), false);
      return;
    }
    JobState.Attempt open = state.open();
    if (open == null && view.children().containsKey(JobZnodes.REQUEST)) {
      write(state.beginManual(statOf(JobZnodes.REQUEST).ctimeMillis(), name()), true);
      return;
    }
    long nextMillis = timetable.due(state, joinedMillis);
    long dueMillis = open == null ? nextMillis : open.retryMillis();
    if (nextMillis < state.dueMillis()) {
      write(state.plan(nextMillis), false);
    } else if (view.isPaused() && (open == null || !open.isManual())) {
      LOG.debug("The {} is paused.", this);
    } else if (dueMillis > nowMillis) {
      timer = later(Math.min(dueMillis - nowMillis, SLEEP_MILLIS_MAX), this::step);
    } else if (open != null) {
      write(state.repeat(name()), true);
    } else if (timetable.firstToRun(dueMillis, nowMillis) == dueMillis) {
      beginPeriod(state, dueMillis);
    } else if (wasProven) {
      skip(state, dueMillis, statOf(JobZnodes.STATE).mtimeMillis());
    } else {
      // An estimate that is ahead must skip nothing (kagkarlsson/db-scheduler#364).
      isTimeProven = true;
      write(state, false);
    }
  }

  private void skip(JobState state, long dueMillis, long nowMillis) {
    long firstMillis = timetable.firstToRun(dueMillis, nowMillis);
    JobState rest = state.skip(dueMillis, firstMillis, nowMillis);
    if (firstMillis != dueMillis) {
      LOG.warn(
          "The {} skips its periods from {} until {}.",
          this,
          Instant.ofEpochMilli(dueMillis),
          Instant.ofEpochMilli(firstMillis));
    }
    if (firstMillis <= nowMillis) {
      beginPeriod(rest, firstMillis);
    } else {
      write(rest, false);
    }
  }

  private void beginPeriod(JobState state, long plannedMillis) {
    write(state.beginPeriod(plannedMillis, timetable.next(plannedMillis), name()), true);
  }

  private String name() {
    return client.clientName();
  }

  private ZnodeStat statOf(String child) {
    return Objects.requireNonNull(view.children().get(child)).stat();
  }

  /**
   * Replaces the state that the view shows, and takes the job if the new state begins an attempt.
   */
  private void write(JobState state, boolean beginsAttempt) {
    Map<String, Znode> seen = view.children();
    byte[] data = view.encode(state);
    List<Op> ops = Parents.replace(view.pathOf(JobZnodes.STATE), seen.get(JobZnodes.STATE), data);
    String toggle = view.pathOf(JobZnodes.SWITCH);
    ops.add(
        seen.containsKey(JobZnodes.SWITCH)
            ? Op.check(toggle, statOf(JobZnodes.SWITCH).version())
            : Op.create(toggle, null));
    JobState.Attempt attempt = beginsAttempt ? state.open() : null;
    if (attempt != null) {
      if (attempt.isManual() && attempt.number() == 1) {
        ops.add(Op.delete(view.pathOf(JobZnodes.REQUEST)));
      }
      ops.add(Op.create(view.pathOf(JobZnodes.RUN), name().getBytes(UTF_8), CreateMode.EPHEMERAL));
    }
    isWriting = true;
    long sentMillis = clock.localMillis();
    Futures.then(
        client.spi().withoutRequestTimeout().multiAsync(ops),
        serial,
        result -> {
          writtenZxid = result.zxid();
          clock.wrote(sentMillis, result.stat(0).mtimeMillis());
          pause.reset();
          checked(path(), null);
          if (attempt == null) {
            onWritten();
            return;
          }
          Ephemeral claim = Ephemeral.of(result.created(result.size() - 1));
          ZnodeGrant grant = new ZnodeGrant(client, path(), claim, null, List.of(), meters);
          Futures.then(
              grant.beginClaim(),
              serial,
              confirmed -> {
                begin(state, data, result.stat(0), grant);
                onWritten();
              },
              this::onNotWritten);
        },
        this::onNotWritten);
  }

  private void onWritten() {
    isWriting = false;
    proceed();
  }

  private void onNotWritten(Throwable failure) {
    isWriting = false;
    isTimeProven = false;
    boolean isOutdated =
        failure instanceof BadVersionException
            || failure instanceof NodeExistsException
            || Futures.isGone(failure)
            || Futures.isSessionEnd(failure);
    if (closing || failure instanceof ClientClosedException) {
      leave();
    } else {
      checked(path(), isOutdated ? null : (QuorateException) failure);
      timer = later(pause.next().toMillis(), this::step); // or after the next change
    }
  }

  private Subscription later(long millis, Runnable action) {
    return client.spi().schedule(Duration.ofMillis(millis), () -> execute(action));
  }

  private void proceed() {
    if (closing) {
      leave();
    } else {
      step();
    }
  }

  // ---- running ----------------------------------------------------------------------------------

  private void begin(JobState state, byte[] data, ZnodeStat stored, ZnodeGrant grant) {
    Execution execution = new Execution(state, data, stored, grant);
    running = execution;
    grant.onLost(loss -> execute(execution::cutOff));
    if (RunningWork.of(client).addTask(grant, () -> execute(this::leave))) {
      execution.launch();
    } else {
      closing = true;
      execution.cutOff();
    }
  }

  /** One attempt in this process. */
  private final class Execution {
    private final JobState state;
    private final byte[] data;
    private final ZnodeStat stored;
    private final ZnodeGrant grant;
    private final JobRun run;
    private final GrantScope scope;
    private final Subscription session;

    /** Decides between the executor and {@link #cutOff}, because an executor can drop a task. */
    private final AtomicBoolean isTaken = new AtomicBoolean();

    /** The end of the hand-over time; null until the close. */
    private @Nullable Subscription deadline;

    Execution(JobState state, byte[] data, ZnodeStat stored, ZnodeGrant grant) {
      this.state = state;
      this.data = data;
      this.stored = stored;
      this.grant = grant;
      this.run = new JobRun(grant, Objects.requireNonNull(state.open()));
      this.scope = new GrantScope(run, ended -> {});
      this.session = client.spi().keepSession(grant.node().sessionId());
    }

    void cutOffAfterHandOver() {
      if (deadline == null) {
        deadline = client.spi().schedule(handOver, () -> execute(this::onOverdue));
      }
    }

    private void onOverdue() {
      if (!grant.isHeld()) {
        return; // The run has ended, or its loss has cut it off.
      }
      LOG.warn(
          "The {} is interrupted, and the next run waits until it returns. If it hangs, stop this"
              + " process or run: quorate break {} --token {}",
          run,
          Attachments.absolute(client.namespace(), path()),
          grant.fencingToken());
      cutOff();
    }

    void cutOff() {
      run.cutOff();
      scope.revoke();
      if (isTaken.compareAndSet(false, true)) {
        end(null, true);
      }
      publish();
    }

    /** The first transaction may have shown that the clock was ahead. */
    void launch() {
      long earlyMillis = run.plannedTime().toEpochMilli() - clock.nowMillis();
      if (isTaken.get()) {
        return;
      }
      if (earlyMillis > 0) {
        later(Math.min(earlyMillis, FitnessWatch.INTERVAL.toMillis()), this::launch);
        return;
      }
      try {
        executor.execute(this::perform);
        watchExecutor();
      } catch (RuntimeException | Error e) {
        onRejected(e);
      }
    }

    /** {@link ExecutorService#shutdownNow} drops the waiting tasks, and tells nobody. */
    private void watchExecutor() {
      if (executor instanceof ExecutorService service && !isTaken.get()) {
        try {
          if (service.isShutdown()) {
            onRejected(new RejectedExecutionException("It is shut down."));
          } else {
            later(FitnessWatch.INTERVAL.toMillis(), this::watchExecutor);
          }
        } catch (IllegalStateException | UnsupportedOperationException e) {
          LOG.debug("The executor does not tell its state, as is usual in Jakarta EE.", e);
        }
      }
    }

    private void onRejected(Throwable cause) {
      if (isTaken.compareAndSet(false, true)) {
        LOG.error("The executor has rejected the {}.", run, cause);
        standBack();
        end(null, true);
      }
    }

    /** Runs on a thread of the application. */
    private void perform() {
      if (!isTaken.compareAndSet(false, true)) {
        return;
      }
      Throwable failure = null;
      run.runsOn(Thread.currentThread());
      try (Subscription interruptible = scope.interruptible(List.of())) {
        scope.requireHeld();
        var unused = RunningWork.of(client).addThread(grant); // It may need locks during a close.
        task.run(run);
      } catch (AlreadyCommittedException e) {
        LOG.info("{}", e.getMessage());
      } catch (Throwable e) {
        failure = e;
      }
      Throwable outcome = failure;
      // A task that returns after an interrupt may have done only a part of its work.
      boolean isCutOff = failure instanceof InterruptedException || !run.isHeld();
      run.runsOn(null);
      execute(standingBack::reset);
      execute(() -> end(outcome, isCutOff));
    }

    private void end(@Nullable Throwable failure, boolean isCutOff) {
      if (deadline != null) {
        deadline.close();
      }
      List<Op> report = new ArrayList<>();
      if (isCutOff) {
        LOG.warn("The {} was cut off, and will be repeated.", run);
      } else {
        String at = view.pathOf(JobZnodes.STATE);
        report.add(
            Op.set(at, JobZnodes.CODEC.rewrite(path(), data, after(failure)), stored.version()));
      }
      CompletableFuture<Boolean> gone = new CompletableFuture<>();
      reported = gone;
      // On this thread, the event of the deletion cannot come between the two steps.
      client
          .spi()
          .onIoThread()
          .spi()
          .executor()
          .execute(
              () -> {
                new Removal(client, grant.node(), report, () -> gone.complete(true)).begin();
                grant.endBy(gone);
                session.close();
              });
      running = null;
      publish();
      proceed();
    }

    private JobState after(@Nullable Throwable failure) {
      if (failure == null) {
        return state.succeeded(stored.mtimeMillis(), clock.nowMillis());
      }
      LOG.error("The {} has failed.", run, failure);
      String error = failure.getClass().getSimpleName();
      return state.failed(stored.mtimeMillis(), clock.nowMillis(), error, retries, retryPause);
    }
  }

  /** Runs again after the write or the run that it has to wait for. */
  private void leave() {
    closing = true;
    super.close();
    health.close();
    timer.close();
    CompletableFuture<Void> gone = runner.closeAsync();
    Execution execution = running;
    if (execution != null) {
      execution.cutOffAfterHandOver();
    } else if (!isWriting) {
      jvmAlive.close();
      Futures.then(CompletableFuture.allOf(gone, reported), serial, left::complete, failure -> {});
    }
  }
}
