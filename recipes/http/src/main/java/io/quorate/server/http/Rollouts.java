package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.Op;
import io.quorate.client.ProtectedException;
import io.quorate.client.RequestTooLargeException;
import io.quorate.client.Subscription;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Drives the rollouts of HTTP clients and of the console. They continue after their request. */
final class Rollouts {
  private static final Duration RESULT_TIME = Duration.ofMinutes(10);
  private static final long RESULT_BYTES_MAX = 4 << 20;
  private static final int ENTRY_BYTES = 512;

  /** Room for the reports of the first readers. */
  private static final long REPORTS_BYTES = 128 << 10;

  /** The estimated heap of a driver's watches for each segment of a changed path. */
  private static final long SEGMENT_BYTES = 2 << 10;

  private final LocalClients clients;
  private final HostedSessions sessions;
  private final Map<HostedSessions.Handle, Run> running = new HashMap<>();
  private final Cache<HostedSessions.Handle, Response> results =
      recent(answer -> answer.body().length);

  // The console asks by the id of a rollout.
  private final Map<Started, Rollout> started = new HashMap<>();
  private final Cache<Started, CompletableFuture<RolloutStatus>> ended =
      recent(
          last ->
              last.handle(
                      (status, failure) ->
                          String.valueOf(failure == null ? status : failure).length())
                  .join());

  private record Started(User user, String id) {}

  record Running(String ticket, RolloutStatus rollout) {}

  /**
   * @param written the value at the path of the request, unless it has changed again
   */
  record Result(
      boolean changed,
      @Nullable Release release,
      RolloutStatus rollout,
      @JsonUnwrapped Write.@Nullable Written written) {}

  private record Run(
      HostedSessions.Session session, Rollout rollout, Set<CompletableFuture<Response>> waiters) {}

  Rollouts(LocalClients clients, HostedSessions sessions) {
    this.clients = clients;
    this.sessions = sessions;
  }

  private static <K, V> Cache<K, V> recent(ToIntFunction<V> bytes) {
    return Caffeine.newBuilder()
        .executor(Runnable::run)
        .expireAfterWrite(RESULT_TIME)
        .maximumWeight(RESULT_BYTES_MAX)
        .<K, V>weigher((key, value) -> ENTRY_BYTES + bytes.applyAsInt(value))
        .build();
  }

  /** Runs a plain write, unless the request or a policy demands a rollout. */
  static CompletableFuture<?> choose(
      boolean asks,
      Parameters in,
      Supplier<CompletableFuture<?>> plain,
      Supplier<CompletableFuture<?>> rollout) {
    if (!in.has("stages") && (in.has("observeMillis") || in.flag("approval"))) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected stages with observeMillis and approval.");
    }
    if (asks || in.flag("dryRun") || in.has("stages")) {
      return rollout.get();
    }
    return Futures.<Object>recover(
        ProtectedException.class,
        plain.get().thenApply(it -> it),
        () -> rollout.get().thenApply(it -> it));
  }

  /** Starts the rollout of a request, and lets the request wait for it. */
  CompletableFuture<HttpApi.Later> start(
      ApiRequest request, Parameters in, Function<Releases, Draft> draft) {
    String root = in.recipePath("path");
    List<Op> guard = Write.guardOf(in);
    // The driver reads without a limit, and it checks the guard only after the stages.
    return clients
        .parse(
            request.user(),
            (client, parser) ->
                draft
                    .apply(new Releases(client, root, parser))
                    .changesAsync()
                    .thenCompose(
                        changes ->
                            guard.isEmpty()
                                ? completedFuture(changes)
                                : client.multiAsync(guard).thenApply(held -> changes)))
        .thenCompose(
            changes ->
                run(
                    request.user(),
                    root,
                    bytesOf(root)
                        + in.length()
                        + changes.stream().mapToLong(Rollouts::bytesOf).sum(),
                    releases -> {
                      request.requireCurrent();
                      return Parameters.validated(
                          () -> withOptions(draft.apply(releases).rollout(), in));
                    }))
        .thenApply(run -> new HttpApi.Later(await(request, in, run)));
  }

  /** Starts a rollout with the permissions of a user. */
  CompletableFuture<Rollout> start(User user, String root, Function<Releases, Rollout> rollout) {
    return run(user, root, 0, rollout)
        .thenApply(
            run -> {
              Started key = new Started(user, run.rollout().id());
              started.put(key, run.rollout());
              var unused =
                  run.rollout()
                      .awaitAsync()
                      .whenComplete(
                          (status, failure) -> {
                            started.remove(key);
                            ended.put(
                                key,
                                failure == null
                                    ? completedFuture(status)
                                    : failedFuture(problemOf(failure)));
                          });
              return run.rollout();
            });
  }

  /**
   * Returns the status of a rollout from {@link #start(User, String, Function)}, or its failure.
   */
  CompletableFuture<RolloutStatus> status(User user, String id) {
    Started key = new Started(user, id);
    Rollout rollout = started.get(key);
    if (rollout != null) {
      // The driver still deletes its candidates after the last status.
      return rollout.status().phase() == RolloutStatus.Phase.ENDED
          ? rollout.awaitAsync().exceptionallyCompose(failure -> failedFuture(problemOf(failure)))
          : completedFuture(rollout.status());
    }
    return Optional.ofNullable(ended.getIfPresent(key))
        .orElseThrow(
            () ->
                HttpProblem.Code.NOT_FOUND.because(
                    "You have started no rollout %s at this server recently.", id));
  }

  private static long bytesOf(String path) {
    return (SEGMENT_BYTES + 2L * path.length()) * (1 + path.chars().filter(c -> c == '/').count());
  }

  private static long bytesOf(ValueChange change) {
    return bytesOf(change.key())
        + Stream.of(change.before(), change.after())
            .mapToLong(data -> data == null ? 0 : data.length)
            .sum();
  }

  private static Rollout withOptions(Rollout rollout, Parameters in) {
    if (in.has("stages")) {
      Stages stages =
          Stages.parse(in.text("stages")).observe(Duration.ofMillis(in.number("observeMillis")));
      rollout.stages(in.flag("approval") ? stages.withApproval() : stages);
    }
    rollout.withoutEvidence(in.list("withoutEvidence").toArray(String[]::new));
    in.list("overrule").forEach(rollout::overrule);
    rollout.restartTimeout(Duration.ofMillis(in.number("restartTimeoutMillis")));
    if (in.flag("force")) {
      rollout.force();
    }
    if (in.flag("dryRun")) {
      rollout.dryRun();
    }
    return rollout.deadline(Duration.ofMillis(in.number("deadlineMillis")));
  }

  private CompletableFuture<Run> run(
      User user, String root, long bytes, Function<Releases, Rollout> rollout) {
    // The driver also follows its values and candidates.
    HostedSessions.Session session =
        sessions.open(
            user,
            REPORTS_BYTES + bytes * 3 / 2,
            builder -> builder.clientName(user.via() + " rollout"));
    session.grew(bytes);
    return session
        .client
        .syncAsync()
        .thenApply(
            connected -> {
              Run run =
                  new Run(
                      session,
                      rollout.apply(new Releases(session.client, root, clients.parser())).start(),
                      new HashSet<>());
              running.put(session.handle, run);
              Futures.then(
                  run.rollout().awaitAsync().thenCompose(status -> resultOf(run, root, status)),
                  session.queue,
                  result -> finish(run, Response.ok(HttpJson.write(result))),
                  failure -> finish(run, problemOf(failure).response()));
              return run;
            })
        .exceptionallyCompose(
            failure -> {
              session.close();
              return failedFuture(failure);
            });
  }

  private static CompletableFuture<Result> resultOf(Run run, String root, RolloutStatus status) {
    if (!status.succeeded()) {
      HttpProblem.Code code =
          switch (status.outcome()) {
            case UNKNOWN -> HttpProblem.Code.OUTCOME_UNKNOWN;
            case FAILED -> HttpProblem.Code.RELEASE_FAILED;
            default -> HttpProblem.Code.NOT_RELEASED;
          };
      CompletableFuture<HttpProblem> ended = run.session().ended;
      throw code.because(
          String.join(" ", status.lines())
              + (ended.isDone() ? " " + ended.join().getMessage() : ""));
    }
    Optional<Release> release = run.rollout().release();
    return run.session()
        .client
        .existsAsync(root)
        .exceptionally(failure -> Optional.empty())
        .thenApply(
            found ->
                new Result(
                    release.isPresent(),
                    release.orElse(null),
                    status,
                    found
                        .filter(
                            stat ->
                                release.isPresent()
                                    && release.get().keys().contains("")
                                    && release.get().zxid() == stat.mzxid())
                        .map(stat -> Write.Written.of(root, ZnodeRevision.of(stat)))
                        .orElse(null)));
  }

  /** The stages can conflict with a policy, and a release can have too many values. */
  private static HttpProblem problemOf(Throwable failure) {
    return Futures.unwrap(failure) instanceof IllegalArgumentException invalid
            && !(invalid.getCause() instanceof RequestTooLargeException)
        ? HttpProblem.Code.INVALID_REQUEST.because(String.valueOf(invalid.getMessage()))
        : ClientFailures.toProblem(failure);
  }

  private void finish(Run run, Response answer) {
    run.session().close();
    running.remove(run.session().handle);
    results.put(run.session().handle, answer);
    List.copyOf(run.waiters()).forEach(waiter -> waiter.complete(answer));
  }

  CompletableFuture<Response> await(ApiRequest request, Parameters in) {
    HostedSessions.Handle ticket = sessions.handleOf(request.user(), in.text("ticket"));
    Run run = running.get(ticket);
    return run != null
        ? await(request, in, run)
        : completedFuture(
            Optional.ofNullable(results.getIfPresent(ticket))
                .orElseThrow(
                    () ->
                        HttpProblem.Code.NOT_FOUND.because(
                            "This server has no such ticket for your login. config/releases shows"
                                + " whether the release was stored.")));
  }

  private static CompletableFuture<Response> await(ApiRequest request, Parameters in, Run run) {
    CompletableFuture<Response> answer = new CompletableFuture<>();
    run.waiters().add(answer);
    Subscription timer =
        run.session()
            .queue
            .after(
                Duration.ofMillis(in.number("waitMillis")),
                () -> {
                  Running now = new Running(run.session().handle.text(), run.rollout().status());
                  answer.complete(new Response(202, "application/json", HttpJson.write(now)));
                });
    var unused =
        request.left().thenRun(() -> answer.completeExceptionally(HttpProblem.clientLeft()));
    return answer.whenComplete(
        (response, failure) -> {
          timer.close();
          run.waiters().remove(answer);
        });
  }
}
