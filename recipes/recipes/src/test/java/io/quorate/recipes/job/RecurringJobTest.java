package io.quorate.recipes.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Quorate;
import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.Task;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.jdbc.TestDatabase;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: each period runs or is recorded. The simulator covers the faults at each step. */
class RecurringJobTest extends EnsembleFixture {
  private static final Executor THREADS = task -> new Thread(task).start();
  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final Schedule NEVER = after -> null;

  private final BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();

  @BeforeEach
  void forgetRuns() {
    runs.clear();
  }

  private RecurringJob job(QuorateClient client) {
    return Quorate.on(client).job(path, PERIOD, THREADS, runs::add).catchUp(1_000);
  }

  private JobStatus status(QuorateClient client) {
    await("the job", () -> client.exists(path + "/" + JobZnodes.STATE).isPresent());
    return get(RemoteTree.read(client, tree -> JobZnodes.statusAt(tree, path))).orElseThrow();
  }

  private List<JobState.Entry> history(QuorateClient client) {
    return status(client).state().history();
  }

  private void request(QuorateClient client) throws InterruptedException {
    var unused = status(client);
    client.create(path + "/" + JobZnodes.REQUEST, null);
  }

  private void turn(QuorateClient client, String position) throws InterruptedException {
    client.set(path + "/" + JobZnodes.SWITCH, position.getBytes(UTF_8));
  }

  /** quartz-scheduler/quartz#29, xuxueli/xxl-job#1262 */
  @Test
  void processesComeAndGo_eachPeriodRunsOnce_inOrder() throws InterruptedException {
    RecurringJob old = job(client("first")).start();
    JobRun last = take(runs);
    for (int i = 0; i < 3; i++) {
      RecurringJob next = job(client("next")).start();
      old.close();
      old = next;
      for (int period = 0; period < 3; period++) {
        JobRun run = take(runs);
        assertThat(run.plannedTime()).isEqualTo(last.plannedTime().plus(PERIOD));
        assertThat(run.fencingToken()).isGreaterThan(last.fencingToken());
        last = run;
      }
    }
    old.close();
  }

  @Test
  void runThatHasEnded_isNeitherHeld_norReportedAsLost() throws InterruptedException {
    Quorate quorate = Quorate.on(client("a"));
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    quorate.onGrantLost(losses::add);

    try (RecurringJob job = job(quorate.client()).start()) {
      JobRun first = take(runs);
      take(runs);
      take(runs);

      assertThat(first.isHeld()).isFalse();
      assertThat(losses).isEmpty();
    }
  }

  /** quartz-scheduler/quartz#145 */
  @Test
  void processDiesDuringARun_anotherOneRepeatsIt() throws InterruptedException {
    QuorateClient dying = client("dying");
    Quorate.on(dying).job(path, PERIOD, THREADS, this::hang).catchUp(1_000).start();
    JobRun lost = take(runs);
    QuorateClient other = client("other");

    try (RecurringJob job = job(other).start()) {
      dying.close();

      JobRun again = take(runs);
      assertThat(again.plannedTime()).isEqualTo(lost.plannedTime());
      assertThat(again.attempt()).isEqualTo(2);
      assertThat(history(other).get(0))
          .extracting("ending", "runner")
          .containsExactly(JobState.Ending.LOST, "dying");
    }
  }

  private void hang(JobRun run) throws InterruptedException {
    runs.add(run);
    new CountDownLatch(1).await();
  }

  @Test
  void lostRunIgnoresItsInterrupt_anotherProcessGoesOn() throws InterruptedException {
    Semaphore stuck = new Semaphore(0);
    Task<JobRun, Exception> deaf =
        run -> {
          runs.add(run);
          stuck.acquireUninterruptibly();
        };
    QuorateClient operator = client("operator");
    try (RecurringJob one = Quorate.on(client("one")).job(path, PERIOD, THREADS, deaf).start();
        RecurringJob two = Quorate.on(client("two")).job(path, PERIOD, THREADS, deaf).start()) {
      JobRun first = take(runs);

      operator.delete(path + "/" + JobZnodes.RUN);

      assertThat(take(runs).plannedTime()).isEqualTo(first.plannedTime());
      stuck.release(1_000_000);
    }
  }

  @Test
  void close_interruptsALongRun_whichIsRepeated_andNotFailed() throws InterruptedException {
    RecurringJob stopping =
        Quorate.on(client("a"))
            .job(path, PERIOD, THREADS, this::hang)
            .handOver(Duration.ZERO)
            .start();
    JobRun first = take(runs);

    stopping.close();

    try (RecurringJob next = job(client("b")).start()) {
      assertThat(take(runs))
          .extracting(JobRun::plannedTime, JobRun::attempt)
          .containsExactly(first.plannedTime(), 2);
    }
  }

  @Test
  void runThatReturnsAfterItsInterrupt_orNeverGetsAThread_isRepeated() throws InterruptedException {
    Task<JobRun, Exception> polite =
        run -> assertThatThrownBy(() -> hang(run)).isInstanceOf(InterruptedException.class);
    RecurringJob first =
        Quorate.on(client("a")).job(path, PERIOD, THREADS, polite).handOver(Duration.ZERO).start();
    Instant planned = take(runs).plannedTime();
    first.close();
    BlockingQueue<Runnable> dropped = new LinkedBlockingQueue<>();
    RecurringJob second =
        Quorate.on(client("b"))
            .job(path, PERIOD, dropped::add, polite)
            .handOver(Duration.ZERO)
            .start();
    Runnable late = take(dropped);

    get(second.closeAsync());

    late.run();
    try (RecurringJob third = job(client("c")).start()) {
      assertThat(take(runs))
          .extracting(JobRun::plannedTime, JobRun::attempt)
          .containsExactly(planned, 3);
    }
  }

  @Test
  void executorIsShutDown_anotherProcessRepeatsTheRun() throws InterruptedException {
    ExecutorService pool = Executors.newSingleThreadExecutor();
    Task<JobRun, Exception> polite =
        run -> {
          assertThatThrownBy(() -> hang(run)).isInstanceOf(InterruptedException.class);
          Thread.currentThread().interrupt();
        };
    QuorateClient other = client("b");
    try (RecurringJob broken = Quorate.on(client("a")).job(path, PERIOD, pool, polite).start()) {
      Instant planned = take(runs).plannedTime();
      try (RecurringJob sound = job(other).start()) {
        await("both processes", () -> status(other).runners() == 2);

        pool.shutdownNow();

        assertThat(take(runs).plannedTime()).isEqualTo(planned);
      }
    }
  }

  @Test
  void executorIsShutDown_whileTheRunWaitsForAThread_anotherProcessRepeatsIt()
      throws InterruptedException {
    ThreadPoolExecutor pool = (ThreadPoolExecutor) Executors.newFixedThreadPool(1);
    var unused = pool.submit(() -> new SynchronousQueue<>().take());
    try (RecurringJob broken = Quorate.on(client("a")).job(path, PERIOD, pool, runs::add).start()) {
      await("the run to wait", () -> pool.getQueue().size() == 1);

      pool.shutdownNow();

      try (RecurringJob sound = job(client("b")).start()) {
        assertThat(take(runs).attempt()).isGreaterThan(1);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void executorsRejectRunsForASecond_thePeriodStillRuns(int processes) throws InterruptedException {
    CompletableFuture<Boolean> hasRoom = new CompletableFuture<>();
    Executor full =
        task -> {
          if (!hasRoom.completeOnTimeout(true, 1, TimeUnit.SECONDS).isDone()) {
            throw new RejectedExecutionException("planned");
          }
          THREADS.execute(task);
        };
    QuorateClient client = client("a");
    List<RecurringJob> jobs =
        Stream.generate(() -> Quorate.on(client).job(path, NEVER, full, runs::add).start())
            .limit(processes)
            .toList();
    await("all processes", () -> status(client).runners() == processes);

    request(client);

    assertThat(take(runs).attempt()).isGreaterThan(1);
    jobs.forEach(RecurringJob::close);
  }

  /** The managed executors of Jakarta EE refuse all methods of the life cycle. */
  @Test
  void executorThatDoesNotTellItsState_runsTheJob() throws InterruptedException {
    Semaphore questions = new Semaphore(0);
    ExecutorService managed =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public void execute(Runnable task) {
            THREADS.execute(
                () -> {
                  questions.acquireUninterruptibly();
                  task.run();
                });
          }

          @Override
          public boolean isShutdown() {
            questions.release();
            throw new IllegalStateException("planned");
          }
        };
    QuorateClient client = client("a");
    try (RecurringJob job = Quorate.on(client).job(path, NEVER, managed, runs::add).start()) {
      request(client);

      assertThat(take(runs).attempt()).isOne();
    }
  }

  /** Failed health checks in all processes must not let the broken one keep the job. */
  @Test
  void scheduleThrowsAnError_anUnhealthyProcessRunsTheJob() throws InterruptedException {
    Schedule broken =
        after -> {
          throw new NoClassDefFoundError("planned");
        };
    QuorateClient client = client("a");
    Quorate sick = Quorate.on(client).health(() -> completedFuture(Map.of("db", "down")));
    // The random names decide whose turn it is, so one of these nearly always comes first.
    List<RecurringJob> others =
        Stream.generate(() -> sick.job(path, broken, THREADS, runs::add).start())
            .limit(10)
            .toList();
    await("a problem", () -> others.stream().anyMatch(it -> it.problem().isPresent()));

    try (RecurringJob sound = job(client).start()) {
      assertThat(take(runs).attempt()).isOne();
    }
    others.forEach(RecurringJob::close);
  }

  @Test
  void damagedState_isAProblem_untilItIsDeleted() throws InterruptedException {
    QuorateClient client = client("a");
    try (RecurringJob one = Quorate.on(client).job(path, NEVER, THREADS, runs::add).start();
        RecurringJob two = Quorate.on(client).job(path, NEVER, THREADS, runs::add).start()) {
      await("both processes", () -> status(client).runners() == 2);
      client.set(path + "/" + JobZnodes.STATE, "junk".getBytes(UTF_8));
      await("a problem", () -> one.problem().isPresent() || two.problem().isPresent());

      client.delete(path + "/" + JobZnodes.STATE);

      await("no problem", () -> one.problem().isEmpty() && two.problem().isEmpty());
      request(client);
      assertThat(take(runs).attempt()).isOne();
    }
  }

  @Test
  void repeatedClose_doesNotPostponeTheInterrupt() throws InterruptedException {
    RecurringJob job =
        Quorate.on(client("a"))
            .job(path, PERIOD, THREADS, this::hang)
            .handOver(Duration.ofMillis(500))
            .start();
    JobRun run = take(runs);

    await("the end of the run", () -> job.closeAsync().isDone());

    assertThat(run.isHeld()).isFalse();
  }

  @Test
  void newSchedule_storesItsEarlierPeriod_evenDuringAPause() throws InterruptedException {
    QuorateClient client = client("a");
    try (RecurringJob old = Quorate.on(client).job(path, NEVER, THREADS, runs::add).start()) {
      assertThat(status(client).state().dueMillis()).isEqualTo(JobState.NEVER);
      turn(client, JobZnodes.PAUSED);
    }

    try (RecurringJob next = job(client).start()) {
      await("its period", () -> status(client).state().dueMillis() < JobState.NEVER);
    }
  }

  @Test
  void failingRun_isRetriedBoundedly_andThenTheNextPeriodRuns() throws InterruptedException {
    QuorateClient client = client("a");
    Task<JobRun, Exception> failing =
        run -> {
          runs.add(run);
          throw new IOException("password=secret");
        };
    try (RecurringJob job =
        Quorate.on(client).job(path, PERIOD, THREADS, failing).retries(2, Duration.ZERO).start()) {
      assertThat(List.of(take(runs), take(runs), take(runs), take(runs)))
          .map(JobRun::attempt)
          .containsExactly(1, 2, 3, 1);
      assertThat(history(client))
          .allMatch(
              it -> it.error().equals("IOException") || it.ending() == JobState.Ending.SKIPPED);
    }
  }

  /** ptweezy/cronstable#17 */
  @Test
  void afterAPause_onlyTheLatestPeriodRuns_andTheOthersAreRecorded() throws InterruptedException {
    QuorateClient client = client("a");
    try (RecurringJob job = Quorate.on(client).job(path, PERIOD, THREADS, runs::add).start()) {
      take(runs);
      turn(client, JobZnodes.PAUSED);
      await("the end of the run", () -> status(client).runningSinceMillis() == 0);
      long due = status(client).state().dueMillis();
      await("missed periods", () -> System.currentTimeMillis() > due + 3 * PERIOD.toMillis());
      assertThat(runs).allMatch(run -> run.plannedTime().toEpochMilli() < due);
      runs.clear();

      turn(client, "");

      long resumed = take(runs).plannedTime().toEpochMilli();
      assertThat(resumed).isGreaterThanOrEqualTo(due + 3 * PERIOD.toMillis());
      assertThat(history(client))
          .contains(new JobState.Entry(JobState.Ending.SKIPPED, due, false, 0, resumed, 0, "", ""));
    }
  }

  @Test
  void manualRun_isNoPeriod_worksDuringAPause_andCostsTwoWrites() throws Exception {
    QuorateClient client = client("a");
    try (RecurringJob one = Quorate.on(client).job(path, NEVER, THREADS, runs::add).start();
        RecurringJob two = Quorate.on(client("b")).job(path, NEVER, THREADS, runs::add).start()) {
      await("both processes", () -> status(client).runners() == 2);
      turn(client, JobZnodes.PAUSED);

      assertMeasured(
          2L,
          () -> {
            long requested = client.create(path + "/" + JobZnodes.REQUEST, null).stat().czxid();
            assertThat(take(runs).isManual()).isTrue();
            await(
                "its end",
                () ->
                    client.exists(path + "/" + JobZnodes.RUN, Consistency.LINEARIZABLE).isEmpty());
            return client.get(path + "/" + JobZnodes.STATE).stat().mzxid() - requested;
          });
      assertThat(status(client).state().dueMillis()).isEqualTo(JobState.NEVER);
    }
  }

  @Test
  void twoSchedulesInOneDeployment_keepTheOrder_andTheNewOneRemains() throws InterruptedException {
    Duration longer = Duration.ofMillis(170);
    RecurringJob old = job(client("old")).start();
    Instant last = take(runs).plannedTime();
    try (RecurringJob next =
        Quorate.on(client("new")).job(path, longer, THREADS, runs::add).catchUp(1_000).start()) {
      for (int onNewSchedule = 0, i = 0; onNewSchedule < 3; i++) {
        if (i == 3) {
          old.close();
        }
        Instant planned = take(runs).plannedTime();
        // A run of the old schedule replaces a time of the new one within half a period.
        assertThat(Duration.between(last, planned))
            .isPositive()
            .isLessThanOrEqualTo(longer.plus(PERIOD.dividedBy(2)));
        onNewSchedule =
            i > 3 && Duration.between(last, planned).equals(longer) ? onNewSchedule + 1 : 0;
        last = planned;
      }
    }
  }

  /** apache/curator#565 */
  @Test
  void jobs_spreadOverTheProcesses() {
    List<Quorate> processes = List.of(Quorate.on(client("a")), Quorate.on(client("b")));
    Map<String, String> runners = new ConcurrentHashMap<>();
    for (Quorate each : processes) {
      for (int i = 0; i < 30; i++) {
        each.job(
                path + "/" + i,
                Duration.ofSeconds(1),
                THREADS,
                run -> runners.put(run.path(), each.client().clientName()))
            .start();
      }
    }

    await("runs in both", () -> runners.size() == 30 && Set.copyOf(runners.values()).size() == 2);
  }

  @Test
  void scheduleThatGoesBack_isAProblem_andRunsNothing() {
    try (RecurringJob job =
        Quorate.on(client("a")).job(path, after -> after, THREADS, runs::add).start()) {
      await("the problem", () -> job.problem().isPresent());

      assertThat(job.problem().orElseThrow()).hasMessageContaining("a time after");
      assertThat(runs).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"H2", "SQLITE"})
  void fencedRun_takesEffectOnce(TestDatabase kind) throws Exception {
    takesEffectOnce(kind);
  }

  @Tag("programs")
  @Test
  void fencedRun_takesEffectOnce_onDatabaseServers() throws Exception {
    takesEffectOnce(TestDatabase.POSTGRESQL);
    takesEffectOnce(TestDatabase.mySqlOrMariaDb());
  }

  /** The first attempt fails before its commit, and the second one after it. */
  private void takesEffectOnce(TestDatabase kind) throws Exception {
    path += "/" + kind;
    QuorateClient client = client("a");
    try (TestDatabase.Running database = kind.start();
        Connection admin = database.connect();
        HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(database.url());
      pool.setUsername(database.user());
      pool.setPassword(database.password());
      admin.createStatement().execute("CREATE TABLE effect (attempt INT)");
      FencedTransactions transactions = FencedTransactions.on(pool);
      BlockingQueue<Throwable> second = new LinkedBlockingQueue<>();
      Task<JobRun, Exception> task =
          run -> {
            FencedTransactions.Work<Boolean> insert =
                sql -> {
                  sql.createStatement()
                      .execute("INSERT INTO effect VALUES (" + run.attempt() + ")");
                  assertThat(run.attempt()).isGreaterThan(1);
                  return true;
                };
            if (run.attempt() == 4) {
              var unused = transactions.call(run, insert);
            }
            transactions.run(run, insert::apply);
            second.add(catchThrowable(() -> transactions.run(run, insert::apply)));
            throw new IOException("planned");
          };

      try (RecurringJob job =
          Quorate.on(client).job(path, NEVER, THREADS, task).retries(5, Duration.ZERO).start()) {
        request(client);
        await("the outcome", () -> history(client).size() == 4);
      }

      assertThat(history(client).get(3).ending()).isEqualTo(JobState.Ending.SUCCEEDED);
      assertThat(second).hasSize(2).allMatch(it -> it.getMessage().contains("can have only one"));
      try (ResultSet rows =
          admin.createStatement().executeQuery("SELECT COUNT(*), MIN(attempt) FROM effect")) {
        rows.next();
        assertThat(List.of(rows.getInt(1), rows.getInt(2))).containsExactly(1, 2);
      }
    }
  }
}
