package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.ServerStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the client over sockets, against fake servers that check every message strictly. */
@Tag("slow")
final class QuorateClientTest {
  private FakeEnsemble ensemble;
  private QuorateClient client;

  @BeforeEach
  void start() throws IOException {
    ensemble = new FakeEnsemble(3);
    client = client().build();
  }

  @AfterEach
  void stop() {
    client.close();
    ensemble.close();
    assertThat(ensemble.violations).isEmpty();
  }

  private QuorateClientBuilder client() {
    return QuorateClient.builder(ensemble.addresses())
        .clientName("tester")
        .requestTimeout(ofSeconds(20));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static void awaitConnection(QuorateClient client, Predicate<String> description) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (!description.test(client.describeConnection())) {
      assertThat(System.nanoTime()).as(client.describeConnection()).isLessThan(deadline);
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T taken = queue.poll(20, TimeUnit.SECONDS);
    assertThat(taken).as("nothing came within 20 s").isNotNull();
    return taken;
  }

  // ---- operations -------------------------------------------------------------------------------

  @Test
  @Tag("smoke")
  void operations_giveTheirResults() throws Exception {
    Created created = client.create("/a", bytes("one"));
    assertThat(created.path()).isEqualTo("/a");
    assertThat(client.get("/a").data()).isEqualTo(bytes("one"));
    assertThat(client.set("/a", null).version()).isEqualTo(1);
    assertThat(client.get("/a", Consistency.LINEARIZABLE).data()).isNull();
    assertThat(client.exists("/a")).hasValueSatisfying(s -> s.version());
    assertThat(client.exists("/b")).isEmpty();
    assertThat(client.create("/a/s-", bytes("x"), CreateMode.EPHEMERAL_SEQUENTIAL).path())
        .isEqualTo("/a/s-0000000000");
    assertThat(client.children("/a").names()).containsExactly("s-0000000000");
    MultiResult result =
        client.multi(
            Op.check("/a", 1),
            Op.create("/a/b", null),
            Op.set("/a", bytes("two"), 1),
            Op.delete("/a/b"),
            Op.guard("/a", created.stat().czxid()));
    assertThat(result.created(1).path()).isEqualTo("/a/b");
    assertThat(result.stat(2).version()).isEqualTo(2);
    client.sync();
  }

  @Test
  @Tag("smoke")
  void refusedOperations_throwTheirTypeWithTheStackOfTheCaller() throws Exception {
    client.create("/a", null);
    assertThatThrownBy(() -> client.create("/a", null)).isInstanceOf(NodeExistsException.class);
    assertThatThrownBy(() -> client.get("/none")).isInstanceOf(NoNodeException.class);
    client.create("/a/b", null);
    assertThatThrownBy(() -> client.delete("/a")).isInstanceOf(NotEmptyException.class);
    client.create("/e", null, CreateMode.EPHEMERAL);
    assertThatThrownBy(() -> client.create("/e/x", null))
        .isInstanceOf(NoChildrenForEphemeralsException.class);
    BadVersionException bad =
        catchThrowableOfType(
            BadVersionException.class,
            () -> client.multi(Op.check("/a", 0), Op.set("/a/b", null, 7)));
    assertThat(bad.opIndex()).isEqualTo(1);
    assertThat(bad.path()).isEqualTo("/a/b");
    assertThat(bad.expected()).isEqualTo(7);
    assertThat(bad.found()).isZero();
    assertThat(bad)
        .hasMessageContaining("/a/b")
        .hasMessageContaining("expected version 7, found 0");
    assertThat(bad.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().contains("refusedOperations"));
    GrantLostException lost =
        catchThrowableOfType(
            GrantLostException.class, () -> client.multi(Op.guard("/a", 5), Op.delete("/a/b")));
    assertThat(lost.expected()).isEqualTo(5);
    assertThatThrownBy(() -> client.multi(Op.checkCzxid("/a", 5)))
        .isInstanceOf(CzxidMismatchException.class);
  }

  @Test
  void badArguments_throwAtTheCall() {
    assertThatThrownBy(() -> client.getAsync("a")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> client.createAsync("/a/", null))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> client.setAsync("/a", new byte[(1 << 20) + 1]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected at most 1048576 bytes of data, found 1048577");
    Op half = Op.create("/" + "\u4e2d".repeat(8_000), new byte[500 << 10]);
    assertThatThrownBy(() -> client.multiAsync(half, half, half))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected a request of at most");
    assertThatThrownBy(() -> client.multiAsync(half, half, Op.set("/a", new byte[64 << 10])))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> client.multiAsync()).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> QuorateClient.builder("").build())
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> QuorateClient.builder("h:0").build())
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void moreChildrenThanAPageHolds_areAllListed() throws Exception {
    client.create("/p", null);
    List<CompletableFuture<Created>> creates = new ArrayList<>();
    for (int i = 0; i < 2500; i++) {
      creates.add(client.createAsync("/p/n-", null, CreateMode.PERSISTENT_SEQUENTIAL));
    }
    for (CompletableFuture<Created> create : creates) {
      client.join(create);
    }
    List<String> names = client.children("/p").names();
    assertThat(names).hasSize(2500).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void namespace_isCreatedAndHidden() throws Exception {
    try (QuorateClient shop = client().namespace("/shop/eu").build()) {
      assertThat(shop.create("/a", null).path()).isEqualTo("/a");
      BlockingQueue<ZnodeEvent> events = new LinkedBlockingQueue<>();
      shop.get("/a", events::add);
      shop.set("/a", bytes("x"));
      assertThat(take(events).path()).isEqualTo("/a");
      assertThat(shop.children("/").names()).containsExactly("a");
    }
    assertThat(client.get("/shop/eu/a").data()).isEqualTo(bytes("x"));
  }

  @Test
  void accessAndLifetimes_areWrittenAndReadBack() throws Exception {
    CreateOptions options =
        CreateOptions.timeToLive(ofSeconds(5)).withAcl(Acl.READ_ONLY).withExpiry(ofSeconds(7));
    Created created = client.create("/a", bytes("x"), options);
    assertThat(created.stat().expiresAtMillis()).isEqualTo(7_000);
    assertThat(client.getAcl("/a").acl()).isEqualTo(Acl.READ_ONLY);
    assertThat(client.setAcl("/a", Acl.OPEN, 0).aversion()).isEqualTo(1);
    BadVersionException bad =
        catchThrowableOfType(BadVersionException.class, () -> client.setAcl("/a", Acl.OPEN, 0));
    assertThat(bad.found()).isEqualTo(1);
    assertThat(client.setExpiry("/a", ofMillis(9)).expiresAtMillis()).isEqualTo(9);
    assertThat(client.clearExpiry("/a").expiresAtMillis()).isZero();
    assertThatThrownBy(() -> client.setExpiry("/none", ofMillis(9)))
        .isInstanceOf(NoNodeException.class);
  }

  @Test
  void lifetimesThatCanNotBe_areRefusedAtTheCall() {
    assertThatThrownBy(() -> client.createAsync("/a", null, CreateMode.PERSISTENT_TTL))
        .hasMessageContaining("needs a time to live");
    assertThatThrownBy(() -> CreateOptions.DEFAULT.withTtl(ofSeconds(1)))
        .hasMessageContaining("PERSISTENT has no time to live");
    assertThatThrownBy(() -> CreateOptions.DEFAULT.withExpiry(ofMillis(-1)))
        .hasMessageContaining("expiry must be in");
    assertThatThrownBy(() -> CreateOptions.DEFAULT.withAcl(List.of()))
        .hasMessageContaining("at least one entry");
    assertThatThrownBy(() -> client.setExpiryAsync("/a", Duration.ZERO))
        .hasMessageContaining("expiry must be in");
    assertThatThrownBy(() -> client.childrenPageAsync("/a", "", 0)).hasMessageContaining("found 0");
    assertThatThrownBy(() -> client.addCredentialAsync("digest", ""))
        .hasMessageContaining("found 0");
  }

  @Test
  void readsInAMulti_seeWhatTheOperationsBeforeThemDid() throws Exception {
    client.create("/a", bytes("one"));
    MultiResult result =
        client.multi(
            Op.set("/a", bytes("two")),
            Op.get("/a"),
            Op.create("/a/b", null),
            Op.children("/a", "", 10),
            Op.exists("/none"),
            Op.exists("/a/b"),
            Op.subtreeCount("/a"),
            Op.setAcl("/a", Acl.READ_ONLY),
            Op.getAcl("/a"),
            Op.setExpiry("/a", ofSeconds(1)));
    assertThat(result.znode(1).data()).isEqualTo(bytes("two"));
    assertThat(result.children(3).names()).containsExactly("b");
    assertThat(result.existence(4)).isEmpty();
    assertThat(result.existence(5)).isPresent();
    assertThat(result.count(6)).isEqualTo(1);
    assertThat(result.acl(8).acl()).isEqualTo(Acl.READ_ONLY);
    assertThat(result.stat(9).expiresAtMillis()).isEqualTo(1_000);
    assertThatThrownBy(() -> result.znode(0)).hasMessage("operation 0 returned Changed, not Data");
    NoNodeException none =
        catchThrowableOfType(
            NoNodeException.class,
            () -> client.multi(Op.set("/a", bytes("secret")), Op.get("/none")));
    assertThat(none).hasMessage("multi, operation 1 (get /none): no such znode");
  }

  @Test
  void pagesOfChildren_areWalkedWithoutHoldingThem() throws Exception {
    client.create("/p", null);
    for (String name : List.of("d", "b", "a", "c")) {
      client.create("/p/" + name, null);
    }
    ChildrenPage first = client.childrenPage("/p", "", 3);
    assertThat(first.names()).containsExactly("a", "b", "c");
    assertThat(first.more()).isTrue();
    ChildrenPage second = client.childrenPage("/p", first.last(), 3);
    assertThat(second.names()).containsExactly("d");
    assertThat(second.more()).isFalse();
    assertThat(client.children("/p").atOneInstant()).isTrue();
    assertThat(client.subtreeCount("/p")).isEqualTo(4);
  }

  @Test
  void namespace_showsNothingOfItsNeighbours() throws Exception {
    client.create("/shopping", null);
    try (QuorateClient shop = client().namespace("/shop").build()) {
      BlockingQueue<ZnodeEvent> events = new LinkedBlockingQueue<>();
      shop.watch("/", WatchScope.RECURSIVE, events::add).await();
      shop.create("/e", null, CreateMode.EPHEMERAL);
      client.create("/shopping/x", null);
      shop.create("/f", null, CreateMode.EPHEMERAL);
      assertThat(take(events).path()).isEqualTo("/e");
      assertThat(take(events).path()).isEqualTo("/f");
      assertThat(shop.ephemerals()).containsExactly("/e", "/f");
      assertThat(shop.subtreeCount("/")).isEqualTo(2);
      MultiResult result = shop.multi(Op.create("/g", null), Op.get("/g"));
      assertThat(result.created(0).path()).isEqualTo("/g");
      NoNodeException none =
          catchThrowableOfType(NoNodeException.class, () -> shop.multi(Op.delete("/none")));
      assertThat(none.path()).isEqualTo("/none");
      assertThat(none).hasMessageNotContaining("/shop");
    }
  }

  @Test
  void prefixOfEphemerals_doesNotReachIntoANeighbourOfTheSameBeginning() {
    Paths shop = new Paths("/shop");
    for (String prefix : List.of("", "/")) {
      assertThat(shop.insidePrefix(prefix)).isEqualTo("/shop/");
    }
    assertThatThrownBy(() -> shop.outside("/shopping/e")).hasMessageContaining("outside");
  }

  @Test
  void recursiveWatch_hearsOfWhatIsBelow() throws Exception {
    client.create("/a", null);
    BlockingQueue<ZnodeEvent> events = new LinkedBlockingQueue<>();
    Watch watch = client.watch("/a", WatchScope.RECURSIVE, events::add);
    client.join(watch.awaitAsync());
    client.create("/a/b", null);
    client.create("/a/b/c", null);
    client.set("/a", bytes("x"));
    assertThat(take(events).path()).isEqualTo("/a/b");
    assertThat(take(events).path()).isEqualTo("/a/b/c");
    assertThat(take(events).type()).isEqualTo(ZnodeEvent.Type.DATA_CHANGED);
    ensemble.expireSessions();
    assertThat(take(events).type()).isEqualTo(ZnodeEvent.Type.RESYNC);
    client.create("/a/b/d", null);
    assertThat(take(events).path()).isEqualTo("/a/b/d");
    watch.close();
  }

  // ---- credentials ------------------------------------------------------------------------------

  @Test
  void credentials_arePresentedOnEveryConnection() throws Exception {
    try (QuorateClient ann = client().credential("digest", "ann:1").build()) {
      assertThat(ann.whoAmI()).extracting(Identity::id).containsExactly("127.0.0.1", "ann");
      ann.addCredential("digest", "bob:2");
      assertThat(ann.whoAmI()).extracting(Identity::id).contains("ann", "bob");
      ensemble.dropConnections();
      assertThat(ann.whoAmI()).extracting(Identity::id).contains("ann", "bob");
      ensemble.expireSessions();
      assertThat(retried(ann::whoAmI)).extracting(Identity::id).contains("ann", "bob");
    }
  }

  /** Retries a read, because it may be the call that discovers the lost session. */
  private static <T> T retried(Callable<T> read) throws Exception {
    try {
      return read.call();
    } catch (SessionLostException e) {
      return read.call();
    }
  }

  @Test
  void refusedCredentials_areToldAndTheRestGoesOn() throws Exception {
    AuthFailedException unknown =
        catchThrowableOfType(
            AuthFailedException.class, () -> client.addCredential("magic", "secret"));
    assertThat(unknown.scheme()).isEqualTo("magic");
    assertThat(unknown).hasMessageNotContaining("secret");
    ensemble.refuseCredentials();
    try (LogLines log = new LogLines(ClientCore.class);
        QuorateClient ann = client().credential("digest", "ann:secret").build()) {
      ann.create("/still", null);
      assertThat(log.lines("The server refused"))
          .singleElement()
          .asString()
          .startsWith("WARN")
          .contains("digest")
          .doesNotContain("secret");
    }
  }

  // ---- outages ----------------------------------------------------------------------------------

  @Test
  void outage_isLoggedOnceWithItsCausesAndSoIsItsEnd() throws Exception {
    ensemble.refuse(ErrorCode.NOT_SERVING);
    String address = ensemble.addresses().split(",", -1)[0];
    try (LogLines log = new LogLines(ClientCore.class);
        QuorateClient late = QuorateClient.builder(address).clientName("late").build()) {
      final CompletableFuture<?> exists = late.existsAsync("/");
      while (log.lines("Client late").isEmpty()) {
        LockSupport.parkNanos(1_000_000);
      }
      assertThat(late.describeConnection())
          .startsWith("SUSPENDED (" + address)
          .contains("NOT_SERVING");
      ensemble.refuse(null);
      late.join(exists);
      assertThat(log.lines("Client late"))
          .satisfiesExactly(
              outage ->
                  assertThat(outage)
                      .startsWith("WARN Client late has no connection and keeps trying: " + address)
                      .contains("NOT_SERVING"),
              end -> assertThat(end).isEqualTo("INFO Client late is connected to " + address));
      assertThat(late.describeConnection()).isEqualTo("CONNECTED to " + address);
    }
  }

  // ---- reconnects -------------------------------------------------------------------------------

  @Test
  void lostReplies_areAskedForAgainAndTheWriteHappensOnce() throws Exception {
    client.create("/a", null);
    int before = ensemble.writesApplied();
    ensemble.swallowReplies(3);
    assertThat(client.set("/a", bytes("x")).version()).isEqualTo(1);
    assertThat(ensemble.writesApplied() - before).isEqualTo(1);
    assertThat(client.state()).isEqualTo(ConnectionState.CONNECTED);
    assertThat(List.of(ensemble.addresses().split(","))).contains(client.server().orElseThrow());
  }

  @Test
  void pipelinedWritesAcrossManyReconnects_happenOnceInOrder() throws Exception {
    client.create("/a", null);
    int before = ensemble.writesApplied();
    List<CompletableFuture<?>> sets = new ArrayList<>();
    for (int i = 1; i <= 500; i++) {
      int expected = i;
      sets.add(
          client
              .setAsync("/a", bytes("" + i), i - 1)
              .thenAccept(s -> assertThat(s.version()).isEqualTo(expected)));
      if (i % 50 == 0) {
        ensemble.dropConnections();
      }
      if (i % 120 == 0) {
        ensemble.swallowReplies(2);
      }
    }
    for (CompletableFuture<?> set : sets) {
      client.join(set);
    }
    assertThat(ensemble.writesApplied() - before).isEqualTo(500);
  }

  @Test
  void serversThatRefuse_areLeftForOthersUntilOneServes() throws Exception {
    client.create("/a", null);
    ensemble.refuse(ErrorCode.NOT_SERVING);
    ensemble.dropConnections();
    CompletableFuture<Znode> read = client.getAsync("/a");
    BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
    assertThat(read.isDone()).isFalse();
    client.onStateChange(states::add);
    ensemble.refuse(null);
    client.join(read);
  }

  @Test
  void largestDataUnderALongPath_isSent() throws Exception {
    String path = "/" + "\u4e2d".repeat(8_000);
    client.create(path, new byte[1 << 20]);
    assertThat(client.get(path).data()).hasSize(1 << 20);
  }

  @Test
  void refusedOpenings_areTheServersAnswer() throws Exception {
    ensemble.refuse(ErrorCode.INSUFFICIENT_SPACE);
    try (QuorateClient late =
        QuorateClient.builder(ensemble.addresses()).requestTimeout(ofMillis(300)).build()) {
      awaitConnection(late, text -> text.contains("INSUFFICIENT_SPACE"));
      assertThatThrownBy(() -> late.create("/a", null))
          .isInstanceOf(InsufficientSpaceException.class)
          .hasMessageContaining("create /a: no session within 300 ms: 127.0.0.1:")
          .hasMessageContaining("answers INSUFFICIENT_SPACE: as the test wants");
      ensemble.refuse(ErrorCode.NOT_SERVING);
      awaitConnection(
          late, text -> text.contains("NOT_SERVING") && !text.contains("INSUFFICIENT_SPACE"));
      assertThatThrownBy(() -> late.get("/a"))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("answers NOT_SERVING: as the test wants");
      ensemble.refuse(null);
      late.withRequestTimeout(ofMillis(5_000)).create("/a", null);
      ensemble.fallSilent(true);
      assertThatThrownBy(() -> late.get("/a"))
          .as("what was refused before is not the cause any more")
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("get /a: no answer within 300 ms");
    } finally {
      ensemble.fallSilent(false);
    }
  }

  @Test
  void noServerAtAll_failsAtTheDeadlineWithEachAddressAndItsCause() throws Exception {
    try (QuorateClient lonely =
        QuorateClient.builder("127.0.0.1:1,no-such-host.invalid:2181")
            .requestTimeout(ofMillis(300))
            .build()) {
      awaitConnection(lonely, text -> text.contains("refused") && text.contains("unknown host"));
      UnavailableException failure =
          catchThrowableOfType(UnavailableException.class, () -> lonely.get("/a"));
      assertThat(failure)
          .hasMessageContaining("get /a")
          .hasMessageContaining("127.0.0.1:1: ")
          .hasMessageContaining("refused")
          .hasMessageContaining("no-such-host.invalid:2181: unknown host");
      assertThat(lonely.state()).isEqualTo(ConnectionState.SUSPENDED);
      assertThat(lonely.server()).isEmpty();
      assertThat(lonely.safeUntil().hasPassed()).isTrue();
    }
  }

  @Test
  void silentServers_leaveTheOutcomeOfAWriteUnknown() throws Exception {
    client.create("/a", null);
    ensemble.fallSilent(true);
    QuorateClient hasty = client.withRequestTimeout(ofSeconds(1)); // enough to send the write
    assertThatThrownBy(() -> hasty.set("/a", bytes("x")))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("set /a");
    assertThatThrownBy(() -> hasty.get("/a")).isInstanceOf(UnavailableException.class);
    ensemble.fallSilent(false);
    ensemble.dropConnections();
    assertThat(client.get("/a").stat().version()).isEqualTo(1);
  }

  // ---- sessions ---------------------------------------------------------------------------------

  @Test
  void expiredSession_isReportedAndTheNextOneOpened() throws Exception {
    BlockingQueue<Object> heard = new LinkedBlockingQueue<>();
    client.create("/e", null, CreateMode.EPHEMERAL);
    long first = client.sessionId();
    assertThat(client.safeUntil().hasPassed()).isFalse();
    assertThat(Deadline.after(Duration.ZERO, System::nanoTime).isBefore(client.safeUntil()))
        .isTrue();
    client.onSessionLost(
        loss -> {
          heard.add(loss.sessionId());
          heard.add("open: " + (client.sessionId() == loss.sessionId()));
        });
    client.onStateChange(heard::add);
    ensemble.expireSessions();
    assertThat(take(heard)).isEqualTo(first);
    assertThat(take(heard)).isEqualTo("open: false");
    assertThat(take(heard)).isEqualTo(ConnectionState.LOST);
    assertThat(take(heard)).isEqualTo(ConnectionState.CONNECTED);
    assertThat(client.sessionId()).isGreaterThan(first);
    assertThat(client.exists("/e")).isEmpty();
  }

  @Test
  void close_endsTheSessionAfterWhatWasAsked() throws Exception {
    QuorateClient other = client().build();
    CompletableFuture<Created> create = other.createAsync("/e", null, CreateMode.EPHEMERAL);
    BlockingQueue<SessionLoss> losses = new LinkedBlockingQueue<>();
    other.onSessionLost(losses::add);
    other.close();
    assertThat(create).isCompletedWithValueMatching(c -> c.path().equals("/e"));
    assertThat(losses).hasSize(1);
    assertThat(other.state()).isEqualTo(ConnectionState.LOST);
    assertThat(other.safeUntil().hasPassed()).isTrue();
    assertThat(client.exists("/e")).isEmpty();
    assertThat(ensemble.sessionCount()).isEqualTo(1);
    assertThatThrownBy(() -> other.get("/a")).isInstanceOf(ClientClosedException.class);
    other.close();
  }

  /** The I/O thread has ended, so another timer must let the call overtake the listener. */
  @Test
  void callAfterClose_fails_whileAListenerBlocks() throws Exception {
    QuorateClient other = client().build();
    CompletableFuture<Boolean> blocks = new CompletableFuture<>();
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    other.onSessionLost(
        loss -> {
          blocks.complete(true);
          release.join();
        });
    other.sync();
    other.close();
    assertThat(blocks).isDone();

    try {
      assertThat(other.getAsync("/a"))
          .failsWithin(Duration.ofSeconds(10))
          .withThrowableThat()
          .withCauseInstanceOf(ClientClosedException.class);
    } finally {
      release.complete(true);
    }
  }

  /** A pool drops its waiting tasks in {@code shutdownNow}, without an exception. */
  @Test
  void callAfterClose_fails_evenIfTheExecutorDropsItsTasks() {
    QuorateClient other = client().executor(dropped -> {}).build();
    other.close();

    assertThat(other.getAsync("/a"))
        .failsWithin(Duration.ofSeconds(10))
        .withThrowableThat()
        .withCauseInstanceOf(ClientClosedException.class);
  }

  @Test
  void callbackAfterClose_canWaitForAnotherCall() {
    QuorateClient other = client().build();
    other.close();

    CompletableFuture<Boolean> outer =
        CompletableFuture.supplyAsync(
            () -> other.getAsync("/a").handle((znode, closed) -> true).join(),
            other.spi().newCallbackExecutor("outer"));

    assertThat(outer).succeedsWithin(Duration.ofSeconds(10));
  }

  @Test
  void close_isNoLossForStateListeners() throws Exception {
    QuorateClient other = client().build();
    other.sync();
    BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
    other.onStateChange(states::add);

    other.close();

    assertThat(states).isEmpty();
    assertThat(other.state()).isEqualTo(ConnectionState.LOST);
  }

  @Test
  void silence_isLostNoLaterThanTheSafeDeadline() throws Exception {
    ensemble.grant(1_000);
    try (QuorateClient lonely = client().build()) {
      lonely.create("/s", null);
      ensemble.fallSilent(true);
      CompletableFuture<Boolean> passedWhenLost = new CompletableFuture<>();
      lonely.onSessionLost(loss -> passedWhenLost.complete(lonely.safeUntil().hasPassed()));
      assertThat(passedWhenLost.get(20, TimeUnit.SECONDS)).isTrue();
      ensemble.fallSilent(false);
    }
  }

  // ---- watches ----------------------------------------------------------------------------------

  @Test
  void oneShotWatches_fireOnce() throws Exception {
    BlockingQueue<ZnodeEvent> events = new LinkedBlockingQueue<>();
    assertThat(client.exists("/a", events::add)).isEmpty();
    client.create("/a", null);
    assertThat(take(events).type()).isEqualTo(ZnodeEvent.Type.CREATED);
    client.get("/a", events::add);
    client.set("/a", null);
    client.set("/a", null);
    assertThat(take(events).type()).isEqualTo(ZnodeEvent.Type.DATA_CHANGED);
    client.children("/a", events::add);
    client.create("/a/b", null);
    assertThat(take(events).type()).isEqualTo(ZnodeEvent.Type.CHILDREN_CHANGED);
    assertThat(events).isEmpty();
  }

  @Test
  void eventComesBeforeTheReplyThatShowsItsChange() throws Exception {
    List<String> order = new java.util.concurrent.CopyOnWriteArrayList<>();
    client.create("/a", null);
    client.watch("/a", event -> order.add("event")).await();
    for (int i = 0; i < 100; i++) {
      client.join(client.setAsync("/a", null).thenAccept(s -> order.add("reply")));
    }
    assertThat(order).hasSize(200);
    for (int i = 0; i < 200; i += 2) {
      assertThat(order.get(i)).isEqualTo("event");
      assertThat(order.get(i + 1)).isEqualTo("reply");
    }
  }

  @Test
  void persistentWatch_resyncsAfterReconnectsAndSessionsAndEndsWhenClosed() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    Watch watch = client.watch("/w", event -> heard.add(event.type().name()));
    watch.await();
    ensemble.createFromElsewhere("/w");
    assertThat(take(heard)).isEqualTo("CREATED");
    ensemble.dropConnections();
    assertThat(take(heard)).isEqualTo("RESYNC");
    ensemble.setFromElsewhere("/w", bytes("x"));
    assertThat(take(heard)).isEqualTo("DATA_CHANGED");
    ensemble.expireSessions();
    assertThat(take(heard)).isEqualTo("RESYNC");
    ensemble.setFromElsewhere("/w", bytes("y"));
    assertThat(take(heard)).isEqualTo("DATA_CHANGED");
    watch.close();
    client.sync();
    ensemble.setFromElsewhere("/w", bytes("z"));
    client.sync();
    assertThat(heard).isEmpty();
  }

  @Test
  void oneShotWatch_firesForWhatHappenedWhileDisconnected() throws Exception {
    BlockingQueue<ZnodeEvent> events = new LinkedBlockingQueue<>();
    client.create("/a", null);
    client.get("/a", events::add);
    ensemble.refuse(ErrorCode.NOT_SERVING);
    ensemble.dropConnections();
    ensemble.setFromElsewhere("/a", bytes("x"));
    ensemble.refuse(null);
    assertThat(take(events).type()).isEqualTo(ZnodeEvent.Type.DATA_CHANGED);
  }

  @Test
  void oneShotWatch_isToldWhenItsSessionIsLost() throws Exception {
    BlockingQueue<ZnodeEvent> events = new LinkedBlockingQueue<>();
    client.exists("/a", events::add);
    ensemble.expireSessions();
    assertThat(take(events)).isEqualTo(new ZnodeEvent(ZnodeEvent.Type.RESYNC, "/a", 0));
  }

  // ---- callbacks --------------------------------------------------------------------------------

  @Test
  void waitingOnACallbackThread_throwsAndSaysWhatToDo() throws Exception {
    // Use a listener, because a stage chained to a completed future would run on this thread.
    CompletableFuture<Object> inside = new CompletableFuture<>();
    client
        .watch(
            "/a",
            event -> {
              try {
                inside.complete(client.get("/a"));
              } catch (InterruptedException | IllegalStateException e) {
                inside.completeExceptionally(e);
              }
            })
        .await();
    client.create("/a", null);
    assertThatThrownBy(() -> inside.get(20, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("callback thread");
  }

  @Test
  void writeThatMayNotWait_isNotSent() throws Exception {
    CompletableFuture<Object> inside =
        client
            .syncAsync()
            .thenApplyAsync(
                synced -> {
                  try {
                    return client.create("/a", null);
                  } catch (InterruptedException e) {
                    return e;
                  }
                },
                client.spi().executor());
    assertThatThrownBy(() -> inside.get(20, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IllegalStateException.class);

    assertThat(client.exists("/a")).isEmpty();
  }

  @Test
  void executors_areNamedForTheLog() {
    assertThat(client.spi().newSerialExecutor("onChange of config /a"))
        .hasToString("onChange of config /a");
  }

  @Test
  void slowAndThrowingListeners_doNotHoldUpOthers() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    client.create("/a", null);
    BlockingQueue<ZnodeEvent> events = new LinkedBlockingQueue<>();
    client
        .watch(
            "/a",
            event -> {
              try {
                release.await(30, TimeUnit.SECONDS);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            })
        .await();
    client
        .watch(
            "/a",
            event -> {
              throw new IllegalStateException("on purpose");
            })
        .await();
    client.watch("/a", events::add).await();
    client.set("/a", null);
    take(events);
    client.set("/a", null);
    take(events);
    release.countDown();
  }

  @Test
  void usersExecutor_runsTheCallbacks() throws Exception {
    java.util.concurrent.ExecutorService mine =
        java.util.concurrent.Executors.newSingleThreadExecutor(task -> new Thread(task, "mine"));
    try (QuorateClient other = client().executor(mine).build()) {
      CompletableFuture<String> name =
          other.syncAsync().thenApply(done -> Thread.currentThread().getName());
      assertThat(name.get(20, TimeUnit.SECONDS)).isIn("mine", Thread.currentThread().getName());
      CompletableFuture<String> heard = new CompletableFuture<>();
      other.create("/x", null);
      other.get("/x", event -> heard.complete(Thread.currentThread().getName()));
      other.set("/x", null);
      assertThat(heard.get(20, TimeUnit.SECONDS)).isEqualTo("mine");
    } finally {
      mine.shutdown();
    }
  }

  @Test
  void failureThatSeveralWaitFor_isCopiedWithTheStackOfEach() throws Exception {
    CompletableFuture<Void> shared = client.deleteAsync("/nothing/there");
    Throwable original = shared.handle((done, failure) -> failure).get(20, TimeUnit.SECONDS);
    StackTraceElement[] origin = original.getStackTrace();

    assertThatThrownBy(() -> client.join(shared))
        .isInstanceOf(NoNodeException.class)
        .isNotSameAs(original)
        .hasMessage(original.getMessage())
        .satisfies(
            thrown ->
                assertThat(thrown.getStackTrace())
                    .extracting(StackTraceElement::getClassName)
                    .contains(QuorateClientTest.class.getName()));
    assertThat(original.getStackTrace()).isEqualTo(origin);
  }

  @Test
  void blockingCallOnTheOnlyThreadOfTheExecutor_returns() throws Exception {
    java.util.concurrent.ExecutorService mine =
        java.util.concurrent.Executors.newSingleThreadExecutor();
    try (QuorateClient other = client().executor(mine).build()) {
      assertThat(mine.submit(() -> other.exists("/")).get(20, TimeUnit.SECONDS)).isPresent();
    } finally {
      mine.shutdownNow();
    }
  }

  @Test
  void executorThatCannotStartAThread_isReplacedByAThreadOfTheClient() throws Exception {
    java.util.concurrent.Executor mine =
        task -> {
          throw new OutOfMemoryError("unable to create native thread");
        };
    try (QuorateClient other = client().executor(mine).build()) {
      assertThat(other.existsAsync("/").get(20, TimeUnit.SECONDS)).isPresent();
      assertThat(other.existsAsync("/").get(20, TimeUnit.SECONDS)).isPresent();
    }
  }

  /** Lets the I/O thread fail to start other threads, as a system without free threads does. */
  private static final class NoThreads extends InheritableThreadLocal<String> {
    private final AtomicInteger failures = new AtomicInteger();

    @Override
    protected String childValue(String parent) {
      if (!Thread.currentThread().getName().startsWith("quorate-client")) {
        return parent;
      }
      if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
        throw new OutOfMemoryError("unable to create native thread");
      }
      return parent;
    }
  }

  @Test
  void clientThatCannotStartAThread_triesAgain() throws Exception {
    NoThreads noThreads = new NoThreads();
    noThreads.set("inherited");
    noThreads.failures.set(1); // the look-up of the server's name
    try (QuorateClient other = client().build()) {
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      while (other.state() != ConnectionState.CONNECTED) {
        assertThat(System.nanoTime()).isLessThan(deadline);
        LockSupport.parkNanos(1_000_000);
      }
      assertThat(noThreads.failures).hasValue(0);
      noThreads.failures.set(5); // callbacks

      assertThat(other.existsAsync("/").get(20, TimeUnit.SECONDS)).isPresent();

      assertThat(noThreads.failures).hasValue(0);
    } finally {
      noThreads.remove();
    }
  }

  @Test
  void usersBlockedOnlyThread_tellsOfAPassedDeadlineWhenItIsFreeAgain() throws Exception {
    java.util.concurrent.ExecutorService mine =
        java.util.concurrent.Executors.newSingleThreadExecutor();
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    try (QuorateClient other = client().requestTimeout(ofMillis(300)).executor(mine).build()) {
      mine.execute(
          () -> {
            begun.countDown();
            try {
              release.await(30, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          });
      begun.await();
      ensemble.fallSilent(true);
      CompletableFuture<Void> late = other.syncAsync();
      assertThatThrownBy(() -> late.get(1, TimeUnit.SECONDS))
          .isInstanceOf(java.util.concurrent.TimeoutException.class);
      ensemble.fallSilent(false);
      release.countDown();
      assertThatThrownBy(() -> late.get(20, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(UnavailableException.class);
    } finally {
      release.countDown();
      mine.shutdown();
    }
  }

  @Test
  void callbacksThatLag_stopTheClientFromReadingAndAreAllCalledInTheEnd() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    java.util.concurrent.ExecutorService mine =
        java.util.concurrent.Executors.newSingleThreadExecutor();
    CountDownLatch release = new CountDownLatch(1);
    try (QuorateClient other = client().executor(mine).meters(registry).build()) {
      other.create("/large", new byte[1_000_000]);
      other.get("/large"); // registers the timer
      mine.execute(
          () -> {
            try {
              release.await(30, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          });
      int count = 60;
      List<CompletableFuture<Integer>> all = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        all.add(other.getAsync("/large").thenApply(found -> found.data().length));
      }
      LongSupplier unread = () -> count + 1 - timer(registry, "get", "OK");
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      while (unread.getAsLong() > count - 16) {
        assertThat(System.nanoTime()).isLessThan(deadline);
        LockSupport.parkNanos(1_000_000);
      }
      // 16 MiB wait for the executor; the rest stays in the sockets and in the server.
      long quietUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(300);
      while (System.nanoTime() < quietUntil) {
        assertThat(unread.getAsLong()).isGreaterThan(20);
        LockSupport.parkNanos(1_000_000);
      }
      release.countDown();
      for (CompletableFuture<Integer> each : all) {
        assertThat(each.get(20, TimeUnit.SECONDS)).isEqualTo(1_000_000);
      }
    } finally {
      release.countDown();
      mine.shutdown();
    }
  }

  // ---- the rest ---------------------------------------------------------------------------------

  @Test
  void meters_countRequestsByOperationAndOutcome() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (QuorateClient metered = client().meters(registry).build()) {
      metered.create("/m", null);
      assertThatThrownBy(() -> metered.create("/m", null)).isInstanceOf(NodeExistsException.class);
      BlockingQueue<SessionLoss> losses = new LinkedBlockingQueue<>();
      metered.onSessionLost(losses::add);
      ensemble.expireSessions();
      take(losses);
      metered.sync();
      assertThat(registry.get("quorate.client.sessions.lost").counter().count()).isEqualTo(1);
      assertThat(timer(registry, "create", "OK")).isEqualTo(1);
      assertThat(timer(registry, "create", "NODE_EXISTS")).isEqualTo(1);
    }
    assertThat(registry.getMeters()).isEmpty();
  }

  private static long timer(SimpleMeterRegistry registry, String op, String outcome) {
    return registry
        .get("quorate.client.requests")
        .tag("op", op)
        .tag("outcome", outcome)
        .timer()
        .count();
  }

  @Test
  void status_isAskedWithoutASession() throws Exception {
    String first = ensemble.addresses().split(",")[0];
    ServerStatus status = BuilderSpi.statusAsync(first, ofSeconds(20)).get(20, TimeUnit.SECONDS);
    assertThat(status.serverId()).isEqualTo(1);
    assertThat(status.role()).isEqualTo("leader");
    assertThat(status.digest()).isEqualTo(7);
  }

  @Test
  void statusOfASilentServer_leavesNoSocketOpen() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var status = BuilderSpi.statusAsync("127.0.0.1:" + silent.getLocalPort(), ofSeconds(2));
      silent.setSoTimeout(20_000);
      try (Socket accepted = silent.accept()) {
        accepted.setSoTimeout(20_000);

        assertThat(accepted.getInputStream().readAllBytes()).isNotEmpty();
        assertThat(status).failsWithin(ofSeconds(20));
      }
    }
  }
}
