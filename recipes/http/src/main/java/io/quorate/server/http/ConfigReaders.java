package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.follow.SubtreeFollower;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.server.web.HttpProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The endpoints for clients that report their configuration and take part in rollouts. */
final class ConfigReaders {
  /** Room for the instructions of a rollout. */
  private static final long ORDER_BYTES = 8 << 10;

  private final LocalClients clients;
  private final HostedSessions sessions;
  private final Map<HostedSessions.Handle, RemoteReader> readers = new HashMap<>();

  record Opened(String reader, long safeForMillis, String ensemble) {}

  /** A limit must not keep an application from its values. */
  record OnlyValues(Map<String, EncodedValue> values, String warning, String ensemble) {}

  ConfigReaders(LocalClients clients, HostedSessions sessions) {
    this.clients = clients;
    this.sessions = sessions;
  }

  CompletableFuture<?> open(ApiRequest request, Parameters in) {
    List<String> paths = in.list("paths");
    paths.forEach(path -> Parameters.validated(() -> RecipePaths.valid(path, "a configuration")));
    // This read also refuses paths that are protected or too large.
    return clients.read(
        request.user(),
        client ->
            read(client, paths)
                .thenCompose(
                    values ->
                        Futures.call(() -> start(request, in, paths, values))
                            .exceptionally(
                                failure ->
                                    onlyValues(
                                        values, ClientFailures.toProblem(failure), client))));
  }

  private static CompletableFuture<Map<String, byte[]>> read(
      QuorateClient client, List<String> paths) {
    Map<String, byte[]> values = new HashMap<>();
    List<CompletableFuture<Void>> reads = new ArrayList<>();
    for (String path : paths) {
      Releases releases = new Releases(client, path);
      reads.add(
          releases
              .readableValuesAsync()
              .thenAccept(
                  all -> all.forEach((key, it) -> values.put(releases.pathOf(key), it.data()))));
    }
    return Futures.all(reads).thenApply(done -> values);
  }

  private static OnlyValues onlyValues(
      Map<String, byte[]> values, HttpProblem problem, QuorateClient client) {
    if (problem.code() != HttpProblem.Code.LIMIT_REACHED
        && problem.code() != HttpProblem.Code.INSUFFICIENT_SPACE) {
      throw problem;
    }
    Map<String, EncodedValue> encoded = new TreeMap<>();
    values.forEach(
        (path, data) -> encoded.put(path, EncodedValue.of(data, Documents.textCodec(path))));
    return new OnlyValues(
        encoded,
        "This process takes no part in rollouts. " + problem.getMessage(),
        LocalClients.ensembleOf(client));
  }

  private CompletableFuture<Object> start(
      ApiRequest request, Parameters in, List<String> paths, Map<String, byte[]> values) {
    request.requireCurrent();
    long requestBytes = 8L * in.length();
    HostedSessions.Session session =
        sessions.open(
            request.user(),
            // A rollout adds a candidate and a check, in all readers at the same time.
            ORDER_BYTES
                + requestBytes
                + 3
                    * values.entrySet().stream()
                        .mapToLong(
                            it -> SubtreeFollower.Usage.of(it.getKey(), it.getValue().length))
                        .sum(),
            builder ->
                builder
                    .clientName(in.text("name"))
                    .sessionTimeout(Duration.ofMillis(in.number("ttlMillis"))));
    session.grew(requestBytes);
    return session
        .client
        .syncAsync()
        .<Object>thenApply(
            connected -> {
              request.requireCurrent();
              Parameters.validated(
                  () -> {
                    ThisProcess.of(session.client)
                        .identify(in.text("application"), in.texts("labels"));
                    return true;
                  });
              ThisProcess.of(session.client).setHost(in.text("host"));
              RemoteReader reader =
                  new RemoteReader(session, paths, in.flag("validates"), in.flag("starting"));
              readers.put(session.handle, reader);
              var unused = session.ended.thenRun(() -> readers.remove(session.handle));
              reader.start(in.flag("checksHealth"));
              return new Opened(
                  session.handle.text(),
                  reader.safeForMillis(request),
                  LocalClients.ensembleOf(session.client));
            })
        .exceptionally(
            failure -> {
              session.end(ClientFailures.toProblem(failure));
              throw session.ended.join();
            });
  }

  CompletableFuture<RemoteReader.Polled> poll(ApiRequest request, Parameters in) {
    return require(request, in).poll(request, in.number("afterTask"), in.number("waitMillis"));
  }

  CompletableFuture<Map<String, Boolean>> answer(ApiRequest request, Parameters in) {
    return completedFuture(Map.of("counted", require(request, in).answer(in)));
  }

  CompletableFuture<Leases.Ended> close(ApiRequest request, Parameters in) {
    Optional<RemoteReader> reader = find(request, in);
    reader.ifPresent(RemoteReader::close);
    return completedFuture(new Leases.Ended(reader.isPresent()));
  }

  private RemoteReader require(ApiRequest request, Parameters in) {
    return find(request, in)
        .orElseThrow(
            () ->
                HttpProblem.Code.LEASE_ENDED.because(
                    "The reader has ended, or belongs to another login. Return to the stored"
                        + " values, and open a new reader."));
  }

  private Optional<RemoteReader> find(ApiRequest request, Parameters in) {
    return Optional.ofNullable(readers.get(sessions.handleOf(request.user(), in.text("reader"))));
  }
}
