package io.quorate.samples.benchmark;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerClient;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** One-time tasks of db-scheduler on one PostgreSQL, which syncs each commit. */
final class SchedulerQueueSide implements QueueSide {
  private static final String TABLE =
      """
      CREATE TABLE scheduled_tasks (
        task_name TEXT, task_instance TEXT, task_data BYTEA, execution_time TIMESTAMPTZ NOT NULL,
        picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ,
        consecutive_failures INT, last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, priority SMALLINT,
        PRIMARY KEY (task_name, task_instance));
      CREATE INDEX ON scheduled_tasks (execution_time)
      """;

  /** Its default is 10 s. */
  private static final Duration POLLING = Duration.ofMillis(20);

  private final Process server;
  private final HikariDataSource database = new HikariDataSource();
  private final AtomicLong ids = new AtomicLong();
  private final OneTimeTask<byte[]> task;
  private final SchedulerClient client;
  private volatile Consumer<byte[]> handler = item -> {};

  SchedulerQueueSide() throws IOException, SQLException {
    // Debian's script runs a command beside a new server, which it removes afterwards.
    String announce = "echo at $PGPORT $PGUSER $PGPASSWORD; cat";
    server =
        new ProcessBuilder("pg_virtualenv", "-t", "-o", "fsync=on", "sh", "-c", announce).start();
    String[] access =
        server
            .inputReader(StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.startsWith("at "))
            .findFirst()
            .orElseThrow(() -> new IOException("pg_virtualenv has started no PostgreSQL"))
            .split(" ", -1);
    database.setJdbcUrl("jdbc:postgresql://127.0.0.1:" + access[1] + "/postgres");
    database.setUsername(access[2]);
    database.setPassword(access[3]);
    database.setMaximumPoolSize(60);
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(TABLE);
    }
    task =
        Tasks.oneTime("work", byte[].class).execute((it, context) -> handler.accept(it.getData()));
    client = SchedulerClient.Builder.create(database, task).build();
  }

  @Override
  public String title() {
    return "db-scheduler";
  }

  @Override
  public void put(int producer, List<byte[]> items) {
    List<TaskInstance<?>> instances = new ArrayList<>();
    items.forEach(item -> instances.add(task.instance("" + ids.incrementAndGet(), item)));
    client.scheduleBatch(instances, Instant.now());
  }

  @Override
  public AutoCloseable consume(Consumer<byte[]> next) {
    handler = next;
    Scheduler scheduler =
        Scheduler.create(database, task)
            .threads(CLIENTS * HANDLERS)
            .pollingInterval(POLLING)
            .pollUsingLockAndFetch(1, 6)
            .build();
    scheduler.start();
    return scheduler::stop;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    database.close();
    Ensemble.end(server);
  }
}
