package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.recipes.Codec;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.Pick;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of discovery for instances, callers and operators that use HTTP. */
@Tag("slow")
class ServiceEndpointsTest extends HttpFixture {
  private Caller.Reply post(String endpoint, Object... more) {
    return at(1)
        .post(
            "services/" + endpoint,
            Stream.concat(Stream.of("service", "pay", "id", "a"), Stream.of(more)).toArray());
  }

  private String register(String process) {
    String lease = at(1).lease();
    post("register", "lease", lease, "host", "h", "port", 1, "warmth", 10, "registration", process)
        .ok();
    return lease;
  }

  /** Registers a new process, which knows no registration yet. */
  private String join() {
    String lease = at(1).lease();
    post("register", "lease", lease, "host", "h", "port", 1, "warmth", 10).ok();
    return lease;
  }

  private JsonNode pay() {
    return at(1).get("services/instances?service=pay").ok();
  }

  private void lose(String lease) {
    expire(lease);
    Await.until("a missing instance", () -> pay().path("missing").size() == 1);
  }

  private static List<String> called(QuorateClient client) {
    return RemoteTree.read(client, tree -> Callers.services(tree, "/services")).join();
  }

  @Test
  void changeOfAnInstance_preservesAddedFields_andRefusesANewerVersion()
      throws InterruptedException {
    start(1);
    String lease = register("process 1");
    QuorateClient client = java("other").client();
    String at = "/services/pay/a";
    String stored = Codec.TEXT.decode(Objects.requireNonNull(client.get(at).data()));

    client.set(at, Codec.TEXT.encode(stored.replaceFirst("}$", ",\"formatVersion\":2}")));
    assertThat(post("drain", "lease", lease).json().toString()).contains("has version 2");
    assertThat(pay().at("/invalid/0").asText()).isEqualTo("a");

    client.set(at, Codec.TEXT.encode(stored.replaceFirst("}$", ",\"rack\":7}")));
    String revision = pay().at("/instances/0/revision").asText();
    post("drain", "lease", lease, "ifRevision", revision).ok();
    assertThat(client.get(at).data()).asString().contains("\"draining\":true", "\"rack\":7");
  }

  /** alibaba/nacos#1814 lost an override, and in #14606 a new process inherited one. */
  @Test
  void override_survivesALostLease_butNoRestart() {
    Caller http = start(1);
    String first = register("process 1");
    post("traffic/weight", "weight", 3, "reason", "canary").ok();
    lose(first);
    assertThat(pay().at("/preferred/0/effectiveWeight").asInt()).isEqualTo(30);

    String second = register("process 1");
    post("drain", "lease", second).ok();
    assertThat(pay().at("/instances/0/override/reason").asText()).isEqualTo("canary");
    assertThat(pay().at("/instances/0/override/author").asText())
        .isEqualTo("unauthenticated ip:127.0.0.1");
    lose(second);

    String third = register("process 2");
    assertThat(pay().at("/preferred/0/effectiveWeight").asInt()).isEqualTo(10);
    http.post("leases/revoke", "lease", third).ok();
    assertThat(pay().findValues("id")).isEmpty();
    assertThat(post("traffic/resume").code()).isEqualTo("not-found");
  }

  @Test
  void workers_areOneInstance_andEachChangesOnlyItsOwnZnode() {
    start(1);
    String first = register("process 1");
    String second = join();
    post("traffic/weight", "weight", 3, "reason", "canary").ok();

    JsonNode drained = post("drain", "lease", second).ok();
    assertThat(drained.path("registration").asText()).isEqualTo("process 1");
    assertThat(at(1).get("znodes?path=" + drained.path("znode").asText()).text("revision"))
        .isEqualTo(drained.path("revision").asText());
    assertThat(pay().path("preferred")).hasSize(1);
    post("drain", "lease", first).ok();
    assertThat(pay().path("preferred")).isEmpty();

    post("deregister", "lease", first).ok();
    assertThat(post("register", "lease", at(1).lease(), "host", "other", "port", 1).code())
        .isEqualTo("already-exists");
    join();
    assertThat(post("deregister", "lease", second).text("ended")).isEqualTo("true");
    assertThat(pay().path("instances")).hasSize(1);
    assertThat(pay().at("/preferred/0/effectiveWeight").asInt()).isEqualTo(30);
  }

  @Test
  void instanceOfCurator_hasTheSameUriAsInJava() throws InterruptedException {
    start(1);
    QuorateClient client = java("curator").client();
    client.create("/services", null);
    client.create("/services/pay", null);
    client.create(
        "/services/pay/a",
        bytes(
            """
            {"name": "pay", "id": "a", "address": "fd00::7", "port": 80, "serviceType": "STATIC",
             "uriSpec": {"parts": [{"value": "http://fd00::7:80/a b", "variable": false}]}}
            """));

    assertThat(pay().findValuesAsText("uri")).containsOnly("http://[fd00::7]:80/a%20b");
  }

  @Test
  void reservedName_isRefusedByEveryOperation() {
    assertThat(start(1).get("services/instances?service=.kept").code())
        .isEqualTo("invalid-request");
    Quorate java = java("shop");
    assertThatIllegalArgumentException().isThrownBy(() -> java.discover(".kept"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> java.register(".kept", Instance.at("h", 1)));
  }

  @Test
  void instanceThatGoesMissingAndReturns_isInEveryAnswer() {
    Caller http = start(1);
    String lease = register("process");
    Caller.Follower follower = http.follow("services/instances?service=pay");
    CompletableFuture<Void> polls =
        CompletableFuture.runAsync(
            () -> {
              JsonNode state;
              do {
                state = follower.next();
                assertThat(state.at("/preferred/0/effectiveWeight").asInt()).isPositive();
              } while (state.findValue("override") == null);
            });
    for (int i = 0; i < 20; i++) {
      lose(lease);
      lease = register("process");
    }
    post("traffic/weight", "weight", 0, "reason", "the end").ok();

    polls.join();
  }

  @Test
  void drains_waitForTheCallers() throws InterruptedException {
    start(1);
    String lease = register("process");
    Quorate shop = java("shop");
    Discovery caller = shop.discover("pay").start();
    caller.await(Duration.ofMillis(LONG_WAIT));
    Await.until("the report", () -> !called(shop.client()).isEmpty());

    try (Pick call = caller.unwrap(Balancer.class).pick()) {
      assertThat(call.instance().id()).isEqualTo("a");
      Await.until(
          "the name of the busy caller",
          () ->
              post("traffic/drain", "reason", "r", "waitMillis", 200)
                  .ok()
                  .at("/callers/unconfirmed/0")
                  .asText()
                  .equals("shop"));
    }
    assertThat(post("drain", "lease", lease, "waitMillis", LONG_WAIT).ok().path("callers"))
        .hasToString("{\"confirmed\":1,\"unconfirmed\":[]}");
  }

  @Test
  void unreadableInstance_hidesNoOther() throws InterruptedException {
    start(1);
    register("process");
    java("other")
        .client()
        .create("/services/pay/b", null, CreateOptions.DEFAULT.withAcl(Acl.CLOSED));

    assertThat(pay().path("preferred")).hasSize(1);
    assertThat(pay().at("/invalid/0").asText()).isEqualTo("b");
  }

  @Test
  void readers_areCallersWhileTheyAreActive_upToALimit() throws Exception {
    Caller http = start(1);
    QuorateClient client = java("operator").client();
    http.get("services/instances?service=typo").ok();
    String poll = "/v1/services/instances?service=pay&waitMillis=600000&after=";
    String revision = pay().path("revision").asText();
    closing(new RawConnection(http.port)).send(new Call("GET", poll + revision, "", "").bytes());
    Await.until("the report", () -> !called(client).isEmpty());
    assertThat(called(client)).containsExactly("pay");
    assertThat(client.children(Topics.CALLERS.folder("/services/pay")).names()).hasSize(1);

    int max = ServiceReaders.SERVICES_PER_USER_MAX;
    for (int i = 0; i < 2 * max; i++) {
      http.get("services/instances?after=0&service=s" + i).ok();
    }
    Await.until("the reports", () -> called(client).size() >= max - 1);
    assertThat(called(client)).hasSizeLessThanOrEqualTo(max);

    skippedNanos.addAndGet(Duration.ofMinutes(2).toNanos());
    Await.until(
        "only the long poll to remain",
        () ->
            RemoteTree.read(client, tree -> Callers.services(tree, "/services"))
                .exceptionally(expired -> List.of())
                .join()
                .equals(List.of("pay")));
  }
}
