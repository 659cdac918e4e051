package io.quorate.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.docs.JavaBlock;
import io.quorate.recipes.Grant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Goal: the examples of {@code queue.md} run. Method: this class contains their code. */
@Tag("slow")
class QueuePageTest extends QueueFixture {
  private static final Path PAGE = Path.of("../../docs/recipes/queue.md");
  private static final Path SOURCE =
      Path.of("src/test/java/io/quorate/recipes/queue/QueuePageTest.java");

  private final org.slf4j.Logger log = LoggerFactory.getLogger(QueuePageTest.class);
  private final BlockingQueue<Mail> sent = new LinkedBlockingQueue<>();
  private volatile boolean isDown = true;

  record Mail(String to) {}

  private void send(Mail mail) {
    if (isDown) {
      throw new IllegalStateException("the mail server is down");
    }
    sent.add(mail);
  }

  @Test
  void examples_run() throws InterruptedException {
    Quorate quorate = Quorate.on(client("a"));
    Mail mail = new Mail("ann");
    WorkQueue<Mail> mails = quorate.queue("/queues/mail", Mail.class).maxAttempts(5);
    mails.backoff(Duration.ofMillis(2), Duration.ofMillis(2));

    mails.put(mail);
    QueueConsumer consumer =
        mails.consumer(executor, item -> send(item.value())).concurrency(4).start();
    await("a dead letter", () -> mails.sizes().dead() == 1);
    consumer.close();
    isDown = false;
    for (DeadLetter<Mail> dead : mails.deadLetters()) {
      log.info("Retrying {}, which failed with {}", dead.id(), dead.reason());
      mails.requeue(dead.id());
    }
    try (Item<Mail> item = mails.poll(Duration.ofSeconds(1))) {
      if (item != null) {
        send(item.value());
        item.ack();
      }
    }
    mails.put(mail);
    try (Item<Mail> item = mails.poll(Duration.ofSeconds(1))) {
      try {
        send(item.value());
      } catch (RuntimeException e) {
        item.retry(e.toString());
        throw e;
      }
      item.ack();
    }
    assertThat(sent).containsExactly(mail, mail);

    Grant grant = quorate.lock(path).acquire(LONG);
    mails.withDelay(Duration.ofHours(2)).put(mail);
    mails.withTime(Instant.parse("2100-01-01T08:00:00Z")).put(mail);
    mails.withPriority(9).put(mail);
    mails.withId("welcome-17").put(mail);
    mails.withKey("customer-17").put(mail);
    mails.withGuard(grant).put(mail);
    assertThat(mails.sizes()).isEqualTo(new QueueSizes(4, 0, 2, 0));
  }

  @Test
  void page_hasNoOtherCode() throws IOException {
    String source = Files.readString(SOURCE);

    assertThat(JavaBlock.of(Files.readString(PAGE)).stream().flatMap(it -> it.code().lines()))
        .map(line -> line.replaceFirst("//.*", "").strip())
        .filteredOn(line -> !line.isEmpty() && !line.contains("Quorate.connect"))
        .hasSizeGreaterThan(10)
        .allSatisfy(line -> assertThat(source).containsIgnoringWhitespaces(line));
  }
}
