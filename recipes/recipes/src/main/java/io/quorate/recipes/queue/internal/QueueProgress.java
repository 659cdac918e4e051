package io.quorate.recipes.queue.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.internal.DrainSpi;
import io.quorate.client.internal.DrainSpi.Progress;
import io.quorate.client.internal.DrainSpi.State;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Tells the test kit what a queue waits for; see {@link DrainSpi}. */
record QueueProgress(QuorateClient client, String root) {
  private static final int NAMED_MAX = 3;

  /** An item can move between two reads, so only two equal results show a real state. */
  CompletableFuture<Progress> read() {
    return client
        .syncAsync()
        .thenCompose(synced -> client.spi().timeAsync())
        .thenCompose(
            now ->
                ask(queue -> queue.glance(now))
                    .thenCompose(first -> ask(queue -> progress(queue, first, now))));
  }

  private <T> CompletableFuture<T> ask(Function<QueueReader, T> question) {
    return RemoteTree.read(client, tree -> question.apply(new QueueReader(tree, root)));
  }

  private Progress progress(QueueReader reader, QueueReader.Glance first, long nowMillis) {
    QueueReader.Glance queue = reader.glance(nowMillis);
    State state = queue.equals(first) ? stateOf(queue, nowMillis) : State.WORKING;
    Duration dueIn = Duration.ofMillis(state == State.DELAYED ? queue.dueMillis() - nowMillis : 0);
    Set<Long> sessions = new HashSet<>(Set.of(client.sessionId()));
    if (state == State.DELAYED) {
      reader.consumers(QuorateClient.PAGE_MAX).forEach(it -> sessions.add(it.sessionId()));
    }
    String reason =
        switch (state) {
          case EMPTY, WORKING -> "Its consumers have not finished.";
          case DELAYED -> "The next one is due in " + dueIn.toMillis() + " ms.";
          case UNATTENDED -> "It has no consumer.";
          case STUCK -> queue.isPaused() ? "It is paused." : blockedKeys(reader);
        };
    String rest =
        "The queue %s still has %d waiting and %d running items. %s"
            .formatted(root, queue.waiting(), queue.inFlight(), reason);
    return new Progress(state, dueIn, sessions, rest);
  }

  private static State stateOf(QueueReader.Glance queue, long nowMillis) {
    if (queue.inFlight() == 0 && queue.waiting() == 0) {
      return State.EMPTY;
    }
    if (queue.inFlight() == 0 && (queue.isPaused() || queue.waiting() == queue.behindKey())) {
      return State.STUCK;
    }
    if (queue.consumers() == 0) {
      return State.UNATTENDED;
    }
    return queue.inFlight() == 0 && queue.dueMillis() > nowMillis ? State.DELAYED : State.WORKING;
  }

  private static String blockedKeys(QueueReader reader) {
    return reader.blockingLetters(NAMED_MAX).stream()
        .map(
            it ->
                "The dead letter '%s' blocks the key '%s' (%s)."
                    .formatted(it.id(), it.key(), it.cause()))
        .reduce((one, other) -> one + " " + other)
        .orElse("They wait behind their keys.");
  }
}
