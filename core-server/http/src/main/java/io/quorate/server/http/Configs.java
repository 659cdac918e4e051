package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.Consistency;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigZnodes;
import io.quorate.recipes.config.Revision;
import io.quorate.recipes.internal.Futures;
import io.quorate.server.web.HttpProblem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The endpoints for configurations. */
final class Configs {
  /** Subscribers resume from the history, so a write keeps one unless the client says otherwise. */
  private static final int HISTORY_MIN = 10;

  private final LocalClients clients;
  private final View view;

  record State(
      String path,
      String revision,
      boolean exists,
      @Nullable Integer version,
      @Nullable String value,
      @Nullable String valueBase64,
      @Nullable Long missed)
      implements View.State {
    static State of(String path, ZnodeRevision at, byte @Nullable [] data, @Nullable Long missed) {
      EncodedValue text = EncodedValue.of(data);
      return new State(
          path, at.toString(), true, at.version(), text.value(), text.valueBase64(), missed);
    }
  }

  record History(String path, List<Revision> versions) {}

  Configs(FairScheduler scheduler, LocalClients clients) {
    this.clients = clients;
    view = new View(scheduler, clients, WatchScope.ZNODE, true, Configs::read);
  }

  private static Config<byte[]> recipe(QuorateClient client, String path) {
    return new Config<>(client, path, Codec.BYTES);
  }

  /** Returns the oldest version after a revision that is still stored. */
  private static CompletableFuture<State> read(QuorateClient client, String path, String after) {
    return Znodes.find(client, path, Consistency.SESSION)
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return completedFuture(
                    new State(path, ZnodeRevision.MISSING, false, null, null, null, null));
              }
              ZnodeRevision now = ZnodeRevision.of(found.get().stat());
              ZnodeRevision seen = ZnodeRevision.parse(after);
              long next = seen != null && seen.czxid() == now.czxid() ? seen.version() + 1L : 0;
              long missed = Math.max(0, now.version() - next);
              State current =
                  State.of(path, now, found.get().data(), after.isEmpty() ? null : missed);
              // A client without a revision must not begin with outdated values.
              return seen == null || missed == 0
                  ? completedFuture(current)
                  : fromHistory(client, path, now, next, current);
            });
  }

  private static CompletableFuture<State> fromHistory(
      QuorateClient client, String path, ZnodeRevision now, long next, State current) {
    CompletableFuture<State> stored =
        recipe(client, path)
            .versionsAsync()
            .thenCompose(
                versions ->
                    versions.stream()
                        .filter(version -> version >= next && version < now.version())
                        .findFirst()
                        .map(version -> version(client, path, now.czxid(), version, version - next))
                        .orElse(completedFuture(current)));
    // A writer may have trimmed the history meanwhile. The current state says what is missing.
    return Futures.orIf(
        InvalidValueException.class,
        Futures.orIf(OperationException.class, stored, current),
        current);
  }

  private static CompletableFuture<State> version(
      QuorateClient client, String path, long czxid, long version, @Nullable Long missed) {
    return recipe(client, path)
        .valueAtAsync(version)
        .thenApply(data -> State.of(path, new ZnodeRevision(czxid, (int) version), data, missed));
  }

  CompletableFuture<?> get(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    if (!in.has("version")) {
      return view.answer(request, in, path);
    }
    if (View.isFollowed(request, in) || request.headers().containsKey("last-event-id")) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "A version never changes, so it cannot be followed.");
    }
    return clients
        .readLatest(
            request.user(),
            client ->
                client
                    .getAsync(path)
                    .thenCompose(
                        now ->
                            version(client, path, now.stat().czxid(), in.number("version"), null)))
        .exceptionallyCompose(
            failure ->
                failedFuture(
                    Futures.unwrap(failure) instanceof InvalidValueException missing
                        ? HttpProblem.Code.NOT_FOUND.because(String.valueOf(missing.getMessage()))
                        : failure));
  }

  CompletableFuture<History> history(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    return clients
        .readLatest(request.user(), client -> recipe(client, path).revisionsAsync())
        .thenApply(versions -> new History(path, versions));
  }

  CompletableFuture<Write.Written> set(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    byte[] data = in.requiredData();
    Write write = new Write(clients, request, in, path);
    return write.repeat(
        clients.of(request.user()),
        (inTime, further) ->
            clients.read(
                request.user(),
                limited ->
                    setOnce(
                        limited.withRequestTimeout(inTime.requestTimeout()),
                        path,
                        data,
                        in,
                        write,
                        further)));
  }

  /** Copies the present value into the history, so even a short value can need much memory. */
  private static CompletableFuture<Write.Written> setOnce(
      QuorateClient client,
      String path,
      byte[] data,
      Parameters in,
      Write write,
      Write.Further further) {
    return Znodes.find(client, path, Consistency.LINEARIZABLE)
        .thenCompose(
            found -> {
              ZnodeStat stat = found.map(Znode::stat).orElse(null);
              write.checkRevision(stat);
              return versionsToKeep(client, path, in, found.isPresent())
                  .thenCompose(
                      kept -> replace(client, path, found.orElse(null), data, kept, further));
            })
        .thenApply(now -> Write.Written.of(path, ZnodeRevision.of(now.stat())));
  }

  private static CompletableFuture<Znode> replace(
      QuorateClient client,
      String path,
      @Nullable Znode current,
      byte[] data,
      int kept,
      Write.Further further) {
    List<Op> also = further.ops(current == null ? null : current.stat());
    return ConfigZnodes.replace(client, path, current, data, kept, also)
        .exceptionallyCompose(
            failure ->
                failedFuture(
                    ClientFailures.isTooLarge(failure)
                        ? HttpProblem.Code.TOO_LARGE.because(
                            "The value of %d bytes is too large for the history, whose transaction"
                                + " can contain it twice and the old value once. Send \"history\":"
                                + " 0.",
                            data.length)
                        : failure));
  }

  /** By default, a write does not shorten the history that another writer keeps. */
  private static CompletableFuture<Integer> versionsToKeep(
      QuorateClient client, String path, Parameters in, boolean exists) {
    if (in.has("history") || !exists) {
      return completedFuture(in.has("history") ? in.number("history") : HISTORY_MIN);
    }
    return recipe(client, path)
        .versionsAsync()
        .thenApply(stored -> Math.min(Config.HISTORY_MAX, Math.max(HISTORY_MIN, stored.size())));
  }
}
