package io.quorate.samples.fencing;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.PausedCalls;
import io.quorate.samples.clients.Program;
import io.quorate.server.embedded.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link KafkaExample} with a broker that keeps its metadata in Quorate. A text is what {@code
 * read_committed} consumers find: the messages with its key, one after the other.
 */
class KafkaFencingTest extends StoreFencingContract {
  private static final TopicPartition TEXTS = new TopicPartition("texts", 0);

  private final String address = "127.0.0.1:" + FreePorts.find(1).get(0);
  private final KafkaConsumer<String, String> consumer =
      new KafkaConsumer<>(
          Map.of("bootstrap.servers", address, "isolation.level", "read_committed"),
          new StringDeserializer(),
          new StringDeserializer());
  private Program broker;

  @BeforeAll
  void startBroker(@TempDir Path directory) throws Exception {
    Path pom = Path.of("..", "applications", "kafka");
    Path settings = directory.resolve("server.properties");
    Files.writeString(
        settings,
        """
        broker.id=0
        listeners=PLAINTEXT://%s
        log.dirs=%s
        zookeeper.connect=%s/kafka
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        """
            .formatted(address, directory.resolve("data"), ensemble.connectString()));
    broker = Program.ofPom(pom, "kafka.Kafka", settings.toString());
    broker.awaitLine("[KafkaServer id=0] started");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      admin.createTopics(List.of(new NewTopic(TEXTS.topic(), 1, (short) 1))).all().get();
    }
    consumer.assign(List.of(TEXTS));
  }

  @AfterAll
  void stopBroker() {
    consumer.close();
    broker.close();
  }

  @Override
  int steps() {
    return 5;
  }

  /** Sends the word in two messages: Kafka refuses the first and the second in different ways. */
  @Override
  String append(PausedCalls paused, QuorateClient client, Grant grant, String key, String word)
      throws InterruptedException {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            address,
            "retry.backoff.ms",
            10,
            KafkaProducer.PAUSED,
            paused,
            "key.serializer",
            StringSerializer.class,
            "value.serializer",
            StringSerializer.class);
    AtomicReference<String> before = new AtomicReference<>();
    new KafkaExample(settings, client)
        .run(
            grant,
            producer -> {
              before.set(read(key));
              for (String part : List.of(word.substring(0, 1), word.substring(1))) {
                paused.step();
                var unused = producer.send(new ProducerRecord<>(TEXTS.topic(), key, part));
                producer.flush();
              }
              paused.step();
            });
    return before.get();
  }

  private synchronized String read(String key) {
    StringBuilder text = new StringBuilder();
    long end = consumer.endOffsets(List.of(TEXTS)).get(TEXTS);
    consumer.seekToBeginning(List.of(TEXTS));
    while (consumer.position(TEXTS) < end) {
      for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofSeconds(1))) {
        if (each.key().equals(key)) {
          text.append(each.value());
        }
      }
    }
    return text.toString();
  }

  @Override
  Class<? extends Exception> refusal() {
    return QuorateException.class; // also if the session ends during the guard
  }
}
