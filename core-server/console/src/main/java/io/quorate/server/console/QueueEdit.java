package io.quorate.server.console;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.queue.internal.QueueRepairs;
import io.quorate.server.http.HttpApi;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An intervention in a work queue. It runs with the identities of the user, so the servers check
 * and audit it like any other write.
 *
 * @param id the dead letter, for {@code RETRY} and {@code DELETE}
 */
record QueueEdit(@Nullable Action action, @Nullable String path, @Nullable String id) {
  enum Action {
    PAUSE,
    RESUME,
    PURGE,
    RETRY,
    RETRY_ALL,
    DELETE,
    DELETE_ALL
  }

  /** Returns the number of items that it has changed, or throws an {@link HttpProblem}. */
  long apply(HttpApi http, User user) {
    String queue = Query.valid(Objects.requireNonNullElse(path, ""));
    if (queue.equals(ZnodePath.ROOT)) {
      throw HttpProblem.Code.NOT_FOUND.because("There is no queue at the root.");
    }
    Function<QueueRepairs, CompletableFuture<Long>> change = change();
    return Budget.await(
        http.withClient(user, client -> change.apply(new QueueRepairs(client, queue))),
        "The change has not ended yet, and may go on. Watch the numbers of the queue. For many"
            + " items, use the command quorate queue.");
  }

  private Function<QueueRepairs, CompletableFuture<Long>> change() {
    return switch (required(action, "an action")) {
      case PAUSE -> queue -> queue.pause().thenApply(done -> 0L);
      case RESUME -> queue -> queue.resume().thenApply(done -> 0L);
      case PURGE -> QueueRepairs::purge;
      case RETRY -> queue -> queue.requeue(required(id, "an id")).thenApply(done -> 1L);
      case RETRY_ALL -> QueueRepairs::requeueAll;
      case DELETE -> queue -> queue.deleteDeadLetter(required(id, "an id")).thenApply(done -> 1L);
      case DELETE_ALL -> QueueRepairs::deleteDeadLetters;
    };
  }

  private static <T> T required(@Nullable T value, String what) {
    if (value == null) {
      throw HttpProblem.Code.INVALID_REQUEST.because("Expected %s, found none.", what);
    }
    return value;
  }
}
