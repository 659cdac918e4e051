package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.recipes.Grant;
import io.quorate.server.faults.FaultProxy;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Goal: a waiter in a long queue receives few names, and still overlooks no holder. */
class LongQueueTest extends LockTestBase {
  /** Returns a client whose session has so many requests. */
  private QuorateClient crowd(String label, int count) throws InterruptedException {
    QuorateClient crowd = client("crowd");
    Op request = Op.create(path + "/" + label, null, CreateMode.EPHEMERAL_SEQUENTIAL);
    for (int left = count; left > 0; left -= 500) {
      crowd.multi(Collections.nCopies(Math.min(left, 500), request));
    }
    return crowd;
  }

  @Test
  void reader_seesAWriterFarAhead() throws InterruptedException {
    Grant writer = recipes("a").readWriteLock(path).writeLock().acquire(LONG);
    crowd("read-", 300);
    DistributedReadWriteLock lock = recipes("b").readWriteLock(path);

    assertThat(lock.readLock().tryAcquire()).isEmpty();
    CompletableFuture<Grant> reader = lock.readLock().acquireAsync(LONG);
    writer.close();
    get(reader).close();
  }

  @Test
  void permit_countsTheHoldersFarAhead() throws InterruptedException {
    DistributedSemaphore pool = recipes("a").semaphore(path, 301);
    Grant first = pool.acquire(LONG);
    crowd("permits-1-", 300);

    assertThat(pool.tryAcquire()).isEmpty();
    first.close();
    pool.tryAcquire().orElseThrow().close();
  }

  @Test
  void waiterForAPermit_readsOnlyItsNeighbours() throws Exception {
    recipes("a").semaphore(path, 2).acquire(LONG).close();
    QuorateClient crowd = crowd("permits-1-", 1_000);
    List<ReadOp.Children> reads = new CopyOnWriteArrayList<>();
    try (FaultProxy proxy = new FaultProxy(ensemble.connectString(ensemble.leader()));
        QuorateClient waiter = QuorateClient.builder(proxy.address()).build()) {
      proxy.on(
          message -> {
            if (message instanceof ClientMessage.Read read
                && read.op() instanceof ReadOp.Children page) {
              reads.add(page);
            }
            return false;
          },
          1,
          FaultProxy.Verb.DELAY_REPLY);
      CompletableFuture<Grant> permit = Quorate.on(waiter).semaphore(path, 2).acquireAsync(LONG);
      await("the read after the watch", () -> reads.size() >= 2);

      for (ReadOp.Children read : reads) {
        assertThat(read.numbers()).isNotNull();
        assertThat(get(waiter.spi().childrenAsync(path, read.numbers())).names())
            .hasSizeLessThan(100);
      }
      assertThat(permit).isNotDone();
      crowd.close();
      get(permit).close();
    }
  }

  @Test
  void pagesWithoutAWantedName_doNotEndTheListing() throws InterruptedException {
    client("a").create(path, null, CreateOptions.DEFAULT.withParents());
    QuorateClient crowd = crowd("n-", QuorateClient.PAGE_MAX + 2);
    int last = QuorateClient.PAGE_MAX + 1;

    assertThat(get(crowd.spi().childrenAsync(path, new NumberRange(last, last))).names())
        .contains("n-%010d".formatted(last))
        .hasSizeLessThan(5);
  }
}
