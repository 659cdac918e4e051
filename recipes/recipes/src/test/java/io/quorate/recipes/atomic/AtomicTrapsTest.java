package io.quorate.recipes.atomic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.ConnectionState;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.Json;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.server.faults.FaultProxy;
import io.quorate.server.faults.FaultProxy.Fault;
import io.quorate.server.faults.FaultProxy.Verb;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: each update counts once, and each id is issued once. Method: real servers, and a proxy that
 * drops answers.
 */
@Tag("slow")
class AtomicTrapsTest extends EnsembleFixture {
  private final List<FaultProxy> proxies = new ArrayList<>();

  private QuorateClient by(FaultProxy proxy) {
    QuorateClient client =
        kept(QuorateClient.builder(proxy.address()).clientName("cut").sessionTimeout(LONG).build());
    await("a session", () -> client.state() == ConnectionState.CONNECTED);
    return client;
  }

  private FaultProxy proxy() throws IOException {
    FaultProxy proxy = new FaultProxy(ensemble.connectString(ensemble.leader()));
    proxies.add(proxy);
    return proxy;
  }

  /** Closes the proxies after the clients, which would otherwise wait for a server. */
  @AfterEach
  void endProxies() throws IOException {
    for (FaultProxy proxy : proxies) {
      proxy.heal();
    }
    closeClients();
    for (FaultProxy proxy : proxies) {
      proxy.close();
    }
    proxies.clear();
  }

  /** Returns the current zxid. The call itself adds one log entry. */
  private long zxidNow(QuorateClient client) throws InterruptedException {
    String probe = "/probe";
    if (client.exists(probe).isEmpty()) {
      client.create(probe, null);
    }
    return client.set(probe, null).mzxid();
  }

  // ---- N1: once
  // ----------------------------------------------------------------------------------

  @Test
  @Tag("smoke")
  void n1_answerLost_countsOnce() throws Exception {
    FaultProxy proxy = proxy();
    DistributedLong counter = Quorate.on(by(proxy)).atomicLong(path);
    long expected = 0;
    for (Verb verb : List.of(Verb.DROP_REPLY, Verb.DROP_REQUEST, Verb.RESET)) {
      for (int write = 1; write <= 2; write++) {
        Fault fault = proxy.on(FaultProxy::isWrite, write, verb);

        while (!fault.hasHappened()) {
          assertThat(counter.incrementAndGet()).isEqualTo(++expected);
        }
      }
    }
    assertThat(counter.get()).isEqualTo(expected);
  }

  @Test
  void n1_sessionEndsBeforeTheAnswer_countsOnce() throws Exception {
    DistributedLong others = Quorate.on(client("other")).atomicLong(path);
    FaultProxy proxy = proxy();
    QuorateClient client = by(proxy);
    DistributedLong counter = Quorate.on(client).atomicLong(path);
    long expected = counter.addAndGet(1);
    for (Verb verb : List.of(Verb.DROP_REPLY, Verb.DROP_REQUEST)) {
      for (int later = 0; later <= 1; later++) {
        CompletableFuture<Long> sum = addWhileTheSessionEnds(proxy, client, counter, verb);
        // The znode either has the same version, or another client has overwritten it.
        others.addAndGet(1000L * later);
        proxy.heal();

        boolean applied = verb == Verb.DROP_REPLY;
        expected += 1 + 1000L * later;
        assertThat(get(sum)).isEqualTo(applied ? expected - 1000L * later : expected);
        assertThat(others.get()).as("%s, then %d writes", verb, later).isEqualTo(expected);
      }
    }
  }

  private CompletableFuture<Long> addWhileTheSessionEnds(
      FaultProxy proxy, QuorateClient client, DistributedLong counter, Verb verb) {
    await("a session", () -> client.state() == ConnectionState.CONNECTED);
    long session = client.sessionId();
    Fault fault = proxy.on(FaultProxy::isWrite, 1, verb);
    CompletableFuture<Long> sum = counter.addAndGetAsync(1);
    await("the answer to be gone", fault::hasHappened);
    proxy.refuse();
    ensemble.expireSession(session);
    return sum;
  }

  @Test
  void n1_noServerInTime_isUnknown_andNothingElse() throws Exception {
    FaultProxy proxy = proxy();
    QuorateClient client = by(proxy);
    DistributedLong counter =
        Quorate.on(client.withRequestTimeout(Duration.ofSeconds(2))).atomicLong(path);
    counter.addAndGet(1);
    Fault fault = proxy.on(FaultProxy::isWrite, 1, Verb.BLACKHOLE);

    CompletableFuture<Long> sum = counter.addAndGetAsync(1);

    await("the request to be gone", fault::hasHappened);
    assertThatThrownBy(() -> get(sum)).isInstanceOf(OutcomeUnknownException.class);
    proxy.heal();
    // The session resolves the write before any later request.
    assertThat(get(Quorate.on(client).atomicLong(path).addAndGetAsync(1))).isEqualTo(3);
  }

  // ---- N2: many
  // ----------------------------------------------------------------------------------

  @Test
  void n2_hundredWriters_loseNothing_atABoundedCost() throws Exception {
    List<QuorateClient> clients = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      clients.add(client("writer-" + i));
    }
    QuorateClient admin = client("admin");
    Quorate.on(admin).atomicLong(path).addAndGet(1);
    long before = zxidNow(admin);
    List<CompletableFuture<Long>> sums = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      sums.add(Quorate.on(clients.get(i % 10)).atomicLong(path).addAndGetAsync(1));
    }
    Set<Long> seen = new ConcurrentSkipListSet<>();
    for (CompletableFuture<Long> sum : sums) {
      seen.add(get(sum));
    }

    long entries = zxidNow(admin) - before;
    assertThat(seen).hasSize(100).contains(2L, 101L);
    assertThat(entries).isLessThan(100 * 20);
  }

  @Test
  void cost_aloneIsOneEntryEach_andOneHandleDoesNotCompeteWithItself() throws Exception {
    QuorateClient client = client("a");
    DistributedLong counter = Quorate.on(client).atomicLong(path);
    counter.addAndGet(1);

    assertMeasured(
        50L + 1,
        () -> {
          long before = zxidNow(client);
          List<CompletableFuture<Long>> sums = new ArrayList<>();
          for (int i = 0; i < 50; i++) {
            sums.add(counter.addAndGetAsync(1));
          }
          sums.forEach(EnsembleFixture::get);
          return zxidNow(client) - before;
        });
  }

  // ---- N3: what is there
  // ----------------------------------------------------------------------------------

  @Test
  void n3_corruptMissingOrTooLarge_isAnError_andTheValueStays() throws Exception {
    QuorateClient client = client("a");
    DistributedLong counter = Quorate.on(client).atomicLong(path);
    assertThat(counter.get()).isZero();
    counter.set(Long.MAX_VALUE - 1);
    assertThat(counter.addAndGet(1)).isEqualTo(Long.MAX_VALUE);

    assertThatThrownBy(() -> counter.addAndGet(1))
        .isInstanceOf(ArithmeticException.class)
        .hasMessageContaining(path)
        .hasMessageContaining("adding 1");
    assertThat(counter.get()).isEqualTo(Long.MAX_VALUE);

    for (String corrupt : List.of("", "many")) {
      client.set(path, corrupt.getBytes(UTF_8));
      assertThatThrownBy(counter::get).isInstanceOf(CodecException.class);
      assertThatThrownBy(() -> counter.addAndGet(1))
          .isInstanceOf(CodecException.class)
          .hasMessageContaining(path)
          .hasMessageContaining("decimal number");
    }
    counter.set(5);
    assertThat(counter.updateAndGet(number -> number * 2)).isEqualTo(10);
  }

  @Test
  void refusal_isOfThePresentValue_notOfTheOneThatWasKnown() throws Exception {
    DistributedLong mine = Quorate.on(client("a")).atomicLong(path);
    DistributedLong others = Quorate.on(client("b")).atomicLong(path);
    mine.set(Long.MAX_VALUE);
    others.set(7);

    assertThat(mine.addAndGet(1)).isEqualTo(8);
    others.set(9);
    assertThat(mine.compareAndSet(8, 1)).isFalse();
    others.set(8);
    assertThat(mine.compareAndSet(8, 1)).isTrue();
    assertThat(others.get()).isEqualTo(1);
  }

  @Test
  void refusal_neverComesFromAServerThatIsBehind() throws Exception {
    int behind = ensemble.followers().get(0);
    QuorateClient there = clientOf(behind, "b");
    assertThat(Quorate.on(there).atomicLong(path).get()).isZero();
    DistributedLong elsewhere = Quorate.on(clientOf(ensemble.leader(), "a")).atomicLong(path);
    assertThat(elsewhere.get()).isZero();

    ensemble.isolate(behind);
    elsewhere.set(7);

    DistributedLong unread =
        Quorate.on(there.withRequestTimeout(Duration.ofMillis(300))).atomicLong(path);
    assertThatThrownBy(() -> unread.compareAndSet(7, 8)).isInstanceOf(UnavailableException.class);
  }

  @Test
  void value_isReplacedByWhatItWas_andFunctionsThatThrowChangeNothing() throws Exception {
    QuorateClient client = client("a");
    DistributedValue<List<String>> names =
        Quorate.on(client).atomicValue(path, Json.listOf(String.class), List.of());
    AtomicInteger calls = new AtomicInteger();

    assertThat(names.updateAndGet(all -> with(all, "ann"))).containsExactly("ann");
    assertThat(names.updateAndGet(all -> with(all, "bob"))).containsExactly("ann", "bob");
    assertThatThrownBy(
            () ->
                names.updateAndGet(
                    all -> {
                      calls.incrementAndGet();
                      throw new IllegalStateException("of the user");
                    }))
        .hasMessage("of the user");

    assertThat(names.get()).containsExactly("ann", "bob");
    assertThat(calls).hasValueBetween(1, 2);
    assertThat(names.compareAndSet(List.of("ann", "bob"), List.of())).isTrue();
    assertThat(client.get(path).data()).asString(UTF_8).isEqualTo("[]");
    DistributedValue<byte[]> bytes = Quorate.on(client).atomicValue(path, Codec.BYTES, new byte[0]);
    assertThat(bytes.compareAndSet("[]".getBytes(UTF_8), new byte[1])).isTrue();
  }

  @Test
  void nullValue_isRefused_andTheValueStays() throws Exception {
    DistributedValue<Integer> value = Quorate.on(client("a")).atomicValue(path, Integer.class, 1);
    value.set(2);

    assertThatThrownBy(() -> value.set(null)).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> value.compareAndSet(2, null)).isInstanceOf(NullPointerException.class);
    assertThat(value.get()).isEqualTo(2);
  }

  @Test
  void functionThatThrowsAnError_endsTheUpdate() throws Exception {
    DistributedLong counter = Quorate.on(client("a")).atomicLong(path);
    CompletableFuture<Long> failed =
        counter.updateAndGetAsync(
            now -> {
              throw new NoClassDefFoundError("com/acme/Missing");
            });

    assertThatThrownBy(() -> get(failed)).hasRootCauseInstanceOf(NoClassDefFoundError.class);
    assertThat(counter.incrementAndGet()).isEqualTo(1);
  }

  private static List<String> with(List<String> all, String name) {
    List<String> more = new ArrayList<>(all);
    more.add(name);
    return more;
  }

  // ---- N4: ids
  // ----------------------------------------------------------------------------------

  @Test
  void n4_idsOfManyThreadsAndClients_areUnique_andAscendInEach() throws Exception {
    Set<Long> all = new ConcurrentSkipListSet<>();
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      IdAllocator ids = Quorate.on(client("client-" + i)).ids(path, 20);
      for (int thread = 0; thread < 4; thread++) {
        threads.add(CompletableFuture.runAsync(() -> draw(ids, all)));
      }
    }
    threads.forEach(EnsembleFixture::get);

    assertThat(all).hasSize(12 * 100).allMatch(id -> id > 0);
  }

  private static void draw(IdAllocator ids, Set<Long> all) {
    try {
      long last = 0;
      for (int i = 0; i < 100; i++) {
        long id = ids.next();
        assertThat(id).isGreaterThan(last);
        assertThat(all.add(id)).as("%d is new", id).isTrue();
        last = id;
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void n4_blockCostsOneEntry_andAnAnswerThatNeverCameIsAGap() throws Exception {
    FaultProxy proxy = proxy();
    QuorateClient client = by(proxy);
    QuorateClient admin = client("admin");
    IdAllocator ids = Quorate.on(client).ids(path, 10);
    assertThat(ids.next()).isEqualTo(1);
    long before = zxidNow(admin);
    for (int i = 2; i <= 30; i++) {
      assertThat(ids.next()).isEqualTo(i);
    }
    assertThat(zxidNow(admin) - before).isEqualTo(2 + 1);

    long session = client.sessionId();
    Fault fault = proxy.on(FaultProxy::isWrite, 1, Verb.DROP_REPLY);
    CompletableFuture<Long> next = ids.nextAsync();
    await("the answer to be gone", fault::hasHappened);
    proxy.refuse();
    ensemble.expireSession(session);
    proxy.heal();

    assertThat(get(next)).isEqualTo(41);
  }

  @Test
  void n4_numberThatWentBack_orIsGone_isRefused() throws Exception {
    QuorateClient client = client("a");
    client.create(ZnodePath.parent(path), null);
    client.create(path, "1000".getBytes(UTF_8));
    IdAllocator ids = Quorate.on(client).ids(path, 1);
    assertThat(ids.next()).isEqualTo(1000);
    client.set(path, "5".getBytes(UTF_8));

    assertThatThrownBy(ids::next)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("below 1001")
        .hasMessageContaining("number 5");
    client.delete(path);
    assertThatThrownBy(ids::next)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("no znode");
    client.create(path, Long.toString(Long.MAX_VALUE).getBytes(UTF_8));
    assertThatThrownBy(ids::next).isInstanceOf(ArithmeticException.class);
    client.set(path, "2000".getBytes(UTF_8));
    assertThat(ids.next()).isEqualTo(2000);
  }
}
