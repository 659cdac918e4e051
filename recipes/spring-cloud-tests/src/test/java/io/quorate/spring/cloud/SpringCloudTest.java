package io.quorate.spring.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.zookeeper.discovery.ZookeeperDiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * Goal: Spring Cloud works as {@code docs/spring.md} describes. Method: an application calls itself
 * while servers and sessions are lost.
 */
@QuorateEnsemble(servers = 3)
@Tag("slow")
class SpringCloudTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static ConfigurableApplicationContext pay;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableConfigurationProperties(Limits.class)
  @RestController
  static class Pay {
    @Bean
    @LoadBalanced
    RestClient.Builder calls() {
      return RestClient.builder();
    }

    @Bean
    Strategy strategy() {
      return Strategy.roundRobin();
    }

    @Bean
    @RefreshScope
    Desk desk(@Value("${limits.max}") int max) {
      return new Desk(max);
    }

    @GetMapping("/hello")
    String hello() {
      return "hello";
    }
  }

  /** A refresh updates this bean in place. */
  @ConfigurationProperties("limits")
  public static class Limits {
    private int max;

    public int getMax() {
      return max;
    }

    public void setMax(int max) {
      this.max = max;
    }
  }

  /** A refresh recreates this bean. */
  static class Desk {
    private final int max;

    Desk(int max) {
      this.max = max;
    }

    int max() {
      return max;
    }
  }

  @BeforeAll
  static void startApplication(EmbeddedEnsemble ensemble, QuorateClient client)
      throws InterruptedException {
    client.multi(
        Op.create("/config", null),
        Op.create("/config/pay", null),
        Op.create("/config/pay/limits.max", "1".getBytes(UTF_8)));
    pay =
        SpringApplication.run(
            Pay.class,
            "--server.port=0",
            "--spring.application.name=pay",
            "--spring.config.import=zookeeper:",
            "--spring.cloud.zookeeper.connect-string=" + ensemble.connectString(),
            "--spring.cloud.zookeeper.discovery.instance-host=127.0.0.1",
            // Otherwise the cache would hide for a while that no server answers.
            "--spring.cloud.loadbalancer.cache.enabled=false",
            "--quorate.connect=" + ensemble.connectString(),
            "--spring.main.banner-mode=off",
            "--logging.level.root=ERROR");
  }

  @AfterAll
  static void closeApplication() {
    pay.close();
  }

  @AfterEach
  void restartServers(EmbeddedEnsemble ensemble) {
    ensemble.ids().stream().filter(id -> !ensemble.isRunning(id)).forEach(ensemble::restart);
    ensemble.awaitServing();
  }

  private static List<Integer> limits() {
    return List.of(pay.getBean(Limits.class).getMax(), pay.getBean(Desk.class).max());
  }

  private static String call() {
    return pay.getBean(RestClient.Builder.class)
        .build()
        .get()
        .uri("http://pay/hello")
        .retrieve()
        .body(String.class);
  }

  @Test
  void changedProperty_reachesTheBeans_alsoWithoutTheLeader(
      EmbeddedEnsemble ensemble, QuorateClient client) throws InterruptedException {
    client.set("/config/pay/limits.max", "2".getBytes(UTF_8));
    ensemble.await("the second value", () -> limits().equals(List.of(2, 2)));

    ensemble.killLeader();
    client.set("/config/pay/limits.max", "3".getBytes(UTF_8));
    ensemble.await("the third value", () -> limits().equals(List.of(3, 3)));
  }

  @Test
  void lostSession_theInstanceIsRegisteredAgain_alsoWithoutTheLeader(
      EmbeddedEnsemble ensemble, QuorateClient client) throws Exception {
    long lost =
        pay.getBean(CuratorFramework.class).getZookeeperClient().getZooKeeper().getSessionId();
    client.sync(); // Curator may use another server
    assertThat(owners(client)).containsExactly(lost);

    ensemble.killLeader();
    ensemble.expireSession(lost);
    ensemble.await(
        "a new registration", () -> owners(client).size() == 1 && !owners(client).contains(lost));
    assertThat(pay.getBean(DiscoveryClient.class).getInstances("pay")).hasSize(1);
  }

  /** Returns the sessions of the instances. */
  private static List<Long> owners(QuorateClient client) {
    return client.childrenAsync("/services/pay").join().names().stream()
        .map(name -> client.existsAsync("/services/pay/" + name).join())
        .flatMap(Optional::stream)
        .map(ZnodeStat::ephemeralOwner)
        .toList();
  }

  @Tag("smoke")
  @Test
  void instancesOfBothKinds_findEachOther(EmbeddedEnsemble ensemble, QuorateClient client)
      throws InterruptedException {
    try (Registration ours =
        Quorate.on(client).register("ours", Instance.at("10.0.0.3", 8080)).start()) {
      ours.await(TIMEOUT);
      DiscoveryClient theirs = pay.getBean(ZookeeperDiscoveryClient.class);

      ensemble.await("our instance", () -> !theirs.getInstances("ours").isEmpty());
      assertThat(theirs.getInstances("ours").get(0).getUri()).hasToString("http://10.0.0.3:8080");
      assertThat(pay.getBean("quorateDiscoveryClient", DiscoveryClient.class).getInstances("pay"))
          .singleElement()
          .returns("127.0.0.1", ServiceInstance::getHost);
    }
  }

  @Test
  void balancedCall_needsNoServer(EmbeddedEnsemble ensemble) throws InterruptedException {
    pay.getBean(QuorateClient.class).sync(); // Curator may use another server
    assertThat(call()).isEqualTo("hello");

    ensemble.ids().forEach(ensemble::kill);
    assertThat(call()).isEqualTo("hello");
  }

  @Test
  void drainingInstance_isNotCalled(EmbeddedEnsemble ensemble, QuorateClient client)
      throws InterruptedException {
    LoadBalancerClient balancer = pay.getBean(LoadBalancerClient.class);
    Quorate quorate = Quorate.on(client);
    try (Registration one = quorate.register("stock", Instance.at("10.0.0.1", 80)).start();
        Registration two = quorate.register("stock", Instance.at("10.0.0.2", 443)).start()) {
      one.await(TIMEOUT);
      two.await(TIMEOUT);
      pay.getBean(QuorateClient.class).sync(); // the two clients may use different servers
      ensemble.await(
          "both instances",
          () -> balancer.choose("stock") != null && Set.copyOf(nextTwo(balancer)).size() == 2);

      one.update(instance -> instance.draining(true));
      ensemble.await(
          "only the other one", () -> nextTwo(balancer).equals(List.of("10.0.0.2", "10.0.0.2")));
    }
    ensemble.await("no instance", () -> balancer.choose("stock") == null);
  }

  private static List<String> nextTwo(LoadBalancerClient balancer) {
    return Stream.generate(() -> balancer.choose("stock"))
        .limit(2)
        .map(ServiceInstance::getHost)
        .toList();
  }
}
