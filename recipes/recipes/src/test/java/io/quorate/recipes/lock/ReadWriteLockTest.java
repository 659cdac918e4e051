package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.recipes.internal.lock.QueueEntry;
import io.quorate.server.faults.FaultProxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    other.readLock().tryAcquire().orElseThrow().close();
    CompletableFuture<Grant> writing = other.writeLock().acquireAsync(LONG);
    awaitQueued(client, 3);
    first.close();
    assertThat(writing).isNotDone();
    second.close();
    Grant writer = get(writing);

    assertThat(lock.readLock().tryAcquire()).isEmpty();
    assertThat(lock.writeLock().tryAcquire()).isEmpty();
    writer.close();
    assertThat(names(client)).isEmpty();
  }

  /** Curator's reader takes the number of its writer, with another random prefix. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void downgradeOfCuratorBetweenTwoPages_keepsAWriterWaiting(int pass) throws Exception {
    path = "/downgrade-of-curator-" + pass;
    QuorateClient client = client(QuorateClient.builder(follower()));

    client.create(path, null);
    String prefix = path + "/_c_%s0000000-0000-0000-0000-000000000000-";
    String writer =
        client
            .create(prefix.formatted("f") + "__WRIT__", null, CreateMode.EPHEMERAL_SEQUENTIAL)
            .path();
    String reader = prefix.formatted("a") + "__READ__" + writer.substring(writer.length() - 10);

    assertWaiterSeesTheHolder(
        client,
        "_c_d",
        pass,
        () -> client.multi(Op.create(reader, null, CreateMode.EPHEMERAL), Op.delete(writer)));
  }

  private String follower() {
    return ensemble.connectString(ensemble.followers().get(0));
  }

  /**
   * @param between begins the names of a page of children, which sort between the two names of the
   *     holder
   * @param pass the listing during which the holder downgrades
   */
  private void assertWaiterSeesTheHolder(
      QuorateClient client, String between, int pass, Callable<?> downgrade) throws Exception {
    for (String half : List.of("x", "y")) {
      client.multi(
          IntStream.range(0, 500)
              .mapToObj(i -> Op.create(path + "/" + between + i + half, null))
              .toList());
    }
    try (FaultProxy proxy = new FaultProxy(follower());
        QuorateClient behind = QuorateClient.builder(proxy.address()).build()) {
      FaultProxy.Fault firstPage = delayFirstPage(proxy);
      CompletableFuture<Grant> waiting =
          Quorate.on(behind)
              .readWriteLock(path)
              .writeLock()
              .tryAcquireAsync()
              .thenApply(grant -> grant.orElse(null));
      ensemble.await("the first page", firstPage::hasHappened);
      if (pass == 2) {
        FaultProxy.Fault next = delayFirstPage(proxy);
        client.create(path + "/change", null);
        firstPage.release();
        firstPage = next;
        ensemble.await("the first page again", firstPage::hasHappened);
      }

      downgrade.call();
      firstPage.release();

      assertThat(get(waiting)).isNull();
    }
  }

  private static FaultProxy.Fault delayFirstPage(FaultProxy proxy) {
    return proxy.on(
        message ->
            message instanceof ClientMessage.Read read
                && read.op() instanceof ReadOp.Children page
                && page.afterName().isEmpty(),
        1,
        FaultProxy.Verb.DELAY_REPLY);
  }

  @Test
  void readInsideWrite_endsWithAHint() throws InterruptedException {
    DistributedReadWriteLock lock = recipes("a").readWriteLock(path);
    try (Grant writer = lock.writeLock().acquire(LONG)) {
      assertThat(writer.isHeld()).isTrue();

      assertThatThrownBy(() -> lock.readLock().acquire(LONG))
          .isInstanceOf(WaitTimeoutException.class)
          .hasMessageContaining("Release the write lock");
    }
  }

  @Test
  void rw2_upgrade_isRefusedAtOnce() throws InterruptedException {
    DistributedReadWriteLock lock = recipes("a").readWriteLock(path);

    try (Grant reader = lock.readLock().acquire(LONG)) {
      assertThatThrownBy(() -> lock.writeLock().acquire())
          .isInstanceOf(WaitTimeoutException.class)
          .hasMessageContaining("holds the read lock");
      assertThat(lock.writeLock().tryAcquire()).as("the reader is in the way").isEmpty();
      assertThat(reader.isHeld()).isTrue();
    }
    lock.writeLock().acquire(LONG).close();
  }

  @Test
  void rw3_readerBehindTwoWritersAndAReader_isServed() throws InterruptedException {
    QuorateClient client = client("a");
    DistributedReadWriteLock lock = Quorate.on(client).readWriteLock(path);
    Grant first = lock.writeLock().acquire(LONG);
    CompletableFuture<Grant> reader = lock.readLock().acquireAsync(LONG);
    awaitQueued(client, 2);
    CompletableFuture<Grant> second = lock.writeLock().acquireAsync(LONG);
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
    CompletableFuture<Grant> writing = lock.writeLock().acquireAsync(LONG);
    awaitQueued(client, 2);
    List<CompletableFuture<Grant>> stream = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      stream.add(lock.readLock().acquireAsync(LONG));
    }
    awaitQueued(client, 9);

    assertThat(stream).noneMatch(CompletableFuture::isDone);
    reader.close();
    Grant writer = get(writing);
    assertThat(stream).noneMatch(CompletableFuture::isDone);
    writer.close();
    stream.forEach(each -> get(each).close());
  }
}
