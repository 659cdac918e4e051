package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.recipes.internal.lock.QueueEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/**
 * Goal: many readers or one writer, in the order of the queue. Method: as {@link LockTrapsTest}.
 */
class ReadWriteLockTest extends LockTestBase {

  @Test
  void readers_shareIt_andAWriterIsAlone() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedReadWriteLock lock = Quorate.on(client).readWriteLock(path);
    DistributedReadWriteLock other = recipes("b").readWriteLock(path);

    Grant first = lock.readLock().acquire(LONG);
    Grant second = other.readLock().acquire(LONG);
    other.readLock().tryAcquire().close();
    CompletableFuture<WriteGrant> writing = other.writeLock().acquireAsync(LONG);
    awaitQueued(client, 3);
    first.close();
    assertThat(writing).isNotDone();
    second.close();
    WriteGrant writer = get(writing);

    assertThat(lock.readLock().tryAcquire()).isNull();
    assertThat(lock.writeLock().tryAcquire()).isNull();
    writer.close();
    assertThat(names(client)).isEmpty();
  }

  @Test
  void readInsideWrite_endsWithAHint() throws InterruptedException {
    DistributedReadWriteLock lock = recipes("a").readWriteLock(path);
    try (WriteGrant writer = lock.writeLock().acquire(LONG)) {
      assertThat(writer.isHeld()).isTrue();

      assertThatThrownBy(() -> lock.readLock().acquire(LONG))
          .isInstanceOf(WaitTimeoutException.class)
          .hasMessageContaining("Downgrade or release the write lock");
    }
  }

  @Test
  void rw1_downgrade_keepsThePlaceAndTheToken_andAWaitingWriterWaitsForTheReader()
      throws InterruptedException {
    QuorateClient client = client("a");
    QuorateClient other = client("b");
    WriteGrant writer = Quorate.on(client).readWriteLock(path).writeLock().acquire(LONG);
    CompletableFuture<Grant> readerBehind =
        Quorate.on(other).readWriteLock(path).readLock().acquireAsync(LONG);
    awaitQueued(client, 2);
    CompletableFuture<WriteGrant> writerBehind =
        Quorate.on(other).readWriteLock(path).writeLock().acquireAsync(LONG);
    awaitQueued(client, 3);
    BlockingQueue<GrantLoss> losses = new LinkedBlockingQueue<>();
    writer.onLost(losses::add);

    Grant reader = writer.downgrade();
    Grant besides = get(readerBehind);

    assertThat(reader.fencingToken()).isEqualTo(writer.fencingToken());
    assertThat(writer.isHeld()).isFalse();
    writer.close();
    assertThat(reader.isHeld()).isTrue();
    assertThat(client.multi(reader.guard(), Op.exists("/")).existence(1)).isPresent();
    assertThat(writerBehind).isNotDone();
    besides.close();
    awaitQueued(client, 2);
    assertThat(writerBehind).isNotDone();
    reader.close();
    get(writerBehind).close();
    assertThat(losses).isEmpty();
    awaitQueued(client, 0);
  }

  @Test
  void rw1_downgradeOfALostWriter_fails() throws InterruptedException {
    QuorateClient client = client("a");
    WriteGrant writer = Quorate.on(client).readWriteLock(path).writeLock().acquire(LONG);
    client.delete(path + "/" + names(client).get(0));

    assertThatThrownBy(writer::downgrade).isInstanceOf(GrantLostException.class);
    assertThat(names(client)).isEmpty();
  }

  @Test
  void rw2_upgrade_isRefusedAtOnce() throws InterruptedException {
    DistributedReadWriteLock lock = recipes("a").readWriteLock(path);

    try (Grant reader = lock.readLock().acquire(LONG)) {
      assertThatThrownBy(() -> lock.writeLock().acquire())
          .isInstanceOf(WaitTimeoutException.class)
          .hasMessageContaining("holds the read lock");
      assertThat(lock.writeLock().tryAcquire()).as("the reader is in the way").isNull();
      assertThat(reader.isHeld()).isTrue();
    }
    lock.writeLock().acquire(LONG).close();
  }

  @Test
  void rw3_readerBehindTwoWritersAndAReader_isServed() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedReadWriteLock lock = Quorate.on(client).readWriteLock(path);
    WriteGrant first = lock.writeLock().acquire(LONG);
    CompletableFuture<Grant> reader = lock.readLock().acquireAsync(LONG);
    awaitQueued(client, 2);
    CompletableFuture<WriteGrant> second = lock.writeLock().acquireAsync(LONG);
    awaitQueued(client, 3);
    CompletableFuture<Grant> last = lock.readLock().acquireAsync(LONG);
    awaitQueued(client, 4);

    first.close();
    Grant read = get(reader);
    assertThat(second).isNotDone();
    assertThat(last).isNotDone();
    read.close();
    get(second).close();
    get(last).close();
  }

  @Test
  void rw4_manyReadersBehindManyWriters_watchTheNearestOfThem() {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 510; i++) {
      names.add((i < 10 ? "write-" : "read-") + String.format("%010d", i));
    }
    Map<String, Integer> watched = new TreeMap<>();
    LockQueue queue = LockQueue.of(names);
    for (QueueEntry request : queue.requests()) {
      QueueEntry blocker = queue.blockerOf(request);
      if (blocker != null) {
        watched.merge(blocker.name(), 1, Integer::sum);
      }
    }

    assertThat(watched).hasSize(10).containsEntry("write-0000000009", 500);
    assertThat(watched.values().stream().filter(count -> count == 1)).hasSize(9);
  }

  @Test
  void rw5_streamOfReaders_doesNotOvertakeAWriter() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedReadWriteLock lock = Quorate.on(client).readWriteLock(path);
    Grant reader = lock.readLock().acquire(LONG);
    CompletableFuture<WriteGrant> writing = lock.writeLock().acquireAsync(LONG);
    awaitQueued(client, 2);
    List<CompletableFuture<Grant>> stream = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      stream.add(lock.readLock().acquireAsync(LONG));
    }
    awaitQueued(client, 9);

    assertThat(stream).noneMatch(CompletableFuture::isDone);
    reader.close();
    WriteGrant writer = get(writing);
    assertThat(stream).noneMatch(CompletableFuture::isDone);
    writer.close();
    stream.forEach(each -> get(each).close());
  }
}
