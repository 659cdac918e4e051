package io.quorate.recipes.queue.internal;

import io.quorate.client.MultiResult;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.async.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One transaction that changes several items, and then runs further operations. */
final class ChangeBatch {
  /** The servers slow down transactions with more than 64 operations. A take needs three. */
  static final int OPS_MAX = 56;

  private final List<Op> ops = new ArrayList<>();

  /** For each operation, the index of its change; -1 for the further ones. */
  private final List<Integer> owners = new ArrayList<>();

  private final int[] starts;
  private final int furtherAt;
  private final int optionalAt;

  ChangeBatch(List<ItemChange> changes, List<Op> further) {
    starts = new int[changes.size()];
    for (int i = 0; i < changes.size(); i++) {
      starts[i] = ops.size();
      add(changes.get(i).required(), i);
    }
    furtherAt = ops.size();
    add(further, -1);
    optionalAt = ops.size();
    for (int i = 0; i < changes.size(); i++) {
      add(changes.get(i).optional(), i);
    }
  }

  private void add(List<Op> more, int owner) {
    for (Op op : more) {
      ops.add(op);
      owners.add(owner);
    }
  }

  /** Sends the transaction, and repeats it without each optional operation that does not apply. */
  CompletableFuture<MultiResult> send(QuorateClient client) {
    return Futures.call(() -> client.multiAsync(ops))
        .exceptionallyCompose(
            failure -> {
              if (Futures.unwrap(failure) instanceof OperationException refusal
                  && refusal.opIndex() >= optionalAt
                  && (refusal instanceof NoNodeException
                      || refusal instanceof NodeExistsException)) {
                ops.remove(refusal.opIndex());
                owners.remove(refusal.opIndex());
                return send(client);
              }
              return CompletableFuture.failedFuture(failure);
            });
  }

  /** Returns the index of the first operation of a change. */
  int startOf(int change) {
    return starts[change];
  }

  /** Returns the index of the first further operation. */
  int furtherAt() {
    return furtherAt;
  }

  /** Returns the index of the change that the servers have refused; -1 for any other failure. */
  int refusedChange(Throwable failure) {
    return failure instanceof OperationException refusal ? owners.get(refusal.opIndex()) : -1;
  }

  /** Returns whether the transaction has failed because one of its items was no longer there. */
  boolean isItemGone(Throwable failure) {
    int change = refusedChange(failure);
    return change >= 0
        && failure instanceof NoNodeException missing
        && missing.opIndex() == starts[change];
  }
}
