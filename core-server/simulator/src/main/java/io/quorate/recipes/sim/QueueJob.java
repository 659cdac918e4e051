package io.quorate.recipes.sim;

import io.quorate.client.GrantLostException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.queue.DeadLetter;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.WorkQueue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Puts items and consumes the items of all processes until the queue is empty. */
final class QueueJob implements Job {
  private static final String PATH = "/queue";
  private static final int TAKERS = 2;

  /** The state that all users of the queue share. */
  static final class Crew {
    private final List<QueueJob> all = new ArrayList<>();
    private boolean deadAreNoted;

    private boolean putsNoMore() {
      return all.stream().allMatch(job -> job.putsNoMore || job.context.process().isOver());
    }
  }

  private final ClientContext context;
  private final RandomStream random;
  private final Crew crew;
  private final WorkQueue<String> queue;
  private @Nullable QueueConsumer consumer;
  private int number;
  private boolean putsNoMore;
  private boolean settled;

  QueueJob(ClientContext context, Crew crew) {
    this.context = context;
    this.random = context.random("queue");
    this.crew = crew;
    this.queue =
        context
            .recipes()
            .queue(PATH, Codec.TEXT)
            .visibility(Duration.ofSeconds(2))
            .maxHold(Duration.ofSeconds(4))
            .maxAttempts(8)
            .backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
    crew.all.add(this);
  }

  @Override
  public void begin() {
    produce();
    for (int i = 0; i < TAKERS; i++) {
      take();
    }
    consumer =
        queue
            .consumer(
                task -> context.after(random.between(0, 50) * RandomStream.MILLI, task),
                this::handle)
            .start();
  }

  // ---- producer

  private void produce() {
    if (context.isSettling()) {
      putsNoMore = true;
      checkIfEmpty();
      return;
    }
    List<String> items = new ArrayList<>();
    for (int left = random.oneIn(5) ? 3 : 1; left > 0; left--) {
      items.add(context.name() + "-" + number++);
    }
    WorkQueue<String> target = queue;
    if (random.oneIn(5)) {
      target = queue.withDelay(random.millis(1, 2_000));
    } else if (random.oneIn(5)) {
      target = queue.withPriority(random.below(10));
    }
    note(Kind.PUTTING, items);
    context.then(
        target.putAllAsync(items),
        ids -> {
          note(Kind.PUT, items);
          produceLater();
        },
        failure -> {
          if (!(failure instanceof OutcomeUnknownException)) {
            note(Kind.PUT_REFUSED, items);
          }
          context.failed("put", failure);
          produceLater();
        });
  }

  private void produceLater() {
    context.after(random.between(50, 900) * RandomStream.MILLI, this::produce);
  }

  private void note(Kind kind, List<String> items) {
    items.forEach(item -> context.note(kind, item, 0, 0, ""));
  }

  // ---- consumers

  private void take() {
    if (settled) {
      return;
    }
    CompletableFuture<@Nullable Item<String>> taken = queue.pollAsync(random.millis(0, 1_500));
    context.then(
        taken,
        item -> {
          if (item == null) {
            takeLater();
          } else {
            workOn(item);
          }
        },
        failure -> {
          if (!settled) {
            context.failed("take", failure);
          }
          takeLater();
        });
    if (random.oneIn(10)) {
      context.cancelAtRandom(taken, random);
    }
  }

  private void takeLater() {
    context.after(random.between(1, 50) * RandomStream.MILLI, this::take);
  }

  private void workOn(Item<String> item) {
    RecordedGrant held = taken(item);
    long nanos = random.between(0, random.oneIn(15) ? 3_000 : 80) * RandomStream.MILLI;
    context.after(nanos, () -> finish(item, held));
  }

  private RecordedGrant taken(Item<String> item) {
    context.note(Kind.TAKEN, item.value(), item.fencingToken(), item.attempt(), "");
    RecordedGrant held =
        new RecordedGrant(context, "/items/" + item.value(), GrantWeight.ALL, item, 0);
    held.store();
    return held;
  }

  /** Finishes the item without checking that this consumer still owns it. */
  private void finish(Item<String> item, RecordedGrant held) {
    held.store();
    int luck = context.isSettling() ? 100 : random.below(100);
    if (luck < 5) {
      held.releasing();
      ended("retry", item.retryAsync("bad luck"));
    } else if (luck < 10) {
      context.afterwards(held.release(), this::take);
    } else if (luck < 13) {
      take(); // abandon the item
    } else if (luck < 25) {
      Duration longer = random.millis(100, 3_000);
      Runnable end =
          () ->
              context.after(
                  random.between(0, 300) * RandomStream.MILLI,
                  () -> ended("ack", acknowledge(item, held)));
      context.then(
          item.extendAsync(longer),
          done -> end.run(),
          failure -> {
            lateOrFailed("extend", failure);
            end.run();
          });
    } else {
      ended("ack", acknowledge(item, held));
    }
  }

  private void ended(String what, CompletableFuture<Void> end) {
    context.then(
        end,
        done -> take(),
        failure -> {
          lateOrFailed(what, failure);
          take();
        });
  }

  private void lateOrFailed(String what, Throwable failure) {
    if (!(failure instanceof GrantLostException)) {
      context.failed(what, failure);
    }
  }

  private CompletableFuture<Void> acknowledge(Item<String> item, RecordedGrant held) {
    held.releasing();
    context.note(Kind.ACKING, item.value(), item.fencingToken(), 0, "");
    CompletableFuture<Void> acked = item.ackAsync();
    context.then(
        acked,
        done -> context.note(Kind.ACKED, item.value(), item.fencingToken(), 0, ""),
        failure -> {
          if (failure instanceof GrantLostException) {
            context.note(Kind.ACK_REFUSED, item.value(), item.fencingToken(), 0, "");
          }
        });
    return acked;
  }

  /**
   * A simulated handler cannot block. The item is acknowledged when the handler returns, or fails
   * if it throws.
   */
  private void handle(Item<String> item) {
    RecordedGrant held = taken(item);
    if (!context.isSettling() && random.oneIn(10)) {
      held.releasing();
      throw new IllegalStateException("this attempt fails");
    }
    var unused = acknowledge(item, held); // it records its own result
  }

  // ---- the end

  private void checkIfEmpty() {
    if (!crew.putsNoMore()) {
      context.after(200 * RandomStream.MILLI, this::checkIfEmpty);
      return;
    }
    Runnable again = () -> context.after(200 * RandomStream.MILLI, this::checkIfEmpty);
    context.then(
        queue.sizesAsync(),
        sizes -> {
          if (isEmpty(sizes)) {
            noteDead();
          } else {
            again.run();
          }
        },
        failure -> again.run());
  }

  private static boolean isEmpty(QueueSizes sizes) {
    return sizes.ready() + sizes.inFlight() + sizes.delayed() == 0;
  }

  private void noteDead() {
    context.then(
        queue.deadLettersAsync(),
        dead -> {
          if (!crew.deadAreNoted) {
            crew.deadAreNoted = true;
            for (DeadLetter<String> each : dead) {
              String item = new String(each.payload(), StandardCharsets.UTF_8);
              context.note(Kind.DEAD, item, 0, each.attempts(), each.reason());
            }
          }
          settled = true;
          var unused = consumer == null ? null : consumer.closeAsync();
        },
        failure -> context.after(200 * RandomStream.MILLI, this::noteDead));
  }

  @Override
  public void settle() {
    // The producer notices that the run is settling.
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  @Override
  public String toString() {
    return "queue" + (putsNoMore ? "" : " (puts)");
  }
}
