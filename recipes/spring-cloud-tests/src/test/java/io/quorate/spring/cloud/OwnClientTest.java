package io.quorate.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Spring Cloud's annotations and interfaces on our client, with its ZooKeeper starters off. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class OwnClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static ConfigurableApplicationContext pay;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Pay {
    @Bean
    @LoadBalanced
    RestClient.Builder restClient() {
      return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClient() {
      return WebClient.builder();
    }

    @Bean
    Strategy strategy() {
      return Strategy.roundRobin();
    }

    @Bean
    @RefreshScope
    IntSupplier limit(@Value("${limits.max:1}") int max) {
      return () -> max;
    }
  }

  @BeforeAll
  static void start(EmbeddedEnsemble ensemble) {
    pay =
        SpringApplication.run(
            Pay.class,
            "--server.port=0",
            "--spring.application.name=pay",
            "--spring.config.import=optional:quorate:",
            "--spring.cloud.zookeeper.enabled=false",
            "--spring.cloud.discovery.client.simple.instances.elsewhere[0].uri=http://127.0.0.1:1",
            "--quorate.connect=" + ensemble.connectString(),
            "--quorate.registration.drain-time=0s",
            "--spring.main.banner-mode=off",
            "--logging.level.root=ERROR");
  }

  @AfterAll
  static void close() {
    pay.close();
  }

  private static String post(boolean reactive, String url) {
    return reactive
        ? pay.getBean("webClient", WebClient.Builder.class)
            .build()
            .post()
            .uri(url)
            .retrieve()
            .bodyToMono(String.class)
            .block(TIMEOUT)
        : pay.getBean("restClient", RestClient.Builder.class)
            .build()
            .post()
            .uri(url)
            .retrieve()
            .body(String.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serviceOfAnotherRegistry_isLeftToSpringCloud(boolean reactive) {
    assertThatThrownBy(() -> post(reactive, "http://elsewhere/hello"))
        .hasCauseInstanceOf(ConnectException.class);
  }

  /** Spring Cloud takes this route if Spring Retry is on the class path. */
  @Test
  void chosenInstanceThatIsDead_isReplaced(EmbeddedEnsemble ensemble, QuorateClient other)
      throws Exception {
    LoadBalancerClient balancer = pay.getBean(LoadBalancerClient.class);
    Quorate quorate = Quorate.on(other);
    int port = pay.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    try (Registration dead = quorate.register("tax", Instance.at("127.0.0.1", 1)).start();
        Registration live = quorate.register("tax", Instance.at("127.0.0.1", port)).start()) {
      ensemble.await(
          "both instances",
          () -> pay.getBean(DiscoveryClient.class).getInstances("tax").size() == 2);

      for (int i = 0; i < 2; i++) {
        balancer.execute(
            "tax",
            balancer.choose("tax"),
            instance -> {
              new Socket(instance.getHost(), instance.getPort()).close();
              return true;
            });
      }
      assertThat(List.of(balancer.choose("tax"), balancer.choose("tax")))
          .allMatch(it -> it.getPort() == port);
    }
  }

  @Test
  void cacheOfSpringCloud_followsTheInstances(EmbeddedEnsemble ensemble, QuorateClient other)
      throws InterruptedException {
    ReactiveLoadBalancer<ServiceInstance> balancer =
        pay.getBean(LoadBalancerClientFactory.class).getInstance("stock");
    BooleanSupplier found = () -> Mono.from(balancer.choose()).block(TIMEOUT).hasServer();
    try (Registration one =
        Quorate.on(other).register("stock", Instance.at("10.0.0.1", 80)).start()) {
      ensemble.await("the instance", found);
    }
    ensemble.await("no instance", TIMEOUT, () -> !found.getAsBoolean());
  }

  @Test
  void refreshScope_followsTheImport_alsoAfterSpringCloudsOwnRefresh(
      EmbeddedEnsemble ensemble, QuorateClient other) throws InterruptedException {
    IntSupplier limit = pay.getBean(IntSupplier.class);
    assertThat(limit.getAsInt()).isOne();

    Quorate.on(other).configTree("/config/pay").update(Map.of("limits.max", "2"));

    ensemble.await("the new limit", () -> limit.getAsInt() == 2);
    pay.getBean(ContextRefresher.class).refresh();
    assertThat(limit.getAsInt()).isEqualTo(2);
  }
}
