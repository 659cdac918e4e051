package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.postgres.PostgresServer;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.actuate.autoconfigure.health.HealthContributorAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.health.HealthEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.jdbc.DataSourceHealthContributorAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Goal: a leader whose batch takes all connections of its pool finishes that batch. */
@Tag("programs")
@QuorateEnsemble(servers = 1)
class BusyLeaderTest {
  /** More than a failing check needs to depose a leader. */
  private static final int STATEMENTS = 16;

  @RegisterExtension final Applications applications = new Applications();

  @EnableScheduling
  @ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    HealthContributorAutoConfiguration.class,
    DataSourceHealthContributorAutoConfiguration.class,
    HealthEndpointAutoConfiguration.class
  })
  static class Batch {
    private final DataSource pool;
    private final CompletableFuture<Integer> statements = new CompletableFuture<>();

    Batch(DataSource pool) {
      this.pool = pool;
    }

    @Scheduled(fixedDelay = 100)
    @LeaderOnly
    public void export() throws SQLException {
      int done = 0;
      try (Connection only = pool.getConnection();
          Statement statement = only.createStatement()) {
        while (done < STATEMENTS && !statements.isDone() && !Thread.interrupted()) {
          statement.execute("SELECT pg_sleep(1)");
          done++;
        }
        statements.complete(done);
      }
    }

    int awaitStatements() {
      return statements.join();
    }
  }

  @Test
  void batchOnTheWholePool_finishes_besideAnIdleProcess(EmbeddedEnsemble ensemble)
      throws Exception {
    try (PostgresServer database = new PostgresServer()) {
      Object[] parts = {
        Batch.class,
        "quorate.leader.path=/leaders/export",
        "spring.autoconfigure.exclude=",
        "spring.datasource.url=" + database.url(),
        "spring.datasource.username=" + PostgresServer.USER,
        "spring.datasource.hikari.maximum-pool-size=1"
      };
      try (ConfigurableApplicationContext leader = applications.start(ensemble, parts);
          ConfigurableApplicationContext idle = applications.start(ensemble, parts)) {
        assertThat(leader.getBean(Batch.class).awaitStatements()).isEqualTo(STATEMENTS);
      }
    }
  }
}
