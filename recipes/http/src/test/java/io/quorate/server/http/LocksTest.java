package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.LeasedQueue;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.server.http.Caller.Reply;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases, locks and elections. The comments name the reports that the cases come from. */
@Tag("slow")
class LocksTest extends HttpFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(50);

  @Test
  void key_selectsTheSameLockAsInJava() throws Exception {
    Caller http = start(1);
    var java = java("billing");
    for (String key : List.of("order:7", "../a%b", "lock-0000000001", "ö".repeat(300))) {
      String lease = http.lease();
      Reply grant =
          http.post("locks/acquire", "path", "/locks", "key", key, "lease", lease, "owner", "o");

      assertThat(java.lock("/locks", key).tryAcquire()).as(key).isEmpty();
      assertThat(http.about("locks/release", lease, grant).text("ended")).isEqualTo("true");
    }
  }

  @Test
  @Tag("smoke")
  void lock_excludesAndSeesTheJavaRecipe() throws Exception {
    Caller http = start(1);
    DistributedLock lock = java("billing").lock("/locks/a");
    String lease = http.lease();
    Grant first = lock.acquire(TIMEOUT);

    Reply refused = http.acquire("/locks/a", http.lease(), "script", 0);
    assertThat(refused.code()).isEqualTo("not-granted");
    assertThat(refused.detail()).contains("held by client 'billing'");
    assertThat(http.get("locks?path=/locks/a").ok().at("/holders/0/owner").asText())
        .isEqualTo("billing");

    CompletableFuture<Reply> waiting = http.acquireAsync("/locks/a", lease, "script", LONG_WAIT);
    awaitWaiters(http, "/locks/a", 1);
    first.close();
    Reply grant = waiting.join();
    long token = Long.parseLong(grant.text("fencingToken"));
    assertThat(token).isGreaterThan(first.fencingToken());
    assertThat(lock.tryAcquire()).isEmpty();
    assertThat(lock.holder().orElseThrow())
        .extracting(LockHolder::clientName, LockHolder::fencingToken)
        .containsExactly("script", token);

    assertThat(http.about("locks/release", lease, grant).text("ended")).isEqualTo("true");
    assertThat(http.post("leases/renew", "lease", lease).code()).isEqualTo("lease-ended");
    assertThat(lock.acquire(TIMEOUT).fencingToken()).isGreaterThan(token);
  }

  @Test
  void request_ofAnUnknownLibrary_isAwaitedAndReported() throws Exception {
    Caller http = start(1);
    QuorateClient other = java("other").client();
    other.create("/a", null);
    other.create("/a/mine-", null, CreateMode.EPHEMERAL_SEQUENTIAL);
    var unused = http.acquireAsync("/a", http.lease(), "script", LONG_WAIT);
    awaitWaiters(http, "/a", 1);

    for (String view : List.of("locks", "elections")) {
      assertThat(http.get(view + "?path=/a").ok().at("/warnings/0").asText())
          .contains("unknown library");
    }
  }

  @Test
  void acquire_withoutAWait_getsALockThatJavaOnlyCaches() throws Exception {
    Caller http = start(1);
    DistributedLock cached = java("billing").lock("/a").cached();
    cached.acquire(TIMEOUT).close();
    Await.until(
        "the cache to yield", () -> http.acquire("/a", http.lease(), "script", 0).status() == 200);
  }

  /** hashicorp/consul#855: a client that asked again for its own lock waited forever. */
  @Test
  void repeatedRequests_takeEffectOnce_atAnyServer() {
    Caller http = start(3);
    String lease = http.lease();
    Reply grant = at(2).acquire("/a", lease, "me", 0);

    assertThat(at(3).acquire("/a", lease, "me", 0).text("fencingToken"))
        .isEqualTo(grant.text("fencingToken"));
    assertThat(http.about("locks/renew", lease, grant).text("znode"))
        .isEqualTo(grant.text("znode"));
    assertThat(http.about("locks/release", lease, grant).text("ended")).isEqualTo("true");

    String next = http.lease();
    Reply second = at(2).acquire("/a", next, "me", 0);
    assertThat(at(3).about("locks/release", lease, grant).text("ended")).isEqualTo("false");
    assertThat(at(3).about("locks/renew", lease, grant).code()).isEqualTo("lease-ended");
    at(3).about("locks/renew", next, second).ok();

    assertThat(http.post("leases/revoke", "lease", next).text("ended")).isEqualTo("true");
    assertThat(at(2).post("leases/revoke", "lease", next).text("ended")).isEqualTo("false");
    assertThat(at(3).get("locks?path=/a").ok().path("holders")).isEmpty();
  }

  private static Reply recycle(Caller http, String lease, Reply grant) {
    return http.post(
        "locks/release",
        "path",
        grant.text("path"),
        "lease",
        lease,
        "fencingToken",
        grant.text("fencingToken"),
        "keepLease",
        true);
  }

  private static Reply reuse(Caller http, String path, String lease, Reply released) {
    long reuse = released.ok().required("reuse").asLong();
    return http.post("locks/acquire", "path", path, "lease", lease, "owner", "me", "reuse", reuse);
  }

  @Test
  void keptLease_servesTheNextLock_andLateCopiesOfTheEarlierOneChangeNothing() {
    Caller http = start(3);
    String lease = http.lease();
    Reply first = http.acquire("/a", lease, "me", 0);
    Reply released = recycle(http, lease, first);

    assertThat(at(2).acquire("/a", lease, "me", 0).code()).isEqualTo("lease-ended");
    assertThat(http.about("locks/renew", lease, first).code()).isEqualTo("grant-lost");
    assertThat(http.get("locks?path=/a").ok().path("holders")).isEmpty();

    Reply second = reuse(at(3), "/a", lease, released);
    assertThat(second.text("fencingToken")).isNotEqualTo(first.text("fencingToken"));
    for (Caller late : List.of(at(3), http)) {
      assertThat(recycle(late, lease, first).code()).isEqualTo("conflict");
      assertThat(reuse(late, "/b", lease, released).code()).isEqualTo("conflict");
      assertThat(reuse(late, "/a", lease, released).text("znode")).isEqualTo(second.text("znode"));
    }
    http.about("locks/renew", lease, second).ok();

    // This server has not queued the request.
    assertThat(recycle(at(2), lease, second).ok().has("reuse")).isFalse();
    assertThat(http.post("leases/revoke", "lease", lease).text("ended")).isEqualTo("false");
  }

  @Test
  void lease_isNotKept_ifAnAliasOfItsRequestRemains() throws Exception {
    Caller http = start(1);
    String lease = http.lease();
    Reply grant = http.acquire("/a", lease, "me", 0);
    var operator = java("operator").client();
    operator.delete(grant.text("znode"));

    assertThat(recycle(http, lease, grant).ok().has("reuse")).isFalse();
    assertThat(http.post("leases/revoke", "lease", lease).text("ended")).isEqualTo("false");
  }

  @Test
  void tokensOfATurn_stayBelowThoseOfLaterRequests() {
    Caller http = start(3);
    List<CompletableFuture<long[]>> ranges = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      Caller server = at(1 + i % 3);
      String lease = http.lease();
      ranges.add(
          server
              .postAsync(
                  "locks/acquire",
                  "path",
                  "/a",
                  "lease",
                  lease,
                  "owner",
                  "me",
                  "waitMillis",
                  LONG_WAIT,
                  "tokens",
                  64)
              .thenCompose(
                  grant -> {
                    long first = Long.parseLong(grant.text("fencingToken"));
                    long[] range = {first, first + grant.ok().at("/turn/tokens").asLong(1)};
                    return server
                        .postAsync("leases/revoke", "lease", lease)
                        .thenApply(done -> range);
                  }));
    }

    List<long[]> sorted =
        ranges.stream()
            .map(CompletableFuture::join)
            .sorted(Comparator.comparingLong(range -> range[0]))
            .toList();
    assertThat(sorted.stream().flatMapToLong(Arrays::stream).toArray()).isSorted();
    assertThat(sorted)
        .allMatch(range -> range[1] - range[0] <= 64)
        .anyMatch(range -> range[1] - range[0] > 1);
  }

  /** etcd-io/etcd#5199 made the lease the owner, so two threads of one client both hold a lock. */
  @Test
  void owners_thatShareALease_excludeEachOther_evenAtDifferentServers() {
    String lease = start(3).lease();
    List<CompletableFuture<Reply>> all =
        IntStream.range(0, 12)
            .mapToObj(i -> at(1 + i % 3).acquireAsync("/a", lease, "thread-" + i, 0))
            .toList();

    assertThat(all)
        .map(each -> each.join().code())
        .containsOnlyOnce("")
        .containsOnly("", "conflict");
    assertThat(at(1).get("locks?path=/a").text("waiters")).isEqualTo("0");
  }

  @Test
  void lease_andPlaceInTheQueue_surviveTheServerThatIssuedThem() {
    Caller http = start(3);
    String holder = http.lease();
    String waiter = http.lease();
    Reply grant = http.acquire("/a", holder, "holder", 0);
    var unused = http.acquireAsync("/a", waiter, "waiter", LONG_WAIT);
    awaitWaiters(http, "/a", 1);
    unused = at(2).acquireAsync("/a", at(2).lease(), "later", LONG_WAIT);
    awaitWaiters(http, "/a", 2);

    servers.get(0).kill();
    Await.until("a renewal", () -> at(2).about("locks/renew", holder, grant).status() == 200);
    Await.until("the release", () -> at(3).about("locks/release", holder, grant).status() == 200);
    Await.until("the grant", () -> at(3).acquire("/a", waiter, "waiter", 0).status() == 200);
  }

  /**
   * etcd-io/etcd#9921 and #19597: a waiter got the lock, or waited on, after its lease had ended.
   */
  @Test
  void waiter_whoseLeaseEnds_isToldAtOnce() {
    Caller http = start(1);
    http.acquire("/a", http.lease(), "holder", 0).ok();
    String lease = http.lease();
    CompletableFuture<Reply> waiting = http.acquireAsync("/a", lease, "waiter", 600_000);
    awaitWaiters(http, "/a", 1);

    expire(lease);

    assertThat(waiting.join().code()).isEqualTo("lease-ended");
    assertThat(http.post("leases/renew", "lease", lease).code()).isEqualTo("lease-ended");
  }

  /** The client may have closed the connection in order to wait at another server. */
  @Test
  void waiter_keepsItsPlace_whenACopyDisconnects() throws IOException {
    Caller http = start(1);
    String holder = http.lease();
    Reply held = http.acquire("/a", holder, "holder", 0);
    String lease = http.lease();
    String body =
        Caller.json("path", "/a", "lease", lease, "owner", "waiter", "waitMillis", LONG_WAIT);
    Socket socket = raw(1, rawPost("locks/acquire", "", body));
    awaitWaiters(http, "/a", 1);
    socket.close();
    var unused = http.acquireAsync("/a", http.lease(), "later", LONG_WAIT);
    awaitWaiters(http, "/a", 2);

    String znode = http.post("leases/renew", "lease", lease).ok().at("/znodes/0").asText();
    String token = http.get("znodes?path=" + znode).ok().at("/stat/czxid").asText();
    assertThat(http.post("locks/renew", "path", "/a", "lease", lease, "fencingToken", token).code())
        .isEqualTo("grant-lost");
    http.about("locks/release", holder, held).ok();
    assertThat(http.acquire("/a", lease, "waiter", LONG_WAIT).text("fencingToken"))
        .isEqualTo(token);
  }

  @Test
  void abandonedCopy_doesNotQueueAgain_afterAnotherCopyWasRefused() {
    Caller http = start(3);
    String lease = http.lease();
    http.acquire("/a", http.lease(), "holder", 0).ok();
    CompletableFuture<Reply> abandoned = at(2).acquireAsync("/a", lease, "me", LONG_WAIT);
    awaitWaiters(http, "/a", 1);

    assertThat(at(3).acquire("/a", lease, "me", 0).code()).isEqualTo("not-granted");

    assertThat(abandoned.join().code()).isEqualTo("lease-ended");
    assertThat(http.get("locks?path=/a").text("waiters")).isEqualTo("0");
  }

  /** Without its aliases, kazoo would not wait for the grant. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void waiter_thatLosesOneOfItsZnodes_isNotGranted(int index) throws Exception {
    Caller http = start(1);
    http.acquire("/a", http.lease(), "holder", 0).ok();
    String lease = http.lease();
    CompletableFuture<Reply> waiter = http.acquireAsync("/a", lease, "waiter", LONG_WAIT);
    awaitWaiters(http, "/a", 1);

    String znode =
        http.post("leases/renew", "lease", lease).ok().path("znodes").path(index).asText();
    Reply refused = http.post("znodes/delete", "path", znode);
    assertThat(refused.code()).isEqualTo("conflict");
    assertThat(refused.detail()).contains("quorate break /a");
    java("operator").client().delete(znode);

    assertThat(waiter.join().code()).isEqualTo("lease-ended");
    assertThat(http.acquire("/a", lease, "waiter", 0).code()).isEqualTo("lease-ended");
    http.post("leases/revoke", "lease", lease).ok();
    assertThat(http.get("znodes/children?path=/a").ok().path("children")).hasSize(3);
  }

  /** The names in a queue repeat after its directory was deleted. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waiter_doesNotTakeAnotherZnodeWithItsNameForItsOwn(boolean holderStays) throws Exception {
    Caller http = start(1);
    QuorateClient operator = java("operator").client();
    Reply held = http.acquire("/a", http.lease(), "holder", 0);
    CompletableFuture<Reply> waiter =
        http.acquireAsync("/a", http.lease(), "waiter", holderStays ? 2_000 : LONG_WAIT);
    awaitWaiters(http, "/a", 1);
    String name = operator.children("/a").names().get(1);

    List<Op> swap =
        new ArrayList<>(List.of(Op.delete("/a/" + name), Op.create("/a/" + name, null)));
    if (!holderStays) {
      swap.add(Op.delete(held.text("znode")));
    }
    operator.multi(swap);

    assertThat(waiter.join().code()).isEqualTo("lease-ended");
  }

  /** A frozen server wakes up with an old queue, after its client got the lock elsewhere. */
  @Test
  void withdrawal_thatComesAfterTheGrant_deletesNothing() {
    start(1);
    QuorateClient client = java("frozen").client();
    LeasedQueue queue = LeasedQueue.ofLock("/a");
    Ephemeral holder = queue.enqueue(client, bytes("holder")).join().znode();
    Ephemeral second = queue.enqueue(client, bytes("second")).join().znode();
    // It looks like a request and stays, but blocks nobody.
    client.createAsync("/a/lock-", null, CreateMode.PERSISTENT_SEQUENTIAL).join();
    Ephemeral waiter = queue.enqueue(client, bytes("waiter")).join().znode();
    LockQueue old = LockQueue.read(client, "/a").join();
    client.multiAsync(Op.delete(holder.path()), Op.delete(second.path())).join();

    assertThat(queue.withdraw(client, old, waiter).join()).isFalse();
    assertThat(LockQueue.read(client, "/a").join().grants(waiter.name())).isTrue();
  }

  @Test
  void placeholders_keepRequestsWaiting_andAreShownAsADelay() throws Exception {
    Caller http = start(1);
    Quorate java = java("java");
    Duration hour = Duration.ofHours(1);
    java.lock("/hold").minHold(hour).acquire(TIMEOUT).close();
    for (String path : List.of("/delay", "/short")) {
      var unused =
          java.lock(path)
              .lockDelay(path.equals("/delay") ? hour : Duration.ofMillis(1))
              .acquire(TIMEOUT);
      assertThat(http.get("locks?path=" + path).ok().has("delay")).isFalse();
      java.client().delete(path + "/lock-0000000000");
    }
    String lease = http.lease();
    Reply broken = http.acquire("/broken", lease, "me", 0);
    java.client()
        .multi(
            Op.delete(broken.text("znode")),
            Op.create(
                "/broken/~broken.lock-0000000000", null, CreateOptions.DEFAULT.withExpiry(hour)));

    assertThat(http.about("locks/renew", lease, broken).code()).isEqualTo("grant-lost");
    assertThat(http.post("leases/renew", "lease", lease).code()).isEqualTo("lease-ended");
    assertThat(http.acquire("/broken", lease, "me", 0).code()).isEqualTo("lease-ended");
    for (String reason : List.of("hold", "delay", "broken")) {
      for (String target : List.of("locks/acquire", "elections/acquire")) {
        Reply refused =
            http.post(target, "path", "/" + reason, "lease", http.lease(), "owner", "o");
        assertThat(refused.detail()).containsSubsequence("it waits for", reason);
      }
      JsonNode state = http.get("locks?path=/" + reason).ok();
      assertThat(state.path("holders")).isEmpty();
      assertThat(state.at("/delay/reason").asText()).contains(reason);
      assertThat(state.at("/delay/untilMillis").asLong()).isPositive();
    }
    http.acquire("/short", http.lease(), "me", LONG_WAIT).ok();
  }

  @Test
  void nestedLock_neverBlocksItsParent() throws IOException {
    Caller http = start(1);
    http.acquire("/user/INV0000000000", http.lease(), "me", 0).ok();
    http.acquire("/user", http.lease(), "me", 0).ok();

    RawConnection connection = closing(new RawConnection(http.port));
    String lease = http.lease();
    for (String name : List.of("lock-0000000001", "~hold.lock-0000000001/b")) {
      Map<String, String> fields =
          Map.of("path", "/a/" + name, "lease", lease, "owner", "o", "fencingToken", "1");
      assertThat(Operation.all())
          .filteredOn(it -> it.path().matches("/v1/(locks|elections).*"))
          // An operator can also act on the lock of another library, which can have any path.
          .filteredOn(it -> !it.path().matches(".*/(recall|break)"))
          .hasSize(8)
          .allSatisfy(it -> assertThat(connection.ask(it.with(fields)).status()).isEqualTo(400));
    }
  }

  @Test
  void waiters_includeTheCallsInsideAJavaClient() {
    Caller http = start(1);
    http.acquire("/a", http.lease(), "me", 0).ok();
    DistributedLock lock = java("java").lock("/a");
    for (int i = 0; i < 20; i++) {
      var unused = lock.acquireAsync(TIMEOUT);
    }
    awaitWaiters(http, "/a", 20);
  }

  /** etcd-io/etcd#6127 and #10811: a holder cannot learn of the loss, and its writes go through. */
  @Test
  void holder_hearsOfARecallAndOfALoss_andItsGuardedWritesFail() throws Exception {
    Caller http = start(1);
    Quorate operator = java("operator");
    String lease = http.lease();
    Reply grant = http.acquire("/a", lease, "me", 0);
    Map<String, String> guard =
        Map.of("znode", grant.text("znode"), "fencingToken", grant.text("fencingToken"));
    http.post("znodes/create", "path", "/data", "guard", guard).ok();

    operator.lock("/a").recall();
    assertThat(http.about("locks/renew", lease, grant).text("recalled")).isEqualTo("true");
    assertThat(http.acquire("/a", lease, "me", 0).text("recalled")).isEqualTo("true");
    operator.client().delete(grant.text("znode"));

    assertThat(http.about("locks/renew", lease, grant).code()).isEqualTo("grant-lost");
    assertThat(http.post("leases/renew", "lease", lease).code()).isEqualTo("lease-ended");
    for (String write : List.of("znodes/set", "config/set")) {
      assertThat(http.post(write, "path", "/data", "value", "late", "guard", guard).code())
          .isEqualTo("grant-lost");
    }
    assertThat(http.post("znodes/create", "path", "/more", "guard", guard).code())
        .isEqualTo("grant-lost");
    assertThat(http.post("znodes/delete", "path", "/data", "guard", guard).code())
        .isEqualTo("grant-lost");
    assertThat(http.about("locks/release", lease, grant).text("ended")).isEqualTo("false");
    assertThat(http.post("leases/renew", "lease", lease).code()).isEqualTo("lease-ended");
  }

  @Test
  void lease_needsItsSecret() {
    Caller http = start(1);
    String lease = http.lease();
    Reply grant = http.acquire("/a", lease, "me", 0);
    String guessed = lease.substring(0, 16) + "0".repeat(32);

    assertThat(http.post("leases/renew", "lease", guessed).code()).isEqualTo("lease-ended");
    assertThat(http.acquire("/a", guessed, "me", 0).code()).isEqualTo("lease-ended");
    assertThat(http.about("locks/release", guessed, grant).text("ended")).isEqualTo("false");
    assertThat(http.about("locks/release", http.lease(), grant).text("ended")).isEqualTo("false");
    assertThat(http.about("locks/renew", http.lease(), grant).code()).isEqualTo("grant-lost");
    assertThat(http.post("leases/revoke", "lease", guessed).text("ended")).isEqualTo("false");
    http.about("locks/renew", lease, grant).ok();
  }

  @Test
  void election_takesTurnsWithJava_andFollowersSeeEachLeader() throws Exception {
    Caller http = start(1);
    Caller.Follower leaders = http.follow("elections?path=/leaders/a");
    assertThat(leaders.next().has("leader")).isFalse();
    String lease = http.lease();
    Reply term =
        http.post("elections/acquire", "path", "/leaders/a", "lease", lease, "owner", "python");
    assertThat(leaders.next().at("/leader/owner").asText()).isEqualTo("python");

    LeaderLatch latch = closing(java("java").leader("/leaders/a", "java").start());
    awaitWaiters(http, "/leaders/a", 1);
    assertThat(latch.leader().orElseThrow().id()).isEqualTo("python");
    assertThat(http.acquire("/leaders/a", http.lease(), "script", 0).code())
        .isEqualTo("not-granted");
    latch.depose();
    assertThat(http.about("elections/renew", lease, term).text("recalled")).isEqualTo("true");
    http.about("elections/release", lease, term).ok();

    assertThat(leaders.next().at("/leader/fencingToken").asText())
        .isEqualTo(Long.toString(latch.await(TIMEOUT).fencingToken()));
  }

  @Test
  void server_withoutAQuorum_renewsNothing_andSendsWaitersAway() {
    Caller http = start(3);
    String lease = http.lease();
    Reply grant = http.acquire("/a", lease, "holder", 0);
    CompletableFuture<Reply> waiter = http.acquireAsync("/a", http.lease(), "waiter", 600_000);
    String revision = http.get("locks?path=/b").text("revision");
    CompletableFuture<Reply> follower =
        http.getAsync("locks?path=/b&waitMillis=600000&after=" + revision);
    awaitWaiters(http, "/a", 1);

    servers.get(1).kill();
    servers.get(2).kill();

    assertThat(http.about("locks/renew", lease, grant).code()).isEqualTo("unavailable");
    // This reason shows that no request has waited for its timeout.
    assertThat(List.of(waiter.join(), http.post("znodes/create", "path", "/c")))
        .allMatch(reply -> reply.code().equals("unavailable"))
        .allMatch(reply -> reply.detail().contains("use another one"));
    assertThat(follower.join().detail()).contains("use another one");
  }

  @Test
  void queueThatIsTooLargeToRead_confirmsOnlyItsHolder() throws Exception {
    Caller http = start(2, "client.pending.bytes.max", "16MiB");
    String holder = http.lease();
    Reply held = http.acquire("/a", holder, "holder", 0);
    QuorateClient flood = java("flood").client();
    // These names come before that of the holder.
    Op request = Op.create("/a/" + "a".repeat(900), null, CreateMode.EPHEMERAL_SEQUENTIAL);
    for (int i = 0; i < 25; i++) {
      flood.multi(Collections.nCopies(200, request));
      http.post("leases/renew", "lease", holder).ok();
    }
    String waiter = http.lease();
    assertThat(http.acquire("/a", waiter, "waiter", 0).detail()).contains("cannot read the queue");
    String znode = http.post("leases/renew", "lease", waiter).ok().at("/znodes/0").asText();
    String token = http.get("znodes?path=" + znode).ok().at("/stat/czxid").asText();

    for (Caller server : List.of(http, at(2), at(2))) {
      server.about("locks/renew", holder, held).ok();
      assertThat(server.about("locks/renew", waiter, held).code()).isEqualTo("grant-lost");
      assertThat(
              server
                  .post("locks/renew", "path", "/a", "lease", waiter, "fencingToken", token)
                  .code())
          .isEqualTo("grant-lost");
    }
  }

  @Test
  void renewal_atAnotherServer_ignoresNestedLocksAndPermits() throws Exception {
    Caller http = start(2);
    var unused = java("pool").semaphore("/a", 1).acquire(TIMEOUT);
    http.acquire("/a/INV0000000000", http.lease(), "nested", 0).ok();
    String lease = http.lease();
    Reply held = http.acquire("/a", lease, "holder", 0);

    at(2).about("locks/renew", lease, held).ok();

    assertThat(http.acquire("/a", http.lease(), "late", 0).detail()).contains("'holder'");
    assertThatThrownBy(() -> java("late").lock("/a").acquire(Duration.ZERO))
        .hasMessageNotContaining("'pool'");
  }
}
