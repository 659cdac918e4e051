package io.quorate.spring.discovery;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLoss;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.Applications;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ConfigurableApplicationContext;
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
            "quorate.registration.drain-time=4s",
            "quorate.registration.zone=a",
            "quorate.registration.attributes.version=2");
    Discovery callers = Quorate.on(other).discover("pay").start();
    callers.await(TIMEOUT);
    ensemble.await("the instance", () -> !callers.instances().available().isEmpty());
    Instance instance = callers.instances().available().get(0);

    assertThat(pay.getBean(Pay.class).servicesBeforeReady).isEmpty();
    assertThat(instance.zone()).isEqualTo("a");
    assertThat(instance.attributes()).containsEntry("version", "2");
    assertThat(hello(instance)).isEqualTo("hello");

    AvailabilityChangeEvent.publish(pay, ReadinessState.REFUSING_TRAFFIC);
    ensemble.await("the drain", () -> callers.instances().available().isEmpty());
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
                && !callers.instances().available().isEmpty());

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
