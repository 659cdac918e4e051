package io.quorate.recipes.job;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.recipes.Task;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.internal.follow.FollowedTree;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs a task at each planned time, in one of the processes that have started this job. This
 * process takes part from {@link #start} to {@link #close}, and its JVM keeps running meanwhile.
 *
 * <p>Each period is run, or is listed as skipped or failed. Runs never overlap while sessions live
 * and tasks obey their interrupts. A failed run is {@linkplain #maxAttempts tried again}, in
 * another process if there is one. If a process dies or loses its session during a run, another one
 * repeats the period, at most nine times. So a task can run twice for one period. With {@code
 * FencedTransactions}, its SQL still takes effect only once. A task that throws {@link
 * InterruptedException} is repeated in the same way.
 *
 * <p>The clock of the servers decides when a period is due. A process whose health check fails
 * leaves the job to a healthy one, see {@code Quorate.health}. So does a process that cannot read
 * the stored state, for example because a newer build has written it.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
// JobMachine has the states and the rules.
public final class RecurringJob implements AutoCloseable {
  private final QuorateClient client;
  private final FollowedTree tree;
  private final Setup setup = new Setup();
  private final JobDriver driver;

  private volatile int catchUp = 1;
  private volatile AttemptPolicy attempts = AttemptPolicy.DEFAULT;
  private volatile Duration handOver = Duration.ofSeconds(10);

  /**
   * Only for {@code Quorate.job}.
   *
   * @param client the client that sends the requests
   * @param path the path that all processes of this job share
   * @param schedule the planned times
   * @param executor runs the task
   * @param task the work of one run
   * @hidden
   */
  public RecurringJob(
      QuorateClient client,
      String path,
      Schedule schedule,
      Executor executor,
      Task<? super JobRun, ?> task) {
    this.client = client;
    this.tree = new FollowedTree(client, "job", RecipePaths.valid(path, "a job"), this::update);
    this.driver =
        new JobDriver(
            new JobDriver.Host(client, path, tree::execute, tree::checked, tree::close),
            Objects.requireNonNull(schedule, "schedule"),
            Objects.requireNonNull(executor, "executor"),
            Objects.requireNonNull(task, "task"));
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
    catchUp = Numbers.inRange("catchUp", periods, 0, Integer.MAX_VALUE);
    return this;
  }

  /**
   * Sets how many attempts of a run may fail before its period counts as failed. Later periods wait
   * meanwhile. An attempt that ends with its process does not count.
   *
   * @param count 10 by default. With 1, a task that throws an exception is not tried again
   * @return this
   * @throws IllegalArgumentException if the number is below 1
   */
  public RecurringJob maxAttempts(int count) {
    setup.allow(this, "maxAttempts");
    attempts = attempts.withMaxAttempts(count);
    return this;
  }

  /**
   * Sets the pause after a failed attempt. It doubles with each failure, and half of it is random.
   *
   * @param first at least 2 ms; 1 s by default
   * @param longest at most a year; 5 minutes by default
   * @return this
   * @throws IllegalArgumentException if a time is outside these limits, or the first is the longer
   */
  public RecurringJob backoff(Duration first, Duration longest) {
    setup.allow(this, "backoff");
    attempts = attempts.withBackoff(first, longest);
    return this;
  }

  /**
   * Retries with a fixed pause. This replaces {@link #maxAttempts} and {@link #backoff}.
   *
   * @param times the further attempts after the first failure
   * @param delay the time before each of them
   * @return this
   * @throws IllegalArgumentException if an argument is negative
   */
  public RecurringJob retries(int times, Duration delay) {
    setup.allow(this, "retries");
    Numbers.inRange("retries", times, 0, Integer.MAX_VALUE);
    attempts = attempts.withPause(delay).withMaxAttempts(Math.max(times, times + 1));
    return this;
  }

  /**
   * Limits the time of each attempt. The task is then interrupted, its fenced transaction cannot
   * begin to commit, and the attempt counts as failed. If the task has not returned after the time
   * of {@link #handOver}, the other processes go on without it.
   *
   * @param atMost at least 1 ms. There is no limit by default
   * @return this
   * @throws IllegalArgumentException if the time is shorter
   */
  public RecurringJob timeout(Duration atMost) {
    setup.allow(this, "timeout");
    attempts = attempts.withTimeout(atMost);
    return this;
  }

  /**
   * Sets how long a run may continue after {@link #close}. Then it is interrupted, and another
   * process repeats it. A run has the same time to return after a timeout or a cancellation.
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
    driver.start(new JobMachine.Settings(catchUp, attempts, handOver));
    tree.begin(1);
    return this;
  }

  /**
   * Replaces the schedule of this process. The next period still runs, unless the new schedule has
   * an earlier one. A daily job that moves by less than 12 hours runs once on that day.
   *
   * @param schedule the planned times from now on, or {@link Schedule#OFF}
   */
  public void reschedule(Schedule schedule) {
    driver.reschedule(Objects.requireNonNull(schedule, "schedule"));
  }

  /**
   * {@return why this process cannot run the job, for example a missing permission} After a failed
   * attempt in this process, it has that failure as its cause. Such a problem ends with a success
   * in this process, or after ten minutes.
   */
  public Optional<QuorateException> problem() {
    return tree.problem();
  }

  /**
   * Adds a listener for problems.
   *
   * @param listener gets the present {@link #problem} and each new one
   * @return this
   */
  public RecurringJob onProblem(Consumer<? super QuorateException> listener) {
    tree.onProblem(listener);
    return this;
  }

  /** {@return the path that all processes of this job share} */
  public String path() {
    return tree.path();
  }

  /**
   * Waits until this process has read the state of the job.
   *
   * @param timeout the longest time to wait
   * @throws io.quorate.client.UnavailableException if no server answered in time
   * @throws io.quorate.recipes.WaitTimeoutException if a {@link #problem} prevented it
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void await(Duration timeout) throws InterruptedException {
    tree.await(timeout);
  }

  /** {@return a future that completes when {@link #await} would return} */
  public CompletableFuture<Void> awaitAsync() {
    return tree.awaitAsync();
  }

  /**
   * Leaves like {@link #close}, without waiting.
   *
   * @return a future that completes when a run has ended, and the ensemble has confirmed both
   */
  public CompletableFuture<Void> closeAsync() {
    setup.end();
    return driver.leave();
  }

  /**
   * Leaves the job to the other processes. Waits for a run, at most the time of {@link #handOver}
   * and the request timeout. Never throws.
   */
  @Override
  public void close() {
    CompletableFuture<Void> end = closeAsync();
    if (driver.isBusy()) {
      Waits.quietly(client, end, handOver);
    }
    Waits.forEnsemble(client, end);
  }

  @Override
  public String toString() {
    return tree.toString();
  }

  private void update(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    driver.onZnodes(zxid, znodes);
  }
}
