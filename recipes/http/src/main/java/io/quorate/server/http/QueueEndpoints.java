package io.quorate.server.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.queue.QueueFullException;
import io.quorate.recipes.queue.internal.NewItem;
import io.quorate.recipes.queue.internal.QueueCore;
import io.quorate.recipes.queue.internal.QueueLimits;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.recipes.queue.internal.QueueRepairs;
import io.quorate.server.web.HttpProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The endpoints that fill, inspect and repair a work queue. {@link QueueConsumers} empties it. */
final class QueueEndpoints {
  /** A handle has about 30 KiB with the longest path. */
  private static final int PRODUCERS_MAX = 128;

  private static final Duration PRODUCER_IDLE_MAX = Duration.ofMinutes(1);

  private final LocalClients clients;

  /** The concurrent puts of one handle share their writes. */
  private final Cache<Producer, QueueCore> producers =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumSize(PRODUCERS_MAX)
          .expireAfterAccess(PRODUCER_IDLE_MAX)
          .build();

  private record Producer(QuorateClient client, String path, QueueLimits limits) {
    QueueCore open() {
      QueueCore core = new QueueCore(client, path, QueueFullException::new);
      core.setLimits("capacity", limits);
      return core;
    }
  }

  record Ids(List<String> ids) {}

  record Sizes(
      String path,
      long ready,
      long behindKey,
      long delayed,
      long inFlight,
      long dead,
      int consumers,
      boolean paused,
      long ageMillis) {
    static Sizes of(String path, QueueReader.Status it) {
      return new Sizes(
          path,
          it.ready(),
          it.behindKey(),
          it.delayed(),
          it.inFlight(),
          it.dead(),
          it.consumers(),
          it.isPaused(),
          it.ageMillis());
    }
  }

  record Letter(
      String name,
      String id,
      @Nullable String key,
      int priority,
      int attempts,
      long putMillis,
      long sinceMillis,
      String cause,
      @Nullable String value,
      @Nullable String valueBase64) {
    static Letter of(QueueReader.Entry it) {
      EncodedValue payload = EncodedValue.of(it.payload());
      return new Letter(
          it.name(),
          it.id(),
          it.key(),
          it.priority(),
          it.attempts(),
          it.putMillis(),
          it.sinceMillis(),
          it.cause(),
          payload.value(),
          payload.valueBase64());
    }
  }

  record Letters(List<Letter> deadLetters) {}

  record Finished(List<String> finished, String ensemble) {}

  QueueEndpoints(LocalClients clients) {
    this.clients = clients;
  }

  CompletableFuture<Ids> put(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    List<NewItem> items = in.elements("items").stream().map(QueueEndpoints::itemOf).toList();
    List<Op> guard = Write.guardOf(in);
    QueueLimits limits =
        QueueLimits.DEFAULT
            .withItems(in.longNumber("capacity", QueueLimits.DEFAULT.items()))
            .withBytes(in.longNumber("capacityBytes", QueueLimits.DEFAULT.bytes()));
    request.requireCurrent();
    return producers
        .get(new Producer(clients.of(request.user()), path, limits), Producer::open)
        .put(items, guard)
        .thenApply(Ids::new);
  }

  private static NewItem itemOf(Parameters in) {
    NewItem options =
        Parameters.validated(
            () ->
                NewItem.USUAL
                    .withPriority(
                        in.has("priority") ? in.number("priority") : NewItem.USUAL.priority())
                    .withDelay(Duration.ofMillis(in.longNumber("delayMillis", 0)))
                    .withTime(Instant.ofEpochMilli(in.longNumber("timeMillis", 0)))
                    .withId(in.has("id") ? in.text("id") : null)
                    .withKey(in.has("key") ? in.text("key") : null));
    try {
      return options.withPayload(in.requiredData());
    } catch (IllegalArgumentException e) {
      throw HttpProblem.Code.TOO_LARGE.because(String.valueOf(e.getMessage()));
    }
  }

  CompletableFuture<Sizes> get(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    return clients
        .of(request.user())
        .spi()
        .timeAsync()
        .thenCompose(now -> read(request, path, it -> it.status(now, QueueReader.COUNTED_MAX)))
        .thenApply(status -> Sizes.of(path, status));
  }

  CompletableFuture<Letters> deadLetters(ApiRequest request, Parameters in) {
    return read(
            request,
            in.recipePath("path"),
            queue -> queue.deadLetters(in.text("afterName"), in.number("limit")))
        .thenApply(entries -> new Letters(entries.stream().map(Letter::of).toList()));
  }

  private <T> CompletableFuture<T> read(
      ApiRequest request, String path, Function<QueueReader, T> question) {
    return clients.readLatest(
        request.user(),
        client ->
            RemoteTree.read(client, tree -> new QueueReader(tree, path).exists())
                .thenCompose(
                    exists -> {
                      if (!exists) {
                        throw HttpProblem.Code.NOT_FOUND.because(
                            "There is no queue %s. A put or a consumer creates it.", path);
                      }
                      return RemoteTree.read(
                          client, tree -> question.apply(new QueueReader(tree, path)));
                    }));
  }

  CompletableFuture<Znodes.Done> requeue(ApiRequest request, Parameters in) {
    return repair(request, in, repairs -> repairs.requeue(in.text("id")));
  }

  CompletableFuture<Znodes.Done> deleteDeadLetter(ApiRequest request, Parameters in) {
    return repair(request, in, repairs -> repairs.deleteDeadLetter(in.text("id")));
  }

  private CompletableFuture<Znodes.Done> repair(
      ApiRequest request, Parameters in, Function<QueueRepairs, CompletableFuture<Void>> change) {
    String path = in.recipePath("path");
    request.requireCurrent();
    return change
        .apply(new QueueRepairs(clients.of(request.user()), path))
        .thenApply(done -> new Znodes.Done(path));
  }

  CompletableFuture<Finished> finished(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    Set<String> identities = Set.copyOf(in.list("identities"));
    return clients.read(
        request.user(),
        client ->
            new QueueCore(client, path, QueueFullException::new)
                .finished(identities)
                .thenApply(
                    found ->
                        new Finished(
                            found.stream().sorted().toList(), LocalClients.ensembleOf(client))));
  }
}
