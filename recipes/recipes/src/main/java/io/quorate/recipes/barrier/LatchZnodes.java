package io.quorate.recipes.barrier;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.lock.internal.SequentialNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The znodes of a count-down latch. They are persistent, because a latch stays open.
 *
 * <pre>
 * PATH                    the count, or 0 if an operator has opened the latch
 * PATH/counted/NAME       exists once this name has counted
 * PATH/tally/0000000004   sequential, created together with each name
 * </pre>
 *
 * <p>The number of the last count is known in advance, so waiters watch only that znode. Counts
 * never compete with each other, and no further write is needed to open the latch.
 */
record LatchZnodes(String path, int count) {
  private static final int OPENED_BY_HAND = 0;

  private enum State {
    UNUSED,
    CLOSED,
    OPEN
  }

  private String names() {
    return ZnodePath.child(path, "counted");
  }

  private String tally() {
    return ZnodePath.child(path, "tally");
  }

  private String lastCount() {
    return ZnodePath.child(tally(), SequentialNames.name("", count - 1));
  }

  /** Counts a name, unless it has counted already. Returns the number of missing counts. */
  CompletableFuture<Integer> count(QuorateClient client, String who) {
    return read(client)
        .thenCompose(
            state ->
                switch (state) {
                  case UNUSED -> create(client).thenCompose(created -> count(client, who));
                  case CLOSED -> add(client, who);
                  case OPEN -> completedFuture(0);
                });
  }

  private CompletableFuture<Integer> add(QuorateClient client, String who) {
    CompletableFuture<Long> total =
        client
            .multiAsync(
                Op.create(ZnodePath.child(names(), who), null),
                Op.create(tally() + "/", null, CreateMode.PERSISTENT_SEQUENTIAL),
                Op.subtreeCount(tally()))
            .thenApply(done -> done.count(2));
    return Futures.recover(
            NodeExistsException.class, total, () -> client.subtreeCountAsync(tally()))
        .thenApply(counts -> (int) Math.max(0, count - counts));
  }

  /** The count comes last, so that a latch with a count has all its znodes. */
  private CompletableFuture<@Nullable Void> create(QuorateClient client) {
    return Futures.all(
            List.of(
                Parents.create(client, names(), null, CreateMode.PERSISTENT),
                Parents.create(client, tally(), null, CreateMode.PERSISTENT)))
        .thenCompose(
            done -> Parents.create(client, path, Numbers.bytes(count), CreateMode.PERSISTENT));
  }

  /** Returns the znodes whose change can open the latch; none if it is open. */
  CompletableFuture<List<String>> obstacles(QuorateClient client) {
    return read(client)
        .thenApply(state -> state == State.OPEN ? List.of() : List.of(path, lastCount()));
  }

  CompletableFuture<List<String>> counted(QuorateClient client) {
    return Futures.names(client.childrenAsync(names()));
  }

  /** Fails with {@code CountMismatchException} if the latch has another count. */
  private CompletableFuture<State> read(QuorateClient client) {
    // In this order, a last count belongs to the number that is read after it.
    return client
        .existsAsync(lastCount())
        .thenCombine(
            Futures.<@Nullable Znode>orIfGone(Parents.value(client, path), null),
            (last, latch) -> stateOf(latch, last.isPresent()));
  }

  private State stateOf(@Nullable Znode latch, boolean hasLastCount) {
    if (latch == null) {
      return State.UNUSED;
    }
    List<Integer> stored = Numbers.parse(latch.data());
    if (stored.equals(List.of(OPENED_BY_HAND))) {
      return State.OPEN;
    }
    if (!stored.equals(List.of(count))) {
      throw Numbers.mismatch("the count of latch " + path, count, stored);
    }
    return hasLastCount ? State.OPEN : State.CLOSED;
  }
}
