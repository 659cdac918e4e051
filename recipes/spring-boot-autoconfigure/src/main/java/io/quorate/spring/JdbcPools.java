package io.quorate.spring;

import io.quorate.spring.WorkHealth.Reach;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.metadata.CompositeDataSourcePoolMetadataProvider;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** Looks at the databases of an application without taking a connection of a pool. Thread-safe. */
final class JdbcPools implements WorkHealth.Pools {
  private static final Logger LOG = LoggerFactory.getLogger(JdbcPools.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Limits the logins while a pool is full. */
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final int TRIALS_MAX = 3;

  private final List<DataSource> sources;
  private final DataSourcePoolMetadataProvider metadata;
  private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("quorate-health-");

  // Guarded by this.
  /** A direct connection can lack a setting of its pool, so it must have worked once. */
  private boolean hasWorked;

  private int trials;

  /** Has no timeout, so that a hanging database costs only one thread. */
  private CompletableFuture<Reach> connecting = CompletableFuture.completedFuture(Reach.UNKNOWN);

  private CompletableFuture<Reach> last = CompletableFuture.completedFuture(Reach.UNKNOWN);
  private long lastNanos = System.nanoTime() - INTERVAL.toNanos();

  JdbcPools(BeanFactory beans) {
    sources = beans.getBeanProvider(DataSource.class).stream().toList();
    metadata =
        new CompositeDataSourcePoolMetadataProvider(
            beans.getBeanProvider(DataSourcePoolMetadataProvider.class).stream().toList());
    threads.setDaemon(true);
  }

  @Override
  public synchronized void noteHealthy() {
    if (last.isDone() && !connecting.isDone()) {
      connecting = CompletableFuture.completedFuture(Reach.UNKNOWN); // It is from an outage.
    }
    if (!hasWorked && trials < TRIALS_MAX && isDue()) {
      trials++;
      connect();
    }
  }

  @Override
  public synchronized CompletableFuture<Reach> reach() {
    if (isDue()) {
      connect();
    }
    return last;
  }

  private boolean isDue() {
    return last.isDone() && System.nanoTime() - lastNanos >= INTERVAL.toNanos();
  }

  /** Finds the worst result of all databases. */
  private void connect() {
    lastNanos = System.nanoTime();
    if (connecting.isDone()) {
      connecting =
          CompletableFuture.supplyAsync(
              () ->
                  sources.stream()
                      .map(JdbcPools::connect)
                      .max(Reach::compareTo)
                      .orElse(Reach.UNKNOWN),
              threads);
    }
    last =
        connecting
            .copy()
            .completeOnTimeout(Reach.LOST, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .thenApply(this::judge);
  }

  private synchronized Reach judge(Reach found) {
    hasWorked |= found == Reach.REACHED;
    return found == Reach.LOST && !hasWorked ? Reach.UNKNOWN : found;
  }

  private static Reach connect(DataSource pool) {
    try (Connection connection =
        DataSourceBuilder.derivedFrom(pool)
            .type(SimpleDriverDataSource.class)
            .build()
            .getConnection()) {
      return connection.isValid((int) TIMEOUT.toSeconds()) ? Reach.REACHED : Reach.LOST;
    } catch (SQLException e) {
      LOG.debug("A connection beside the pool has failed.", e);
      // With 08004, a running server refuses one more connection. With 57P03, it starts or stops.
      String state = String.valueOf(e.getSQLState());
      boolean isLost = (state.startsWith("08") && !state.equals("08004")) || state.equals("57P03");
      return isLost ? Reach.LOST : Reach.UNKNOWN;
    } catch (RuntimeException e) {
      LOG.debug("Spring Boot cannot read the settings of this data source.", e);
      return Reach.UNKNOWN;
    }
  }

  @Override
  public boolean isFull() {
    return sources.stream()
        .flatMap(source -> Stream.ofNullable(metadata.getDataSourcePoolMetadata(source)))
        .flatMap(pool -> Stream.ofNullable(pool.getUsage()))
        .anyMatch(usage -> usage >= 1);
  }
}
