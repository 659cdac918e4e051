package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Goal: the starter's beans work in an application, and recover when the server comes back. */
@QuorateEnsemble(servers = 1)
class ApplicationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

  @AfterEach
  void closeApplications() {
    applications.forEach(ConfigurableApplicationContext::close);
  }

  private ConfigurableApplicationContext start(
      EmbeddedEnsemble ensemble, Class<?> application, String... properties) {
    SpringApplicationBuilder builder =
        new SpringApplicationBuilder(application)
            .properties(
                "quorate.connect[0]=" + ensemble.connectString(),
                "quorate.session-timeout=30s",
                // Otherwise Spring waits half a minute before it interrupts a task.
                "spring.lifecycle.timeout-per-shutdown-phase=10ms",
                "quorate.leader.hand-over=1s",
                "spring.main.banner-mode=off",
                "logging.level.root=WARN")
            .properties(properties);
    ConfigurableApplicationContext started = builder.run();
    applications.add(started);
    return started;
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Shop {}

  @Test
  @SuppressWarnings("LockNotBeforeTry") // closing the application frees what is left
  void serverIsLostAndComesBack_healthTellsIt_andTheLockIsKept(
      EmbeddedEnsemble ensemble, QuorateClient other) throws Exception {
    ConfigurableApplicationContext shop =
        start(ensemble, Shop.class, "quorate.namespace=/shop", "quorate.client-name=shop-1");
    ensemble.await("health UP", () -> health(shop).getStatus().getCode().equals("UP"));
    assertThat(health(shop).getDetails())
        .containsEntry("state", "CONNECTED")
        .containsEntry("server", ensemble.connectString())
        .containsKey("session");

    Lock lock = shop.getBean(LockRegistry.class).obtain("invoice-7");
    DistributedLock same = Quorate.on(other).lock("/shop/locks/invoice-7");
    lock.lock();
    assertThat(same.holder().orElseThrow().toString()).contains("shop-1");

    ensemble.kill(1);
    ensemble.await("health not UP", () -> health(shop).getStatus().getCode().equals("UNKNOWN"));
    assertThat(health(shop).getDetails())
        .containsEntry("state", "SUSPENDED")
        .doesNotContainKey("server");

    ensemble.restart(1);
    ensemble.await("health UP again", () -> health(shop).getStatus().getCode().equals("UP"));
    assertThat(same.tryAcquire()).isEmpty();
    lock.unlock();
    same.acquire(TIMEOUT).close();
    assertThat(
            shop.getBean(MeterRegistry.class).get("quorate.client.connections").counter().count())
        .isEqualTo(2);
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Careful {
    private final BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();

    @EventListener
    void lost(GrantLoss loss) {
      losses.add(loss);
    }
  }

  @Test
  void lostGrants_reachTheApplicationAsEvents(EmbeddedEnsemble ensemble)
      throws InterruptedException {
    ConfigurableApplicationContext shop =
        start(
            ensemble,
            Careful.class,
            "quorate.leader.path=/leaders/shop",
            "spring.main.lazy-initialization=true");

    shop.getBean(Quorate.class).lock("/locks/held").acquire(TIMEOUT);
    Leadership leadership = shop.getBean(Leadership.class);
    ensemble.await("the leadership", () -> leadership.term().isPresent());

    ensemble.expireSession(shop.getBean(QuorateClient.class));
    BlockingQueue<GrantLoss> losses = shop.getBean(Careful.class).losses;
    List<String> lost = new ArrayList<>();
    while (lost.size() < 2) {
      GrantLoss loss = losses.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      lost.add(loss == null ? "nothing" : loss.path());
    }
    assertThat(lost).containsExactlyInAnyOrder("/locks/held", "/leaders/shop");
  }

  private static Health health(ConfigurableApplicationContext application) {
    return (Health) application.getBean(HealthEndpoint.class).healthForPath("quorate");
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableScheduling
  static class Reporting {
    @Bean
    Report report() {
      return new Report();
    }
  }

  /** A task that reports each run and can be made slow. */
  static class Report {
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private final CountDownLatch end = new CountDownLatch(1);

    @Scheduled(fixedDelay = 1)
    @LeaderOnly
    public void write() {
      told.add("begun");
      try {
        end.await();
      } catch (InterruptedException e) {
        told.add("interrupted");
      }
    }

    boolean isQuiet() {
      return told.isEmpty();
    }

    String next() throws InterruptedException {
      return String.valueOf(told.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
  }

  @Test
  void scheduledTask_runsInOneProcess_andInAnotherOneOnceThatHasStopped(EmbeddedEnsemble ensemble)
      throws InterruptedException {
    String election = "quorate.leader.path=/leaders/report";
    ConfigurableApplicationContext first =
        start(ensemble, Reporting.class, election, "quorate.client-name=first");
    Report firstReport = first.getBean(Report.class);
    assertThat(firstReport.next()).isEqualTo("begun");

    ConfigurableApplicationContext second =
        start(ensemble, Reporting.class, election, "quorate.client-name=second");
    Report secondReport = second.getBean(Report.class);
    assertThat(first.getBean(Leadership.class).term()).isPresent();
    assertThat(second.getBean(Leadership.class).term()).isEmpty();
    LeaderLatch onlooker = second.getBean(Quorate.class).leader("/leaders/report", "onlooker");
    ensemble.await("two participants", () -> onlooker.participantsAsync().join().size() == 2);
    assertThat(secondReport.isQuiet()).isTrue();

    ensemble.expireSession(first.getBean(QuorateClient.class));
    assertThat(firstReport.next()).isEqualTo("interrupted");
    assertThat(secondReport.next()).isEqualTo("begun");
    assertThat(firstReport.isQuiet()).isTrue();
  }

  @Test
  void taskOfTheLeaderWithoutAnElection_failsTheStart(EmbeddedEnsemble ensemble) {
    assertThatThrownBy(() -> start(ensemble, Reporting.class, "logging.level.root=OFF"))
        .hasStackTraceContaining("quorate.leader.path");
  }
}
