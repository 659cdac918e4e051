package io.quorate.server.http;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.lock.internal.Break;
import io.quorate.recipes.lock.internal.GrantedRequest;
import io.quorate.server.web.HttpProblem;
import java.util.concurrent.CompletableFuture;

/** The endpoints that take a lock, permits or a leadership from another client. */
record Interventions(LocalClients clients) {
  record Recalled(String path) {}

  record Broken(String path, long pauseMillis) {}

  CompletableFuture<Recalled> recall(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    return holder(request, path, in.fencingToken())
        .thenCompose(holder -> holder.recall(clients.of(request.user())))
        .thenApply(done -> new Recalled(path));
  }

  CompletableFuture<Broken> breakLock(ApiRequest request, Parameters in) {
    String path = in.recipePath("path");
    QuorateClient client = clients.of(request.user());
    Break action = new Break(client, path);
    if (in.flag("unsafe")) {
      CompletableFuture<?> broken =
          in.has("fencingToken")
              ? holder(request, path, in.fencingToken())
                  .thenCompose(holder -> action.unsafely(holder))
              : clients.readLatest(request.user(), same -> action.unsafely(null));
      return broken.thenApply(done -> new Broken(path, 0));
    }
    if (!in.has("fencingToken")) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected the fencingToken of a holder, but it is missing.");
    }
    return holder(request, path, in.fencingToken())
        .thenCompose(action::safely)
        .thenApply(pause -> new Broken(path, pause.toMillis()));
  }

  private CompletableFuture<GrantedRequest> holder(ApiRequest request, String path, long token) {
    return clients.readLatest(
        request.user(), client -> GrantedRequest.withToken(client, path, token));
  }
}
