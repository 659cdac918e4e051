package io.quorate.server.http;

import io.quorate.client.QuorateClient;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.discovery.DrainResult;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets requests wait for the callers of a drained instance. Each wait keeps one page of their
 * reports and a summary in this server's heap, so the number of waits is limited.
 */
final class Drains {
  private static final int WAITS_PER_USER_MAX = 16;

  private final FairScheduler scheduler;
  private final LocalClients clients;
  private final Map<User, Integer> waits = new HashMap<>();

  /** Builds an answer. The argument is null if the request has not waited. */
  interface Answer<T> {
    T with(@Nullable DrainResult callers);
  }

  Drains(FairScheduler scheduler, LocalClients clients) {
    this.scheduler = scheduler;
    this.clients = clients;
  }

  /**
   * Waits for at most the {@code waitMillis} of a request.
   *
   * @param path the znode of the instance
   * @param zxid the transaction that has stored the drain
   */
  <T> CompletableFuture<T> await(
      ApiRequest request, Parameters in, String path, long zxid, Answer<T> answer) {
    Duration timeout = Duration.ofMillis(in.number("waitMillis"));
    if (timeout.isZero()) {
      return CompletableFuture.completedFuture(answer.with(null));
    }
    User user = request.user();
    if (waits.getOrDefault(user, 0) >= WAITS_PER_USER_MAX) {
      throw HttpProblem.Code.LIMIT_REACHED.because(
          "The instance drains, but you already wait for %d drains at this server. Repeat the"
              + " request later.",
          WAITS_PER_USER_MAX);
    }
    QuorateClient client = clients.of(user);
    Traffic traffic =
        new Traffic(client, ZnodePath.parent(path), Identity.authorOf(user.identities()));
    waits.merge(user, 1, Integer::sum);
    return scheduler
        .of(user)
        .nextAfter(traffic.awaitCallers(ZnodePath.name(path), zxid, timeout))
        .whenComplete(
            (callers, failure) ->
                waits.computeIfPresent(user, (same, count) -> count == 1 ? null : count - 1))
        .thenApply(answer::with);
  }
}
