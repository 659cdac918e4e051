package io.quorate.spring;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.mock.MockConsumerFactory;

/** Goal: components, callers and load balancers follow the leader of each election. */
@QuorateEnsemble(servers = 1, scope = QuorateEnsemble.Scope.METHOD)
class LeadershipTest {
  private static final String ORDERS = "/leaders/orders";

  @RegisterExtension final Applications applications = new Applications();

  /** A real listener container. Only the broker is replaced. */
  @EnableKafka
  static class Orders {
    final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
      var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
      factory.setConsumerFactory(new MockConsumerFactory<>(Orders::consumerWithAnOrder));
      factory.getContainerProperties().setIdleBetweenPolls(10);
      return factory;
    }

    private static MockConsumer<String, String> consumerWithAnOrder() {
      MockConsumer<String, String> consumer = new MockConsumer<>(OffsetResetStrategy.EARLIEST);
      TopicPartition partition = new TopicPartition("orders", 0);
      consumer.updateBeginningOffsets(Map.of(partition, 0L));
      consumer.schedulePollTask(
          () -> {
            consumer.rebalance(List.of(partition));
            consumer.addRecord(new ConsumerRecord<>("orders", 0, 0, "key", "order-1"));
          });
      return consumer;
    }

    @KafkaListener(id = "orders", topics = "orders", autoStartup = "${auto:false}")
    void hear(String order) {
      heard.add(order);
    }

    @Bean
    Leadership ordersElection(Quorate quorate, KafkaListenerEndpointRegistry kafka) {
      return new Leadership(quorate, ORDERS).runs(() -> kafka.getListenerContainer("orders"));
    }
  }

  static class Tasks {
    @LeaderOnly("ordersElection")
    public Optional<String> onOrders() {
      return Optional.of("ran");
    }

    @LeaderOnly
    public Optional<String> onPrimary() {
      return Optional.of("ran");
    }
  }

  private ConfigurableApplicationContext start(EmbeddedEnsemble ensemble, int port) {
    return applications.start(
        ensemble,
        Orders.class,
        Tasks.class,
        "quorate.leader.path=/leaders/shop",
        "spring.application.name=shop",
        "quorate.registration.port=" + port,
        "quorate.registration.drain-time=0s");
  }

  private static boolean listens(ConfigurableApplicationContext application) {
    return application
        .getBean(KafkaListenerEndpointRegistry.class)
        .getListenerContainer("orders")
        .isRunning();
  }

  @Test
  void kafkaListener_calls_andTheEndpoint_followOneOfTwoElections(
      EmbeddedEnsemble ensemble, QuorateClient other) throws InterruptedException {
    ConfigurableApplicationContext first = start(ensemble, 1);
    assertThat(first.getBean(Orders.class).heard.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isEqualTo("order-1");
    assertThat(first.getBean(Tasks.class).onPrimary()).isPresent();
    ConfigurableApplicationContext second = start(ensemble, 2);
    LeaderLatch onlooker = Quorate.on(other).leader(ORDERS);
    ensemble.await("two participants", () -> onlooker.participantsAsync().join().size() == 2);
    Discovery shop = Quorate.on(other).discover("shop").leader(ORDERS, TIMEOUT).start();
    assertThat(shop.call(Instance::port)).isOne();
    second.stop();
    second.start(); // starts even the containers that do not start by themselves
    assertThat(listens(second)).isFalse();
    second.getBean(Orders.class).heard.clear();
    ensemble.await("its return", () -> onlooker.participantsAsync().join().size() == 2);

    onlooker.depose();

    assertThat(second.getBean(Orders.class).heard.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isEqualTo("order-1");
    assertThat(listens(first)).isFalse();
    assertThat(shop.call(Instance::port)).isEqualTo(2);
    assertThat(first.getBean(Tasks.class).onOrders()).isEmpty();
    assertThat(first.getBean(Tasks.class).onPrimary()).isPresent();
    assertThat(second.getBean(Tasks.class).onOrders()).isPresent();
    LeaderEndpoint endpoint = new LeaderEndpoint(first);
    assertThat(
            List.of(
                endpoint.leads(),
                endpoint.leadsElection("ordersElection"),
                endpoint.leadsElection("other")))
        .map(WebEndpointResponse::getStatus)
        .containsExactly(200, 503, 404);
  }

  @Test
  void componentThatStartsByItself_orAnUnknownElection_failsTheStart(EmbeddedEnsemble ensemble) {
    assertThat(applications.refusal(ensemble, Orders.class, "auto=true"))
        .contains("Set its autoStartup to false");
    assertThat(applications.refusal(ensemble, Tasks.class, "quorate.leader.path=/a"))
        .contains("ordersElection");
  }

  static class Runner implements ApplicationRunner {
    @Override
    @LeaderOnly
    public void run(ApplicationArguments arguments) {}
  }

  @Test
  void callThatPrecedesTheElectionInEveryProcess_failsTheStart(EmbeddedEnsemble ensemble) {
    assertThat(applications.refusal(ensemble, Runner.class, "quorate.leader.path=/a"))
        .contains("before its application is ready");
  }
}
