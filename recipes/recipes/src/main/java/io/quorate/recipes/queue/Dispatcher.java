package io.quorate.recipes.queue;

import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.CreateOptions;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.Deadline;
import io.quorate.client.MultiResult;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.Subscription;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.ZnodeGrant;
import io.quorate.recipes.queue.ReadyReader.Candidate;
import io.quorate.recipes.queue.internal.QueueZnodes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Takes items for the polls and the consumers of one queue object. They share one wait: while there
 * is nothing, the client has a place in the line of idle clients, and only the first of these
 * watches for new items. Confined to the serial executor, except for {@link #take}.
 */
final class Dispatcher {
  /** How long a client that takes no more items keeps its places in the lines. */
  private static final Duration LINGER = Duration.ofSeconds(5);

  /**
   * A poll, or a worker of a consumer.
   *
   * @param timeout null for a worker, which waits without end
   */
  private record Waiter(CompletableFuture<@Nullable Item<?>> taken, @Nullable Duration timeout) {
    boolean readsOnce() {
      return timeout != null && (timeout.isZero() || timeout.isNegative());
    }
  }

  private final QueueCore core;
  private final Codec<?> codec;
  private final ReadyReader reader;
  private final LinePlace idle;
  private final Keeper keeper;
  private final Deque<Waiter> waiting = new ArrayDeque<>();
  private int claiming;
  private boolean filling;
  private boolean pausing;
  private boolean leaving;
  private int failures;
  private @Nullable Watch readyWatch;

  Dispatcher(QueueCore core, Codec<?> codec) {
    this.core = core;
    this.codec = codec;
    this.reader = new ReadyReader(core);
    this.idle =
        new LinePlace(
            core,
            QueueZnodes.IDLE,
            () -> !waiting.isEmpty(),
            this::onFirst,
            this::onNotFirst,
            this::onFailure);
    this.keeper = new Keeper(core, () -> !waiting.isEmpty());
  }

  /**
   * Takes an item. Cancel the result to withdraw the request.
   *
   * @param timeout after which the result is null; zero or less reads once; null waits without end
   */
  CompletableFuture<@Nullable Item<?>> take(@Nullable Duration timeout) {
    CompletableFuture<@Nullable Item<?>> taken = new CompletableFuture<>();
    core.executor.execute(() -> take(new Waiter(taken, timeout)));
    return taken;
  }

  private void take(Waiter waiter) {
    waiting.add(waiter);
    long sinceNanos = core.nanoTime();
    Subscription running = core.meters.waiting();
    Duration effectiveTimeout = waiter.readsOnce() ? core.client.requestTimeout() : waiter.timeout;
    Subscription timer =
        effectiveTimeout == null ? () -> {} : core.after(effectiveTimeout, () -> onTimeout(waiter));
    var unused =
        waiter.taken.whenCompleteAsync(
            (item, failure) -> {
              timer.close();
              running.close();
              long nanos = core.nanoTime() - sinceNanos;
              if (item == null && failure == null) {
                core.meters.timedOut(nanos);
              } else {
                core.meters.attempted(failure, nanos);
              }
              leaveLater();
            },
            core.executor);
    keeper.place.join();
    if (readyWatch == null && waiter.timeout != null) {
      reader.outdate();
    } else if (readyWatch == null) {
      reader.outdateUnlessFresh();
    }
    pump();
  }

  private void onTimeout(Waiter waiter) {
    if (core.client.state() == ConnectionState.CONNECTED && !waiter.readsOnce()) {
      waiter.taken.complete(null);
    } else {
      waiter.taken.completeExceptionally(
          core.client
              .spi()
              .unavailable(
                  "no server said in time whether queue %s has an item; ".formatted(core.root)));
    }
  }

  /** A poll often follows another one, so the places are kept for a while. */
  private void leaveLater() {
    if (!leaving) {
      leaving = true;
      var unused =
          core.after(
              LINGER,
              () -> {
                leaving = false;
                pump();
                if (waiting.isEmpty()) {
                  idle.leave();
                  keeper.place.leave();
                }
              });
    }
  }

  private void pump() {
    waiting.removeIf(waiter -> waiter.taken.isDone());
    while (waiting.size() > claiming && !filling && !pausing) {
      Candidate candidate = reader.next();
      if (candidate != null) {
        claim(candidate);
      } else if (reader.isStale()) {
        fill();
      } else {
        onNothing();
        return;
      }
    }
    if (waiting.isEmpty() && claiming == 0 && idle.isJoined() && !filling && !pausing) {
      // Nobody here can take more. If there is more, the next client in the line has to read.
      if (reader.isStale()) {
        fill();
      } else if (reader.hasItems()) {
        idle.leave();
      }
    }
  }

  private void onNothing() {
    if (claiming == 0) {
      waiting.stream().filter(Waiter::readsOnce).forEach(waiter -> waiter.taken.complete(null));
      waiting.removeIf(Waiter::readsOnce);
    }
    if (waiting.size() > claiming) {
      idle.join();
    }
  }

  private void fill() {
    filling = true;
    Futures.then(
        reader.fill(),
        core.executor,
        done -> {
          filling = false;
          failures = 0;
          pump();
        },
        failure -> {
          filling = false;
          reader.outdate();
          onFailure(failure);
        });
  }

  /** Repeats what may succeed later, and tells the waiters of anything else. */
  private void onFailure(Throwable failure) {
    if (failure instanceof OperationException || failure instanceof ClientClosedException) {
      List<Waiter> all = List.copyOf(waiting);
      waiting.clear();
      all.forEach(waiter -> waiter.taken.completeExceptionally(failure));
    }
    if (failure instanceof OperationException refusal) {
      core.problem.set(refusal);
    }
    if (!(failure instanceof ClientClosedException)) {
      retryLater();
    }
  }

  private void retryLater() {
    if (!pausing) {
      pausing = true;
      var unused =
          core.after(
              core.pause(failures++),
              () -> {
                pausing = false;
                pump();
              });
    }
  }

  // ---- waiting in the line of idle clients

  private void onFirst() {
    readyWatch =
        core.client.watch(
            core.path(QueueZnodes.READY),
            WatchScope.RECURSIVE,
            event -> core.executor.execute(() -> onEvent(event)));
    // The watch is registered before this reads, so no item is missed.
    reader.outdate();
    pump();
  }

  private void onNotFirst() {
    if (readyWatch != null) {
      readyWatch.close();
      readyWatch = null;
    }
  }

  private void onEvent(ZnodeEvent event) {
    boolean item =
        event.type() == ZnodeEvent.Type.CREATED
            && ZnodePath.name(event.path()).startsWith(QueueZnodes.ITEM);
    if (readyWatch == null || !(item || event.type() == ZnodeEvent.Type.RESYNC)) {
      return;
    }
    if (item && waiting.size() <= claiming) {
      // Nobody here can take it, so the next client in the line has to read.
      idle.leave();
      return;
    }
    if (item) {
      core.wakeUps.increment();
    }
    if (item && !filling) {
      reader.onCreated(event.path());
    } else {
      reader.outdate();
    }
    pump();
  }

  // ---- claiming

  private void claim(Candidate candidate) {
    claiming++;
    Futures.then(
        core.client.getAsync(candidate.path()),
        core.callbacks,
        znode -> claim(candidate, znode),
        failure -> core.executor.execute(() -> onClaimFailed(candidate, failure)));
  }

  /** Runs on a callback thread because of the codec. */
  private void claim(Candidate candidate, Znode znode) {
    byte[] bytes = Envelope.bytes(znode);
    Envelope item = new Envelope(core.newId(), candidate.priority(), false, 0, "", bytes);
    Object value;
    try {
      item = Envelope.decode(bytes);
      value = codec.decode(item.payload());
    } catch (RuntimeException | Error e) {
      bury(candidate, znode, item.because(String.valueOf(e.getMessage())), e);
      return;
    }
    CreateOptions ephemeral =
        CreateOptions.of(CreateMode.EPHEMERAL).withExpiry(core.settings.visibility);
    byte[] clientName = core.client.clientName().getBytes(StandardCharsets.UTF_8);
    Deadline visibleUntil = ZnodeGrant.holdUntil(core.client, core.settings.visibility);
    move(
        candidate,
        znode,
        item.attempt(item.attempts() + 1),
        taken ->
            List.of(
                Op.create(core.path(QueueZnodes.INFLIGHT, taken.id()), taken.encode()),
                Op.create(core.path(QueueZnodes.CLAIMS, taken.id()), clientName, ephemeral)),
        (taken, result) -> {
          core.moved("taken");
          Ephemeral claim = Ephemeral.of(result.created(result.size() - 1));
          hand(Item.claimed(core, taken, value, claim, visibleUntil));
        });
  }

  private void hand(Item<?> item) {
    for (Waiter next = waiting.poll(); next != null; next = waiting.poll()) {
      if (next.taken.complete(item)) {
        return;
      }
    }
    // The request was withdrawn meanwhile.
    var unused = item.releaseAsync();
  }

  /** What can't be read becomes a dead letter with its bytes. */
  private void bury(Candidate candidate, Znode znode, Envelope unreadable, Throwable why) {
    move(
        candidate,
        znode,
        unreadable,
        dead -> List.of(core.toDead(dead)),
        (dead, result) -> {
          core.buried(dead);
          core.applicationFailed("item " + dead.id() + " can't be read", why);
        });
  }

  /** Deletes an item where it waits, in one multi with the operations {@code to}. */
  private void move(
      Candidate candidate,
      Znode znode,
      Envelope item,
      Function<Envelope, List<Op>> to,
      BiConsumer<Envelope, MultiResult> whenMoved) {
    List<Op> ops = new ArrayList<>();
    ops.add(Op.checkCzxid(candidate.path(), znode.stat().czxid()));
    ops.add(Op.delete(candidate.path()));
    if (item.roomed()) {
      // Before the creations, so that it succeeds even if a quota of znodes is used up.
      ops.add(Op.delete(core.path(QueueZnodes.ROOM, item.id())));
    }
    Envelope moved = item.outOfRoom();
    ops.addAll(to.apply(moved));
    Futures.then(
        core.untimed.multiAsync(ops),
        core.executor,
        result -> {
          claiming--;
          failures = 0;
          reader.tried(candidate, false);
          whenMoved.accept(moved, result);
          pump();
        },
        failure -> {
          if (item.roomed() && failure instanceof NoNodeException gone && gone.opIndex() == 2) {
            // Somebody deleted its place in the room.
            move(candidate, znode, moved, to, whenMoved);
          } else if (failure instanceof NodeExistsException) {
            // Somebody copied the item, so this one needs another id.
            move(candidate, znode, moved.named(core.newId()), to, whenMoved);
          } else {
            onClaimFailed(candidate, failure);
          }
        });
  }

  private void onClaimFailed(Candidate candidate, Throwable failure) {
    claiming--;
    boolean folderGone = failure instanceof NoNodeException gone && gone.opIndex() >= 2;
    boolean taken =
        failure instanceof CzxidMismatchException
            || (failure instanceof NoNodeException && !folderGone);
    reader.tried(candidate, taken);
    if (taken) {
      core.moved("conflict");
      pump();
      return;
    }
    reader.outdate();
    CompletableFuture<?> repaired =
        folderGone
            ? core.ensureFolders(candidate.priority())
            : CompletableFuture.failedFuture(failure);
    Futures.then(repaired, core.executor, done -> retryLater(), this::onFailure);
  }
}
