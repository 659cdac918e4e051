package io.quorate.recipes.queue.internal;

import io.quorate.client.Deadline;
import io.quorate.client.MultiResult;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.OverloadedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.QuotaExceededException;
import io.quorate.client.Subscription;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the puts of one handle in the order of their calls. Small puts that arrive during a write
 * share the next one. If the servers refuse a shared write, its puts are repeated one by one, so no
 * later put is sent before its answer.
 */
final class ItemProducer {
  private static final Logger LOG = LoggerFactory.getLogger(ItemProducer.class);

  private static final int SMALL_OPS_MAX = 8;
  private static final int SMALL_BYTES_MAX = 8 << 10;
  private static final int WAITING_MAX = 100_000;
  private static final int WRITES_MAX = 64;
  private static final int REPAIRS_MAX = 3;

  /** After a put has found no offer, the puts of this time do not look for one. */
  private static final long OFFER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A shared write waits at most this long for the callers of the previous one. */
  private static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

  private enum State {
    UNOPENED,
    /** A folder was missing. */
    DAMAGED,
    OPENING,
    OPEN
  }

  /** One item. It has no operations once it is known to be a duplicate. */
  private static final class Entry {
    final @Nullable String id;
    final @Nullable String key;
    final boolean claimsId;
    List<Op> ops;

    /** The index of its first operation in the present write. */
    int at;

    Entry(QueueLayout layout, NewItem item) {
      id = item.id();
      key = item.key() == null ? null : Ticket.token(item.key());
      String token = id == null ? null : Ticket.token(id);
      Op create = layout.create(item, key, token);
      claimsId = token != null && !item.isIdGenerated();
      ops = token == null || !claimsId ? List.of(create) : List.of(layout.claimId(token), create);
    }

    String idIn(MultiResult result) {
      return id != null ? id : QueueLayout.serialOf(result.created(at).path(), key != null);
    }
  }

  private static final class Put {
    final List<Entry> entries = new ArrayList<>();
    final CompletableFuture<List<String>> ids = new CompletableFuture<>();
    final List<Op> alsoDo;
    final Deadline deadline;
    long number;
    int size;
    boolean canShare;
    int repairs;

    Put(List<Op> alsoDo, Deadline deadline) {
      this.alsoDo = alsoDo;
      this.deadline = deadline;
    }
  }

  private final QueueCore core;
  private final BiFunction<String, Throwable, QuorateException> full;

  // Confined to the I/O thread.
  private final PriorityQueue<Put> waiting =
      new PriorityQueue<>(Comparator.comparingLong(put -> put.number));
  private State state = State.UNOPENED;
  private long puts;
  private int writes;
  private boolean isSharing;

  /** Null if this client may not move items to consumers. */
  private @Nullable Op followOffer;

  private long offersFromNanos;

  /** The number of puts that the next shared write waits for; 0 if it does not wait. */
  private int gathered;

  private Subscription gatherTimer = () -> {};

  ItemProducer(QueueCore core, BiFunction<String, Throwable, QuorateException> full) {
    this.core = core;
    this.full = full;
    followOffer = core.layout.followOffer();
    offersFromNanos = core.nanoTime();
  }

  CompletableFuture<List<String>> put(List<NewItem> items, List<Op> alsoDo) {
    Put put = new Put(alsoDo, Deadline.after(core.io.requestTimeout(), core::nanoTime));
    long bytes = 0;
    for (NewItem item : items) {
      Entry entry = new Entry(core.layout, item);
      put.entries.add(entry);
      put.size += entry.ops.size() + (entry.key == null ? 0 : 1);
      bytes += item.payload().length;
    }
    put.canShare = alsoDo.isEmpty() && put.size <= SMALL_OPS_MAX && bytes <= SMALL_BYTES_MAX;
    core.loop.execute(() -> accept(put));
    return put.ids;
  }

  private void accept(Put put) {
    if (waiting.size() >= WAITING_MAX) {
      put.ids.completeExceptionally(
          new OverloadedException(
              "%d puts to %s wait to be sent. Wait for their results before you put more."
                  .formatted(WAITING_MAX, core)));
      return;
    }
    put.number = puts++;
    waiting.add(put);
    send();
  }

  private void send() {
    while (!waiting.isEmpty() && state != State.OPENING) {
      Put first = waiting.element();
      if (first.deadline.hasPassed()) {
        String failure = "The put to " + core + " could not be sent in time, and ";
        waiting.remove().ids.completeExceptionally(core.io.spi().unavailable(failure));
      } else if (writes > 0
          && (state != State.OPEN || isSharing || first.canShare || writes >= WRITES_MAX)) {
        return;
      } else if (first.canShare && waiting.size() < gathered) {
        return;
      } else if (state == State.OPEN) {
        stopGathering();
        write(nextPuts());
      } else {
        open();
      }
    }
  }

  private void open() {
    State before = state;
    state = State.OPENING;
    Futures.then(
        Futures.call(() -> (before == State.DAMAGED ? core.repair() : core.open()).copy()),
        core.loop,
        opened -> {
          state = State.OPEN;
          send();
        },
        failure -> {
          state = before;
          while (!waiting.isEmpty()) {
            waiting.remove().ids.completeExceptionally(failure);
          }
        });
  }

  private List<Put> nextPuts() {
    List<Put> next = new ArrayList<>(List.of(waiting.remove()));
    int size = next.get(0).size;
    while (next.get(0).canShare
        && !waiting.isEmpty()
        && waiting.element().canShare
        && size + waiting.element().size <= ChangeBatch.OPS_MAX) {
      size += waiting.element().size;
      next.add(waiting.remove());
    }
    return next;
  }

  private void write(List<Put> batch) {
    List<Op> ops = new ArrayList<>(batch.get(0).alsoDo);
    List<Entry> entries = new ArrayList<>();
    Set<String> keys = new LinkedHashSet<>();
    boolean hasIds = false;
    for (Put put : batch) {
      for (Entry entry : put.entries) {
        if (!entry.ops.isEmpty()) {
          entry.at = ops.size();
          ops.addAll(entry.ops);
          entries.add(entry);
          hasIds |= entry.claimsId;
          if (entry.key != null) {
            keys.add(entry.key);
          }
        }
      }
    }
    keys.forEach(key -> ops.add(core.layout.admit(key)));
    int checksAt = ops.size();
    if (!entries.isEmpty()) {
      ops.addAll(core.layout.checkLimits(core.limits(), hasIds));
    }
    if (ops.isEmpty()) {
      batch.forEach(put -> put.ids.complete(put.entries.stream().map(it -> it.id).toList()));
      return;
    }
    long sentNanos = core.nanoTime();
    Op offering = sentNanos - offersFromNanos >= 0 ? followOffer : null;
    int offerAt = offering == null ? -1 : ops.size();
    if (offering != null) {
      ops.add(offering);
    }
    writes++;
    isSharing = batch.size() > 1;
    QuorateClient client = core.io.withRequestTimeout(timeLeft(batch.get(0)));
    Futures.then(
        Futures.call(() -> client.multiAsync(ops)),
        core.loop,
        result -> {
          core.meters.moved("put", entries.size());
          if (offerAt >= 0 && result.moved(offerAt).blocked()) {
            offersFromNanos = core.nanoTime() + OFFER_PAUSE_NANOS;
          }
          if (batch.get(0).canShare) {
            gather(batch.size(), core.nanoTime() - sentNanos);
          }
          onAnswer();
          for (Put put : batch) {
            put.ids.complete(put.entries.stream().map(entry -> entry.idIn(result)).toList());
          }
        },
        failure -> {
          if (failure instanceof OperationException refusal
              && refusal.opIndex() == offerAt
              && !(refusal instanceof NoNodeException)) {
            followOffer = null;
            waiting.addAll(batch);
          } else {
            onRefusal(batch, entries, checksAt, failure);
          }
          onAnswer();
        });
  }

  /**
   * Threads that wait for each put come back at once. If the next write left without them, they
   * would split into two groups, and each put would wait for the write of the other group.
   */
  private void gather(int answered, long writeNanos) {
    int expected = Math.min(waiting.size() + answered, ChangeBatch.OPS_MAX);
    if (expected > 1) {
      stopGathering();
      gathered = expected;
      Duration limit = Duration.ofNanos(Math.min(writeNanos / 2, GATHER_NANOS_MAX));
      gatherTimer =
          core.io
              .spi()
              .schedule(
                  limit,
                  () -> {
                    gathered = 0;
                    send();
                  });
    }
  }

  private void stopGathering() {
    gathered = 0;
    gatherTimer.close();
  }

  private static Duration timeLeft(Put put) {
    return put.deadline.remaining().plusMillis(1);
  }

  private void onAnswer() {
    writes--;
    isSharing = false;
    send();
  }

  private void onRefusal(List<Put> batch, List<Entry> entries, int checksAt, Throwable failure) {
    Put first = batch.get(0);
    if (failure instanceof IllegalArgumentException tooLarge) {
      String message =
          "The %d items for %s do not fit into one put (%s). Put them in smaller batches."
              .formatted(entries.size(), core, tooLarge.getMessage());
      batch.forEach(
          put ->
              put.ids.completeExceptionally(
                  new IllegalArgumentException(message, tooLarge.getCause())));
      return;
    }
    if (!(failure instanceof OperationException refusal)
        || refusal.opIndex() < first.alsoDo.size()) {
      batch.forEach(put -> put.ids.completeExceptionally(failure));
      return;
    }
    Optional<Entry> duplicate =
        entries.stream().filter(it -> it.claimsId && it.at == refusal.opIndex()).findAny();
    // An earlier put of the same write does not count, because it can still be refused.
    boolean isCertain =
        duplicate.isPresent()
            && (batch.size() == 1
                || entries.stream().filter(it -> Objects.equals(it.id, duplicate.get().id)).count()
                    == 1);
    if (refusal instanceof NodeExistsException && isCertain) {
      duplicate.get().ops = List.of();
      core.meters.moved("duplicate", 1);
      waiting.addAll(batch);
    } else if (refusal instanceof NoNodeException && first.repairs++ < REPAIRS_MAX) {
      if (state == State.OPEN) {
        LOG.warn("Somebody has deleted {} or a part of it. A put creates it again.", core);
        state = State.DAMAGED;
      }
      waiting.addAll(batch);
    } else if (batch.size() > 1) {
      batch.forEach(put -> put.canShare = false);
      waiting.addAll(batch);
    } else if (refusal instanceof QuotaExceededException limit && limit.opIndex() >= checksAt) {
      core.meters.moved("refused", entries.size());
      first.ids.completeExceptionally(full.apply(core.layout.describe(limit), limit));
    } else {
      first.ids.completeExceptionally(refusal);
    }
  }
}
