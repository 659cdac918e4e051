package io.quorate.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the test kit's drain returns only for an empty queue, and otherwise names the reason. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class DrainTest {
  private static final Duration BRIEFLY = Duration.ofMillis(100);

  private final EmbeddedEnsemble ensemble;
  private final List<String> done = new CopyOnWriteArrayList<>();

  DrainTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  /** The value is the number of attempts that fail. */
  private QueueConsumer consume(WorkQueue<String> queue) {
    return queue
        .consumer(
            ForkJoinPool.commonPool(),
            item -> {
              if (item.attempt() <= Integer.parseInt(item.value())) {
                throw new IOException("planned");
              }
              done.add(item.value());
            })
        .start();
  }

  @Test
  void drain_skipsDelaysAndBackoffs_andNamesWhatIsLeft() throws InterruptedException {
    try (Quorate quorate = Quorate.on(ensemble.client("app"))) {
      WorkQueue<String> queue =
          quorate
              .queue("/q", Codec.TEXT)
              .maxAttempts(2)
              .backoff(Duration.ofMinutes(2), Duration.ofMinutes(2));
      ensemble.drain(queue);
      queue.withKey("k").withDelay(Duration.ofMinutes(1)).put("1");
      queue.withKey("k").putAll(Collections.nCopies(50, "0"));
      assertThatThrownBy(() -> ensemble.drain(queue, BRIEFLY))
          .hasMessageContaining("/q still has 51 waiting and 0 running items. It has no consumer.");

      consume(queue);
      ensemble.drain(queue);
      assertThat(done).hasSize(51).startsWith("1");

      queue.pause();
      queue.withKey("k").withId("bad").put("2");
      queue.withKey("k").put("0");
      assertThatThrownBy(() -> ensemble.drain(queue)).hasMessageEndingWith("It is paused.");
      queue.resume();
      assertThatThrownBy(() -> ensemble.drain(queue))
          .hasMessageContainingAll("The dead letter 'bad' blocks the key 'k'", "planned");
      queue.deleteDeadLetter("bad");
      ensemble.drain(queue);
      assertThat(done).hasSize(52);

      queue.withDelay(Duration.ofDays(30)).put("0");
      assertThatThrownBy(() -> ensemble.drain(queue)).hasMessageEndingWith("at most 7 days.");
    }
  }

  @Test
  void drain_waitsInRealTime_forAClientWithTheRealClock() throws InterruptedException {
    try (Quorate quorate = Quorate.on(QuorateClient.connect(ensemble.connectString()))) {
      WorkQueue<String> queue = quorate.queue("/real", Codec.TEXT);
      consume(queue);
      queue.withDelay(BRIEFLY).put("0");
      ensemble.drain(queue);
      assertThat(done).containsExactly("0");

      queue.withDelay(Duration.ofHours(1)).put("0");
      assertThatThrownBy(() -> ensemble.drain(queue)).hasMessageContaining("cannot skip that time");
    }
  }
}
