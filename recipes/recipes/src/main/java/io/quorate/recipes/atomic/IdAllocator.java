package io.quorate.recipes.atomic;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.recipes.atomic.AtomicZnode.Step;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.Parents;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Returns ids that are unique among all clients of a path. It asks the ensemble for a block of them
 * at a time.
 *
 * <p>The ids of one object ascend. There are gaps, because the rest of a block is lost with its
 * object. So keep the object.
 *
 * <p>The first id is 1. After a restore from a backup, ids continue at about 10^18, above all that
 * the backup has missed.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class IdAllocator {
  /** The largest block size. */
  public static final int BLOCK_SIZE_MAX = 1_000_000_000;

  private final QuorateClient client;
  private final int blockSize;
  private final AtomicZnode znode;

  /**
   * Calls that wait for a block, in order. The first one takes the block. Guarded by this, like all
   * fields below.
   */
  private final Deque<CompletableFuture<Long>> waiting = new ArrayDeque<>();

  private long next = 1;

  /** The end of the last block. The stored number must never be lower. */
  private long end = 1;

  /**
   * Only for {@code Quorate.ids}.
   *
   * @param client the client that sends the requests
   * @param path the znode that stores the next free id
   * @param blockSize the number of ids taken from the ensemble at a time
   * @hidden
   */
  public IdAllocator(QuorateClient client, String path, int blockSize) {
    this.znode = new AtomicZnode(client, path, "ids", false);
    this.client = client;
    this.blockSize = Numbers.inRange("the block size", blockSize, 1, BLOCK_SIZE_MAX);
  }

  /** {@return the path of the znode} */
  public String path() {
    return znode.path();
  }

  /**
   * {@return the next id} Waits only while this object takes a new block.
   *
   * @throws IllegalStateException if ids could repeat, because the stored number was lowered or its
   *     znode was deleted; also if this would wait on a callback thread of the client
   * @throws ArithmeticException if all numbers of a long are used
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long next() throws InterruptedException {
    synchronized (this) {
      if (waiting.isEmpty() && next < end) {
        return next++;
      }
    }
    return Waits.forAnswer(client, znode.toString(), this::nextAsync);
  }

  /** {@return the result of {@link #next} as a future} */
  public CompletableFuture<Long> nextAsync() {
    CompletableFuture<Long> promised = new CompletableFuture<>();
    synchronized (this) {
      if (waiting.isEmpty() && next < end) {
        return CompletableFuture.completedFuture(next++);
      }
      waiting.add(promised);
      if (waiting.size() > 1) {
        return promised;
      }
    }
    takeBlock();
    return promised;
  }

  private void takeBlock() {
    Futures.then(znode.update(this::block), Runnable::run, this::handOut, this::refuse);
  }

  /** Takes a block, which is larger than usual if more calls wait. */
  private synchronized Step<IdBlock> block(@Nullable Znode current) {
    boolean unset = current == null || Parents.isUnwritten(current.stat());
    long stored = current == null || unset ? 1 : znode.decode(DistributedLong.DECIMAL, current);
    long storedMillis = current == null ? 0 : current.stat().mtimeMillis();
    long size = Math.max(blockSize, waiting.size());
    IdBlock block =
        IdBlock.next(znode.toString(), stored, storedMillis, size, client.spi().clusterId());
    if (block.first() < end) {
      throw new IllegalStateException(
          "%s: ids below %d were given out, found %s. Store a number above all of them"
              .formatted(znode, end, unset ? "no znode with a number" : "the number " + stored));
    }
    return new Step<>(DistributedLong.DECIMAL.encode(block.end()), block);
  }

  private void handOut(IdBlock block) {
    if (!block.suits(client.spi().clusterId())) {
      takeBlock(); // The write has reached a restored ensemble.
      return;
    }
    List<CompletableFuture<Long>> served = new ArrayList<>();
    boolean more;
    synchronized (this) {
      next = block.first();
      end = block.end();
      while (!waiting.isEmpty() && next < end) {
        served.add(waiting.remove());
        next++;
      }
      more = !waiting.isEmpty();
    }
    for (int i = 0; i < served.size(); i++) {
      served.get(i).complete(block.first() + i);
    }
    if (more) {
      takeBlock();
    }
  }

  private void refuse(Throwable failure) {
    List<CompletableFuture<Long>> refused;
    synchronized (this) {
      refused = List.copyOf(waiting);
      waiting.clear();
    }
    refused.forEach(promised -> promised.completeExceptionally(failure));
  }

  @Override
  public String toString() {
    return "IdAllocator(" + path() + ")";
  }
}
