package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Subscription;
import io.quorate.client.WatchScope;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A state that a client can read once or follow with long polls. Both begin with a sync, so a
 * client that changes its server never gets an older state.
 */
final class View {
  /** A state as the client gets it. */
  interface State {
    String revision();
  }

  /** A state whose JSON many polls share. */
  record Encoded(String revision, byte[] json) {}

  private final FairScheduler scheduler;
  private final LocalClients clients;
  private final Feeds.Reader<Encoded> reader;
  private final Feeds<Encoded> feeds;

  View(
      FairScheduler scheduler, LocalClients clients, WatchScope scope, Feeds.Reader<State> states) {
    this.scheduler = scheduler;
    this.clients = clients;
    reader =
        (client, path) ->
            states
                .read(client, path)
                .thenApply(state -> new Encoded(state.revision(), HttpJson.write(state)));
    feeds = new Feeds<>(scheduler, clients, scope, reader);
  }

  /** Returns the revision of a state that has no version: it changes only with the content. */
  static String revisionOf(Object... content) {
    return RecipePaths.sha256(new String(HttpJson.write(content), UTF_8)).substring(0, 16);
  }

  CompletableFuture<Response> answer(ApiRequest request, Parameters in, String path) {
    if (in.has("waitMillis") && !in.has("after")) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected after with waitMillis. Send the revision of the last answer in it.");
    }
    if (in.has("after")) {
      String revision = in.text("after");
      Duration wait = Duration.ofMillis(in.number("waitMillis"));
      return clients
          .of(request.user())
          .syncAsync()
          .thenCompose(done -> new LongPoll(request, path, revision).begin(wait));
    }
    return clients
        .readLatest(request.user(), client -> reader.read(client, path))
        .thenApply(
            state -> {
              if (state.revision().equals(ZnodeRevision.MISSING)) {
                throw HttpProblem.Code.NOT_FOUND.because("The znode %s does not exist.", path);
              }
              return Response.ok(state.json());
            });
  }

  /** A request that waits for the first new state, or until its time is over. */
  private final class LongPoll {
    private final ApiRequest request;
    private final Feed<Encoded>.Cursor cursor;
    private final CompletableFuture<Response> result = new CompletableFuture<>();
    private final String revision;
    private boolean timeIsOver;

    LongPoll(ApiRequest request, String path, String revision) {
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
        Futures.then(cursor.read(), Runnable::run, this::onState, result::completeExceptionally);
      }
    }

    private void onState(Encoded state) {
      if (timeIsOver || !state.revision().equals(revision)) {
        result.complete(Response.ok(state.json()));
      } else if (!result.isDone()) {
        cursor.afterChange(this::read);
      }
    }
  }
}
