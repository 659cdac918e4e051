package io.quorate.recipes.queue.internal;

import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.attempts.Intervention;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The interventions of operators. None of them creates a queue: each fails with {@link
 * NoNodeException} if the path is no queue.
 */
public final class QueueRepairs {
  /** So many items of the largest size stay within the servers' limit of work for one write. */
  private static final int MOVES_MAX = 8;

  private static final int DELETIONS_MAX = 500;

  private final QuorateClient client;
  private final QueueLayout layout;

  public QueueRepairs(QuorateClient client, String root) {
    this.client = client;
    layout = new QueueLayout(RecipePaths.valid(root, "a queue"));
  }

  /** Carries out an intervention, if the path is a queue. */
  private <S, R> CompletableFuture<R> intervene(
      Function<QueueReader, S> look, Function<S, Intervention<R>> decide) {
    Function<ZnodeReader, Optional<S>> inQueue =
        tree ->
            Optional.of(new QueueReader(tree, layout.root)).filter(QueueReader::exists).map(look);
    return client
        .spi()
        .requireVersionAsync(QueueLayout.NEEDED_VERSION)
        .thenCompose(
            known ->
                Intervention.run(
                    client, inQueue, seen -> decide.apply(seen.orElseThrow(this::noQueue))));
  }

  private NoNodeException noQueue() {
    return new NoNodeException("There is no queue " + layout.root + ".", layout.root, 0);
  }

  private CompletableFuture<?> open() {
    return intervene(queue -> true, Intervention::none);
  }

  /** Stops all takes. Returns false if the queue was paused already. */
  public CompletableFuture<Boolean> pause() {
    return turn(true, layout.pause());
  }

  /** Returns false if the queue was not paused. */
  public CompletableFuture<Boolean> resume() {
    return turn(false, layout.resume());
  }

  private CompletableFuture<Boolean> turn(boolean toPaused, List<Op> ops) {
    return intervene(
        QueueReader::isPaused,
        isPaused ->
            isPaused == toPaused
                ? Intervention.none(false)
                : Intervention.of(() -> client.multiAsync(ops), true));
  }

  /** Makes a dead letter ready, with all its attempts. */
  public CompletableFuture<Void> requeue(String id) {
    return changeDeadLetter(id, layout::requeue);
  }

  /** Deletes a dead letter, and forgets its id. The next item of its key becomes ready. */
  public CompletableFuture<Void> deleteDeadLetter(String id) {
    return changeDeadLetter(id, this::removeDead);
  }

  private ItemChange removeDead(String name) {
    return remove(layout.dead, name, QueueLayout.ticketAfterPrefix(name));
  }

  private ItemChange remove(String folder, String name, Ticket ticket) {
    boolean isFirstOfKey = !folder.equals(layout.behind);
    return layout.remove("deleted", folder + "/" + name, ticket, isFirstOfKey, Duration.ZERO);
  }

  private CompletableFuture<Void> changeDeadLetter(String id, Function<String, ItemChange> change) {
    return intervene(
        queue -> queue.deadName(id),
        name -> {
          ItemChange changed = change.apply(name.orElseThrow(() -> noDeadLetter(id)));
          return new Intervention<>(
              () -> new ChangeBatch(List.of(changed), List.of()).send(client),
              () -> CompletableFuture.completedFuture(null));
        });
  }

  private NoNodeException noDeadLetter(String id) {
    return new NoNodeException(
        "The queue %s has no dead letter with the id '%s'.".formatted(layout.root, id),
        layout.dead,
        0);
  }

  /** Makes all dead letters ready, and returns their number. */
  public CompletableFuture<Long> requeueAll() {
    return open().thenCompose(opened -> changeAll(layout.dead, "", layout::requeue));
  }

  /** Deletes all dead letters, and returns their number. */
  public CompletableFuture<Long> deleteDeadLetters() {
    return open().thenCompose(opened -> changeAll(layout.dead, "", this::removeDead));
  }

  /** Deletes the items that wait, and returns their number. Held items and dead letters stay. */
  public CompletableFuture<Long> purge() {
    return open()
        .thenCompose(
            opened ->
                changeAll(
                    layout.behind,
                    "",
                    name -> remove(layout.behind, name, QueueLayout.ticketBehind(name))))
        .thenCompose(
            behind ->
                changeAll(layout.ready, "", name -> remove(layout.ready, name, Ticket.of(name)))
                    .thenApply(ready -> behind + ready));
  }

  private CompletableFuture<Long> changeAll(
      String folder, String after, Function<String, ItemChange> change) {
    CompletableFuture<Long> total = new CompletableFuture<>();
    changePages(folder, after, change, 0, total);
    return total;
  }

  /** No future waits for the next page, because a chain of thousands would overflow the stack. */
  private void changePages(
      String folder,
      String after,
      Function<String, ItemChange> change,
      long before,
      CompletableFuture<Long> total) {
    Futures.then(
        client.childrenPageAsync(folder, after, DELETIONS_MAX),
        client.spi().executor(),
        page -> {
          List<ItemChange> changes = new ArrayList<>();
          int moves = 0;
          while (changes.size() < page.names().size() && moves < MOVES_MAX) {
            changes.add(change.apply(page.names().get(changes.size())));
            moves += changes.get(changes.size() - 1).required().size() - 1;
          }
          if (changes.isEmpty()) {
            total.complete(before);
            return;
          }
          String last = endOf(folder, page.names().get(changes.size() - 1));
          Futures.then(
              send(changes),
              client.spi().executor(),
              changed -> changePages(folder, last, change, before + changed, total),
              total::completeExceptionally);
        },
        total::completeExceptionally);
  }

  /** A retried item can die again at once, with a later name. It must not be retried twice. */
  private String endOf(String folder, String name) {
    Ticket ticket = QueueLayout.ticketAfterPrefix(name);
    return folder.equals(layout.dead) && name.endsWith(ticket.name())
        ? name.substring(0, name.length() - ticket.name().length()) + "~"
        : name;
  }

  /** Applies the changes whose items are still there, and returns their number. */
  private CompletableFuture<Integer> send(List<ItemChange> changes) {
    if (changes.isEmpty()) {
      return CompletableFuture.completedFuture(0);
    }
    ChangeBatch batch = new ChangeBatch(changes, List.of());
    return batch
        .send(client)
        .thenApply(result -> changes.size())
        .exceptionallyCompose(
            failure -> {
              Throwable cause = Futures.unwrap(failure);
              if (!batch.isItemGone(cause)) {
                return CompletableFuture.failedFuture(cause);
              }
              List<ItemChange> others = new ArrayList<>(changes);
              others.remove(batch.refusedChange(cause));
              return send(others);
            });
  }
}
