package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.Consistency;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.internal.Attempts;
import io.quorate.recipes.internal.ConfigZnodes;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.ReleaseLabel;
import io.quorate.recipes.internal.ValueWrites;
import io.quorate.server.web.HttpProblem;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The endpoints for configurations. */
final class Configs {

  private final LocalClients clients;
  private final Rollouts rollouts;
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

  Configs(FairScheduler scheduler, LocalClients clients, Rollouts rollouts) {
    this.rollouts = rollouts;
    this.clients = clients;
    view = new View(scheduler, clients, WatchScope.ZNODE, true, Configs::read);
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
              return (seen == null && !after.equals(ZnodeRevision.MISSING)) || missed == 0
                  ? completedFuture(current)
                  : fromHistory(client, found.get().stat(), next, current);
            });
  }

  /** Returns the earlier versions of a znode, by the number of the change that replaced them. */
  private static CompletableFuture<SortedMap<Long, ZnodeStat>> earlier(
      QuorateClient client, String path, ZnodeStat now) {
    return client
        .spi()
        .historyAsync(path, "", DataLimits.HISTORY_VERSIONS_MAX)
        .thenApply(
            page -> {
              SortedMap<Long, ZnodeStat> versions = new TreeMap<>();
              for (HistoryEntry entry : page.entries()) {
                ZnodeStat old = entry.before();
                if (entry.key().isEmpty()
                    && entry.purgedBy().isEmpty()
                    && old != null
                    && old.czxid() == now.czxid()
                    && old.version() < now.version()) {
                  versions.put(entry.number(), old);
                }
              }
              return versions;
            });
  }

  private static CompletableFuture<State> fromHistory(
      QuorateClient client, ZnodeStat now, long next, State current) {
    String path = current.path();
    Function<Znode, State> toState =
        old ->
            State.of(path, ZnodeRevision.of(old.stat()), old.data(), old.stat().version() - next);
    CompletableFuture<State> stored =
        earlier(client, path, now)
            .thenCompose(
                versions ->
                    versions.entrySet().stream()
                        .filter(each -> each.getValue().version() >= next)
                        .findFirst()
                        .map(
                            each -> client.valueAtAsync(path, each.getKey() - 1).thenApply(toState))
                        .orElse(completedFuture(current)));
    // The history may have dropped the version meanwhile. The current state says what is missing.
    return Futures.orIf(OperationException.class, stored, current);
  }

  CompletableFuture<?> get(ApiRequest request, Parameters in) {
    return view.answer(request, in, in.recipePath("path"));
  }

  CompletableFuture<?> set(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    if (ConfigZnodes.isSkipped(path)) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Readers would skip %s. Use names that do not begin with a dot.", path);
    }
    byte[] data = in.requiredData();
    return Rollouts.choose(
        in.flag("ask"),
        in,
        () -> setPlainly(request, in, path, data),
        () ->
            rollouts.start(
                request,
                in,
                releases -> {
                  Draft draft = releases.draft().message(in.text("message"));
                  Write.guardOf(in).forEach(draft::with);
                  return Parameters.validated(() -> ReleaseEndpoints.add(draft, "", in));
                }));
  }

  private CompletableFuture<Write.Written> setPlainly(
      ApiRequest request, Parameters in, String path, byte[] data) {
    return new Attempts(clients.of(request.user()), path)
        .repeat(
            inTime ->
                clients.parse(
                    request.user(),
                    (limited, parser) ->
                        setOnce(
                            limited.withRequestTimeout(inTime.requestTimeout()),
                            parser,
                            path,
                            data,
                            request,
                            in)));
  }

  private static CompletableFuture<Write.Written> setOnce(
      QuorateClient client,
      Executor parser,
      String path,
      byte[] data,
      ApiRequest request,
      Parameters in) {
    return Znodes.find(client, path, Consistency.LINEARIZABLE)
        .thenCompose(
            found -> {
              // ArchitectureTest forbids thenApplyAsync in the server.
              CompletableFuture<Optional<Znode>> onParser = new CompletableFuture<>();
              CompletableFuture<Optional<Znode>> checked =
                  onParser.thenApply(
                      old -> {
                        Documents.check(path, old.map(Znode::data).orElse(null), data);
                        return old;
                      });
              parser.execute(() -> onParser.complete(found));
              return checked;
            })
        .thenCompose(
            found -> {
              request.requireCurrent();
              Write.checkRevision(in, path, found.map(Znode::stat).orElse(null));
              ReleaseLabel release =
                  new ReleaseLabel(
                      in.flag("force") ? ReleaseLabel.FORCED : ReleaseLabel.PLAIN,
                      "",
                      in.text("message"));
              return ValueWrites.replace(
                  client, release, path, found.orElse(null), data, Write.guardOf(in));
            })
        .thenApply(done -> Write.Written.of(path, ZnodeRevision.of(done.stat())));
  }
}
