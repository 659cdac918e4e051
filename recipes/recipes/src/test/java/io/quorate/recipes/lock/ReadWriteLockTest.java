package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.QueueEntry;
import io.quorate.server.faults.FaultProxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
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
    CompletableFuture<WriteGrant> writing = other.writeLock().acquireAsync(LONG);
    awaitQueued(client, 3);
    first.close();
    assertThat(writing).isNotDone();
    second.close();
    WriteGrant writer = get(writing);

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

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void downgradeBetweenTwoPages_keepsAWriterWaiting(int pass) throws Exception {
    path = "/downgrade-" + pass;
    QuorateClient client = client(QuorateClient.builder(follower()));
    WriteGrant writer = Quorate.on(client).readWriteLock(path).writeLock().acquire(LONG);

    assertWaiterSeesTheHolder(client, "s", pass, writer::downgrade);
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
      CompletableFuture<WriteGrant> waiting =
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
          .hasMessageContaining("Downgrade or release the write lock");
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
  void downgradeInsideTheWork_isNoLoss() throws Exception {
    Acquirable<WriteGrant> lock = Quorate.on(client("a")).readWriteLock(path).writeLock();

    try (Grant read = lock.call(LONG, WriteGrant::downgrade)) {
      assertThat(read.isHeld()).isTrue();
    }
    try (Grant read = get(lock.callAsync(LONG, WriteGrant::downgradeAsync))) {
      assertThat(read.isHeld()).isTrue();
    }
  }

  @Test
  void downgrade_outlastsAnInterrupt_andItsCancellationEndsTheWriteLock() throws Exception {
    try (FaultProxy proxy = new FaultProxy(follower());
        QuorateClient client = QuorateClient.builder(proxy.address()).build()) {
      Acquirable<WriteGrant> lock = Quorate.on(client).readWriteLock(path).writeLock();
      WriteGrant first = lock.acquire(LONG);
      Thread.currentThread().interrupt();
      Grant reader = first.downgrade();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(reader.isHeld()).isTrue();
      reader.close();

      WriteGrant second = lock.acquire(LONG);
      FaultProxy.Fault delay =
          proxy.on(ClientMessage.Write.class::isInstance, 1, FaultProxy.Verb.DELAY_REPLY);
      second.downgradeAsync().cancel(false);

      assertThat(second.isHeld()).isFalse();
      ensemble.await("the move", delay::hasHappened);
      delay.release();
      awaitQueued(client, 0);
    }
  }
}
