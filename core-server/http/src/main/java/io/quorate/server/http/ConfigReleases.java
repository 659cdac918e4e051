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
record ConfigReleases(LocalClients clients) {
  record Entry(
      long number,
      long timeMillis,
      String author,
      String message,
      String commit,
      List<String> keys,
      boolean outside) {
    static Entry of(Release release) {
      return new Entry(
          release.number(),
          release.timeMillis(),
          release.author(),
          release.message(),
          release.commit(),
          release.keys(),
          release.isOutside());
    }
  }

  record Listing(long newest, List<Entry> releases) {}

  record Published(boolean changed, @Nullable Entry release) {}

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
                    newest ->
                        releases
                            .listAsync()
                            .thenApply(
                                all -> new Listing(newest, all.stream().map(Entry::of).toList()))));
  }

  CompletableFuture<Changes> changes(ApiRequest request, Parameters in) {
    return run(request, in, releases -> releases.changesAsync(in.number("release")))
        .thenApply(all -> new Changes(all.stream().map(Change::of).toList()));
  }

  CompletableFuture<Published> publish(ApiRequest request, Parameters in) {
    Map<String, Parameters> values = in.objects("values");
    if (values.isEmpty()) {
      throw HttpProblem.Code.INVALID_REQUEST.because("Expected at least one key in values.");
    }
    return run(
        request,
        in,
        releases -> {
          Draft draft = releases.draft().commit(in.text("commit"));
          values.forEach((key, value) -> Parameters.validated(() -> add(draft, key, value)));
          return send(request, in, draft);
        });
  }

  private static Draft add(Draft draft, String key, Parameters value) {
    if (value.has("ifRevision")) {
      ZnodeRevision seen = ZnodeRevision.parse(value.text("ifRevision"));
      if (seen == null && !value.text("ifRevision").equals(ZnodeRevision.MISSING)) {
        throw new IllegalArgumentException("No znode can have the ifRevision of " + key + ".");
      }
      draft.expect(
          key,
          seen == null
              ? null
              : new ZnodeStat(seen.czxid(), 0, 0, 0, 0, seen.version(), 0, 0, 0, 0, 0));
    }
    if (value.flag("delete") && value.data() != null) {
      throw new IllegalArgumentException("Expected a value or delete in " + key + ", found both.");
    }
    return value.flag("delete") ? draft.delete(key) : draft.put(key, value.requiredData());
  }

  CompletableFuture<Published> rollBack(ApiRequest request, Parameters in) {
    int number = in.number("release");
    return run(
        request,
        in,
        releases ->
            send(
                request,
                in,
                in.flag("undo") ? releases.undo(number) : releases.rollbackTo(number)));
  }

  private static CompletableFuture<Published> send(ApiRequest request, Parameters in, Draft draft) {
    if (in.has("message")) {
      draft.message(in.text("message"));
    }
    if (in.has("ifNewest")) {
      draft.after(in.number("ifNewest"));
    }
    Write.guardOf(in).forEach(draft::with);
    request.requireCurrent();
    return draft
        .publishAsync()
        .thenApply(made -> new Published(made.isPresent(), made.map(Entry::of).orElse(null)));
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
