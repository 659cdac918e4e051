package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.Consistency;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.LeasedQueue;
import io.quorate.recipes.internal.lock.LockQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The requests for locks and leaderships that a lease has made, so that a repeated request finds
 * its znode. It can contain requests that have ended, but it lacks none (see {@link LeaseSession}).
 */
final class LeaseRequests {
  /** Ended requests are dropped when the number of all has doubled, and is at least this one. */
  private static final int RELOAD_MIN = 64;

  /** A znode with more data is no request of this API. Keeping it would double its memory. */
  private static final int OWNER_CHARS_MAX = 1_000;

  private final QuorateClient client;
  private final Map<Key, Ephemeral> znodes = new HashMap<>();
  private int reloadAt;

  private record Key(String directory, String owner) {}

  LeaseRequests(QuorateClient client) {
    this.client = client;
  }

  /** Reads the requests if that is necessary. Call it before the other methods. */
  CompletableFuture<Void> load() {
    if (znodes.size() < reloadAt) {
      return completedFuture(null);
    }
    znodes.clear();
    reloadAt = 0;
    return client
        .ephemeralsAsync()
        .thenCompose(
            paths ->
                Futures.all(
                    paths.stream()
                        .filter(path -> LockQueue.isEntry(ZnodePath.name(path)))
                        .map(this::load)
                        .toList()))
        .thenRun(() -> reloadAt = Math.max(RELOAD_MIN, 2 * znodes.size()));
  }

  private CompletableFuture<Boolean> load(String path) {
    CompletableFuture<Boolean> found =
        client
            .getAsync(path)
            .thenApply(
                znode -> {
                  ZnodeStat stat = znode.stat();
                  String owner = znode.data() == null ? "" : new String(znode.data(), UTF_8);
                  if (owner.length() <= OWNER_CHARS_MAX) {
                    add(owner, new Ephemeral(path, stat.czxid(), stat.ephemeralOwner()));
                  }
                  return true;
                });
    // A queue that the lease may no longer read must not block its other locks.
    return Futures.orIf(NoAuthException.class, Futures.orIfGone(found, false), false);
  }

  void add(String owner, Ephemeral znode) {
    znodes.put(new Key(ZnodePath.parent(znode.path()), owner), znode);
  }

  /** Returns the request of an owner if it is still in its queue. */
  CompletableFuture<Optional<Ephemeral>> find(String directory, String owner) {
    Ephemeral known = znodes.get(new Key(directory, owner));
    if (known == null) {
      return completedFuture(Optional.empty());
    }
    // Another server may have withdrawn it a moment ago.
    return client
        .existsAsync(known.path(), Consistency.LINEARIZABLE)
        .thenApply(stat -> stat.filter(it -> it.czxid() == known.czxid()).map(it -> known));
  }

  Optional<Ephemeral> byToken(String directory, long fencingToken) {
    return znodes.entrySet().stream()
        .filter(it -> it.getValue().czxid() == fencingToken)
        .filter(it -> it.getKey().directory().equals(directory))
        .map(Map.Entry::getValue)
        .findAny();
  }

  /** Returns whether the request was still in its queue. */
  CompletableFuture<Boolean> release(Ephemeral znode) {
    return LeasedQueue.remove(client, znode)
        .thenApply(
            removed -> {
              znodes.values().remove(znode);
              return removed;
            });
  }
}
