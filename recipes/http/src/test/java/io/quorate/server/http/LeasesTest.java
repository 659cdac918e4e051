package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.server.http.Caller.Reply;
import io.quorate.server.http.RawConnection.Answer;
import io.quorate.server.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A lease is used once, and only its client renews it. */
@Tag("slow")
class LeasesTest extends HttpFixture {
  private static final int TTL = 3_000;

  /** The operations that create a znode for a lease, each with the one that ends it. */
  private static final Map<String, String> USES =
      Map.of(
          "acquireLock",
          "releaseLock",
          "acquireLeadership",
          "releaseLeadership",
          "register",
          "deregister");

  private static final List<String> RENEWING =
      Operation.all().stream()
          .filter(it -> it.takes("lease"))
          .map(Operation::id)
          .filter(id -> !USES.containsValue(id) && !id.equals("revokeLease"))
          .toList();

  /** Returns a request for the lock, the election or the service with this name. */
  private static Call call(String id, String lease, String name, Object... more) {
    Map<String, Object> fields = new HashMap<>(Map.of("lease", lease, "path", "/" + name));
    fields.putAll(Map.of("service", name, "id", "i", "host", "h", "port", 1));
    fields.putAll(Map.of("owner", "o", "fencingToken", "1"));
    for (int i = 0; i < more.length; i += 2) {
      fields.put((String) more[i], more[i + 1]);
    }
    return Operation.of(id).with(fields);
  }

  private Answer ask(int server, Call call) throws IOException {
    try (RawConnection connection = new RawConnection(at(server).port)) {
      return connection.ask(call);
    }
  }

  private void assertRefusedEverywhere(Call call, String... codes) throws IOException {
    for (int server = 1; server <= servers.size(); server++) {
      assertThat(ask(server, call).code()).as("%s", call).isIn(List.of(codes));
    }
  }

  @Test
  void lateCopy_takesNothing_afterARelease_aRefusal_orADeletion() throws IOException {
    Caller http = start(3);
    for (Map.Entry<String, String> use : USES.entrySet()) {
      String id = use.getKey();
      String released = http.lease();
      String token = ask(1, call(id, released, id)).json().path("fencingToken").asText("1");
      String refused = http.lease();
      assertThat(ask(2, call(id, refused, id, "waitMillis", 20, "port", 2)).code())
          .isIn("not-granted", "already-exists");
      Call release = call(use.getValue(), released, id, "fencingToken", token);
      assertThat(ask(3, release).text("ended")).isEqualTo("true");
      assertThat(ask(3, release).text("ended")).isEqualTo("false");
      String deleted = http.lease();
      assertThat(ask(1, call(id, deleted, id)).status()).isEqualTo(200);
      String znode = http.post("leases/renew", "lease", deleted).ok().at("/znodes/0").asText();
      java("operator").client().deleteAsync(znode).join();

      for (String lease : List.of(released, refused, deleted)) {
        for (String late : RENEWING) {
          assertRefusedEverywhere(
              call(late, lease, id, "fencingToken", token), "lease-ended", "grant-lost");
        }
      }
      assertThat(ask(2, call(id, http.lease(), id)).status()).isEqualTo(200);
    }
  }

  @Test
  void leaseOfAGrant_servesNothingElse_andSurvivesAWrongRelease() throws IOException {
    Caller http = start(1);
    String lease = http.lease();
    Reply grant = http.acquire("/a", lease, "o", 0);

    for (String id : USES.keySet()) {
      assertRefusedEverywhere(call(id, lease, "b"), "conflict");
    }
    for (String id :
        List.of("acquireLeadership", "releaseLock", "releaseLeadership", "drain", "deregister")) {
      assertRefusedEverywhere(call(id, lease, "a"), "conflict");
    }
    http.about("locks/renew", lease, grant).ok();
  }

  @Test
  void lateCopy_undoesNoChangeOfAnInstance() throws IOException {
    Caller http = start(1);
    String lease = http.lease();
    Call register = call("register", lease, "s");
    assertThat(ask(1, register)).isEqualTo(ask(1, register));
    Call drain = call("drain", lease, "s");
    Call down =
        call(
            "register", lease, "s", "health", "DOWN", "ifRevision", ask(1, drain).text("revision"));
    Call resume =
        call("drain", lease, "s", "draining", false, "ifRevision", ask(1, down).text("revision"));
    Call last =
        call("register", lease, "s", "weight", 2, "ifRevision", ask(1, resume).text("revision"));
    Answer state = ask(1, last);

    for (Call late : List.of(register, drain, down)) {
      assertRefusedEverywhere(late, "revision-mismatch");
    }
    assertThat(List.of(ask(1, resume), ask(1, last))).containsOnly(state);
    assertThat(http.get("services/instances?service=s").ok().path("instances"))
        .containsExactly(
            state.json().<ObjectNode>deepCopy().remove(List.of("znode", "registration")));

    String overtaken = http.lease();
    assertThat(ask(1, call("deregister", overtaken, "t")).text("ended")).isEqualTo("false");
    assertRefusedEverywhere(call("register", overtaken, "t"), "lease-ended");
  }

  @Test
  void idempotencyKey_isNeverIgnored() throws IOException {
    String lease = start(1).lease();
    for (Operation operation : Operation.all()) {
      Answer answer = ask(1, call(operation.id(), lease, "a").header("Idempotency-Key", "k"));
      assertThat(answer.body()).contains("invalid-request", "takes no Idempotency-Key");
    }
  }

  /**
   * etcd-io/etcd#17470: something kept the lease of a dead client alive. The clock of this test is
   * a lease that begins after the last request of the silent clients. None of theirs may outlast
   * it.
   */
  @Test
  void silentClients_loseTheirLeasesTogether_whileALiveWaiterKeepsItsPlace() throws IOException {
    Caller http = start(1, "session.timeout.min", "2s", "election.timeout", "500ms");
    String holder = http.lease();
    http.acquire("/a", holder, "holder", 0).ok();
    http.acquire("/b", http.lease(), "holder", 0).ok();
    awaitWaiters(http, "/a", 0);
    List<String> silent = new ArrayList<>();
    for (String id : RENEWING) {
      String lease = lease(TTL);
      silent.add(lease);
      String first = id.equals("drain") ? "register" : id.replaceFirst("renew(?!Lease)", "acquire");
      String token = ask(1, call(first, lease, id)).json().path("fencingToken").asText("1");
      assertThat(ask(1, call(id, lease, id, "fencingToken", token, "sequential", true)).status())
          .isEqualTo(200);
    }
    // Their connections stay open. One gets the lock later, and two time out.
    for (int i = 0; i < 14; i++) {
      String lease = lease(TTL);
      silent.add(lease);
      String id = i % 2 == 0 ? "acquireLock" : "acquireLeadership";
      Call wait = call(id, lease, "a", "waitMillis", i < 12 ? LONG_WAIT : TTL / 3);
      closing(new RawConnection(http.port)).send(wait.bytes());
      Await.until(
          "its request",
          () -> !http.post("leases/renew", "lease", lease).ok().path("znodes").isEmpty());
    }
    String waiter = lease(TTL);
    CompletableFuture<Reply> live = keepWaiting("/a", waiter, LONG_WAIT);
    Await.until(
        "its request",
        () -> !http.post("leases/renew", "lease", waiter).ok().path("znodes").isEmpty());
    var unused = http.acquireAsync("/a", http.lease(), "later", LONG_WAIT);
    CompletableFuture<Reply> limited = keepWaiting("/b", lease(TTL), TTL);
    http.acquire("/clock", lease(TTL + 100), "clock", 0).ok();
    assertThat(http.acquire("/clock", http.lease(), "o", TTL / 4).code()).isEqualTo("not-granted");
    http.post("leases/revoke", "lease", holder).ok();

    http.acquire("/clock", http.lease(), "o", LONG_WAIT).ok();

    assertThat(silent)
        .map(lease -> http.postAsync("leases/revoke", "lease", lease))
        .map(reply -> reply.join().text("ended"))
        .containsOnly("false");
    assertThat(live.join().ok().path("safeForMillis").asInt()).isEqualTo(TTL * 9 / 10);
    assertThat(limited.join().code()).isEqualTo("not-granted");
  }

  private String lease(int ttlMillis) {
    return at(1).post("leases/create", "ttlMillis", ttlMillis).text("lease");
  }

  private CompletableFuture<Reply> keepWaiting(String path, String lease, int waitMillis) {
    return at(1)
        .acquireAsync(path, lease, "live", waitMillis)
        .thenCompose(
            reply ->
                reply.code().equals("still-waiting")
                    ? keepWaiting(path, lease, waitMillis)
                    : CompletableFuture.completedFuture(reply));
  }

  @Test
  void requestThatHasWaitedInAPipeline_renewsNothing() throws IOException {
    Caller http = start(1);
    String holder = http.lease();
    http.acquire("/a", holder, "holder", 0).ok();
    String lease = http.lease();
    List<RawConnection> connections = new ArrayList<>();
    for (String id : RENEWING) {
      ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
      pipeline.writeBytes(call("acquireLock", http.lease(), "a", "waitMillis", 20_000).bytes());
      pipeline.writeBytes(call(id, lease, "b").bytes());
      RawConnection connection = closing(new RawConnection(http.port));
      connection.send(pipeline.toByteArray());
      connections.add(connection);
    }
    awaitWaiters(http, "/a", RENEWING.size());

    skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(20));
    http.post("znodes/create", "path", "/a/wakes-the-waiters").ok();

    for (RawConnection connection : connections) {
      assertThat(connection.read().code()).isEqualTo("not-granted");
      assertThat(connection.read().body()).contains("cannot renew its lease");
    }
  }
}
