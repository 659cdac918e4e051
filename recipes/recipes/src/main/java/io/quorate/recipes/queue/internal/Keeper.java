package io.quorate.recipes.queue.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the items of dead consumers. Only the first two in the line of all consumers do this.
 *
 * <p>Confined to the I/O thread.
 */
final class Keeper {
  private static final Logger LOG = LoggerFactory.getLogger(Keeper.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** So many items of the largest size stay within the servers' limit of work for one write. */
  private static final int BATCH = 6;

  private final QueueCore core;
  private final String self;
  private final Consumer<Throwable> onProblem;
  private final ConsumerLine line;
  private final CompletableFuture<Void> firstLook = new CompletableFuture<>();
  private @Nullable Watch watch;
  private boolean isClosed;

  Keeper(QueueCore core, String self, Consumer<Throwable> onProblem) {
    this.core = core;
    this.self = self;
    this.onProblem = onProblem;
    line = new ConsumerLine(core, core.layout.consumers, self, this::onRank);
  }

  /** Returns a future that completes when the items of earlier consumers had their chance. */
  CompletableFuture<Void> start() {
    line.look();
    return firstLook;
  }

  private void onRank(int rank) {
    if (rank == ConsumerLine.BEHIND) {
      firstLook.complete(null);
      return;
    }
    line.leave();
    // The search follows the registration of the watch, so that it misses no death.
    Watch departures =
        core.untimed.watch(core.layout.consumers, WatchScope.RECURSIVE, this::onEvent);
    watch = departures;
    persist(() -> departures.awaitAsync().thenCompose(registered -> searchAfter("")));
  }

  private void onEvent(ZnodeEvent event) {
    if (event.type() == ZnodeEvent.Type.RESYNC) {
      persist(() -> searchAfter(""));
    } else if (event.type() == ZnodeEvent.Type.DELETED) {
      persist(() -> recover(ZnodePath.name(event.path())));
    }
  }

  /** Repeats a task until it succeeds. */
  private void persist(Supplier<CompletableFuture<Boolean>> task) {
    if (isClosed) {
      return;
    }
    Futures.then(
        Futures.call(task),
        core.loop,
        done -> firstLook.complete(null),
        failure -> {
          firstLook.complete(null);
          if (!isClosed && !Futures.isGone(failure) && !Futures.isSessionEnd(failure)) {
            onProblem.accept(failure);
          }
          core.io.spi().schedule(RETRY, () -> persist(task));
        });
  }

  /** A consumer registers before it takes, so one that is missing after the listing has died. */
  private CompletableFuture<Boolean> searchAfter(String name) {
    return core.untimed
        .childrenPageAsync(core.layout.held, name, QuorateClient.PAGE_MAX)
        .thenCompose(
            page ->
                Futures.all(
                        page.names().stream()
                            .map(QueueLayout::holderOf)
                            .filter(holder -> ZnodePath.isValid("/" + holder + "/held"))
                            .filter(holder -> !holder.equals(self))
                            .distinct()
                            .map(this::recoverIfDead)
                            .toList())
                    .thenCompose(done -> page.more() ? searchAfter(page.last()) : finished()));
  }

  private CompletableFuture<Boolean> recoverIfDead(String consumer) {
    return core.untimed
        .existsAsync(core.layout.consumers + "/" + consumer)
        .thenCompose(stat -> stat.isPresent() ? finished() : recover(consumer));
  }

  private CompletableFuture<Boolean> recover(String consumer) {
    String prefix = QueueLayout.prefix(consumer);
    return core.untimed
        .childrenPageAsync(core.layout.held, prefix, BATCH + 2)
        .thenCompose(
            page -> {
              List<String> names =
                  page.names().stream().filter(name -> name.startsWith(prefix)).toList();
              if (names.isEmpty() || isClosed) {
                return finished();
              }
              // No batch leaves a single item behind, which would seem to have run alone.
              List<ItemChange> changes =
                  names.stream()
                      .limit(names.size() == BATCH + 2 ? BATCH : names.size())
                      .map(name -> afterCrash(name, names.size() == 1))
                      .toList();
              return send(changes).thenCompose(sent -> recover(consumer));
            });
  }

  private CompletableFuture<Boolean> send(List<ItemChange> changes) {
    ChangeBatch batch = new ChangeBatch(changes, List.of());
    return batch
        .send(core.untimed)
        .thenApply(
            result -> {
              changes.forEach(change -> core.meters.moved(change.outcome(), 1));
              if (changes.get(0).outcome().equals(ItemChange.DEAD)) {
                LOG.warn(
                    "An item of {} is a dead letter, because its consumers have died. Run: quorate"
                        + " queue dead {}",
                    core,
                    core.root());
              }
              return true;
            })
        .exceptionallyCompose(
            failure ->
                batch.isItemGone(Futures.unwrap(failure))
                    ? finished() // the other keeper was faster
                    : CompletableFuture.failedFuture(failure));
  }

  private ItemChange afterCrash(String name, boolean isOnlyItem) {
    Ticket ticket = QueueLayout.ticketAfterPrefix(name);
    // Only a suspect has excluded the suspects of the other queues of its process.
    boolean wasAlone = isOnlyItem && ticket.kind() == Ticket.Kind.SUSPECT;
    int used = core.attempts().usedAfterCrash(ticket.attempt(), wasAlone);
    String cause =
        "The consumer died or lost its session during attempt %d%s."
            .formatted(ticket.attempt(), wasAlone ? ", while it had no other item" : "");
    return core.attempts().isLast(used)
        ? core.layout.bury(name, ticket, cause)
        : core.layout.suspect(name, ticket, used, cause);
  }

  private static CompletableFuture<Boolean> finished() {
    return CompletableFuture.completedFuture(true);
  }

  void close() {
    isClosed = true;
    line.leave();
    if (watch != null) {
      watch.close();
    }
  }
}
