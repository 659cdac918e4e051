package io.quorate.server.http;

import io.quorate.data.ZnodeStat;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.ValueChange;
import io.quorate.server.web.HttpProblem;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The endpoints that publish, list and roll back releases. */
record ReleaseEndpoints(LocalClients clients, Rollouts rollouts) {
  record Listing(long newest, List<Release> releases) {}

  record Published(boolean changed, @Nullable Release release) {}

  record Change(String key, @Nullable EncodedValue before, @Nullable EncodedValue after) {
    static Change of(ValueChange change) {
      return new Change(
          change.key(),
          change.before() == null ? null : EncodedValue.of(change.before()),
          change.after() == null ? null : EncodedValue.of(change.after()));
    }
  }

  record Changes(List<Change> changes) {}

  private <T> CompletableFuture<T> run(
      ApiRequest request, Parameters in, Function<Releases, CompletableFuture<T>> action) {
    String root = in.recipePath("path");
    return clients.parse(
        request.user(), (client, parser) -> action.apply(new Releases(client, root, parser)));
  }

  CompletableFuture<Listing> list(ApiRequest request, Parameters in) {
    return run(
        request,
        in,
        releases ->
            releases
                .newestAsync()
                .thenCompose(
                    newest -> releases.listAsync().thenApply(all -> new Listing(newest, all))));
  }

  CompletableFuture<Changes> changes(ApiRequest request, Parameters in) {
    return run(request, in, releases -> releases.changesAsync(in.number("release")))
        .thenApply(all -> new Changes(all.stream().map(Change::of).toList()));
  }

  CompletableFuture<?> publish(ApiRequest request, Parameters in) {
    Map<String, Parameters> values = in.objects("values");
    if (values.isEmpty()) {
      throw HttpProblem.Code.INVALID_REQUEST.because("Expected at least one key in values.");
    }
    return send(
        request,
        in,
        releases -> {
          Draft draft = releases.draft().commit(in.text("commit"));
          values.forEach((key, value) -> Parameters.validated(() -> add(draft, key, value)));
          return draft;
        });
  }

  /** Adds the change and the condition in the fields of {@code value}. */
  static Draft add(Draft draft, String key, Parameters value) {
    if (value.has("ifRevision")) {
      ZnodeRevision seen = ZnodeRevision.parse(value.text("ifRevision"));
      if (seen == null && !value.text("ifRevision").equals(ZnodeRevision.MISSING)) {
        throw new IllegalArgumentException("No znode can have the ifRevision of " + key + ".");
      }
      draft.expect(
          key,
          seen == null
              ? null
              : new ZnodeStat(seen.czxid(), 0, 0, 0, 0, seen.version(), 0, 0, 0, 0, 0, 0));
    }
    boolean deletes = value.has("delete") && value.flag("delete");
    if (deletes && value.data() != null) {
      throw new IllegalArgumentException("Expected a value or delete in " + key + ", found both.");
    }
    return deletes ? draft.delete(key) : draft.put(key, value.requiredData());
  }

  CompletableFuture<?> rollBack(ApiRequest request, Parameters in) {
    int number = in.number("release");
    return send(
        request,
        in,
        releases -> in.flag("undo") ? releases.undo(number) : releases.rollbackTo(number));
  }

  private CompletableFuture<?> send(
      ApiRequest request, Parameters in, Function<Releases, Draft> changes) {
    Function<Releases, Draft> draft = changes.andThen(it -> complete(it, in));
    return Rollouts.choose(
        in.flag("ask") || in.flag("force"),
        in,
        () ->
            run(
                    request,
                    in,
                    releases -> {
                      request.requireCurrent();
                      return draft.apply(releases).publishAsync();
                    })
                .thenApply(made -> new Published(made.isPresent(), made.orElse(null))),
        () -> rollouts.start(request, in, draft));
  }

  private static Draft complete(Draft draft, Parameters in) {
    if (in.has("message")) {
      draft.message(in.text("message"));
    }
    if (in.has("ifNewest")) {
      draft.after(in.number("ifNewest"));
    }
    Write.guardOf(in).forEach(draft::with);
    return draft;
  }

  CompletableFuture<ConfigStatusBody> status(ApiRequest request, Parameters in) {
    // Without the first read, a protected path would look like one without readers.
    return run(
        request,
        in,
        releases -> releases.newestAsync().thenCompose(allowed -> ConfigStatusBody.read(releases)));
  }

  CompletableFuture<?> approve(ApiRequest request, Parameters in) {
    return run(
            request, in, releases -> releases.approveAsync(in.text("rollout"), in.number("stage")))
        .thenApply(done -> Map.of());
  }

  CompletableFuture<?> abort(ApiRequest request, Parameters in) {
    return run(request, in, releases -> releases.abortAsync(in.text("rollout")))
        .thenApply(done -> Map.of());
  }

  CompletableFuture<Map<String, String>> purge(ApiRequest request, Parameters in) {
    return run(
        request,
        in,
        releases -> {
          request.requireCurrent();
          return releases.purgeAsync("").thenApply(done -> Map.of("path", releases.root()));
        });
  }
}
