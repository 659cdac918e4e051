package io.quorate.recipes.lock.internal;

import io.quorate.client.Deadline;
import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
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

  /** Keeps a held grant for a minimum time from now, unless its present minimum ends later. */
  public static CompletableFuture<?> extend(AbstractGrant grant, Duration minimum) {
    Deadline kept = grant.keptUntil;
    if (minimum.compareTo(kept == null ? Duration.ZERO : kept.remaining()) <= 0) {
      return CompletableFuture.completedFuture(true);
    }
    // This fails if the grant has no placeholders. The servers apply both writes in order.
    List<Op> ops = new ArrayList<>(List.of(grant.guard()));
    Placeholder.HOLD.pathsFor(grant.node).forEach(path -> ops.add(Op.delete(path)));
    var unused = grant.client.spi().withoutRequestTimeout().multiAsync(ops);
    return Waits.forCaller(grant.client, create(grant, minimum), created -> {});
  }

  private static CompletableFuture<MultiResult> create(AbstractGrant grant, Duration minimum) {
    QuorateClient client = grant.client;
    List<Op> ops = new ArrayList<>();
    ops.add(grant.guard());
    byte[] owner = LockHolder.data(client.clientName(), 0, false);
    ops.addAll(Placeholder.HOLD.create(grant.node, owner, minimum));
    return client
        .spi()
        .withoutRequestTimeout()
        .multiAsync(ops)
        .thenApply(
            created -> {
              // The servers delete an expired znode a moment late, which could skip a scheduled
              // job.
              client.spi().schedule(minimum, () -> remove(grant, created.zxid()));
              grant.keptUntil = Deadline.after(minimum, client.spi()::nanoTime);
              return created;
            });
  }

  private static void keep(
      AbstractGrant grant, Duration minimum, CompletableFuture<AbstractGrant> result) {
    Futures.then(
        create(grant, minimum),
        grant.client.spi().executor(),
        created -> {
          if (!result.complete(grant)) {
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
