package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.server.http.Caller.Reply;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Configurations, services and plain znodes. */
@Tag("slow")
class DataTest extends HttpFixture {
  @Test
  void config_hasCompareAndSet_andSharesItsHistoryWithJava() throws Exception {
    Caller http = start(1);
    assertThat(http.get("config?path=/app/limit").code()).isEqualTo("not-found");
    String first =
        http.post("config/set", "path", "/app/limit", "value", "1", "ifRevision", "0")
            .text("revision");
    assertThat(
            http.post("config/set", "path", "/app/limit", "value", "x", "ifRevision", "0").code())
        .isEqualTo("revision-mismatch");
    Config<String> config = java("app").config("/app/limit", Codec.TEXT);
    for (int i = 2; i <= 15; i++) {
      config.set(String.valueOf(i));
    }

    assertThat(
            http.post("config/set", "path", "/app/limit", "value", "x", "ifRevision", first).code())
        .isEqualTo("revision-mismatch");
    String now = http.get("config?path=/app/limit").text("revision");
    assertThat(
            http.post("config/set", "path", "/app/limit", "value", "größer", "ifRevision", now)
                .text("version"))
        .isEqualTo("15");

    assertThat(
            java("reader")
                .releases("/app")
                .valueAt("limit", 16)
                .map(Codec.TEXT::decode)
                .orElseThrow())
        .isEqualTo("größer");
  }

  @Test
  void emptyValue_staysAValueWhenItGetsAChild_howeverItWasWritten() throws Exception {
    Caller http = start(1);
    Quorate java = java("app");
    String revision = http.post("config/set", "path", "/c/http", "value", "").text("revision");
    java.config("/c/set", Codec.TEXT).set("");
    java.releases("/c").draft().put("draft", bytes("")).publish();
    for (String key : List.of("http", "set", "draft")) {
      java.client().create("/c/" + key + "/child", bytes("1"));
    }

    assertThat(java.releases("/c").values()).containsKeys("http", "set", "draft");
    assertThat(http.get("config?path=/c/http").text("revision")).isEqualTo(revision);
  }

  @Test
  void releases_arePublishedListedAndRolledBack() {
    Caller http = start(1);
    http.post(
            "config/publish",
            "path",
            "/c",
            "message",
            "First",
            "values",
            Map.of("a", Map.of("value", "1"), "d/b", Map.of("valueBase64", "/w==")))
        .ok();
    Map<String, ?> second = Map.of("a", Map.of("value", "2"), "d/b", Map.of("delete", true));
    assertThat(http.post("config/publish", "path", "/c", "values", second, "ifNewest", 0).code())
        .isEqualTo("revision-mismatch");
    assertThat(http.post("config/publish", "path", "/c", "values", second).text("changed"))
        .isEqualTo("true");
    assertThat(http.post("config/publish", "path", "/c", "values", second).text("changed"))
        .isEqualTo("false");
    assertThat(
            http.get("config/changes?path=/c&release=2")
                .ok()
                .at("/changes/0/before/value")
                .asText())
        .isEqualTo("1");

    http.post("config/rollback", "path", "/c", "release", 1).ok();

    assertThat(http.get("config?path=/c/d/b").text("valueBase64")).isEqualTo("/w==");
    assertThat(http.get("config/releases?path=/c").ok().findValuesAsText("message"))
        .containsExactly("Roll back to release 1", "", "First");
    http.post("config/purge", "path", "/c/a").ok();
    assertThat(http.post("config/rollback", "path", "/c", "release", 2).code())
        .isEqualTo("not-found");
  }

  @Test
  void requests_thatCannotWork_sayWhy() {
    Caller http = start(1);
    String lease = http.lease();
    assertThat(http.post("config/set", "path", "/a", "value", "{\"max\":200,}").detail())
        .contains("line 1");
    assertThat(http.post("config/set", "path", "/config/.x", "value", "1").status()).isEqualTo(400);

    assertThat(
            http.post(
                    "services/register",
                    "service",
                    "s",
                    "lease",
                    lease,
                    "id",
                    ".kept",
                    "host",
                    "h",
                    "port",
                    1)
                .detail())
        .contains("reserved");
    assertThat(http.acquire("/d".repeat(1_100), lease, "me", 0).code()).isEqualTo("too-large");
  }

  @Test
  void revision_doesNotRepeatForANewZnode() {
    Caller http = start(1);
    String old = http.post("znodes/create", "path", "/a", "value", "old").text("revision");
    http.post("znodes/delete", "path", "/a", "ifRevision", old).ok();
    http.post("znodes/create", "path", "/a", "value", "new").ok();

    for (String write : List.of("znodes/set", "config/set")) {
      assertThat(http.post(write, "path", "/a", "value", "", "ifRevision", old).code())
          .isEqualTo("revision-mismatch");
    }
    assertThat(http.post("znodes/delete", "path", "/a", "ifRevision", old).code())
        .isEqualTo("revision-mismatch");
    assertThat(http.get("config?path=/a&after=" + old).text("value")).isEqualTo("new");
  }

  @Test
  void follower_getsTheNewestValue_atAnyServer() {
    Caller http = start(3);
    Caller.Follower follower = at(2).follow("config?path=/a");
    assertThat(follower.next().path("exists").asBoolean()).isFalse();
    String first = http.post("config/set", "path", "/a", "value", "0").text("revision");
    assertThat(follower.next().path("value").asText()).isEqualTo("0");
    IntStream.rangeClosed(1, 5)
        .forEach(i -> http.post("config/set", "path", "/a", "value", "" + i).ok());

    JsonNode newest = follower.next();
    assertThat(newest.path("value").asText()).isEqualTo("5");
    for (int id = 1; id <= 3; id++) {
      assertThat(at(id).get("config?path=/a&after=" + first).ok()).isEqualTo(newest);
    }
    http.post("znodes/delete", "path", "/a").ok();
    assertThat(follower.next().path("exists").asBoolean()).isFalse();
  }

  /** hashicorp/consul#5358: polls spin on a missing key, and hang when the index goes back. */
  @Test
  void longPoll_waitsForAChangeOfItsOwnState() {
    Caller http = start(1);
    CompletableFuture<Reply> created = http.getAsync("config?path=/a&after=0&waitMillis=600000");
    assertThat(http.get("config?path=/a&after=0&waitMillis=50").text("exists")).isEqualTo("false");
    http.post("config/set", "path", "/b", "value", "other").ok();
    http.post("config/set", "path", "/a", "value", "mine").ok();
    assertThat(created.join().text("value")).isEqualTo("mine");

    assertThat(http.get("config?path=/a&after=7fffffffffffffff-9&waitMillis=600000").text("value"))
        .isEqualTo("mine");
  }

  @Test
  void conditionalWrite_happensOnce_atAnyServer_andLeavesNothingElse() {
    Caller http = start(3);
    String a = http.post("znodes/create", "path", "/a").text("revision");
    String b = http.post("znodes/create", "path", "/b").text("revision");
    String c = http.post("config/set", "path", "/c", "value", "1").text("revision");
    http.post("config/set", "path", "/d/x", "value", "1").ok();
    int newest = http.get("config/releases?path=/d").ok().path("newest").asInt();
    Object values = Map.of("x", Map.of("value", "2"));
    List<List<Object>> writes =
        List.of(
            List.of("znodes/create", "path", "/e"),
            List.of("znodes/set", "path", "/a", "value", "1", "ifRevision", a),
            List.of("znodes/delete", "path", "/b", "ifRevision", b),
            List.of("config/set", "path", "/c", "value", "2", "ifRevision", c),
            List.of(
                "config/publish",
                "path",
                "/d",
                "values",
                values,
                "ifNewest",
                newest,
                "ask",
                false));
    for (List<Object> write : writes) {
      Object[] fields = write.subList(1, write.size()).toArray();
      List<String> codes = new ArrayList<>();
      for (int round = 0; round < 2; round++) {
        Stream.of(1, 2, 3)
            .map(id -> at(id).postAsync((String) write.get(0), fields))
            .toList()
            .forEach(reply -> codes.add(reply.join().code()));
      }
      assertThat(codes)
          .as("%s", write)
          .containsOnlyOnce("")
          .isSubsetOf("", "already-exists", "revision-mismatch");
    }

    assertThat(http.get("znodes/children?path=/").ok().path("children"))
        .extracting(JsonNode::asText)
        .containsExactly("a", "c", "d", "e", "zookeeper");
  }

  @Test
  void znodes_keepTheirBytes_andSend64BitNumbersAsStrings() throws Exception {
    Caller http = start(1);
    QuorateClient client = java("app").client();
    byte[] large = new byte[1 << 20];
    new Random(1).nextBytes(large);
    String base64 = Base64.getEncoder().encodeToString(large);
    http.post("znodes/create", "path", "/ä b+c", "valueBase64", base64).ok();

    assertThat(client.get("/ä b+c").data()).isEqualTo(large);
    Reply read = http.get("znodes?path=/%C3%A4%20b%2Bc");
    assertThat(read.text("valueBase64")).isEqualTo(base64);
    assertThat(read.json().at("/stat/czxid").textValue())
        .isEqualTo(Long.toString(client.get("/ä b+c").stat().czxid()));
    assertThat(exchange("GET /v1/znodes/children?path=/ä+b%2Bc HTTP/1.0\r\n\r\n"))
        .startsWith("HTTP/1.1 200");
    assertThat(http.post("znodes/set", "path", "/a", "value", "x".repeat(large.length + 1)).code())
        .isEqualTo("too-large");
    assertThat(http.post("znodes/set", "path", "/missing", "value", "").code())
        .isEqualTo("not-found");
    assertThat(http.post("znodes/create", "path", "/ä b+c").code()).isEqualTo("already-exists");
    assertThat(http.get("znodes/children?path=/&limit=1").text("more")).isEqualTo("true");
  }

  @Test
  void instances_ofHttpAndJava_seeEachOther() throws Exception {
    Caller http = start(1);
    Quorate java = java("app");
    Discovery discovery = closing(java.discover("web").start());
    discovery.await(Duration.ofSeconds(50));
    Caller.Follower follower = http.follow("services/instances?service=web");
    assertThat(follower.next().path("instances")).isEmpty();
    String lease = http.lease();
    Object[] instance = {
      "service",
      "web",
      "lease",
      lease,
      "id",
      "a",
      "host",
      "::1",
      "port",
      80,
      "attributes",
      Map.of("git.commit", "abc")
    };

    http.post("services/register", instance).ok();
    assertThat(follower.next().at("/instances/0/uri").asText()).isEqualTo("http://[::1]:80");
    Await.until("Java to see it", () -> discovery.instances().preferred().size() == 1);
    assertThat(
            http.post(
                    "services/register",
                    "service",
                    "web",
                    "lease",
                    http.lease(),
                    "id",
                    "a",
                    "host",
                    "h",
                    "port",
                    1)
                .code())
        .isEqualTo("already-exists");

    http.post("services/drain", "service", "web", "lease", lease, "id", "a").ok();
    assertThat(follower.next().at("/instances/0/available").asBoolean()).isFalse();
    assertThat(http.post("services/register", instance).text("draining")).isEqualTo("true");
    JsonNode targets = http.get("services/prometheus").ok();
    assertThat(targets.at("/0/targets/0").asText()).isEqualTo("[::1]:80");
    assertThat(targets.at("/0/labels/__meta_quorate_attribute_git_commit").asText())
        .isEqualTo("abc");

    closing(java.register("web", Instance.at("10.0.0.2", 80).id("b")).start());
    assertThat(follower.next().path("instances")).hasSize(2);
    assertThat(http.get("services").ok().at("/services/0").asText()).isEqualTo("web");
    assertThat(http.post("services/deregister", "service", "web", "lease", lease, "id", "b").code())
        .isEqualTo("conflict");
    java.client().create("/services/web/junk", bytes("junk"));
    assertThat(follower.next().at("/invalid/0").asText()).isEqualTo("junk");

    assertThat(
            http.post("services/deregister", "service", "web", "lease", lease, "id", "a")
                .text("ended"))
        .isEqualTo("true");
    assertThat(follower.next().path("instances")).hasSize(1);
    String next = http.lease();
    instance[3] = next;
    http.post("services/register", instance).ok();
    assertThat(follower.next().path("instances")).hasSize(2);
    expire(next);
    assertThat(follower.next().at("/instances/0/id").asText()).isEqualTo("b");
  }
}
