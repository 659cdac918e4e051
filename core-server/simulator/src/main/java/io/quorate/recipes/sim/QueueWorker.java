package io.quorate.recipes.sim;

import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Consumes a queue with polls, a handler or both, and commits each item as ADR 0059 describes. It
 * fails, freezes and crashes before and after each step.
 */
final class QueueWorker {
  private final ClientContext context;
  private final RandomStream random;
  private final WorkQueue<String> queue;
  private final ItemLedger ledger;
  private final DoneRows database;
  private @Nullable QueueConsumer consumer;
  private boolean isClosed;

  QueueWorker(
      ClientContext context, WorkQueue<String> queue, ItemLedger ledger, DoneRows database) {
    this.context = context;
    this.queue = queue;
    this.ledger = ledger;
    this.database = database;
    random = context.random("worker");
  }

  void begin() {
    int polls = random.below(3);
    if (polls == 0 || random.oneIn(2)) {
      startConsumer();
    }
    for (int i = 0; i < polls; i++) {
      poll();
    }
    sweep();
  }

  CompletableFuture<Void> close() {
    isClosed = true;
    return consumer == null ? CompletableFuture.completedFuture(null) : consumer.closeAsync();
  }

  private boolean strikes(int oneIn) {
    return !context.isSettling() && !context.process().isDead() && random.oneIn(oneIn);
  }

  private void crashOrFreeze(int oneIn) {
    if (strikes(oneIn)) {
      context.crash();
    } else if (strikes(oneIn)) {
      context.freeze();
    }
  }

  /** Continues after a short or a long time, unless the process dies. */
  private void later(Runnable next) {
    crashOrFreeze(250);
    context.after(random.between(0, strikes(25) ? 3_000 : 30) * RandomStream.MILLI, next);
  }

  private void onDelivery(Item<String> item) {
    ledger.delivered(context, item);
    String identity = item.spi().identity();
    item.spi().afterAck(() -> context.network(() -> database.delete(identity)));
  }

  // ---- a handler

  private void startConsumer() {
    consumer = queue.consumer(this::later, this::handle).concurrency(1 + random.below(3)).start();
  }

  /** A simulated handler cannot wait, so it looks at the committed state of the servers. */
  private void handle(Item<String> item) {
    onDelivery(item);
    DoneRows.Transaction transaction = strikes(8) ? null : database.begin(context, item);
    if (transaction == null) {
      throw new IllegalStateException("planned");
    }
    if (!ledger.isHeldAtTheServers(item)) {
      transaction.rollBack();
    }
    if (!transaction.commit() || strikes(12)) {
      throw new IllegalStateException("planned");
    }
    crashOrFreeze(100);
    if (consumer != null && strikes(40)) {
      var unused = consumer.closeAsync();
      startConsumer();
    }
  }

  // ---- polls

  private void poll() {
    if (isClosed) {
      return;
    }
    // Each poll writes. Near the limits, few writes begin a new epoch, which renews all sessions.
    Duration timeout = context.isSettling() ? Duration.ofSeconds(30) : random.millis(0, 1_500);
    CompletableFuture<@Nullable Item<String>> taken = queue.pollAsync(timeout);
    context.then(
        taken,
        item -> {
          if (item == null) {
            pollSoon();
          } else {
            onDelivery(item);
            Op guard = item.guard(); // as a process whose clock stops would keep it
            later(() -> enter(item, guard));
          }
        },
        failure -> onFailure("poll", failure));
    if (strikes(10)) {
      context.cancelAtRandom(taken, random);
    }
  }

  private void pollSoon() {
    context.after(random.between(1, 50) * RandomStream.MILLI, this::poll);
  }

  /** Locks the row, and then asks the servers whether the delivery still holds the item. */
  private void enter(Item<String> item, Op guard) {
    DoneRows.Transaction transaction = database.begin(context, item);
    if (transaction == null) {
      context.after(50 * RandomStream.MILLI, () -> enter(item, guard));
      return;
    }
    context.then(
        context.client().multiAsync(guard),
        confirmed -> later(() -> commit(item, transaction)),
        failure -> {
          transaction.rollBack();
          context.monitor().markIf(failure instanceof GrantLostException, Mark.LOST_ITEM_REFUSED);
          end("release", item.releaseAsync());
        });
  }

  /** Commits without a look at the own clock. The answer of the database can get lost. */
  private void commit(Item<String> item, DoneRows.Transaction transaction) {
    if (strikes(8)) {
      transaction.rollBack();
    }
    boolean isDone = transaction.commit() && !strikes(12);
    later(
        () -> {
          if (isDone) {
            end("ack", item.ackAsync());
          } else if (random.oneIn(3)) {
            end("release", item.releaseAsync());
          } else {
            end("retry", item.retryAsync("planned"));
          }
        });
  }

  private void end(String what, CompletableFuture<Void> result) {
    context.then(result, done -> poll(), failure -> onFailure(what, failure));
  }

  private void onFailure(String what, Throwable failure) {
    if (!isClosed && !(failure instanceof GrantLostException)) {
      context.failed(what, failure);
    }
    pollSoon();
  }

  // ---- the clean-up

  /** Deletes the rows of the items that can never be delivered again. */
  private void sweep() {
    if (isClosed) {
      return;
    }
    Runnable again =
        () -> context.after(random.between(100, 2_000) * RandomStream.MILLI, this::sweep);
    context.then(
        queue.spi().core().finished(database.identities()),
        finished -> {
          for (String identity : new TreeSet<>(finished)) {
            context.network(
                () -> context.monitor().markIf(database.delete(identity), Mark.ROW_SWEPT));
          }
          again.run();
        },
        failure -> again.run());
  }
}
