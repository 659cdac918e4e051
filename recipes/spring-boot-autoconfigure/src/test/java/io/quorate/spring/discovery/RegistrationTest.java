package io.quorate.spring.discovery;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLoss;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.Applications;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** An application with a real web server. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class RegistrationTest {
  @RegisterExtension final Applications applications = new Applications();

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @RestController
  static class Pay implements ApplicationRunner {
    @Autowired Quorate quorate;
    List<String> servicesBeforeReady;
    volatile CompletableFuture<String> database = CompletableFuture.completedFuture("UP");

    @Bean
    HealthIndicator database() {
      return () -> org.springframework.boot.actuate.health.Health.status(database.join()).build();
    }

    @GetMapping("/hello")
    String hello() {
      return "hello";
    }

    @Override
    public void run(ApplicationArguments arguments) throws InterruptedException {
      servicesBeforeReady = quorate.services();
    }
  }

  /** Spring Cloud Consul #67, #178, #197 and #602. */
  @Tag("smoke")
  @Test
  void instance_isRegisteredWhileItIsReady_andDrainsBeforeItStops(
      EmbeddedEnsemble ensemble, QuorateClient other) throws Exception {
    ConfigurableApplicationContext pay =
        applications.start(
            ensemble,
            Pay.class,
            "spring.main.web-application-type=servlet",
            "spring.application.name=pay",
            "server.port=0",
            "management.server.port=0",
            "quorate.registration.zone=a",
            "quorate.registration.attributes.version=2");
    Discovery callers = Quorate.on(other).discover("pay").start();
    callers.await(TIMEOUT);
    ensemble.await("the instance", () -> !callers.instances().preferred().isEmpty());
    Instance instance = callers.instances().preferred().get(0);

    assertThat(pay.getBean(Pay.class).servicesBeforeReady).doesNotContain("pay");
    // Spring Boot Admin #437.
    assertThat(instance.attributes())
        .containsEntry(
            "management.port", pay.getEnvironment().getProperty("local.management.port"));
    assertThat(instance.zone()).isEqualTo("a");
    assertThat(instance.attributes()).containsEntry("version", "2");
    assertThat(hello(instance)).isEqualTo("hello");

    AvailabilityChangeEvent.publish(pay, ReadinessState.REFUSING_TRAFFIC);
    ensemble.await("the drain", () -> callers.instances().preferred().isEmpty());
    ensemble.expireSession(pay.getBean(QuorateClient.class));
    AvailabilityChangeEvent.publish(pay, ReadinessState.ACCEPTING_TRAFFIC);
    pay.getBean(Applications.Events.class).next(SessionLoss.class);
    QuorateClient own = pay.getBean(QuorateClient.class);
    ensemble.await(
        "the new registration",
        () ->
            other
                    .existsAsync("/services/pay/" + instance.id())
                    .join()
                    .filter(stat -> stat.ephemeralOwner() == own.sessionId())
                    .isPresent()
                && !callers.instances().preferred().isEmpty());

    CompletableFuture<String> whileDraining = new CompletableFuture<>();
    callers.onChange(
        now -> {
          if (now.list().stream().anyMatch(Instance::draining)) {
            whileDraining.complete(hello(instance));
          }
        });
    pay.close();

    assertThat(whileDraining).succeedsWithin(TIMEOUT).isEqualTo("hello");
    ensemble.await("no instance", () -> callers.instances().list().isEmpty());
  }

  /** Spring Cloud Netflix #1780, #3941 and #3964. */
  @Test
  void instance_followsItsReadinessGroup_alsoIfAnIndicatorHangs(
      EmbeddedEnsemble ensemble, QuorateClient other) throws Exception {
    ConfigurableApplicationContext bank =
        applications.start(
            ensemble,
            Pay.class,
            "quorate.registration.name=bank",
            "quorate.registration.id=one",
            "quorate.registration.port=80",
            "quorate.registration.weight=3",
            "quorate.registration.warm-up=1h",
            "management.endpoint.health.probes.enabled=true",
            "management.endpoint.health.group.readiness.include=readinessState,database",
            "quorate.registration.drain-time=0s");
    Pay pay = bank.getBean(Pay.class);
    assertThat(bank.getBean(SelfRegistration.class).instance())
        .extracting(Instance::id, Instance::weight, Instance::warmth, Instance::isAvailable)
        .containsExactly("one", 3, 10, true);
    try (Discovery callers = Quorate.on(other).discover("bank").start()) {
      ensemble.await("the instance", () -> !callers.unwrap(Balancer.class).usable().isEmpty());

      pay.database = new CompletableFuture<>();
      ensemble.await(
          "no calls while it hangs", () -> callers.unwrap(Balancer.class).usable().isEmpty());
      pay.database.complete("UP");
      ensemble.await("the recovery", () -> !callers.unwrap(Balancer.class).usable().isEmpty());
      pay.database = CompletableFuture.completedFuture("DOWN");
      ensemble.await(
          "no calls while it fails", () -> callers.unwrap(Balancer.class).usable().isEmpty());
      assertThat(
              bank.getBean(SelfRegistration.class)
                  .instance()
                  .attributes()
                  .get(Instance.HEALTH_REASON))
          .contains("database");
    }
  }

  /** Spring Cloud Consul #173, #302 and #313. */
  @Test
  void war_registersTheConfiguredPort(
      EmbeddedEnsemble ensemble, QuorateClient other, @TempDir Path directory) throws Exception {
    SpringBootServletInitializer war =
        new SpringBootServletInitializer() {
          @Override
          protected SpringApplicationBuilder configure(SpringApplicationBuilder builder) {
            return builder
                .sources(Pay.class)
                .properties(
                    "spring.config.name=war",
                    "spring.application.name=war",
                    "server.port=8080",
                    "quorate.registration.port=8090",
                    "quorate.connect=" + ensemble.connectString(),
                    "spring.autoconfigure.exclude=" + DataSourceAutoConfiguration.class.getName(),
                    "spring.main.banner-mode=off",
                    "logging.level.root=ERROR",
                    "quorate.registration.drain-time=0s");
          }
        };
    Tomcat tomcat = new Tomcat();
    tomcat.setBaseDir(directory.toString());
    tomcat.setPort(0);
    tomcat.getConnector();
    tomcat
        .addContext("/app", null)
        .addServletContainerInitializer((classes, context) -> war.onStartup(context), null);
    tomcat.start();
    try (Discovery callers = Quorate.on(other).discover("war").start()) {
      ensemble.await("the instance", () -> !callers.unwrap(Balancer.class).usable().isEmpty());

      assertThat(callers.unwrap(Balancer.class).usable().get(0).port()).isEqualTo(8090);
      assertThat(callers.unwrap(Balancer.class).usable().get(0).attributes())
          .containsEntry("management.context-path", "/app/actuator");
    } finally {
      tomcat.stop();
      tomcat.destroy();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"discovery", "service-registry.auto-registration"})
  void switchOfSpringCloud_preventsTheRegistration(String name, EmbeddedEnsemble ensemble) {
    ConfigurableApplicationContext job =
        applications.start(
            ensemble,
            "spring.application.name=job",
            "quorate.registration.port=80",
            "spring.cloud." + name + ".enabled=false");

    assertThat(job.getBean(SelfRegistration.class).registration()).isEmpty();
  }

  private static String hello(Instance instance) {
    return RestClient.create().get().uri(instance.uri() + "/hello").retrieve().body(String.class);
  }

  @Test
  void demandedRegistration_withoutAPort_failsTheStart(EmbeddedEnsemble ensemble) {
    assertThat(
            applications.refusal(
                ensemble, "spring.application.name=job", "quorate.registration.enabled=true"))
        .contains("quorate.registration.port");
  }
}
