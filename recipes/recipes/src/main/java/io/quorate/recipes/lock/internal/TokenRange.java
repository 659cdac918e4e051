package io.quorate.recipes.lock.internal;

import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The fencing tokens that one request owns: the numbers from its own czxid up to the czxid of the
 * next request, excluding that one. The ranges follow each other like the holders do. So a holder
 * that needs only one token uses its czxid, as Curator and kazoo do.
 *
 * <p>The next request can have the very next zxid. To make room, {@link #widen} sends writes that
 * change nothing, each of which uses up a zxid. Then {@link #read} finds out how many came before
 * the next request. Only that read matters for safety.
 *
 * @param limit no later holder's token will be below it
 * @param isFinal whether another request follows, so that the range cannot grow
 */
record TokenRange(long limit, boolean isFinal) {
  /** How many of the later requests one read examines, because some may have just left. */
  private static final int SUCCESSORS_READ = 4;

  private static final TokenRange UNKNOWN = new TokenRange(0, true);

  /** Sends empty writes, and returns their zxids in ascending order. */
  static CompletableFuture<List<Long>> widen(QuorateClient client, String path, long writes) {
    List<Op> empty = List.of(Op.check(path, WriteOp.ANY_VERSION));
    List<CompletableFuture<MultiResult>> answers = new ArrayList<>();
    for (long i = 0; i < writes; i++) {
      answers.add(client.multiAsync(empty));
    }
    return Futures.all(answers).thenApply(all -> all.stream().map(MultiResult::zxid).toList());
  }

  /**
   * Reads the range of a request.
   *
   * @param seen a zxid that the server of this client has applied. A request that the reads miss is
   *     newer
   */
  static CompletableFuture<TokenRange> read(QuorateClient client, Ephemeral own, long seen) {
    return RemoteTree.read(client, tree -> in(tree, own, seen))
        .thenCompose(
            // A later request that has left was never granted, but only if the own one still
            // exists.
            found ->
                client
                    .existsAsync(own.path())
                    .thenApply(
                        stat ->
                            stat.isPresent() && stat.get().czxid() == own.czxid()
                                ? found
                                : UNKNOWN));
  }

  private static TokenRange in(ZnodeReader tree, Ephemeral own, long seen) {
    String path = ZnodePath.parent(own.path());
    LockQueue queue = LockQueue.inspect(tree, path);
    QueueEntry request = queue.find(own.name());
    if (request == null) {
      return UNKNOWN;
    }
    List<QueueEntry> later = queue.after(request);
    long first = Long.MAX_VALUE;
    for (QueueEntry each : later.subList(0, Math.min(later.size(), SUCCESSORS_READ))) {
      ZnodeStat stat = tree.stat(ZnodePath.child(path, each.name()));
      if (stat != null && stat.ephemeralOwner() != 0) {
        first = Math.min(first, stat.czxid());
      }
    }
    boolean isFollowed = first != Long.MAX_VALUE;
    return isFollowed || later.size() <= SUCCESSORS_READ
        ? new TokenRange(Math.min(first, seen + 1), first <= seen)
        : UNKNOWN;
  }
}
