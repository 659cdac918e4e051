package io.quorate.server.http;

import io.quorate.client.Consistency;
import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.config.internal.protocol.ValueWrites;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.server.web.HttpProblem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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
      @Nullable String valueBase64)
      implements View.State {
    static State of(String path, Znode znode) {
      ZnodeRevision at = ZnodeRevision.of(znode.stat());
      EncodedValue text = EncodedValue.of(znode.data());
      return new State(path, at.toString(), true, at.version(), text.value(), text.valueBase64());
    }

    static State missing(String path) {
      return new State(path, ZnodeRevision.MISSING, false, null, null, null);
    }
  }

  Configs(FairScheduler scheduler, LocalClients clients, Rollouts rollouts) {
    this.rollouts = rollouts;
    this.clients = clients;
    view = new View(scheduler, clients, WatchScope.ZNODE, Configs::read);
  }

  private static CompletableFuture<State> read(QuorateClient client, String path) {
    return Znodes.find(client, path, Consistency.SESSION)
        .thenApply(found -> found.isEmpty() ? State.missing(path) : State.of(path, found.get()));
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
              List<Op> guard = Write.guardOf(in);
              return ConfigTenants.optionsFor(client, path, CreateOptions.DEFAULT)
                  .thenCompose(
                      options ->
                          ValueWrites.replace(
                              client, release, path, found.orElse(null), data, options, guard));
            })
        .thenApply(done -> Write.Written.of(path, ZnodeRevision.of(done.stat())));
  }
}
