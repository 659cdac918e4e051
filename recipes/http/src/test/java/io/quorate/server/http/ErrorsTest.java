package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.server.web.Response;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only bad input gets the status 400, and bad input never gets 500. */
class ErrorsTest extends HttpFixture {
  @Test
  void unexpectedException_isAFaultOfTheServer() {
    for (Throwable fault :
        List.of(
            new IllegalArgumentException("secret"),
            new CodecException("secret", new IOException()))) {
      Response response = ClientFailures.toProblem(new CompletionException(fault)).response();
      assertThat(response.status()).isEqualTo(500);
      assertThat(response.body()).asString().doesNotContain("secret");
    }
  }

  @Test
  @Tag("slow")
  void damagedInstance_isRepairedByItsNextRegistration() throws InterruptedException {
    Caller http = start(1);
    String lease = http.lease();
    Object[] instance = {"service", "s", "id", "i", "lease", lease, "host", "h", "port", 1};
    http.post("services/register", instance).ok();
    java("other").client().set("/services/s/i", bytes("{oops"));

    assertThat(http.post("services/drain", "service", "s", "id", "i", "lease", lease).detail())
        .contains("Register it again");
    http.post("services/register", instance).ok();
    assertThat(http.get("services/instances?service=s").ok().path("instances")).hasSize(1);
  }

  @Test
  @Tag("slow")
  void instance_hasTheNameOfItsLease_alsoAfterAChange() throws InterruptedException {
    Caller http = start(1);
    String lease =
        http.post("leases/create", "ttlMillis", 60_000, "name", "shop on n1").text("lease");
    QuorateClient reader = java("other").client();
    http.post(
            "services/register", "service", "s", "id", "i", "lease", lease, "host", "h", "port", 1)
        .ok();
    http.post("services/drain", "service", "s", "id", "i", "lease", lease).ok();

    assertThat(ServiceZnodes.clientIn(reader.get("/services/s/i").data())).isEqualTo("shop on n1");
  }

  /** The schema allows most of these values, so the endpoints must check them. */
  @Test
  @Tag("slow")
  void extremeValues_areNoFaultOfTheServer() throws Exception {
    Caller http = start(1);
    int pathMax = Parameters.RECIPE_PATH_CHARS_MAX;
    List<String> values =
        List.of(
            "",
            " ",
            "..",
            "\0",
            "\ud800",
            "%",
            "n".repeat(255),
            "/",
            "/a/",
            "/zookeeper",
            "/ephemeral/a",
            "/" + "a".repeat(pathMax - 1),
            "/" + "€".repeat(pathMax - 1),
            "/" + "a".repeat(65_535),
            "v".repeat(1 << 20));
    java("app").client().create("/ephemeral", null, CreateMode.EPHEMERAL);

    for (Operation operation : Operation.all()) {
      for (var field : operation.schema().path("properties").properties()) {
        boolean isText =
            field.getValue().path("type").asText().equals("string")
                && !field.getKey().matches("lease|fencingToken|ifRevision|after");
        for (String value : isText ? values : List.<String>of()) {
          Map<String, Object> fields =
              new HashMap<>(
                  Map.of(
                      "path",
                      "/a",
                      "service",
                      "s".repeat(255),
                      "id",
                      "i".repeat(255),
                      "owner",
                      "o",
                      "host",
                      "h",
                      "port",
                      1));
          String lease = operation.takes("lease") ? http.lease() : "";
          fields.putAll(Map.of("lease", lease, "fencingToken", "1", "value", value, "reason", "r"));
          fields.put(field.getKey(), value);
          if (operation.method().equals("POST") || value.length() < 1_000) {
            try (RawConnection connection = new RawConnection(http.port)) {
              assertThat(connection.ask(operation.with(fields)).status())
                  .as("%s with %s=%.40s", operation, field.getKey(), value)
                  .isLessThan(500);
            }
          }
          if (!lease.isEmpty()) {
            expire(lease);
          }
        }
      }
    }
  }
}
