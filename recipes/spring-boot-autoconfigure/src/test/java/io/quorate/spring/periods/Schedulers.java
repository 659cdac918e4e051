package io.quorate.spring.periods;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedules;
import io.quorate.recipes.job.JobRun;
import io.quorate.spring.AnnotationsAutoConfiguration;
import io.quorate.spring.Fenced;
import io.quorate.spring.QuorateAutoConfiguration;
import io.quorate.spring.ScheduledJob;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.provider.jdbc.JdbcLockProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.autoconfigure.health.HealthContributorAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.health.HealthEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.jdbc.DataSourceHealthContributorAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.JdbcTemplateAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * An application in which Quorate, ShedLock and db-scheduler each run a job once a second. Each run
 * inserts a row in a transaction that takes 0.2 s. All three replace a dead process after about 10
 * s.
 */
@EnableScheduling
@ImportAutoConfiguration({
  DataSourceAutoConfiguration.class,
  DataSourceTransactionManagerAutoConfiguration.class,
  JdbcTemplateAutoConfiguration.class,
  HealthContributorAutoConfiguration.class,
  DataSourceHealthContributorAutoConfiguration.class,
  HealthEndpointAutoConfiguration.class,
  QuorateAutoConfiguration.class,
  AnnotationsAutoConfiguration.class
})
public class Schedulers {
  static final List<String> SIDES = List.of("Quorate", "ShedLock", "db-scheduler");
  static final String READY = "The application is ready.";

  static final String TABLES =
      """
      CREATE TABLE effect (side TEXT, second BIGINT, pid BIGINT);
      CREATE TABLE shedlock (name TEXT PRIMARY KEY, lock_until TIMESTAMP, locked_at TIMESTAMP, locked_by TEXT);
      CREATE TABLE scheduled_tasks (
        task_name TEXT, task_instance TEXT, task_data BYTEA, execution_time TIMESTAMPTZ NOT NULL,
        picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ,
        consecutive_failures INT, last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, priority SMALLINT,
        PRIMARY KEY (task_name, task_instance))
      """;

  private static final String EACH_SECOND = "* * * * * *";

  private final JdbcTemplate jdbc;
  private final LockingTaskExecutor shedLock;

  Schedulers(JdbcTemplate jdbc, DataSource source) {
    this.jdbc = jdbc;
    this.shedLock = new DefaultLockingTaskExecutor(new JdbcLockProvider(source));
  }

  public static void main(String[] args) {
    new SpringApplicationBuilder(Schedulers.class, QuorateJob.class)
        .web(WebApplicationType.NONE)
        .run(args);
    System.out.println(READY);
  }

  private static void work(JdbcTemplate jdbc, String side, Instant planned) {
    jdbc.update(
        "INSERT INTO effect SELECT ?, ?, ? FROM pg_sleep(0.2)",
        side,
        planned.getEpochSecond(),
        ProcessHandle.current().pid());
  }

  static class QuorateJob {
    @Autowired private JdbcTemplate jdbc;

    @ScheduledJob(path = "/jobs/tick", cron = EACH_SECOND, catchUp = 1_000)
    @Fenced(idleTimeout = "10s")
    public void run(JobRun run) {
      work(jdbc, SIDES.get(0), run.plannedTime());
    }
  }

  /** The method gets no planned time, so its period is the second in which it begins. */
  @Scheduled(cron = EACH_SECOND)
  void withShedLock() {
    Instant now = Instant.now();
    Runnable task = () -> work(jdbc, SIDES.get(1), now);
    shedLock.executeWithLock(
        task, new LockConfiguration(now, "tick", Duration.ofSeconds(10), Duration.ofMillis(800)));
  }

  @Bean(initMethod = "start", destroyMethod = "stop")
  Scheduler dbScheduler(DataSource source) {
    return Scheduler.create(source)
        .startTasks(
            Tasks.recurring("tick", Schedules.cron(EACH_SECOND))
                .execute(
                    (task, context) ->
                        work(jdbc, SIDES.get(2), context.getExecution().executionTime)))
        .pollingInterval(Duration.ofMillis(100))
        .heartbeatInterval(Duration.ofSeconds(2))
        .missedHeartbeatsLimit(4)
        .build();
  }
}
