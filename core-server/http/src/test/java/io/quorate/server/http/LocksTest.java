package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.LeasedQueue;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.http.Caller.Reply;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
  @Tag("smoke")
  void lock_excludesAndSeesTheJavaRecipe() throws Exception {
    Caller http = start(1);
    DistributedLock lock = java("billing").lock("/locks/a");
    String lease = http.lease();
    Grant first = lock.acquire(TIMEOUT);

    Reply refused = http.acquire("/locks/a", lease, "script", 0);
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
    assertThat(lock.tryAcquire()).isNull();
    assertThat(lock.holder().orElseThrow())
        .extracting(LockHolder::clientName, LockHolder::fencingToken)
        .containsExactly("script", token);

    assertThat(http.about("locks/release", lease, grant).text("ended")).isEqualTo("true");
    assertThat(http.post("leases/renew", "lease", lease).ok().path("znodes")).isEmpty();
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
    String lease = http.lease();
    Await.until("the cache to yield", () -> http.acquire("/a", lease, "script", 0).status() == 200);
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

    Reply second = at(2).acquire("/a", lease, "me", 0);
    assertThat(at(3).about("locks/release", lease, grant).text("ended")).isEqualTo("false");
    assertThat(at(3).about("locks/renew", lease, grant).code()).isEqualTo("grant-lost");
    at(3).about("locks/renew", lease, second).ok();

    assertThat(http.post("leases/revoke", "lease", lease).text("ended")).isEqualTo("true");
    assertThat(at(2).post("leases/revoke", "lease", lease).text("ended")).isEqualTo("false");
    assertThat(at(3).get("locks?path=/a").ok().path("holders")).isEmpty();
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
        .containsOnly("", "not-granted");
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

  /** etcd-io/etcd#17470: something kept the lease of a dead client alive. */
  @Test
  void lease_endsAfterItsSafeTime_unlessItIsRenewedOrOnlyWaits() {
    Caller http = start(1, "session.timeout.min", "2s", "election.timeout", "500ms");
    String holder = http.post("leases/create", "ttlMillis", 4_000).text("lease");
    http.acquire("/b", http.lease(), "other", 0).ok();
    http.acquire("/a", holder, "holder", 0).ok();
    long sentNanos = System.nanoTime();
    long safeMillis =
        http.post("leases/renew", "lease", holder).ok().path("safeForMillis").asLong();
    // It hangs in another request, which must not keep its first lock alive.
    CompletableFuture<Reply> hanging = http.acquireAsync("/b", holder, "holder", LONG_WAIT);

    String waiter = http.post("leases/create", "ttlMillis", 1).text("lease");
    long askedNanos = System.nanoTime();
    Reply grant = http.acquire("/a", waiter, "waiter", LONG_WAIT);

    assertThat(safeMillis).isEqualTo(3_600);
    assertThat(System.nanoTime() - sentNanos)
        .isGreaterThan(TimeUnit.MILLISECONDS.toNanos(safeMillis));
    // The safe time counts from the request, and includes the wait.
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos);
    assertThat(grant.ok().path("safeForMillis").asLong()).isBetween(2_000L, waitedMillis + 1_800);
    assertThat(hanging.join().code()).isEqualTo("lease-ended");
  }

  @Test
  void waiter_thatTimesOutOrDisconnects_leavesTheQueue() throws IOException {
    Caller http = start(1);
    http.acquire("/a", http.lease(), "holder", 0).ok();
    String lease = http.lease();
    assertThat(http.acquire("/a", lease, "waiter", 50).code()).isEqualTo("not-granted");
    assertThat(http.post("leases/renew", "lease", lease).ok().path("znodes")).isEmpty();

    String body =
        Caller.json("path", "/a", "lease", lease, "owner", "waiter", "waitMillis", 600_000);
    Socket socket = raw(1, rawPost("locks/acquire", "", body));
    awaitWaiters(http, "/a", 1);
    socket.close();
    awaitWaiters(http, "/a", 0);
  }

  @Test
  void abandonedCopy_doesNotQueueAgain_afterAnotherCopyWasRefused() {
    Caller http = start(3);
    String lease = http.lease();
    http.acquire("/a", http.lease(), "holder", 0).ok();
    CompletableFuture<Reply> abandoned = at(2).acquireAsync("/a", lease, "me", LONG_WAIT);
    awaitWaiters(http, "/a", 1);

    assertThat(at(3).acquire("/a", lease, "me", 0).code()).isEqualTo("not-granted");

    assertThat(abandoned.join().detail()).contains("Repeat the request");
    assertThat(http.get("locks?path=/a").text("waiters")).isEqualTo("0");
  }

  /** Without its aliases, kazoo would not wait for the grant. An alias alone would block kazoo. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void waiter_thatLosesOneOfItsZnodes_removesTheOthers(int index) throws Exception {
    Caller http = start(1);
    http.acquire("/a", http.lease(), "holder", 0).ok();
    String lease = http.lease();
    CompletableFuture<Reply> waiter = http.acquireAsync("/a", lease, "waiter", LONG_WAIT);
    awaitWaiters(http, "/a", 1);

    String znode =
        http.post("leases/renew", "lease", lease).ok().path("znodes").path(index).asText();
    http.post("znodes/delete", "path", znode).ok();

    assertThat(waiter.join().detail()).contains("Repeat the request");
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

    assertThat(waiter.join().detail()).contains("has deleted /a/" + name);
  }

  @Test
  void changes_thatAPauseOfTheServerHasDelayed_areRefused() {
    Caller http = start(1);
    String lease = http.lease();
    Reply grant = http.acquire("/held", lease, "me", 0);
    http.post(
            "services/register", "service", "s", "lease", lease, "id", "a", "host", "h", "port", 1)
        .ok();
    List<Supplier<Reply>> changes =
        List.of(
            () -> http.acquire("/a", lease, "me", 0),
            () -> http.post("elections/acquire", "path", "/a", "lease", lease, "owner", "me"),
            () ->
                http.post(
                    "services/register", "service", "s", "lease", lease, "host", "h", "port", 2),
            () -> http.post("services/drain", "service", "s", "lease", lease, "id", "a"),
            () -> http.post("services/deregister", "service", "s", "lease", lease, "id", "a"),
            () -> http.post("config/set", "path", "/a", "value", ""),
            () -> http.post("znodes/create", "path", "/a"),
            () -> http.post("znodes/set", "path", "/held", "value", ""),
            () -> http.post("znodes/delete", "path", grant.text("znode")));
    for (Supplier<Reply> change : changes) {
      skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
      assertThat(change.get().detail()).contains("has been paused");
    }

    http.about("locks/renew", lease, grant).ok();
    Await.until("changes to work again", () -> changes.get(0).get().status() == 200);
  }

  /** A frozen server wakes up with an old queue, after its client got the lock elsewhere. */
  @Test
  void withdrawal_thatComesAfterTheGrant_deletesNothing() {
    start(1);
    QuorateClient client = java("frozen").client();
    LeasedQueue queue = LeasedQueue.ofLock("/a");
    Ephemeral holder = queue.enqueue(client, bytes("holder")).join().znode();
    Ephemeral waiter = queue.enqueue(client, bytes("waiter")).join().znode();
    LeasedQueue.Order old = queue.read(client).join();
    LeasedQueue.remove(client, holder).join();

    assertThat(old.withdraw(client, waiter).join()).isFalse();
    assertThat(queue.read(client).join().grants(waiter)).isTrue();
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
    Await.until(
        "the aliases to go",
        () -> http.get("znodes/children?path=/a").json().path("children").isEmpty());
    for (String write : List.of("znodes/set", "config/set")) {
      assertThat(http.post(write, "path", "/data", "value", "late", "guard", guard).code())
          .isEqualTo("grant-lost");
    }
    assertThat(http.post("znodes/create", "path", "/more", "guard", guard).code())
        .isEqualTo("grant-lost");
    assertThat(http.post("znodes/delete", "path", "/data", "guard", guard).code())
        .isEqualTo("grant-lost");
    assertThat(http.about("locks/release", lease, grant).text("ended")).isEqualTo("false");
    assertThat(http.post("leases/renew", "lease", lease).ok().path("znodes")).isEmpty();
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
    Caller.Events leaders = closing(http.follow("elections?path=/leaders/a"));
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
    Caller.Events follower = closing(http.follow("locks?path=/b"));
    follower.next();
    awaitWaiters(http, "/a", 1);

    servers.get(1).kill();
    servers.get(2).kill();

    assertThat(http.about("locks/renew", lease, grant).code()).isEqualTo("unavailable");
    assertThat(waiter.join().code()).isEqualTo("unavailable");
    assertThat(follower.next().path("code").asText()).isEqualTo("unavailable");
  }
}
