package io.quorate.recipes.queue;

import io.quorate.client.CreateOptions;
import io.quorate.client.MultiResult;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.lock.SequentialNames;
import io.quorate.recipes.queue.internal.QueueZnodes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Appends items to the last segment of one priority, in the order of the calls.
 *
 * <p>All producers share the last segment. A producer that sees by the number of its item that the
 * segment is full begins the next one, unless another producer already has. Consumers delete empty
 * segments, but never the last one. A producer that still uses a deleted segment is refused, and
 * repeats the refused items in the last segment, in order. Confined to the serial executor.
 */
final class Appender {
  private static final int SEGMENT_ITEMS = 100;

  private record Append(
      List<Op> before, List<byte[]> items, List<Op> after, CompletableFuture<Boolean> done) {}

  private final QueueCore core;
  private final int priority;
  private final Deque<Append> pending = new ArrayDeque<>();
  private final Deque<Append> refused = new ArrayDeque<>();

  /** The path of the last segment; null if it has to be looked for. */
  private @Nullable String segment;

  private @Nullable String full;
  private int inFlight;
  private boolean seeking;

  Appender(QueueCore core, int priority) {
    this.core = core;
    this.priority = priority;
  }

  /**
   * Appends in one multi, together with other operations.
   *
   * @param before if one of these fails, the result fails with the same exception
   */
  CompletableFuture<Boolean> append(List<Op> before, List<byte[]> items, List<Op> after) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    pending.add(new Append(before, items, after, done));
    send();
    return done;
  }

  private void send() {
    while (segment != null && !pending.isEmpty()) {
      transmit(pending.remove(), segment);
    }
    // All answers come first, because refused items go before those that wait.
    if (segment == null && inFlight == 0 && !seeking) {
      while (!refused.isEmpty()) {
        pending.addFirst(refused.removeLast());
      }
      if (!pending.isEmpty()) {
        seeking = true;
        seek();
      }
    }
  }

  private void transmit(Append append, String into) {
    List<Op> ops = new ArrayList<>(append.before);
    CompletableFuture<MultiResult> sent;
    try {
      for (byte[] item : append.items) {
        ops.add(
            Op.create(
                ZnodePath.child(into, QueueZnodes.ITEM),
                item,
                CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL)));
      }
      ops.addAll(append.after);
      sent = core.client.multiAsync(ops);
    } catch (IllegalArgumentException e) {
      // The client refuses the size of the items.
      append.done.completeExceptionally(e);
      return;
    }
    inFlight++;
    int last = append.before.size() + append.items.size() - 1;
    Futures.then(
        sent,
        core.executor,
        result -> {
          String name = ZnodePath.name(result.created(last).path());
          Integer number = SequentialNames.number(QueueZnodes.ITEM, name);
          if (number == null || number < 0 || number >= SEGMENT_ITEMS - 1) {
            full = into;
            leave(into);
          }
          append.done.complete(true);
          inFlight--;
          send();
        },
        failure -> {
          if (failure instanceof NoNodeException gone && gone.opIndex() >= append.before.size()) {
            refused.add(append);
            leave(into);
          } else {
            append.done.completeExceptionally(failure);
          }
          inFlight--;
          send();
        });
  }

  private void leave(String left) {
    if (left.equals(segment)) {
      segment = null;
    }
  }

  /** Finds the last segment, or begins the next one if that is full. */
  private void seek() {
    String folder = core.ready(priority);
    String tooFull = full;
    Futures.then(
        core.client
            .childrenAsync(folder)
            .thenCompose(
                children -> {
                  List<String> segments = QueueZnodes.segments(children.names());
                  String last =
                      segments.isEmpty()
                          ? null
                          : ZnodePath.child(folder, segments.get(segments.size() - 1));
                  return last == null || last.equals(tooFull)
                      ? begin(folder)
                      : CompletableFuture.completedFuture(last);
                }),
        core.executor,
        found -> {
          seeking = false;
          segment = found;
          send();
        },
        failure -> {
          if (failure instanceof NoNodeException) {
            Futures.then(core.ensureFolders(priority), core.executor, done -> seek(), this::giveUp);
          } else {
            giveUp(failure);
          }
        });
  }

  private CompletableFuture<String> begin(String folder) {
    String next = ZnodePath.child(folder, QueueZnodes.SEGMENT);
    return core.client
        .createAsync(next, new byte[0], CreateMode.PERSISTENT_SEQUENTIAL)
        .thenApply(created -> created.path());
  }

  private void giveUp(Throwable failure) {
    seeking = false;
    List<Append> all = List.copyOf(pending);
    pending.clear();
    all.forEach(each -> each.done.completeExceptionally(failure));
  }
}
