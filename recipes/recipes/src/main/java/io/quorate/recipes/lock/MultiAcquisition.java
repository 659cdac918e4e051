package io.quorate.recipes.lock;

import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Acquires the locks of a {@link MultiLock} one after the other. If one of them fails, or the
 * caller ends the result, it releases the others. Confined to a serial executor.
 */
final class MultiAcquisition {
  private final String what;
  private final List<DistributedLock> locks;
  private final Executor executor;
  private final Deadline deadline;
  private final boolean mayWait;
  private final CompletableFuture<MultiGrant> result = new CompletableFuture<>();
  private final List<Grant> granted = new ArrayList<>();
  private CompletableFuture<?> request = CompletableFuture.completedFuture(null);

  MultiAcquisition(
      QuorateClient client, String what, List<DistributedLock> locks, Duration timeout) {
    this.what = what;
    this.locks = locks;
    this.executor = client.spi().newSerialExecutor(what);
    this.deadline = Deadline.after(timeout, client.spi()::nanoTime);
    this.mayWait = !timeout.isZero() && !timeout.isNegative();
  }

  /** Sends the first request. Call once. */
  CompletableFuture<MultiGrant> begin() {
    executor.execute(this::next);
    Futures.then(result, executor, done -> end(), failure -> end());
    return result;
  }

  private void next() {
    if (result.isDone()) {
      return;
    }
    if (granted.size() == locks.size()) {
      finish();
      return;
    }
    Duration left = mayWait ? deadline.remaining() : Duration.ZERO;
    CompletableFuture<Grant> asked = locks.get(granted.size()).begin(left);
    request = asked;
    Futures.then(
        asked,
        executor,
        grant -> {
          granted.add(grant);
          if (result.isDone()) {
            end();
          } else {
            next();
          }
        },
        result::completeExceptionally);
  }

  private void finish() {
    if (granted.stream().allMatch(Grant::isHeld)) {
      List<Grant> all = List.copyOf(granted);
      granted.clear();
      if (!result.complete(new MultiGrant(all))) {
        all.forEach(Grant::close);
      }
    } else if (mayWait && !deadline.hasPassed()) {
      // One was lost while this waited for another one. Keeping the others would break the order.
      releaseAll();
      next();
    } else {
      result.completeExceptionally(
          new WaitTimeoutException(what + ": a grant was lost during the wait for the others"));
    }
  }

  /** Releases what the caller did not get. */
  private void end() {
    request.cancel(false);
    releaseAll();
  }

  private void releaseAll() {
    granted.forEach(Grant::close);
    granted.clear();
  }
}
