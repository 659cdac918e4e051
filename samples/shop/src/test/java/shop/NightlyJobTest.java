package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.job.JobRun;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.ScheduledJob;
import io.quorate.test.TestJobs;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A test runs the nightly job of an application, whether its schedule is on or off. */
@QuorateEnsemble(servers = 1, scope = QuorateEnsemble.Scope.METHOD)
class NightlyJobTest {
  private static final Instant NIGHT = Instant.parse("2027-01-02T01:00:00Z");

  @EnableAutoConfiguration
  static class Application {
    @ScheduledJob(path = "/jobs/nightly", cron = "${cron}")
    public void bill(JobRun run) {
      if (!run.plannedTime().equals(NIGHT)) {
        throw new IllegalStateException("No orders for " + run.plannedTime());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0 0 2 29 2 *", "-"})
  void job_runsForTheGivenTime_andReturnsItsResult(String cron, EmbeddedEnsemble ensemble)
      throws InterruptedException {
    try (ConfigurableApplicationContext application =
        new SpringApplicationBuilder(Application.class)
            .run(
                "--cron=" + cron,
                "--server.port=0",
                "--spring.sql.init.mode=never",
                "--quorate.tls=",
                "--quorate.token-file=",
                "--quorate.registration.drain-time=0s",
                "--quorate.connect=" + ensemble.connectString())) {
      QuorateClient client = application.getBean(QuorateClient.class);

      assertThat(TestJobs.run(client, "/jobs/nightly", NIGHT).succeeded()).isTrue();
      assertThat(TestJobs.run(client, "/jobs/nightly", Instant.parse("2999-01-01T00:00:00Z")).failure())
          .contains("No orders for 2999");
    }
  }
}
