package io.quorate.recipes.sim;

import io.quorate.client.NoNodeException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.queue.QueueFullException;
import io.quorate.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Puts items with keys, ids, priorities and delays, and acts as an operator of the queue. Its
 * {@link QueueWorker} consumes the items of all processes. At the end, the queue must drain.
 */
final class QueueJob implements Job {
  private static final int KEYS = 4;

  /** The servers have answered so often, without a new effect, when an item counts as stuck. */
  private static final int IDLE_LOOKS_MAX = 150;

  private final ClientContext context;
  private final RandomStream random;
  private final ItemLedger ledger;
  private final WorkQueue<String> queue;
  private final QueueWorker worker;
  private long seenEffects;
  private int idleLooks;
  private boolean settled;

  QueueJob(ClientContext context, ItemLedger ledger, DoneRows database) {
    this.context = context;
    this.ledger = ledger;
    random = context.random("queue");
    queue =
        context
            .recipes()
            .queue(ItemLedger.PATH, Codec.TEXT)
            .capacity(40)
            .rememberIds(Duration.ofDays(30))
            .maxAttempts(3)
            .backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
    if (random.oneIn(2)) {
      queue.maxHold(Duration.ofSeconds(2));
    }
    worker = new QueueWorker(context, queue, ledger, database);
  }

  @Override
  public void begin() {
    worker.begin();
    step();
  }

  private void step() {
    if (context.isSettling()) {
      drain();
      return;
    }
    for (int calls = random.oneIn(4) ? 4 : 1; calls > 0; calls--) {
      produce();
    }
    if (random.oneIn(40)) {
      operate("pause", queue.pauseAsync());
    } else if (random.oneIn(4)) {
      var unused = repair();
    }
    context.after(random.between(50, 900) * RandomStream.MILLI, this::step);
  }

  // ---- the producer

  private void produce() {
    String key = random.oneIn(2) ? "key-" + random.below(KEYS) : null;
    Duration delay = Duration.ofMillis(random.oneIn(6) ? random.between(1, 2_000) : 0);
    WorkQueue<String> view = (key == null ? queue : queue.withKey(key)).withDelay(delay);
    if (random.oneIn(3)) {
      view = view.withPriority(random.below(10));
    }
    List<ItemLedger.Entry> entries = new ArrayList<>(List.of(ledger.add(context, key, delay)));
    boolean hasId = random.oneIn(3);
    while (!hasId && random.oneIn(4)) {
      entries.add(ledger.add(context, key, delay));
    }
    put(hasId ? view.withId(entries.get(0).value) : view, entries, hasId);
  }

  /** A put with an id is repeated after a failure, and sometimes after its success. */
  private void put(WorkQueue<String> view, List<ItemLedger.Entry> entries, boolean hasId) {
    Runnable again =
        () -> {
          if (hasId && !context.isSettling()) {
            put(view, entries, true);
          }
        };
    entries.forEach(ledger::putting);
    context.then(
        view.putAllAsync(entries.stream().map(entry -> entry.value).toList()),
        ids -> {
          entries.forEach(ledger::confirmed);
          if (hasId && random.oneIn(3)) {
            context.monitor().mark(Mark.PUT_REPEATED_WITH_ITS_ID);
            context.after(random.between(0, 3_000) * RandomStream.MILLI, again);
          }
        },
        failure -> {
          entries.forEach(it -> ledger.failed(it, !(failure instanceof OutcomeUnknownException)));
          if (failure instanceof QueueFullException) {
            context.monitor().mark(Mark.QUEUE_FULL);
          } else {
            context.failed("put", failure);
            context.after(200 * RandomStream.MILLI, again);
          }
        });
  }

  // ---- the operator

  /** Ends a pause, and requeues the dead letters. The result says that the servers answer. */
  private CompletableFuture<?> repair() {
    operate("resume", queue.resumeAsync());
    CompletableFuture<?> listed =
        queue
            .deadLettersAsync()
            .thenAccept(
                dead -> {
                  context.monitor().markIf(!dead.isEmpty(), Mark.DEAD_LETTER_REQUEUED);
                  dead.forEach(each -> operate("requeue", queue.requeueAsync(each.id())));
                });
    operate("deadLetters", listed);
    return listed;
  }

  private void operate(String what, CompletableFuture<?> result) {
    context.then(
        result,
        done -> {},
        failure -> {
          if (!(failure instanceof NoNodeException) && !settled) {
            context.failed(what, failure);
          }
        });
  }

  // ---- the end

  private void drain() {
    if (ledger.isDrained()) {
      List<String> left = ledger.records();
      if (!left.isEmpty()) {
        context.monitor().report("Q5 NoItemIsStuck", context.program(), "no item has " + left);
      }
      context.afterwards(worker.close(), () -> settled = true);
      return;
    }
    idleLooks = seenEffects == ledger.effects() ? idleLooks : 0;
    seenEffects = ledger.effects();
    if (idleLooks > IDLE_LOOKS_MAX) {
      context.monitor().report("Q5 NoItemIsStuck", context.program(), ledger.toString());
    }
    Runnable again = () -> context.after(200 * RandomStream.MILLI, this::drain);
    context.afterwards(repair().thenRun(() -> idleLooks++), again);
  }

  @Override
  public void settle() {
    // The next step notices that the run is settling.
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  @Override
  public String toString() {
    return "queue (" + ledger + ")";
  }
}
