package io.quorate.server.http;

import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The feeds for one kind of state, by user and path.
 *
 * @param <S> the state
 */
final class Feeds<S> {
  /** Reads a state. */
  interface Reader<S> {
    CompletableFuture<? extends S> read(QuorateClient client, String path);
  }

  private record Key(User user, String path) {}

  private final FairScheduler scheduler;
  private final LocalClients clients;
  private final WatchScope scope;
  private final Reader<S> reader;
  private final Map<Key, Feed<S>> feeds = new HashMap<>();

  Feeds(FairScheduler scheduler, LocalClients clients, WatchScope scope, Reader<S> reader) {
    this.scheduler = scheduler;
    this.clients = clients;
    this.scope = scope;
    this.reader = reader;
  }

  /** Begins to follow a path. The caller must close the result. */
  Feed<S>.Cursor follow(User user, String path) {
    Key key = new Key(user, path);
    Feed<S> feed = feeds.get(key);
    if (feed == null || feed.isBroken()) {
      QuorateClient watching = clients.of(user);
      feed =
          new Feed<>(
              scheduler.of(user),
              watching,
              path,
              scope,
              () -> {
                // This also counts as a use, so only the limit for their number closes the client.
                if (!clients.of(user).equals(watching)) {
                  throw HttpProblem.Code.LIMIT_REACHED.because("This server has too many clients.");
                }
                return clients.read(
                    user, client -> reader.read(client, path).thenApply(state -> state));
              },
              unused -> feeds.remove(key, unused));
      feeds.put(key, feed);
    }
    return feed.open();
  }
}
