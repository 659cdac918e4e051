package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoChildrenForEphemeralsException;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.recipes.cache.NearCache;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.cache.TreeChange;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.lock.Acquirable;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.DistributedSemaphore;
import io.quorate.server.faults.FaultProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the requests on the paths where users wait. */
@Tag("slow")
class RequestCountsTest extends EnsembleFixture {
  private final AtomicInteger names = new AtomicInteger();
  private FaultProxy proxy;
  private QuorateClient client;
  private Quorate counted;

  @BeforeEach
  void connect() throws IOException {
    proxy = new FaultProxy(ensemble.connectString(ensemble.followers().get(0)));
    client = client(QuorateClient.builder(proxy.address()).clientName("counted"));
    counted = Quorate.on(client);
  }

  @AfterEach
  void disconnect() throws IOException {
    closeClients();
    proxy.close();
  }

  private interface Use {
    void at(String path) throws Exception;
  }

  /** Uses a path whose three last parents are missing. */
  private void assertWrites(long expected, Use use) throws Exception {
    assertMeasured(
        expected,
        () -> {
          long before = proxy.writes();
          use.at(path + names.incrementAndGet() + "/a/b/c");
          return proxy.writes() - before;
        });
  }

  @Test
  void newName_costsNoWriteForItsParents() throws Exception {
    assertWrites(2, at -> counted.lock(at).acquire(LONG).close());
    assertWrites(2, at -> counted.readWriteLock(at).readLock().acquire(LONG).close());
    assertWrites(2, at -> counted.readWriteLock(at).writeLock().acquire(LONG).close());
    assertWrites(1, at -> counted.persistentNode(at, Codec.TEXT, "a").start().await(LONG));
    assertWrites(1, at -> counted.atomicLong(at).incrementAndGet());
    assertWrites(1, at -> counted.config(at, Codec.TEXT).set("a"));
    assertWrites(1, at -> counted.configTree(at).update(Map.of("folder/key", "a")));
  }

  @Test
  void newSemaphore_costsOneMoreWrite_forItsLimit() throws Exception {
    assertWrites(3, at -> counted.semaphore(at, 2).acquire(LONG).close());
  }

  /** Creates 1,000 children of 300 bytes, which fill a few pages. */
  private void createChildren() throws InterruptedException {
    counted
        .configTree(path)
        .update(
            IntStream.range(1000, 2000)
                .boxed()
                .collect(Collectors.toMap(String::valueOf, i -> "x".repeat(300))));
  }

  @Test
  void wideTree_loadsInPages_withItsLargeAndNestedChildren_andWithoutRefusedOnes()
      throws Exception {
    createChildren();
    client.set(path + "/1100", new byte[1 << 20]);
    client.create(path + "/1999/below", null);
    client.setAcl(path + "/1500", List.of(new Acl(Acl.ALL, new Identity("ip", "10.9.9.9"))));
    long reads = proxy.reads();
    long writes = proxy.writes();

    try (TreeCache cache = counted.treeCache(path).start()) {
      cache.await(LONG);
      assertThat(proxy.reads() - reads).isLessThan(30);
      assertThat(proxy.writes()).isEqualTo(writes);
      assertThat(cache.children(path)).hasSize(999).doesNotContain("1500");
      assertThat(cache.get(path + "/1100").orElseThrow().data()).hasSize(1 << 20);
      assertThat(cache.get(path + "/1999/below")).isPresent();
      assertThat(cache.problem()).containsInstanceOf(NoAuthException.class);
    }
    assertThatThrownBy(() -> client.childrenData(path + "/1500", "", 1))
        .isInstanceOf(NoAuthException.class);
    assertThat(client.childrenData("/zookeeper", "", 9).children())
        .isNotEmpty()
        .allMatch(child -> child.znode() == null);
  }

  @Test
  void largeService_isInspectedInPages() throws Exception {
    createChildren();
    long reads = proxy.reads();
    assertThat(get(Roster.load(client, path)).invalid()).hasSize(1000);
    assertThat(proxy.reads() - reads).isLessThan(30);
  }

  @Test
  void childThatMovesToAnEarlierPageDuringALoad_isShownOnce() throws Exception {
    createChildren();
    List<CompletableFuture<Integer>> sizes = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      TreeCache cache = counted.treeCache(path).start();
      sizes.add(cache.awaitAsync().thenApply(loaded -> cache.children(path).size()));
      client.multi(Op.delete(path + "/199" + i), Op.create(path + "/0" + i, null));
    }
    assertThat(get(Futures.all(sizes))).containsOnly(1000);
  }

  /** Waits until the counted client has queued and has sent all its reads. */
  private <G extends Grant> CompletableFuture<G> waiting(Acquirable<G> lock) {
    int reads = lock instanceof DistributedSemaphore ? 3 : 2; // it also reads its limit
    long before = proxy.reads();
    CompletableFuture<G> waiter = lock.acquireAsync();
    await("the read of the queue and of the own znode", () -> proxy.reads() >= before + reads);
    get(client.syncAsync());
    return waiter;
  }

  /** The sync lets the server of the counted client see the lock, which another client created. */
  private void awaitQueued(int count) {
    get(client.syncAsync());
    await(
        count + " requests",
        () ->
            withoutAliases(client.children(path).names()).stream()
                    .filter(name -> !RecipePaths.isInternal(name))
                    .count()
                == count);
  }

  /** Asserts that a release is enough for a waiter, although its requests get no answers. */
  private void assertHandOver(Grant holder, CompletableFuture<? extends Grant> waiter) {
    assertThat(waiter).isNotDone();
    FaultProxy.Fault request =
        proxy.on(
            message -> message instanceof ClientMessage.Read || FaultProxy.isWrite(message),
            1,
            FaultProxy.Verb.DELAY_REPLY);
    holder.close();
    assertThat(get(waiter).isHeld()).isTrue();
    request.release();
  }

  @Test
  void handOver_needsNoRequest_alsoIfOthersWereAhead() throws Exception {
    DistributedLock lock = Quorate.on(client("others")).lock(path);
    Grant first = lock.acquire();
    CompletableFuture<Grant> second = Quorate.on(client("second")).lock(path).acquireAsync();
    awaitQueued(2);
    CompletableFuture<Grant> third = waiting(counted.lock(path));
    first.close();

    assertHandOver(get(second), third);
  }

  @Test
  void handOver_toAReaderAndToAWriter_needsNoRequest() throws Exception {
    Quorate others = Quorate.on(client("others"));

    assertHandOver(
        others.readWriteLock(path + 1).writeLock().acquire(),
        waiting(counted.readWriteLock(path + 1).readLock()));
    assertHandOver(
        others.readWriteLock(path + 2).readLock().acquire(),
        waiting(counted.readWriteLock(path + 2).writeLock()));
  }

  @Test
  void handOver_ofAPermit_needsNoRequest() throws Exception {
    Grant holder = Quorate.on(client("others")).semaphore(path, 1).acquire();

    assertHandOver(holder, waiting(counted.semaphore(path, 1)));
  }

  @Test
  void permitAfterAWait_wakesTheWaiterBehindIt() throws Exception {
    DistributedSemaphore semaphore = Quorate.on(client("others")).semaphore(path, 2);
    Grant first = semaphore.acquire();
    Grant second = semaphore.acquire();
    CompletableFuture<Grant> third = semaphore.acquireAsync();
    awaitQueued(3);
    CompletableFuture<Grant> fourth = waiting(counted.semaphore(path, 2));

    first.close();
    assertThat(get(third).isHeld()).isTrue();
    assertThat(fourth).isNotDone();
    second.close();

    assertThat(get(fourth).isHeld()).isTrue();
  }

  @Test
  void permitFromTwoReads_wakesAWaiterThatCameBetweenThem() throws Exception {
    DistributedSemaphore others = Quorate.on(client("others")).semaphore(path, 1);
    DistributedSemaphore last = counted.semaphore(path, 1);
    CompletableFuture<Boolean> namesRead = new CompletableFuture<>();
    CompletableFuture<Boolean> limitRaised = new CompletableFuture<>();
    try (FaultProxy slow = new FaultProxy(ensemble.connectString(ensemble.leader()));
        QuorateClient delayed = client(QuorateClient.builder(slow.address()))) {
      DistributedSemaphore middle = Quorate.on(delayed).semaphore(path, 1);
      others.acquire(LONG);
      slow.on(
              message ->
                  message instanceof ClientMessage.Read read
                      && read.op() instanceof ReadOp.Get
                      && namesRead.complete(true)
                      && get(limitRaised),
              1,
              FaultProxy.Verb.DELAY_REPLY)
          .release();
      CompletableFuture<Grant> second = middle.acquireAsync();
      get(namesRead);
      CompletableFuture<Grant> third = waiting(last);

      others.setLimit(3);
      limitRaised.complete(true);

      assertThat(get(second).isHeld()).isTrue();
      assertThat(get(third).isHeld()).isTrue();
    }
  }

  @Test
  void predecessorThatGivesUp_isNoRelease() throws Exception {
    DistributedLock lock = Quorate.on(client("others")).lock(path);
    Grant first = lock.acquire();
    CompletableFuture<Grant> second = Quorate.on(client("second")).lock(path).acquireAsync();
    awaitQueued(2);
    CompletableFuture<Grant> third = waiting(counted.lock(path));
    long reads = proxy.reads();

    second.cancel(false);
    await("the watch on the holder", () -> proxy.reads() > reads);
    get(client.syncAsync());

    assertHandOver(first, third);
  }

  /** The report comes later, and many changes share it. */
  @Test
  void changeOfAConfig_costsOneWrite_andNoRead() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    Config<String> config = counted.config(path, Codec.TEXT);
    config.set("first");
    config.start().onChange(heard::add);
    take(heard);

    assertMeasured(
        List.of(1L, 0L),
        () -> {
          long writes = proxy.writes();
          long reads = proxy.reads();
          String value = "value " + names.incrementAndGet();
          config.set(value);
          assertThat(take(heard)).isEqualTo(value);
          return List.of(proxy.writes() - writes, proxy.reads() - reads);
        });

    // The event cannot carry this value.
    config.set("x".repeat(100_000));
    assertThat(take(heard)).hasSize(100_000);
  }

  @Test
  void treeCache_followsWholeTransactions_withoutARead() throws Exception {
    BlockingQueue<TreeChange> heard = new LinkedBlockingQueue<>();
    client.create(path + "/a", null, CreateOptions.DEFAULT.withParents());
    counted.treeCache(path).start().onChange(heard::add);
    take(heard);
    long reads = proxy.reads();

    client.multi(Op.delete(path + "/a"), Op.create(path + "/b", null), Op.set(path, new byte[1]));

    assertThat(take(heard).changes()).hasSize(3);
    assertThat(proxy.reads()).isEqualTo(reads);
  }

  @Test
  void nearCache_takesChangesOfItsEntriesFromTheEvents() throws Exception {
    client.create(path + "/a", null, CreateOptions.DEFAULT.withParents());
    NearCache<String> cache = counted.nearCache(path, Codec.TEXT).start();
    cache.get("a");
    long reads = proxy.reads();

    client.multi(Op.set(path + "/a", Codec.TEXT.encode("new")), Op.create(path + "/b", null));
    assertThat(cache.get("a")).contains("new");

    assertThat(proxy.reads()).isEqualTo(reads);
    assertThat(cache.size()).isEqualTo(1);
  }

  @Test
  void parentsThatTheEnsembleDoesNotCreate_costOneWriteEach() throws Exception {
    String deep = "/a".repeat(20);

    // The refused request, 25 parents, the request and the release.
    assertWrites(28, at -> counted.lock(at + deep).acquire(LONG).close());
  }

  @Test
  void parentsThatTheEnsembleDoesNotCreate_areCreatedOneByOne() throws Exception {
    String deep = "/a".repeat(20);

    counted.lock(path + "1" + deep).acquire(LONG).close();
    counted.semaphore(path + "2" + deep, 2).acquire(LONG).close();
    counted.persistentNode(path + "3" + deep, Codec.TEXT, "a").start().await(LONG);
    counted.config(path + "4" + deep, Codec.TEXT).set("a");
    counted.configTree(path + "5" + deep).update(Map.of("key", "a"));

    assertThat(client.get(path + "5" + deep + "/key").data()).asString().isEqualTo("a");
  }

  @Test
  void deletedNamespace_doesNotComeBackAsAContainer() throws Exception {
    QuorateClient inside = client(ensemble.clientBuilder("inside").namespace(path));
    client.delete(path);

    assertThatThrownBy(() -> inside.create("/a/b", null, CreateOptions.DEFAULT.withParents()))
        .isInstanceOf(NoNodeException.class)
        .hasMessageContaining("the namespace is missing");
  }

  @Test
  void deletedNamespace_failsAnAcquisition_insteadOfRepeatingItsWrites() throws Exception {
    Quorate inside = Quorate.on(client(ensemble.clientBuilder("inside").namespace(path)));
    client.delete(path);

    assertThatThrownBy(() -> inside.lock("/a/b").acquire(LONG)).isInstanceOf(NoNodeException.class);
    assertThatThrownBy(() -> inside.semaphore("/a/b", 2).acquire(LONG))
        .isInstanceOf(NoNodeException.class);
  }

  @Test
  void parentBelowAnEphemeral_isNamed() throws Exception {
    client.create(path, null, CreateOptions.of(CreateMode.EPHEMERAL).withParents());

    assertThatThrownBy(() -> counted.lock(path + "/a/b").acquire(LONG))
        .isInstanceOf(NoChildrenForEphemeralsException.class)
        .hasMessageContaining("cannot create " + path + "/a: the parent is ephemeral");
  }
}
