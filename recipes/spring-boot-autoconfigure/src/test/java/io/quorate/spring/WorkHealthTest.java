package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.recipes.postgres.PostgresServer;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.sql.Connection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.autoconfigure.health.HealthContributorAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.health.HealthEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.jdbc.DataSourceHealthContributorAutoConfiguration;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Goal: our health checks do not harm a healthy application, and still find a lost database. */
@QuorateEnsemble(servers = 1)
class WorkHealthTest {
  @RegisterExtension final Applications applications = new Applications();

  @ImportAutoConfiguration(HealthEndpointAutoConfiguration.class)
  static class Nightly {
    static final Map<String, AtomicInteger> CHECKS = new ConcurrentHashMap<>();

    static int checks(String name) {
      return CHECKS.computeIfAbsent(name, any -> new AtomicInteger()).get();
    }

    private static HealthIndicator counted(String name) {
      return () -> {
        CHECKS.computeIfAbsent(name, any -> new AtomicInteger()).incrementAndGet();
        return Health.up().build();
      };
    }

    @Bean
    HealthIndicator db() {
      return counted("db");
    }

    @Bean
    HealthIndicator mail() {
      return counted("mail");
    }

    @ScheduledJob(path = "/jobs/nightly", cron = "0 0 2 * * *")
    public void run() {}
  }

  @Test
  void job_checksOnlyTheDatabase_orTheNamedGroup(EmbeddedEnsemble ensemble) {
    ConfigurableApplicationContext usual = applications.start(ensemble, Nightly.class);
    ensemble.await("two checks", () -> Nightly.checks("db") >= 2);
    assertThat(Nightly.checks("mail")).isZero();
    usual.close();

    applications.start(
        ensemble,
        Nightly.class,
        "management.endpoint.health.group.work.include=mail",
        "quorate.leader.health-group=work");
    ensemble.await("the group", () -> Nightly.checks("mail") > 0);

    assertThat(applications.refusal(ensemble, Nightly.class, "quorate.leader.health-group=none"))
        .contains("quorate.leader.health-group is 'none'");
  }

  @ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    HealthContributorAutoConfiguration.class,
    DataSourceHealthContributorAutoConfiguration.class,
    HealthEndpointAutoConfiguration.class
  })
  static class Pool {}

  /** With the short timeout, a full pool fails. With the long one, it answers late. */
  @Tag("programs")
  @ParameterizedTest
  @ValueSource(ints = {250, 30_000})
  void fullPool_isHealthy_untilItsDatabaseIsLost(int timeoutMillis, EmbeddedEnsemble ensemble)
      throws Exception {
    try (PostgresServer database = new PostgresServer()) {
      ConfigurableApplicationContext application =
          applications.start(
              ensemble,
              Pool.class,
              "spring.autoconfigure.exclude=",
              "logging.level.root=OFF",
              "spring.datasource.url=" + database.url(),
              "spring.datasource.username=" + PostgresServer.USER,
              "spring.datasource.hikari.maximum-pool-size=1",
              "spring.datasource.hikari.connection-timeout=" + timeoutMillis);
      Supplier<CompletableFuture<Map<String, String>>> check =
          ThisProcess.of(application.getBean(Quorate.class).client()).workHealth();
      assertThat(check.get().get()).isEmpty();

      try (Connection batch = application.getBean(DataSource.class).getConnection()) {
        assertThat(check.get().get(20, TimeUnit.SECONDS)).isEmpty();

        database.crash();

        ensemble.await("the loss", () -> check.get().join().containsKey("db"));
        database.start();
      }
    }
  }
}
