package io.quorate.samples.tour;

import io.quorate.recipes.queue.DeadLetter;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.samples.tour.Transcript.Line;
import io.quorate.samples.tour.app.Mistake;
import io.quorate.samples.tour.app.Packing;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Orders to be packed: one can't be, and one who packs is killed with an order in his hands. All
 * others are packed nevertheless.
 */
final class QueueAct {
  private static final int ORDERS = 60;
  private static final int PACKED_BEFORE_FAULT = 15;

  private QueueAct() {}

  static void play(Stage stage) throws InterruptedException {
    stage.client().create(Packing.PACKED, null);
    Set<String> orders = new TreeSet<>();
    for (int i = 1; i <= ORDERS; i++) {
      orders.add("order-" + i);
    }
    WorkQueue<String> queue = Packing.open(stage.recipes());
    queue.put(Packing.POISON);
    queue.putAll(List.copyOf(orders));
    stage.apps().tellAll("PLAY queue");
    stage.say("%d orders and %s for A, B and C", ORDERS, Packing.POISON);
    stage.until("orders packed", () -> packed(stage).size() >= PACKED_BEFORE_FAULT);

    stage.apps().get("C").tell("HOLD");
    Line held = stage.hear("HOLDING", 1);
    stage.apps().killAndStartAgain("C");
    stage.say("kill -9 C, in the middle of %s", held.word(0));
    QueueSizes left = awaitDone(stage, queue);
    again(stage, held.word(0));
    DeadLetter<String> dead = queue.deadLetters().get(0);
    stage.say(
        "left: %d, dead: %d, %s: %s", left.ready(), left.dead(), Packing.POISON, dead.reason());
    Set<String> missing = new TreeSet<>(orders);
    missing.removeAll(packed(stage));
    stage.say("%d of %d orders are packed", orders.size() - missing.size(), ORDERS);
    stage.check(
        Mistake.ACK, missing.isEmpty(), "expected all orders to be packed, missing %s", missing);
  }

  private static void again(Stage stage, String order) {
    stage.transcript().heard("AGAIN").stream()
        .filter(line -> line.word(0).equals(order))
        .findFirst()
        .ifPresent(line -> stage.say("%s comes again, to %s", order, line.who()));
  }

  private static QueueSizes awaitDone(Stage stage, WorkQueue<String> queue)
      throws InterruptedException {
    return stage.await(
        "an empty queue",
        () -> {
          QueueSizes sizes = queue.sizesAsync().join();
          boolean done = sizes.ready() + sizes.inFlight() + sizes.delayed() == 0;
          return done && sizes.dead() == 1 ? sizes : null;
        });
  }

  private static List<String> packed(Stage stage) {
    return stage.client().childrenAsync(Packing.PACKED).join().names();
  }
}
