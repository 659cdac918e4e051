package io.quorate.samples.benchmark;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerClient;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
      CREATE INDEX ON scheduled_tasks (execution_time);
      CREATE USER benchmark SUPERUSER PASSWORD 'benchmark'
      """;

  /** Its default is 10 s. */
  private static final Duration POLLING = Duration.ofMillis(20);

  private final HikariDataSource database = new HikariDataSource();
  private final AtomicLong ids = new AtomicLong();
  private final OneTimeTask<byte[]> task;
  private final SchedulerClient client;
  private volatile Consumer<byte[]> handler = item -> {};

  /** The library, which connects anew for each queue. */
  record Library(List<String> servers) implements Coordinator {
    @Override
    public QueueSide queue(String name) {
      return new SchedulerQueueSide(servers.get(0), name);
    }
  }

  /** Starts PostgreSQL with Debian's script, which removes it when its input closes. */
  static Process startServer(int port, Path log) throws IOException {
    String script = "psql -c \"$0\" && echo ready && cat";
    ProcessBuilder command =
        new ProcessBuilder("pg_virtualenv", "-t", "-o", "fsync=on", "sh", "-c", script, TABLE);
    command.environment().put("PGPORT", Integer.toString(port));
    Process server = command.redirectError(log.toFile()).start();
    if (server.inputReader(StandardCharsets.UTF_8).lines().noneMatch("ready"::equals)) {
      throw new IOException("pg_virtualenv has started no PostgreSQL; see " + log);
    }
    return server;
  }

  private SchedulerQueueSide(String server, String name) {
    database.setJdbcUrl("jdbc:postgresql://" + server + "/postgres");
    database.setUsername("benchmark");
    database.setPassword("benchmark");
    database.setMaximumPoolSize(60);
    task = Tasks.oneTime(name, byte[].class).execute((it, context) -> handler.accept(it.getData()));
    client = SchedulerClient.Builder.create(database, task).build();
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
  public void close() {
    database.close();
  }
}
