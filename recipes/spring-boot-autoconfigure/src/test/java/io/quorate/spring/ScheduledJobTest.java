package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.Schedule;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The rules of {@link ScheduledJob}, against a real server. */
@QuorateEnsemble(servers = 1, scope = QuorateEnsemble.Scope.METHOD)
class ScheduledJobTest {
  @RegisterExtension final Applications applications = new Applications();

  static class Database {
    @Bean
    DataSource dataSource() {
      return new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();
    }

    @Bean
    DataSourceTransactionManager transactionManager(DataSource source) {
      return new DataSourceTransactionManager(source);
    }

    @Bean
    JdbcTemplate jdbc(DataSource source) {
      JdbcTemplate jdbc = new JdbcTemplate(source);
      jdbc.execute("CREATE TABLE report (planned BIGINT)");
      return jdbc;
    }
  }

  /** Each first attempt fails after its commit. */
  static class Report {
    @Autowired private JdbcTemplate jdbc;

    @ScheduledJob(
        path = "/jobs/${name}",
        period = "50ms",
        catchUp = 1000,
        retries = 1,
        retryDelay = "0s")
    @Fenced
    public void write(JobRun run) {
      jdbc.update("INSERT INTO report VALUES (?)", run.plannedTime().toEpochMilli());
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              throw new IllegalStateException("planned");
            }
          });
    }
  }

  @Test
  void fencedJob_thatFailsAfterItsCommit_writesOneRowForEachPeriod(EmbeddedEnsemble ensemble) {
    ConfigurableApplicationContext application =
        applications.start(
            ensemble,
            Database.class,
            Report.class,
            "name=report",
            "logging.level.io.quorate.recipes.job=OFF");
    JdbcTemplate jdbc = application.getBean(JdbcTemplate.class);
    Supplier<List<Long>> rows =
        () -> jdbc.queryForList("SELECT planned FROM report ORDER BY planned", Long.class);

    ensemble.await("five periods", () -> rows.get().size() >= 5);

    long first = rows.get().get(0);
    assertThat(rows.get()).startsWith(first, first + 50, first + 100, first + 150, first + 200);
    assertThatThrownBy(() -> application.getBean(Report.class).write(null))
        .hasMessageContaining("quorate job run /jobs/report");
  }

  /** Spring would commit after a checked exception. */
  static class Transfer {
    @Autowired private JdbcTemplate jdbc;

    @ScheduledJob(path = "/jobs/transfer", period = "50ms", retries = 1, retryDelay = "0s")
    @Fenced
    @Transactional
    public void transfer(JobRun run) throws IOException {
      jdbc.update("INSERT INTO report VALUES (-1)");
      if (run.attempt() == 1) {
        throw new IOException("planned");
      }
      jdbc.update("INSERT INTO report VALUES (1)");
    }
  }

  @Test
  void fencedJob_neverCommitsHalfAPeriod(EmbeddedEnsemble ensemble) {
    JdbcTemplate jdbc =
        applications
            .start(
                ensemble,
                Database.class,
                Transfer.class,
                "logging.level.io.quorate.recipes.job=OFF")
            .getBean(JdbcTemplate.class);

    ensemble.await(
        "some rows", () -> jdbc.queryForObject("SELECT COUNT(*) FROM report", Long.class) > 2);

    assertThat(jdbc.queryForObject("SELECT SUM(planned) FROM report", Long.class)).isZero();
  }

  static class Nightly implements ApplicationRunner {
    @Autowired private QuorateClient client;

    @ScheduledJob(path = "/jobs/nightly", cron = "${cron:0 30 2 * * *}", zone = "Europe/Berlin")
    public void work() {}

    @Override
    public void run(ApplicationArguments arguments) throws InterruptedException {
      assertThat(client.exists("/jobs/nightly"))
          .as("the job before the application is ready")
          .isEmpty();
    }
  }

  @Test
  void job_takesPartOnceTheApplicationIsReady_andLeavesAtItsStop(
      EmbeddedEnsemble ensemble, QuorateClient other) throws InterruptedException {
    ConfigurableApplicationContext application = applications.start(ensemble, Nightly.class);
    ensemble.await(
        "the job", () -> other.existsAsync("/jobs/nightly/job-state").join().isPresent());

    application.stop();

    assertThat(other.children("/jobs/nightly").names())
        .containsExactlyInAnyOrder("job-state", "job-ledger", "job-switch");
  }

  static class Central {
    final AtomicInteger runs = new AtomicInteger();

    @ScheduledJob(path = "/jobs/central", cron = "${report.cron}", zone = "${report.zone}")
    public void work() {
      runs.incrementAndGet();
    }

    int runs() {
      return runs.get();
    }
  }

  @Test
  void centralSchedule_isRefusedIfInvalid_andElseTakesEffectAtOnce(
      EmbeddedEnsemble ensemble, QuorateClient operator) throws InterruptedException {
    Releases releases = Quorate.on(operator).releases("/config");
    BiFunction<String, String, Draft> draft =
        (cron, zone) ->
            releases
                .draft()
                .put(
                    "shop.yml",
                    "report: {cron: '%s', zone: %s}".formatted(cron, zone).getBytes(UTF_8));
    draft.apply("-", "UTC").publish();
    Central job =
        applications
            .start(
                ensemble,
                Central.class,
                "spring.application.name=shop",
                "spring.config.import=quorate:/config")
            .getBean(Central.class);
    ensemble.await("the report", () -> !releases.readersAsync().join().isEmpty());

    assertThat(draft.apply("0 2 * * *", "UTC").rollout().start().await().reason())
        .contains("report.cron", "six fields");
    assertThat(draft.apply("-", "Europe/Berlim").rollout().start().await().reason())
        .contains("report.zone", "time zone");
    assertThat(job.runs()).isZero();

    draft.apply("* * * * * *", "Europe/Berlin").rollout().start().await();
    ensemble.await("a run", () -> job.runs() > 0);
    draft.apply("-", "Europe/Berlin").rollout().start().await();
    ensemble.await(
        "the job to be off",
        () ->
            RemoteTree.read(operator, tree -> JobZnodes.statusAt(tree, "/jobs/central"))
                .join()
                .orElseThrow()
                .isOff());
  }

  @Test
  void cron_runsOnceOnBothDaysOnWhichTheClocksChange_butEachMinuteOfARepeatedHour()
      throws NoSuchMethodException {
    assertThat(times("0 30 2 * * *", "2027-03-27T12:00:00Z"))
        .containsExactly("2027-03-28T01:00:00Z", "2027-03-29T00:30:00Z");
    assertThat(times("0 30 2 * * *", "2027-10-30T12:00:00Z"))
        .containsExactly("2027-10-31T00:30:00Z", "2027-11-01T01:30:00Z");
    assertThat(times("0 * * * * *", "2027-10-31T00:59:30Z"))
        .containsExactly("2027-10-31T01:00:00Z", "2027-10-31T01:01:00Z");
  }

  private static List<String> times(String cron, String after) throws NoSuchMethodException {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("test", Map.of("cron", cron)));
    Schedule schedule =
        JobMethod.of(new AdvisedMethod(Nightly.class, Nightly.class.getMethod("work")), environment)
            .timing(environment)
            .schedule();
    return Stream.iterate(Instant.parse(after), schedule::next)
        .skip(1)
        .limit(2)
        .map(Instant::toString)
        .toList();
  }

  static class CronOnTheLeader {
    @Scheduled(cron = "0 0 2 * * *")
    @LeaderOnly
    public void run() {}
  }

  static class WithALock {
    @ScheduledJob(path = "/jobs/a", period = "1h")
    @Locked("/locks/a")
    public void run() {}
  }

  static class Asynchronous {
    @ScheduledJob(path = "/jobs/a", period = "1h")
    public CompletableFuture<Void> run() {
      return new CompletableFuture<>();
    }
  }

  static class WithoutASchedule {
    @ScheduledJob(path = "/jobs/a")
    public void run() {}
  }

  static class OnePathTwice {
    @ScheduledJob(path = "/jobs/a", period = "1h")
    public void one() {}

    @ScheduledJob(path = "/jobs/a", period = "2h")
    public void two() {}
  }

  @Scope("prototype")
  static class Prototype {
    @ScheduledJob(path = "/jobs/a", period = "1h")
    public void run() {}
  }

  @Test
  void methodThatCouldLoseOrRepeatARun_failsTheStart(EmbeddedEnsemble ensemble) {
    Map.of(
            CronOnTheLeader.class, "Replace both annotations with @ScheduledJob",
            WithALock.class, "its own grant",
            Asynchronous.class, "Expected a void method",
            WithoutASchedule.class, "Set either period, or cron",
            OnePathTwice.class, "has the same path",
            Prototype.class, "no singleton")
        .forEach(
            (bean, message) ->
                assertThat(applications.refusal(ensemble, bean, "quorate.leader.path=/leader"))
                    .contains(message));
  }
}
