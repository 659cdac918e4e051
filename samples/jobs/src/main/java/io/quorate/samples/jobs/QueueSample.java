package io.quorate.samples.jobs;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Json;
import io.quorate.recipes.queue.DeadLetter;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Mails to be sent: in order, the urgent one first, and one that can't be sent at all. */
public final class QueueSample {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** What is queued, as JSON. */
  public record Mail(String to) {}

  public static void main(String... args) throws InterruptedException {
    try (SampleEnsemble ensemble = SampleEnsemble.of(args);
        QuorateClient shop = ensemble.client("shop");
        QuorateClient mailer = ensemble.client("mailer")) {
      new QueueSample(System.out::println).run(shop, mailer);
    }
  }

  private final Consumer<String> out;
  private final BlockingQueue<String> handled = new LinkedBlockingQueue<>();

  QueueSample(Consumer<String> out) {
    this.out = out;
  }

  void run(QuorateClient shop, QuorateClient mailer) throws InterruptedException {
    WorkQueue<Mail> producer = open(shop);
    producer.putAll(List.of(new Mail("ann"), new Mail("nobody"), new Mail("bob")));
    producer.withPriority(9).put(new Mail("carol"));
    out.accept("put       " + producer.sizes().ready() + " mails");

    ExecutorService executor = Executors.newSingleThreadExecutor();
    try (QueueConsumer consumer =
        open(mailer).consumer(executor, item -> send(item.value(), item.attempt())).start()) {
      for (int i = 0; i < 5; i++) {
        out.accept("handled   " + handled.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
      }
      out.accept("dead      " + awaitDeadLetter(producer).reason());
    } finally {
      executor.shutdown();
    }
    DeadLetter<Mail> dead = awaitDeadLetter(producer);
    producer.deleteDeadLetter(dead.id());
    out.accept("left      " + producer.sizes());
  }

  private static WorkQueue<Mail> open(QuorateClient client) {
    return Quorate.on(client).queue("/queues/mail", Json.of(Mail.class)).maxAttempts(2);
  }

  /** If this throws, the mail comes again after a pause, and becomes a dead letter in the end. */
  private void send(Mail mail, int attempt) {
    handled.add(mail.to() + ", attempt " + attempt);
    if (mail.to().equals("nobody")) {
      throw new IllegalArgumentException("there is nobody of that name");
    }
  }

  private static DeadLetter<Mail> awaitDeadLetter(WorkQueue<Mail> queue)
      throws InterruptedException {
    SampleEnsemble.until("a dead letter", () -> !queue.deadLettersAsync().join().isEmpty());
    return queue.deadLetters().get(0);
  }
}
