package io.quorate.recipes.torture;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;

/** Puts items and consumes the items of all clients. It keeps consuming until the run ends. */
final class QueueJob implements Job {
  static final String PATH = "/queues/torture";
  private static final Duration VISIBILITY = Duration.ofSeconds(2);
  private static final int WORKERS = 2;

  private final ClientContext context;
  private final SplittableRandom dice;
  private final WorkQueue<String> queue;
  private final Loop loop;
  private int number;

  QueueJob(ClientContext context) {
    this.context = context;
    this.dice = context.dice("queue");
    this.queue = open(context.recipes());
    SplittableRandom handling = context.dice("handler");
    queue
        .consumer(
            Executors.newFixedThreadPool(WORKERS),
            item -> {
              int luck;
              synchronized (handling) {
                luck = handling.nextInt(100);
              }
              handle(item, luck);
            })
        .concurrency(WORKERS)
        .start();
    this.loop = new Loop(context, "producer", this::put);
  }

  static WorkQueue<String> open(Quorate quorate) {
    return quorate
        .queue(PATH, Codec.TEXT)
        .visibility(VISIBILITY)
        .maxAttempts(50)
        .backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
  }

  // ---- producer

  private void put() throws InterruptedException {
    context.spend(dice.nextInt(1000));
    List<String> items = new ArrayList<>();
    for (int left = dice.nextInt(5) == 0 ? 3 : 1; left > 0; left--) {
      items.add(context.name() + "-" + number++);
    }
    WorkQueue<String> target = queue;
    if (dice.nextInt(10) == 0) {
      target = queue.withDelay(Duration.ofMillis(1 + dice.nextInt(2000)));
    } else if (dice.nextInt(5) == 0) {
      target = queue.withPriority(dice.nextInt(10));
    }
    note(Kind.PUTTING, items);
    try {
      target.putAll(items);
      note(Kind.PUT, items);
    } catch (RuntimeException e) { // recorded and rethrown
      if (!ClientContext.isUnknown(e)) {
        note(Kind.PUT_REFUSED, items);
      }
      throw e;
    }
  }

  private void note(Kind kind, List<String> items) {
    items.forEach(item -> context.note(kind, item, 0, 0, ""));
  }

  // ---- consumer

  private void handle(Item<String> item, int luck) throws InterruptedException {
    String name = item.value();
    context.note(Kind.TAKEN, name, item.fencingToken(), item.attempt(), "");
    Held held = new Held(context, Held.ITEMS + name, GrantWeight.ALL, item, 0);
    context.spend(luck == 0 ? VISIBILITY.toMillis() + 500 : luck % 20);
    held.store();
    held.promised();
    held.releasing();
    if (luck > 95) {
      throw new IllegalStateException("this attempt fails");
    }
    context.note(Kind.ACKING, name, item.fencingToken(), 0, "");
    try {
      item.ack();
      context.note(Kind.ACKED, name, item.fencingToken(), 0, "");
    } catch (GrantLostException e) {
      context.note(Kind.ACK_REFUSED, name, item.fencingToken(), 0, "");
    } catch (QuorateException e) {
      context.failed("ack", e);
    }
  }

  @Override
  public void settle() throws InterruptedException {
    loop.stop();
  }
}
