package io.quorate.recipes.job;

import io.quorate.client.BadVersionException;
import io.quorate.client.ClientClosedException;
import io.quorate.client.MultiResult;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Task;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.group.internal.KeptZnode;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Alarms;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.WorkFailedException;
import io.quorate.recipes.internal.attempts.AttemptCall;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.internal.process.FitnessWatch;
import io.quorate.recipes.job.JobMachine.Alarm;
import io.quorate.recipes.job.JobMachine.Outcome;
import io.quorate.recipes.job.JobMachine.Trouble;
import io.quorate.recipes.job.internal.JobProgress;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.lock.internal.work.Claimant;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds a {@link JobMachine} with events, and performs its effects on the job's serial executor.
 */
final class JobDriver implements JobMachine.Effects, JobExecution.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(JobDriver.class);

  /**
   * The job for which a driver works.
   *
   * @param serial runs the events, one at a time
   * @param problems gets the place and the problem, or null at its end
   * @param unfollow stops the updates of the znodes
   */
  record Host(
      QuorateClient client,
      String path,
      Executor serial,
      BiConsumer<String, @Nullable QuorateException> problems,
      Runnable unfollow) {}

  private final Host host;
  private final QuorateClient client;
  private final Executor executor;
  private final Task<? super JobRun, ?> task;
  private final EnsembleTime clock;
  private final RecipeMeters grants;
  private final JobMeters meters;
  private final CompletableFuture<Void> left = new CompletableFuture<>();
  private volatile boolean isBusy;
  private volatile boolean isClosing;
  private volatile Subscription jvmAlive = () -> {};

  // ---- confined to the serial executor
  private final Alarms<Alarm> alarms;
  private Schedule firstSchedule;
  private AttemptPolicy attempts = AttemptPolicy.DEFAULT;
  private @Nullable JobMachine machine;
  private Subscription health = () -> {};
  private Subscription taskProblem = () -> {};
  private @Nullable PersistentNode<String> presence;
  private @Nullable JobExecution execution;

  /** The deletions of this process's znodes, which its leaving waits for. */
  private CompletableFuture<?> removals = CompletableFuture.completedFuture(true);

  JobDriver(Host host, Schedule schedule, Executor executor, Task<? super JobRun, ?> task) {
    this.host = host;
    this.client = host.client();
    this.alarms = new Alarms<>(client, host.serial(), alarm -> tell(it -> it.onAlarm(alarm)));
    this.firstSchedule = schedule;
    this.executor = executor;
    this.task = task;
    this.clock = EnsembleTime.of(client);
    this.grants = new RecipeMeters(client.spi().meters(), "job");
    this.meters = new JobMeters(client.spi().meters(), host.path());
  }

  // ---- for any thread

  void start(JobMachine.Settings settings) {
    jvmAlive = client.spi().keepJvmAlive("quorate-runs " + host.path());
    host.serial()
        .execute(
            () -> {
              if (!isClosing) {
                attempts = settings.attempts();
                machine =
                    new JobMachine(this, host.path(), client.clientName(), settings, firstSchedule);
                health =
                    FitnessWatch.of(client)
                        .follow(host.serial(), now -> tell(it -> it.onFitness(now)));
              }
            });
  }

  void reschedule(Schedule schedule) {
    host.serial()
        .execute(
            () -> {
              firstSchedule = schedule;
              tell(it -> it.onSchedule(schedule));
            });
  }

  CompletableFuture<Void> leave() {
    isClosing = true;
    host.serial().execute(this::leaveNow);
    return left.copy();
  }

  /** Returns whether a transaction or a task is under way. */
  boolean isBusy() {
    return isBusy;
  }

  @Override
  public boolean isClosing() {
    return isClosing;
  }

  // ---- events

  private void leaveNow() {
    isClosing = true;
    health.close();
    if (machine == null) {
      left();
    }
    tell(JobMachine::onLeave);
  }

  void onZnodes(long zxid, Map<String, Znode> znodes) {
    Map<String, Znode> children = new HashMap<>();
    znodes.forEach(
        (at, znode) -> {
          clock.passed(znode.stat().mtimeMillis());
          if (!at.equals(host.path())) {
            children.put(ZnodePath.name(at), znode);
          }
        });
    tell(it -> it.onView(new JobZnodes(host.path(), children), zxid));
  }

  @Override
  public void onBegan() {
    tell(JobMachine::onTaskBegan);
  }

  @Override
  public void onTimedOut() {
    tell(JobMachine::onTaskTimedOut);
  }

  @Override
  public void onEnded(AttemptCall.@Nullable Result result, @Nullable Throwable failure) {
    tell(it -> it.onTaskEnded(result, failure));
  }

  @Override
  public void onRejected() {
    tell(JobMachine::onTaskRejected);
  }

  private void tell(Consumer<JobMachine> event) {
    if (machine != null && machine.state() != JobMachine.State.LEFT) {
      event.accept(machine);
      isBusy =
          switch (machine.state()) {
            case WRITING, RUNNING, STOPPING, ABANDONED -> true;
            case STARTING, WAITING, RESTING, LEFT -> false;
          };
    }
  }

  // ---- effects

  @Override
  public long nowMillis() {
    return clock.nowMillis();
  }

  @Override
  public long random() {
    return client.spi().nextLong();
  }

  @Override
  public void show(@Nullable String name, String text) {
    String path = name == null ? "" : ZnodePath.child(host.path(), name);
    PersistentNode<String> shown = presence;
    if (shown != null && shown.path().equals(path)) {
      if (!text.equals(shown.get())) {
        var unused = shown.setAsync(text);
      }
      return;
    }
    if (shown != null) {
      awaitAtEnd(shown.closeAsync());
    }
    presence = name == null ? null : present(path, text);
  }

  private PersistentNode<String> present(String path, String text) {
    PersistentNode<String> node = new KeptZnode<>(client, path, Codec.TEXT, text);
    Runnable report = () -> host.problems().accept("runner", node.problem().orElse(null));
    node.onProblem(problem -> host.serial().execute(report));
    node.onPresenceChange(isPresent -> host.serial().execute(report));
    return node.start();
  }

  @Override
  public void write(JobZnodes seen, JobProgress next, boolean beginsAttempt) {
    isBusy = true;
    long sentMillis = clock.localMillis();
    Futures.then(
        client
            .spi()
            .withoutRequestTimeout()
            .multiAsync(seen.replacement(next, beginsAttempt ? client.clientName() : null)),
        host.serial(),
        result -> {
          clock.wrote(sentMillis, result.stat(0).mtimeMillis());
          logSkip(seen, next);
          if (beginsAttempt) {
            claim(seen, next, result);
          } else {
            tell(it -> it.onStored(result.zxid()));
          }
        },
        this::onNotWritten);
  }

  private void logSkip(JobZnodes seen, JobProgress next) {
    next.state().history().stream()
        .reduce((earlier, later) -> later)
        .filter(last -> last.ending() == JobState.Ending.SKIPPED)
        .filter(
            last ->
                seen.progress()
                    .filter(it -> it.state().dueMillis() == last.plannedMillis())
                    .isPresent())
        .ifPresent(
            skip -> {
              meters.skipped();
              LOG.warn(
                  "The job {} skips its periods from {} until {}.",
                  host.path(),
                  Instant.ofEpochMilli(skip.plannedMillis()),
                  Instant.ofEpochMilli(skip.startMillis()));
            });
  }

  private void claim(JobZnodes seen, JobProgress begun, MultiResult result) {
    Claimant claimant = new Claimant(client, grants, host.serial(), this::leaveNow);
    claimant.confirm(
        host.path(),
        result.created(result.size() - 1),
        grant -> {
          JobExecution own =
              new JobExecution(
                  host, this, grant, new JobExecution.Begun(seen, begun, result.stat(0)), attempts);
          execution = own;
          grant.onLost(
              loss ->
                  host.serial()
                      .execute(
                          () -> {
                            if (own.equals(execution)) {
                              tell(JobMachine::onClaimLost);
                            }
                          }));
          if (!claimant.beginWork(grant)) {
            own.interrupt(Outcome.HANDED_OVER);
          }
          tell(it -> it.onClaimed(begun, result.zxid(), result.stat(0).mtimeMillis()));
        });
  }

  private void onNotWritten(Throwable failure) {
    boolean isOutdated =
        failure instanceof BadVersionException
            || failure instanceof NodeExistsException
            || Futures.isGone(failure)
            || Futures.isSessionEnd(failure);
    if (failure instanceof ClientClosedException) {
      leaveNow();
    }
    tell(it -> it.onNotWritten(isOutdated ? null : (QuorateException) failure));
  }

  @Override
  public void launch() {
    execution().launch(executor, task);
  }

  @Override
  public void interrupt(Outcome reason) {
    execution().interrupt(reason);
  }

  @Override
  public boolean mayBeCommitting() {
    return execution().fence().mayBeCommitting();
  }

  @Override
  public boolean hasPassedFence() {
    return execution().fence().hasPassed();
  }

  @Override
  public void release(Outcome outcome, @Nullable JobProgress next) {
    JobExecution ended = execution();
    if (ended.isReleased()) {
      return;
    }
    meters.ended(outcome, ended.nanos());
    if (outcome == Outcome.SUCCEEDED) {
      report(Trouble.TASK, null);
    } else if (outcome == Outcome.FAILED || outcome == Outcome.TIMED_OUT) {
      report(Trouble.TASK, ended.problem(outcome));
      taskProblem.close();
      taskProblem = later(WorkFailedException.SHOWN, () -> report(Trouble.TASK, null));
    }
    awaitAtEnd(ended.release(outcome, next));
  }

  private JobExecution execution() {
    return Objects.requireNonNull(execution);
  }

  private void awaitAtEnd(CompletableFuture<?> removal) {
    removals = removals.isDone() ? removal : CompletableFuture.allOf(removals, removal);
  }

  @Override
  public void set(Alarm alarm, Duration delay) {
    alarms.set(alarm, delay);
  }

  @Override
  public void clear(Alarm alarm) {
    alarms.clear(alarm);
  }

  private Subscription later(Duration delay, Runnable action) {
    return client.spi().schedule(delay, () -> host.serial().execute(action));
  }

  @Override
  public void report(Trouble source, @Nullable QuorateException problem) {
    host.problems().accept(source.name(), problem);
  }

  @Override
  public void left() {
    host.unfollow().run();
    taskProblem.close();
    jvmAlive.close();
    Futures.then(CompletableFuture.allOf(removals), host.serial(), left::complete, failure -> {});
  }
}
