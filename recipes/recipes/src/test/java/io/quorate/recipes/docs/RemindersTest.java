package io.quorate.recipes.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;

@QuorateEnsemble(servers = 1)
class RemindersTest {
  @Test
  void reminder_isSent(EmbeddedEnsemble ensemble, QuorateClient client) throws Exception {
    List<String> sent = new CopyOnWriteArrayList<>();
    WorkQueue<String> reminders = Quorate.on(client).queue("/queues/reminders", String.class);
    reminders.consumer(ForkJoinPool.commonPool(), item -> sent.add(item.value())).start();
    reminders.withDelay(Duration.ofMinutes(10)).put("ann");

    ensemble.drain(reminders);

    assertEquals(List.of("ann"), sent);
    assertEquals(List.of(), reminders.deadLetters());
  }
}
