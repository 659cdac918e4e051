package io.quorate.recipes.internal.lock;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Keeps a lock taken for a minimum time, even if its holder releases it earlier or dies. */
public final class MinimumHold {
  private MinimumHold() {}

  /**
   * Creates the {@linkplain Placeholder#HOLD placeholders} of a grant before its caller gets it.
   * Ending the result early withdraws the request, and leaves nothing behind.
   */
  public static CompletableFuture<AbstractGrant> of(
      CompletableFuture<? extends AbstractGrant> request, Duration minimum) {
    CompletableFuture<AbstractGrant> result = new CompletableFuture<>();
    Futures.then(
        request,
        Runnable::run,
        grant -> keep(grant, minimum, result),
        result::completeExceptionally);
    var unused = result.whenComplete((grant, failure) -> request.cancel(false));
    return result;
  }

  private static void keep(
      AbstractGrant grant, Duration minimum, CompletableFuture<AbstractGrant> result) {
    QuorateClient client = grant.client;
    List<Op> ops = new ArrayList<>();
    ops.add(grant.guard());
    byte[] owner = LockHolder.data(client.clientName(), 0, false);
    ops.addAll(Placeholder.HOLD.create(grant.node, owner, minimum));
    Futures.then(
        client.spi().withoutRequestTimeout().multiAsync(ops),
        client.spi().executor(),
        created -> {
          if (result.complete(grant)) {
            // The servers delete an expired znode a moment late, which could skip a scheduled job.
            client.spi().schedule(minimum, () -> remove(grant, created.zxid()));
          } else {
            remove(grant, created.zxid());
            var unused = grant.release();
          }
        },
        failure -> {
          var unused = grant.release();
          result.completeExceptionally(failure);
        });
  }

  private static void remove(AbstractGrant grant, long czxid) {
    List<Op> ops = new ArrayList<>();
    for (String path : Placeholder.HOLD.pathsFor(grant.node)) {
      ops.add(Op.checkCzxid(path, czxid));
      ops.add(Op.delete(path));
    }
    var unused = grant.client.multiAsync(ops);
  }
}
