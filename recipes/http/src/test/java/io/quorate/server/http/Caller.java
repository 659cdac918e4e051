package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** An HTTP client of one server. It checks every request and response against the description. */
final class Caller {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  final int port;
  private final Map<String, String> headers;

  record Reply(int status, JsonNode json) {
    /** Returns the answer, and fails if it is a problem. */
    JsonNode ok() {
      assertThat(status).as("%s", json).isEqualTo(200);
      return json;
    }

    String text(String field) {
      return ok().path(field).asText();
    }

    /** Returns the code of the problem; empty after a success. */
    String code() {
      return json.path("code").asText();
    }

    String detail() {
      return json.path("detail").asText();
    }
  }

  Caller(int port, Map<String, String> headers) {
    this.port = port;
    this.headers = headers;
  }

  Caller with(String header, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(header, value);
    return new Caller(port, more);
  }

  /** Returns the JSON of an object with these names and values. */
  static String json(Object... fields) {
    Map<Object, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < fields.length; i += 2) {
      object.put(fields[i], fields[i + 1]);
    }
    return new String(HttpJson.write(object), UTF_8);
  }

  Reply get(String target) {
    return getAsync(target).join();
  }

  CompletableFuture<Reply> getAsync(String target) {
    return send("GET", target, "");
  }

  Reply post(String target, Object... fields) {
    return postAsync(target, fields).join();
  }

  CompletableFuture<Reply> postAsync(String target, Object... fields) {
    return send("POST", target, json(fields));
  }

  /** The server must refuse every request that the description forbids. */
  CompletableFuture<Reply> send(String method, String target, String body) {
    String uri = "/v1/" + target;
    List<String> wrong = Contract.ofRequest(method, uri, body);
    return HTTP.sendAsync(
            request(uri).method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
            HttpResponse.BodyHandlers.ofString())
        .thenApply(
            response -> {
              int status = response.statusCode();
              String type = response.headers().firstValue("Content-Type").orElse("");
              assertThat(Contract.ofResponse(method, uri, status, type, response.body()))
                  .as(response.body())
                  .isEmpty();
              if (!wrong.isEmpty()) {
                assertThat(status).as("%s", wrong).isBetween(400, 499);
              }
              return new Reply(status, Contract.parse(response.body()));
            });
  }

  private HttpRequest.Builder request(String uri) {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + uri)).timeout(TIMEOUT);
    headers.forEach(builder::header);
    return builder;
  }

  String lease() {
    return post("leases/create", "ttlMillis", 60_000).text("lease");
  }

  Reply acquire(String path, String lease, String owner, int waitMillis) {
    return acquireAsync(path, lease, owner, waitMillis).join();
  }

  CompletableFuture<Reply> acquireAsync(String path, String lease, String owner, int waitMillis) {
    return postAsync(
        "locks/acquire", "path", path, "lease", lease, "owner", owner, "waitMillis", waitMillis);
  }

  /** Sends {@code locks/renew} or the like for a grant. */
  Reply about(String target, String lease, Reply grant) {
    return post(
        target,
        "path",
        grant.text("path"),
        "lease",
        lease,
        "fencingToken",
        grant.text("fencingToken"));
  }

  Follower follow(String target) {
    return new Follower(target);
  }

  /** Follows a state with long polls. */
  final class Follower {
    private final String target;
    private String revision = "";

    private Follower(String target) {
      this.target = target;
    }

    /** Returns the present state at the first call. Later calls wait for a different state. */
    JsonNode next() {
      String poll =
          revision.isEmpty()
              ? "&after=0&waitMillis=0"
              : "&after=" + revision + "&waitMillis=" + HttpFixture.LONG_WAIT;
      Reply reply = get(target + poll);
      assertThat(reply.text("revision")).as("the revision of %s", target).isNotEqualTo(revision);
      revision = reply.text("revision");
      return reply.json();
    }
  }
}
