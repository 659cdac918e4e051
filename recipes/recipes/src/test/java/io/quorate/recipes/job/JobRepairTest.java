package io.quorate.recipes.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Task;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.jdbc.TestDatabase;
import io.quorate.recipes.job.internal.JobControl;
import io.quorate.recipes.job.internal.JobFailures;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.job.internal.TimeRanges;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Goal: no period is lost quietly, and none runs twice. */
class JobRepairTest extends EnsembleFixture {
  private static final Executor THREADS = task -> new Thread(task).start();
  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final long DAY = Duration.ofDays(1).toMillis();

  private final BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();
  private TestDatabase.Running database;
  private HikariDataSource pool;
  private FencedTransactions transactions;
  private QuorateClient operator;
  private JobControl control;

  @BeforeEach
  void prepare() throws Exception {
    runs.clear();
    database = TestDatabase.H2.start();
    pool = new HikariDataSource();
    pool.setJdbcUrl(database.url());
    pool.setUsername(database.user());
    transactions = FencedTransactions.on(pool);
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE effect (planned BIGINT)");
    }
    operator = client("operator");
    control = new JobControl(operator, path);
  }

  @AfterEach
  void stopDatabase() {
    pool.close();
    database.close();
  }

  private static void insert(Connection connection, JobRun run) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("INSERT INTO effect VALUES (" + millis(run) + ")");
    }
  }

  private void commit(JobRun run) throws SQLException {
    transactions.run(run, connection -> insert(connection, run));
  }

  private List<Long> effects() throws SQLException {
    List<Long> all = new ArrayList<>();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT planned FROM effect ORDER BY planned")) {
      while (rows.next()) {
        all.add(rows.getLong(1));
      }
    }
    return all;
  }

  private static long millis(JobRun run) {
    return run.plannedTime().toEpochMilli();
  }

  private JobStatus status() {
    await("the job", () -> operator.exists(path + "/" + JobZnodes.STATE).isPresent());
    return get(control.status());
  }

  private TimeRanges failed() {
    return status().ledger().periods().failed();
  }

  private boolean isIdle() {
    JobStatus job = status();
    return job.state().open() == null && !job.ledger().hasRequests();
  }

  private List<JobFailures.Cause> causes() {
    return get(RemoteTree.read(operator, tree -> JobFailures.read(tree, path))).readable();
  }

  /** Returns a schedule whose only period comes soon. */
  private static Schedule once() {
    AtomicReference<Instant> only = new AtomicReference<>();
    return after -> {
      only.compareAndSet(null, after.plusMillis(200));
      return after.isBefore(only.get()) ? only.get() : null;
    };
  }

  private RecurringJob job(String process, Schedule schedule, Task<JobRun, Exception> task) {
    return Quorate.on(client(process)).job(path, schedule, THREADS, task);
  }

  @Test
  void databaseError_isRetriedByDefault() throws Exception {
    Task<JobRun, Exception> task =
        run -> {
          if (run.attempt() == 1) {
            throw new SQLException("password=secret");
          }
          commit(run);
        };
    try (RecurringJob job = job("a", once(), task).start()) {
      await("the row", () -> effects().size() == 1);
      await("no problem", () -> job.problem().isEmpty() && isIdle());

      assertThat(status().failure()).isEmpty();
      assertThat(causes().get(0).text()).contains("password=secret", "at " + getClass().getName());
      assertThat(new String(operator.get(path + "/job-state").data(), UTF_8))
          .doesNotContain("secret");
    }
  }

  /** The first period fails before its commit, the second one after it. */
  @Test
  void failedPeriods_alertUntilTheyAreRepeated_andCommitOnce() throws Exception {
    AtomicInteger count = new AtomicInteger();
    Task<JobRun, Exception> task =
        run -> {
          runs.add(run);
          int number = count.incrementAndGet();
          if (number != 1) {
            commit(run);
          }
          if (number <= 2) {
            throw new IOException("planned");
          }
        };
    try (RecurringJob job =
        job("a", Schedule.every(PERIOD), task).catchUp(1_000).maxAttempts(1).start()) {
      long first = millis(take(runs));
      long second = millis(take(runs));
      await("later periods", () -> effects().size() > 3);
      assertThat(failed()).isEqualTo(TimeRanges.of(first, second));

      get(control.repeat(second, second, false));
      await("the rest", () -> failed().equals(TimeRanges.of(first, first)));
      get(control.repeat(first, second, false));
      get(control.repeat(first, second, false));
      await(
          "no failure",
          () -> status().failure().isEmpty() && status().ledger().requests().isEmpty());

      assertThat(get(control.repeat(first, first, true)).message()).startsWith("Nothing runs");
      assertThat(effects()).startsWith(first, second).doesNotHaveDuplicates();
      assertThat(runs)
          .filteredOn(run -> millis(run) <= second)
          .hasSize(2)
          .noneMatch(JobRun::isManual);
    }
  }

  @Test
  void backFill_runsEachPeriodOnce_alsoInAPause() throws Exception {
    try (RecurringJob job =
        job("a", Schedule.every(Duration.ofDays(1_000)), this::commit).start()) {
      var unused = status();
      operator.set(path + "/" + JobZnodes.SWITCH, JobZnodes.PAUSED.getBytes(UTF_8));

      get(control.repeat(3_000 * DAY, 3_000 * DAY, false));
      get(control.repeat(DAY, 5_500 * DAY, false));
      get(control.repeat(DAY, 5_500 * DAY, false));
      await("its end", this::isIdle);

      assertThat(effects())
          .map(it -> it / DAY)
          .containsExactly(1_000L, 2_000L, 3_000L, 4_000L, 5_000L);
      assertThat(status().state().history()).hasSize(5);
      assertThatThrownBy(() -> get(control.repeat(90_000 * DAY, 90_000 * DAY, true)))
          .hasMessageContaining("has not reached");
    }
  }

  @Test
  void failingBackFill_letsTheDuePeriodsPass_andKeepsItsAttempts() throws Exception {
    AtomicBoolean isBroken = new AtomicBoolean(true);
    Task<JobRun, Exception> task =
        run -> {
          runs.add(run);
          if (millis(run) == DAY && isBroken.getAndSet(false)) {
            throw new IOException("planned");
          }
        };
    try (RecurringJob job =
        job("a", Schedule.every(PERIOD), task).retries(1, Duration.ofSeconds(2)).start()) {
      var unused = status();
      assertThat(get(control.repeat(DAY + 1, DAY + 2, false)).message())
          .contains("no unfinished period");
      get(control.repeat(DAY, DAY, false));
      await("its retry", () -> runs.stream().anyMatch(run -> run.attempt() == 2));

      List<Long> times = runs.stream().map(JobRepairTest::millis).toList();
      assertThat(times.lastIndexOf(DAY) - times.indexOf(DAY)).isGreaterThan(1);
    }
  }

  @Test
  void skippedPeriods_raiseNoAlert_andCanRunLater() throws Exception {
    long due = (System.currentTimeMillis() / DAY - 5) * DAY;
    storeOlderState(new JobState(due, due - DAY, 0, null, List.of()));
    try (RecurringJob job = job("a", Schedule.every(Duration.ofDays(1)), this::commit).start()) {
      await("the latest period", () -> !effects().isEmpty() && isIdle());
      long latest = effects().get(0);
      assertThat(status().failure()).isEmpty();
      assertThat(status().ledger().periods().skipped()).isEqualTo(TimeRanges.of(due, latest - DAY));

      get(control.repeat(due + DAY, due + DAY, false));
      await("its end", this::isIdle);
      assertThat(status().ledger().periods().skipped())
          .isEqualTo(TimeRanges.of(due, due).with(due + 2 * DAY, latest - DAY));

      get(control.repeat(due, latest, false));
      await("its end", this::isIdle);
      assertThat(effects()).hasSize((int) ((latest - due) / DAY) + 1).doesNotHaveDuplicates();
      assertThat(status().ledger().periods().skipped()).isEqualTo(TimeRanges.NONE);
    }
  }

  private void storeOlderState(JobState state) throws InterruptedException {
    operator.create(
        path + "/" + JobZnodes.STATE,
        JobZnodes.CODEC.encode(state),
        CreateOptions.DEFAULT.withParents());
  }

  @Test
  void failureOfAnOlderLibrary_needsForce_andKeepsItsTimeUnderANewSchedule() throws Exception {
    long night = 100 * DAY + 7;
    storeOlderState(
        JobState.first(0, night)
            .beginPeriod(night, JobState.NEVER, "old")
            .failed(night, night, "X", null));
    try (RecurringJob job =
        job("a", Schedule.every(Duration.ofDays(100_000)), this::commit).start()) {
      await("the process", () -> status().runners() == 1);
      assertThat(status().failure()).contains(night);
      assertThatThrownBy(() -> get(control.repeat(night, night, false)))
          .hasMessageContaining("unknown");

      get(control.dismiss(0, JobState.NEVER));
      assertThat(status().failure()).isEmpty();
      get(control.repeat(night, night, true));

      await("its row", () -> effects().equals(List.of(night)));
    }
  }

  @Test
  void retry_movesToAnotherProcess_andTheJobStaysThere() throws Exception {
    BlockingQueue<String> attempts = new LinkedBlockingQueue<>();
    AtomicReference<String> broken = new AtomicReference<>();
    Map<String, RecurringJob> jobs = new HashMap<>();
    for (String name : List.of("a", "b", "c")) {
      Task<JobRun, Exception> task =
          run -> {
            broken.compareAndSet(null, name);
            attempts.add(name);
            if (name.equals(broken.get())) {
              throw new NoSuchFileException("export");
            }
          };
      jobs.put(
          name,
          job(name, Schedule.every(Duration.ofDays(1_000)), task)
              .retries(3, Duration.ZERO)
              .start());
    }
    await("all processes", () -> status().runners() == 3);

    get(control.repeat(DAY, 3_000 * DAY, false));
    await("its end", this::isIdle);

    assertThat(attempts).hasSize(4).containsOnlyOnce(broken.get());
    assertThat(jobs.get(broken.get()).problem().orElseThrow())
        .hasCauseInstanceOf(NoSuchFileException.class)
        .hasMessageNotContaining("export");
    jobs.values().forEach(RecurringJob::close);
  }

  @Test
  void failureDuringAShutdown_costsNoAttempt() throws Exception {
    Semaphore closing = new Semaphore(0);
    Schedule once = once();
    Task<JobRun, Exception> task =
        run -> {
          runs.add(run);
          closing.acquire();
          throw new SQLException("The pool is closed.");
        };
    RecurringJob stopping = job("a", once, task).maxAttempts(1).start();
    long planned = millis(take(runs));
    CompletableFuture<Void> closed = stopping.closeAsync();
    closing.release();
    get(closed);

    try (RecurringJob next = job("b", once, this::commit).maxAttempts(1).start()) {
      await("the row", () -> effects().equals(List.of(planned)));
    }
  }

  @Test
  void timeout_endsADeafAttempt_andAnotherProcessGoesOn() throws Exception {
    Semaphore stuck = new Semaphore(0);
    Schedule once = once();
    Task<JobRun, Exception> task =
        run -> {
          if (run.attempt() == 1) {
            stuck.acquireUninterruptibly();
          }
          commit(run);
        };
    List<RecurringJob> jobs =
        Stream.of("a", "b")
            .map(name -> job(name, once, task).timeout(Duration.ofMillis(500)).handOver(PERIOD))
            .map(job -> job.retries(9, Duration.ZERO).start())
            .toList();

    await("the row", () -> effects().size() == 1);

    assertThat(status().state().history().get(0).error()).isEqualTo("timed out");
    assertThat(causes().get(0).text()).contains("timed out");
    stuck.release();
    jobs.forEach(RecurringJob::close);
    assertThat(effects()).hasSize(1);
  }

  @Test
  void cancelledRun_cannotCommit_evenIfItIgnoresItsInterrupt_andCanBeRepeated() throws Exception {
    Semaphore stuck = new Semaphore(0);
    Task<JobRun, Exception> deaf =
        run ->
            transactions.run(
                run,
                connection -> {
                  insert(connection, run);
                  runs.add(run);
                  stuck.acquireUninterruptibly();
                  var unused = Thread.interrupted();
                });
    try (RecurringJob job = job("a", once(), deaf).handOver(PERIOD).start()) {
      long planned = millis(take(runs));

      assertThat(get(control.cancel(null, LONG)).isDone()).isTrue();
      assertThat(status().failure()).contains(planned);
      assertThat(causes().get(0).text()).contains("cancelled", "acquireUninterruptibly");
      stuck.release();
      get(control.repeat(planned, planned, false));
      take(runs);
      assertThat(effects()).isEmpty();

      stuck.release();
      await("the row", () -> effects().equals(List.of(planned)));
    }
  }

  @Test
  void cancellation_isNotConfirmedWhileTheTransactionCanCommit() throws Exception {
    Semaphore stuck = new Semaphore(0);
    transactions.prepare();
    Task<JobRun, Exception> unverified =
        run -> {
          try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            transactions.check(connection, run);
            runs.add(run);
            stuck.acquireUninterruptibly();
          }
        };
    try (RecurringJob job = job("a", once(), unverified).handOver(Duration.ZERO).start()) {
      JobRun run = take(runs);

      assertThat(get(control.cancel(null, Duration.ofMillis(500))).message())
          .contains("can still commit");
      await("the interrupt", () -> !run.isHeld());
      assertThat(status().runningSinceMillis()).isPositive();

      stuck.release();
      await("the failure", () -> status().failure().isPresent());
    }
  }

  @Test
  void cancellation_endsTheRetries_andTheRestOfABackFill() throws Exception {
    Task<JobRun, Exception> failing =
        run -> {
          throw new IOException("planned");
        };
    Schedule rare = Schedule.every(Duration.ofDays(1_000));
    try (RecurringJob job = job("a", rare, failing).retries(5, Duration.ofHours(1)).start()) {
      var unused = status();
      get(control.repeat(DAY, 5_000 * DAY, false));
      await("a failure", () -> !status().state().history().isEmpty());

      assertThat(get(control.cancel(null, LONG)).isDone()).isTrue();

      assertThat(isIdle()).isTrue();
      assertThat(failed()).isEqualTo(TimeRanges.of(1_000 * DAY, 1_000 * DAY));
    }
  }

  @Test
  void jobThatIsOff_isNotOverdue_andRunsAgainWithANewSchedule() throws Exception {
    storeOlderState(JobState.first(0, DAY));
    assertThat(status().overdueMillis()).isLessThan(2 * DAY);
    try (RecurringJob job = job("a", Schedule.OFF, runs::add).start()) {
      await("no alert", () -> status().overdueMillis() == JobState.NEVER);
      assertThat(runs).isEmpty();

      job.reschedule(Schedule.every(PERIOD));

      take(runs);
      assertThat(status().isOff()).isFalse();
    }
  }

  @Test
  void manyJobs_shareOneThread_andEachHasItsMeters() throws Exception {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    Quorate quorate = Quorate.on(client(ensemble.clientBuilder("a").meters(meters)));
    List<RecurringJob> jobs =
        IntStream.range(0, 50)
            .mapToObj(i -> quorate.job(path + "/" + i, once(), Runnable::run, run -> {}).start())
            .toList();

    await(
        "all runs",
        () ->
            meters.find("quorate.recipes.job.runs").tag("outcome", "succeeded").timers().size()
                == 50);

    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().startsWith("quorate-runs " + path + "/"))
        .hasSize(1);
    jobs.forEach(RecurringJob::close);
  }
}
