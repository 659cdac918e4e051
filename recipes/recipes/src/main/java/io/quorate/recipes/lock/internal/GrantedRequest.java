package io.quorate.recipes.lock.internal;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One holder of a lock, of permits or of a leadership, as an operator has seen it.
 *
 * @param path the path of its request
 * @param listens whether it notices a recall and a deletion. Other libraries do not
 */
public record GrantedRequest(String path, Znode znode, QueueEntry entry, boolean listens) {
  /** An operator's request has changed nothing. The message says why, and what to do next. */
  public static final class RefusedException extends QuorateException {
    RefusedException(String message) {
      super(message);
    }
  }

  /** Reads the holders. After the limit of a semaphore became smaller, some can be waiters. */
  public static CompletableFuture<List<GrantedRequest>> all(
      QuorateClient client, String directory) {
    return RemoteTree.read(client, tree -> all(tree, directory));
  }

  private static List<GrantedRequest> all(ZnodeReader tree, String directory) {
    LockQueue queue = LockQueue.inspect(tree, directory);
    Znode semaphore = queue.permits() == 0 ? null : tree.get(directory);
    StoredLimit limit = semaphore == null ? null : StoredLimit.parse(semaphore.data());
    List<GrantedRequest> found = new ArrayList<>();
    for (QueueEntry entry : (limit == null ? queue : queue.withLimit(limit.highest())).holders()) {
      String path = ZnodePath.child(directory, entry.name());
      Znode znode = tree.get(path);
      if (znode != null) {
        // ZooKeeper's own recipe has our names, but no aliases.
        boolean listens = entry.type().isOurs() && queue.find(entry.name()) != null;
        found.add(new GrantedRequest(path, znode, entry, listens));
      }
    }
    return found;
  }

  /** Reads the holder with a token, or fails with a {@link RefusedException}. */
  public static CompletableFuture<GrantedRequest> withToken(
      QuorateClient client, String directory, long token) {
    return all(client, directory)
        .thenApply(
            all ->
                all.stream()
                    .filter(each -> each.znode.stat().czxid() == token)
                    .findFirst()
                    .orElseThrow(
                        () ->
                            new RefusedException(
                                "No holder of %s has the token %d. It may have released the lock, or this is a later token of its turn. Pass the token that the list of holders shows."
                                    .formatted(directory, token))));
  }

  public LockHolder holder() {
    return LockHolder.of(znode);
  }

  Ephemeral request() {
    return new Ephemeral(path, znode.stat().czxid(), znode.stat().ephemeralOwner());
  }

  /** Asks it to release what it holds, unless it has just done so. A leader steps down. */
  public CompletableFuture<?> recall(QuorateClient client) {
    return listens
        ? touch(client)
        : refuse("cannot be asked to release it. Stop it in its application instead.");
  }

  /** Writes the data of its znode again, which the holder watches. Empty if it has left. */
  CompletableFuture<Optional<LockHolder>> touch(QuorateClient client) {
    return Futures.orIfGone(
        client
            .multiAsync(Op.checkCzxid(path, znode.stat().czxid()), Op.set(path, znode.data()))
            .thenApply(done -> Optional.of(holder())),
        Optional.empty());
  }

  <T> CompletableFuture<T> refuse(String why) {
    RequestType type = entry.type().isOurs() ? RequestType.UNKNOWN : entry.type();
    return CompletableFuture.failedFuture(
        new RefusedException(
            "The holder of %s uses another library (%s), which %s"
                .formatted(ZnodePath.parent(path), type.library(), why)));
  }
}
