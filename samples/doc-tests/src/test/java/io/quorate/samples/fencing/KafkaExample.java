package io.quorate.samples.fencing;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;

/** The page shows all but the first and last line of the class. */
record KafkaExample(Map<String, Object> settings, QuorateClient client) {
  /** Runs {@code work} in a transaction of Kafka, which only the present owner can commit. */
  void run(Grant grant, Consumer<Producer<String, String>> work) throws InterruptedException {
    Map<String, Object> all = new HashMap<>(settings);
    all.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, grant.path());
    while (true) {
      try (Producer<String, String> producer = new KafkaProducer<>(all)) {
        producer.initTransactions(); // from now on, Kafka refuses earlier producers with this id
        client.multi(grant.guard()); // throws GrantLostException if this is an earlier owner
        producer.beginTransaction();
        work.accept(producer);
        producer.commitTransaction();
        return;
      } catch (ProducerFencedException | InvalidProducerEpochException e) {
        // An earlier owner has woken up. It will fail at the guard, so try again.
      }
    }
  }
}
