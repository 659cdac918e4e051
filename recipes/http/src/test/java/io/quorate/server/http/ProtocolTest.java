package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** HTTP itself, and requests that the description forbids. */
class ProtocolTest extends HttpFixture {
  private static final String CLOSE = "Connection: close\r\n";

  @Test
  void description_isServed_andEachOfItsOperationsExists() {
    Caller http = start(1);
    JsonNode served = http.get("openapi.json").ok();
    assertThat(served).isEqualTo(Contract.document());

    for (Map.Entry<String, JsonNode> path : served.path("paths").properties()) {
      String method = path.getValue().fieldNames().next().toUpperCase(Locale.ROOT);
      String target = path.getKey().substring("/v1/".length());
      assertThat(http.send(method, target, "").join().code())
          .as(target)
          .isIn("", "invalid-request");
      assertThat(http.send("PUT", target, "").join().code()).isEqualTo("method-not-allowed");
    }
    assertThat(http.get("kv/a").code()).isEqualTo("no-such-endpoint");
  }

  @Test
  void contract_findsWrongRequestsAndResponses() {
    assertThat(Contract.ofRequest("POST", "/v1/leases/renew", "{\"lease\":1}")).isNotEmpty();
    assertThat(Contract.ofRequest("GET", "/v1/locks?path=a", "")).isNotEmpty();
    assertThat(Contract.ofResponse("POST", "/v1/leases/revoke", 200, "application/json", "{}"))
        .isNotEmpty();
  }

  @Test
  void mistakes_areExplained_andChangeNothing() {
    Caller http = start(1);
    http.post("znodes/create", "path", "/a", "value", "kept").ok();
    Map<String, String> mistakes =
        Map.of(
            "{'path':'/a','value':'x','ifRevison':'0'}", "found 'ifRevison'",
            "{'path':'/a','value':'x','ifRevision':null}",
                "Expected a string in ifRevision, found null",
            "{'path':'/a','value':5}", "Expected a string in value",
            "{'path':'/a'}", "found neither",
            "{'path':'/a','value':'x','value':'y'}", "Duplicate field",
            "{'path':'/a','value':'x'} {}", "Trailing token",
            "{'path':'/a/','value':'x'}", "'/a/'",
            "{'path':'/a','valueBase64':'?'}", "Expected Base64",
            "{'path':'/a','value':'x','guard':{'znode':'/a','fencingToken':4294967301}}",
                "Expected a string in fencingToken",
            "path=/a&value=x", "Expected a JSON object");
    for (String write : List.of("znodes/set", "config/set")) {
      mistakes.forEach(
          (body, explanation) -> {
            Caller.Reply reply = http.send("POST", write, body.replace('\'', '"')).join();
            assertThat(reply.code()).as(body).isEqualTo("invalid-request");
            assertThat(reply.detail()).contains(explanation);
          });
      assertThat(http.post(write + "?ifRevision=0", "path", "/a", "value", "x").status())
          .isEqualTo(400);
    }
    assertThat(http.get("config?path=/a&waitMillis=1").detail()).contains("Expected after");
    assertThat(http.get("config?path=/a&index=1").detail()).contains("found 'index'");
    assertThat(http.get("znodes?path=/a").text("value")).isEqualTo("kept");
  }

  /** etcd-io/etcd#8237: further requests on one connection were silently ignored. */
  @Test
  void pipelinedRequests_areAnsweredInOrder() throws IOException {
    start(1);
    String chunked =
        "POST /v1/znodes/create HTTP/1.1\r\n"
            + "Host: localhost\r\n"
            + "Expect: 100-continue\r\n"
            + "Transfer-Encoding: chunked\r\n\r\n"
            + "8\r\n"
            + "{\"path\":\r\n"
            + "5\r\n"
            + "\"/a\"}\r\n"
            + "0\r\n\r\n";
    String sets =
        IntStream.range(0, 100)
            .mapToObj(
                i ->
                    rawPost(
                        "znodes/set",
                        i == 99 ? CLOSE : "",
                        Caller.json("path", "/a", "value", "" + i)))
            .collect(Collectors.joining());

    String answers = exchange(chunked + sets);

    assertThat(answers).startsWith("HTTP/1.1 100");
    assertThat(
            Pattern.compile("\"version\":(\\d+)")
                .matcher(answers)
                .results()
                .map(it -> Integer.valueOf(it.group(1))))
        .containsExactlyElementsOf(IntStream.rangeClosed(0, 100).boxed().toList());
  }

  @Test
  void brokenRequests_getAProblem() throws IOException {
    start(1, "client.idle.timeout", "1s");
    assertThat(exchange("GARBAGE\r\n\r\n")).startsWith("HTTP/1.1 400").contains("invalid-request");
    assertThat(exchange("GET /" + "a".repeat(20_000))).startsWith("HTTP/1.1 413");
    String post = "POST /v1/znodes/set HTTP/1.1\r\nContent-Length: ";
    assertThat(exchange(post + "9999999\r\n\r\n")).startsWith("HTTP/1.1 413");
    assertThat(exchange(post + "9\r\n\r\n{")).startsWith("HTTP/1.1 408");
  }

  @Test
  void target_canBeAWholeUrl() throws IOException {
    start(1);
    assertThat(exchange("GET http://localhost/v1/znodes?path=/ HTTP/1.0\r\n\r\n"))
        .startsWith("HTTP/1.1 200");
  }

  @Test
  void pagesOfOtherSites_areRefused() throws IOException {
    Caller http = start(1);
    assertThat(http.with("Origin", "http://evil.example").post("leases/create").status())
        .isEqualTo(403);
    assertThat(http.with("Sec-Fetch-Site", "cross-site").post("leases/create").status())
        .isEqualTo(403);
    assertThat(exchange("GET /v1/services HTTP/1.1\r\nHost: evil.example\r\n" + CLOSE + "\r\n"))
        .startsWith("HTTP/1.1 403")
        .contains("DNS rebinding");
  }

  @Test
  void api_canBeTurnedOff() {
    assertThat(start(1, "client.http", "off").get("services").detail())
        .contains("client.http = off");
  }

  @Test
  void limitsOfTheClientPort_apply() throws IOException {
    start(1, "client.connections.max", 1, "limits.identity.sessions", "1");
    String create = rawPost("leases/create", "", "");
    Socket first = raw(1, create);
    assertThat(first.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");

    assertThat(exchange(create)).startsWith("HTTP/1.1 429").contains("1 connections in all");
    first.getOutputStream().write(bytes(rawPost("leases/create", CLOSE, "")));
    assertThat(first.getInputStream().readAllBytes())
        .asString()
        .contains("HTTP/1.1 429", "limits.identity.sessions");
  }

  @Test
  @Tag("slow")
  void moreLeasesThanConnections_allKeepWorking() {
    Caller http = start(1, "client.connections.max", 3);
    List<String> leases = IntStream.range(0, 12).mapToObj(i -> http.lease()).toList();

    for (String lease : leases) {
      http.acquire("/" + lease, lease, "owner", 0).ok();
    }
  }

  /** Ten thousand attached leases once took almost half of a heap of 256 MiB. */
  @Test
  void idleLeases_stayAttachedOnlyWithinTheMemoryLimit() {
    Caller http = start(1, "client.pending.bytes.max", "120KiB");
    List<String> leases = IntStream.range(0, 30).mapToObj(i -> http.lease()).toList();

    Await.until("ten attached leases", () -> servers.get(0).status().connections() <= 10);
    for (String lease : leases) {
      http.post("leases/renew", "lease", lease).ok();
    }
  }

  @Test
  void schemaWithAnUnknownKeyword_isRefused() {
    for (String schema :
        List.of(
            "{'type':'object','oneOf':[]}",
            "{'type':'object','properties':{'a':{'type':'array'}}}",
            "{'type':'object','properties':{'a':{'type':'integer','enum':[1]}}}",
            "{'type':'object','additionalProperties':{'type':'string','format':'uuid'}}")) {
      JsonNode parsed = Contract.parse(schema.replace('\'', '"'));
      assertThatThrownBy(() -> Parameters.requireSupported(parsed))
          .hasMessageContaining("cannot check");
    }
  }
}
