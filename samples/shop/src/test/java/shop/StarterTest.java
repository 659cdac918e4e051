package shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.util.Version;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Json;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import reactor.netty.http.client.HttpClient;

/** The starter beside the libraries of an application: Netty and protobuf in other versions. */
@QuorateEnsemble(servers = 3)
class StarterTest {
  @EnableAutoConfiguration
  static class Application {}

  /** Sends the request with Spring Boot's version of Netty, which is 4.1 in Spring Boot 3. */
  private static String health(ConfigurableApplicationContext application) {
    String port = application.getEnvironment().getProperty("local.server.port");
    return HttpClient.create()
        .get()
        .uri("http://127.0.0.1:" + port + "/actuator/health/quorate")
        .responseContent()
        .aggregate()
        .asString()
        .block(Duration.ofSeconds(20));
  }

  @Test
  void serverFailsWhileALockIsHeld_applicationGoesOn(EmbeddedEnsemble ensemble) {
    try (ConfigurableApplicationContext application =
        new SpringApplicationBuilder(Application.class)
            .run(
                "--server.port=0",
                "--spring.sql.init.mode=never",
                "--quorate.tls=",
                "--quorate.token-file=",
                "--quorate.registration.drain-time=0s",
                "--management.endpoint.health.show-details=always",
                "--quorate.connect=" + ensemble.connectString())) {
      ensemble.await("health UP", () -> health(application).contains("\"status\":\"UP\""));
      QuorateClient client = application.getBean(QuorateClient.class);
      String lost = client.server().orElseThrow();
      Lock lock = application.getBean(LockRegistry.class).obtain("invoice-7");

      lock.lock();
      for (int id : ensemble.ids()) {
        if (ensemble.connectString(id).equals(lost)) {
          ensemble.kill(id);
        }
      }
      ensemble.await(
          "another server", () -> client.server().filter(s -> !s.equals(lost)).isPresent());
      assertThat(Quorate.on(client).lock("/locks/invoice-7").holderAsync().join()).isPresent();
      lock.unlock(); // throws an exception if the lock was lost

      assertThat(health(application)).contains("\"status\":\"UP\"").doesNotContain(lost);
    }
  }

  record Limits(int max, Duration timeout) {}

  /** The recipes use Jackson, Caffeine, Resilience4j and Micrometer in Spring Boot's versions. */
  @Test
  void recipes_workWithTheVersionsOfTheApplication(EmbeddedEnsemble ensemble, QuorateClient client)
      throws InterruptedException {
    System.out.println(
        "libraries    "
            + Version.identify().get("netty-common")
            + ", "
            + ByteString.class.getProtectionDomain().getCodeSource().getLocation().getPath());
    Quorate quorate = Quorate.on(client);
    try (var limits =
            quorate
                .config("/config/limits", Json.of(Limits.class))
                .initially(new Limits(0, Duration.ofSeconds(1)))
                .start();
        var me = quorate.register("pay", Instance.at("127.0.0.1", 8080)).start();
        var pay = quorate.discover("pay").strategy(Strategy.leastOutstanding()).start()) {
      limits.update(present -> new Limits(present.max() + 1, present.timeout()));
      ensemble.await(
          "the new limits", () -> limits.get().equals(new Limits(1, Duration.ofSeconds(1))));
      pay.await(Duration.ofSeconds(20));
      ensemble.await("an instance", () -> !pay.instances().preferred().isEmpty());
      pay.run(instance -> assertThat(instance.port()).isEqualTo(8080));
    }
  }
}
