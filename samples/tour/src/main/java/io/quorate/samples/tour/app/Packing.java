package io.quorate.samples.tour.app;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.recipes.Json;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Takes orders from a queue and packs them, each in effect once. */
public final class Packing implements Part {
  /** Where a znode named like the order says that it is packed. */
  public static final String PACKED = "/packed";

  /** An order that nobody can pack. */
  public static final String POISON = "one-unicorn";

  private static final Duration ONE_ORDER = Duration.ofMillis(20);

  /** Returns the queue of orders. */
  public static WorkQueue<String> open(Quorate quorate) {
    return quorate
        .queue("/queues/orders", Json.of(String.class))
        .visibility(Duration.ofSeconds(1))
        .maxAttempts(3)
        .backoff(Duration.ofMillis(100), Duration.ofMillis(200));
  }

  @Override
  public void play(App app) throws InterruptedException {
    ExecutorService worker = Executors.newSingleThreadExecutor();
    try (QueueConsumer packing =
        open(app.recipes()).consumer(worker, order -> pack(app, order)).start()) {
      app.awaitStop();
    } finally {
      worker.shutdown();
    }
  }

  /** Returning acknowledges the item, throwing brings it back. */
  private static void pack(App app, Item<String> order) throws InterruptedException {
    app.say("GRANT", order.fencingToken(), order.value());
    if (order.attempt() > 1) {
      app.say("AGAIN", order.value(), order.attempt());
    }
    if (order.value().equals(POISON)) {
      throw new IllegalArgumentException("there are none");
    }
    if (app.makes(Mistake.ACK)) {
      order.ack();
    }
    app.work(ONE_ORDER);
    if (app.isHolding()) {
      app.say("HOLDING", order.value());
      app.awaitStop();
    }
    Op packed =
        Op.create(PACKED + "/" + order.value(), app.name().getBytes(StandardCharsets.UTF_8));
    try {
      app.client().multi(app.makes(Mistake.ACK) ? List.of(packed) : List.of(order.guard(), packed));
    } catch (NodeExistsException e) {
      app.say("FOUND", order.value(), "packed by somebody who could not acknowledge it any more");
    } catch (GrantLostException e) {
      app.say("REFUSED", order.fencingToken(), "by the guard");
      throw e;
    }
  }
}
