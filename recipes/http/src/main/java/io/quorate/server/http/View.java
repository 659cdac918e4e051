package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Subscription;
import io.quorate.client.WatchScope;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A state that a client can read once, poll for, or follow as server-sent events. All three begin
 * with a sync, so a client that changes its server never gets an older state.
 */
final class View {
  /** A state as the client gets it. */
  interface State {
    String revision();
  }

  /** A state whose JSON many subscribers share. */
  record Encoded(String revision, byte[] json) {}

  private final FairScheduler scheduler;
  private final LocalClients clients;
  private final Feeds.Reader<Encoded> reader;
  private final Feeds<Encoded> feeds;

  /** Whether the reader needs the client's revision. If not, all subscribers share each read. */
  private final boolean readsHistory;

  View(
      FairScheduler scheduler,
      LocalClients clients,
      WatchScope scope,
      boolean readsHistory,
      Feeds.Reader<State> states) {
    this.scheduler = scheduler;
    this.clients = clients;
    this.readsHistory = readsHistory;
    reader =
        (client, path, revision) ->
            states
                .read(client, path, revision)
                .thenApply(state -> new Encoded(state.revision(), HttpJson.write(state)));
    feeds = new Feeds<>(scheduler, clients, scope, reader);
  }

  /** Returns the revision of a state that has no version: it changes only with the content. */
  static String revisionOf(Object... content) {
    return RecipePaths.sha256(new String(HttpJson.write(content), UTF_8)).substring(0, 16);
  }

  static boolean isFollowed(ApiRequest request, Parameters in) {
    return request.events() != null || in.has("after");
  }

  CompletableFuture<Response> answer(ApiRequest request, Parameters in, String path) {
    if (in.has("waitMillis") && !in.has("after")) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected after with waitMillis. Send the revision of the last answer in it.");
    }
    String lastEvent = request.headers().get("last-event-id");
    if (lastEvent != null) {
      in.checkLike("after", "Last-Event-ID", lastEvent);
    }
    if (isFollowed(request, in)) {
      String after = in.has("after") ? in.text("after") : "";
      String revision = request.events() == null || lastEvent == null ? after : lastEvent;
      Duration wait = Duration.ofMillis(in.number("waitMillis"));
      return clients
          .of(request.user())
          .syncAsync()
          .thenCompose(done -> new Subscriber(request, path, revision).begin(wait));
    }
    return clients
        .readLatest(request.user(), client -> reader.read(client, path, ""))
        .thenApply(
            state -> {
              if (state.revision().equals(ZnodeRevision.MISSING)) {
                throw HttpProblem.Code.NOT_FOUND.because("The znode %s does not exist.", path);
              }
              return Response.ok(state.json());
            });
  }

  /** A long poll, which ends with the first new state, or a stream, which sends each of them. */
  private final class Subscriber {
    /** A stream without events sends a comment after this time, or after the next read. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private final ApiRequest request;
    private final Feed<Encoded>.Cursor cursor;
    private final CompletableFuture<Response> result = new CompletableFuture<>();
    private String revision;
    private long sentNanos = System.nanoTime() - SILENCE.toNanos();
    private boolean timeIsOver;

    Subscriber(ApiRequest request, String path, String revision) {
      this.request = request;
      this.revision = revision;
      cursor = feeds.follow(request.user(), path);
    }

    CompletableFuture<Response> begin(Duration wait) {
      FairScheduler.UserQueue userQueue = scheduler.of(request.user());
      Subscription timer =
          userQueue.after(
              wait,
              () -> {
                timeIsOver = true;
                cursor.wake();
              });
      read();
      Futures.then(
          request.left(),
          userQueue,
          left -> result.completeExceptionally(HttpProblem.clientLeft()),
          result::completeExceptionally);
      return result.whenComplete(
          (response, failure) -> {
            timer.close();
            cursor.close();
          });
    }

    private void read() {
      if (!result.isDone()) {
        Futures.then(
            cursor.read(readsHistory ? revision : ""),
            Runnable::run,
            this::onState,
            result::completeExceptionally);
      }
    }

    private void onState(Encoded state) {
      boolean isNew = !state.revision().equals(revision);
      ApiRequest.Events events = request.events();
      if (result.isDone()) {
        return;
      }
      if (events == null && (isNew || timeIsOver)) {
        result.complete(Response.ok(state.json()));
      } else if (events != null && isNew) {
        revision = state.revision();
        if (readsHistory) {
          cursor.wake(); // the history can have a further version
        }
        send(events, "id: " + revision + "\ndata: ", state.json());
      } else if (events != null && System.nanoTime() - sentNanos >= SILENCE.toNanos()) {
        send(events, ": unchanged\n", new byte[0]);
      } else {
        next();
      }
    }

    private void send(ApiRequest.Events events, String head, byte[] data) {
      sentNanos = System.nanoTime();
      events.send(head, data, this::next);
    }

    private void next() {
      if (!result.isDone()) {
        cursor.afterChange(this::read);
      }
    }
  }
}
