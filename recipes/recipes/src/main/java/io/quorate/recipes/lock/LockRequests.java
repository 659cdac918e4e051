package io.quorate.recipes.lock;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Contender;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.internal.Holders;
import io.quorate.recipes.internal.QueueView;
import io.quorate.recipes.internal.Settled;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the requests for the locks and semaphores at a path. Use {@code Quorate.requests}. */
public final class LockRequests {
  private LockRequests() {}

  /**
   * Returns the requests of each kind of lock in their order.
   *
   * @param names the children of {@code path}
   */
  public static CompletableFuture<List<LockRequest>> read(
      QuorateClient client, String path, List<String> names) {
    return Settled.all(
            List.of(
                new Holders(client, path, DistributedLock::labelOf)
                    .describeExclusive(names, "lock"),
                Turn.waiting(client, path, names),
                ofReadWriteLock(client, path, names),
                PermitQueue.requests(client, path, names)))
        .thenApply(kinds -> kinds.stream().flatMap(List::stream).toList());
  }

  private static CompletableFuture<List<LockRequest>> ofReadWriteLock(
      QuorateClient client, String path, List<String> names) {
    List<Contender> queue = QueueView.of(names, "", DistributedReadWriteLock.LABELS).contenders();
    return new Holders(client, path, DistributedReadWriteLock.LABELS)
        .describe(
            queue,
            DistributedReadWriteLock.holders(queue).size(),
            each -> each.label().equals(DistributedReadWriteLock.READ) ? "read" : "write");
  }
}
