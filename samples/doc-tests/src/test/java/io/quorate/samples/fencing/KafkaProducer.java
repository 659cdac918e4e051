package io.quorate.samples.fencing;

import io.quorate.recipes.PausedCalls;
import java.util.Map;

/**
 * Kafka's own producer, which can also be paused before and after {@code initTransactions()}. It
 * has the same name, so that the example is the code that users copy.
 */
final class KafkaProducer<K, V> extends org.apache.kafka.clients.producer.KafkaProducer<K, V> {
  /** The setting with the {@link PausedCalls}. */
  static final String PAUSED = "paused";

  private final PausedCalls paused;

  KafkaProducer(Map<String, Object> settings) {
    super(settings);
    paused = (PausedCalls) settings.get(PAUSED);
  }

  @Override
  public void initTransactions() {
    paused.step();
    super.initTransactions();
    paused.step();
  }
}
