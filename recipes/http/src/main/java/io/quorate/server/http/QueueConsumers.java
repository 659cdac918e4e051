package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.recipes.queue.internal.QueueCore;
import io.quorate.server.web.HttpProblem;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The endpoints for clients that take items from a work queue. */
final class QueueConsumers {
  /** The heap for the recipe, its waiting takes and the last results, without any item. */
  private static final long CONSUMER_BYTES = 32 << 10;

  /** The recipe keeps a copy of the path for each of its folders. */
  private static final long BYTES_PER_PATH_CHAR = 64;

  private final HostedSessions sessions;
  private final Map<HostedSessions.Handle, RemoteConsumer> consumers = new HashMap<>();

  record Opened(String consumer, long ttlMillis, String ensemble) {}

  record Settled(List<RemoteConsumer.Loss> refused) {}

  record Confirmed(boolean held) {}

  QueueConsumers(HostedSessions sessions) {
    this.sessions = sessions;
  }

  CompletableFuture<Opened> open(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    request.requireCurrent();
    HostedSessions.Session session =
        sessions.open(
            request.user(),
            0,
            builder ->
                builder
                    .clientName(in.text("name"))
                    .sessionTimeout(Duration.ofMillis(in.number("ttlMillis"))));
    session.grew(CONSUMER_BYTES + BYTES_PER_PATH_CHAR * path.length());
    return Futures.call(() -> start(session, path, in))
        .exceptionally(
            failure -> {
              session.end(ClientFailures.toProblem(failure));
              throw session.ended.join();
            });
  }

  private CompletableFuture<Opened> start(
      HostedSessions.Session session, String path, Parameters in) {
    QueueCore queue = Parameters.validated(() -> queueOf(session.client, path, in)).spi().core();
    return queue
        .ensureExists()
        .thenApply(
            exists -> {
              RemoteConsumer consumer = new RemoteConsumer(session, queue);
              consumers.put(session.handle, consumer);
              var unused = session.ended.thenRun(() -> consumers.remove(session.handle));
              consumer.start();
              return new Opened(
                  session.handle.text(),
                  session.client.sessionTimeout().toMillis(),
                  LocalClients.ensembleOf(session.client));
            });
  }

  /** The recipe has the defaults. */
  private static WorkQueue<byte[]> queueOf(QuorateClient client, String path, Parameters in) {
    WorkQueue<byte[]> queue = new WorkQueue<>(client, path, Codec.BYTES);
    if (in.has("maxAttempts")) {
      queue.maxAttempts(in.number("maxAttempts"));
    }
    if (in.has("backoff")) {
      Parameters backoff = in.object("backoff");
      queue.backoff(millis(backoff, "firstMillis"), millis(backoff, "longestMillis"));
    }
    if (in.has("maxHoldMillis")) {
      queue.maxHold(millis(in, "maxHoldMillis"));
    }
    if (in.has("rememberIdsMillis")) {
      queue.rememberIds(millis(in, "rememberIdsMillis"));
    }
    return queue;
  }

  private static Duration millis(Parameters in, String name) {
    return Duration.ofMillis(in.longNumber(name, 0));
  }

  CompletableFuture<RemoteConsumer.Polled> poll(ApiRequest request, Parameters in) {
    return require(request, in).poll(request, in);
  }

  CompletableFuture<Settled> settle(ApiRequest request, Parameters in) {
    return require(request, in).settle(in.elements("results")).thenApply(Settled::new);
  }

  CompletableFuture<Confirmed> confirm(ApiRequest request, Parameters in) {
    return require(request, in).confirm(in.longNumber("delivery", 0)).thenApply(Confirmed::new);
  }

  CompletableFuture<Leases.Ended> close(ApiRequest request, Parameters in) {
    return find(request, in)
        .map(consumer -> consumer.close().thenApply(done -> new Leases.Ended(true)))
        .orElseGet(() -> completedFuture(new Leases.Ended(false)));
  }

  private RemoteConsumer require(ApiRequest request, Parameters in) {
    return find(request, in)
        .orElseThrow(
            () ->
                HttpProblem.Code.LEASE_ENDED.because(
                    "The consumer has ended, or belongs to another login. Stop the work on its"
                        + " items, and open a new consumer."));
  }

  private Optional<RemoteConsumer> find(ApiRequest request, Parameters in) {
    return Optional.ofNullable(
        consumers.get(sessions.handleOf(request.user(), in.text("consumer"))));
  }
}
