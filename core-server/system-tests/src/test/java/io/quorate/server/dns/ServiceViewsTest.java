package io.quorate.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.handler.codec.dns.DnsRecordType;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.security.Users;
import io.quorate.server.transport.Await;
import io.quorate.server.transport.RecordedFaults;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Java, HTTP, DNS, the console, the meters and the command line agree about a tenant's services.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start sets the fields
class ServiceViewsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final RecordedFaults faults = new RecordedFaults();
  private final ObjectMapper json = new ObjectMapper();
  private QuorateServer server;
  private Quorate shop;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    Path users =
        Files.write(
            directory.resolve("users"),
            Stream.of("admin", "ann").map(it -> Users.tokenLine(it, it)).toList());
    ServerConfig config =
        ServerConfig.of("data.dir", directory.resolve("data"), "client.port", 0, "admin.port", 0)
            .with("peer.port", 0, "ensemble.servers", "1@127.0.0.1:0")
            .with("dns.port", 0, "dns.services", "pay=/shop/services/pay")
            .with("auth.required", "on", "auth.users.file", users, "auth.admins", "user:admin");
    server = QuorateServer.start(config, ServerOptions.of(faults, new SimpleMeterRegistry()));
    // A query must not create the znode of the tenant.
    Await.until("the zone", () -> Double.isFinite(gauge("dns.age.seconds")));
    assertThat(ofDns()).isEmpty();
    run("tenant add shop --owner user:ann --auth token:admin");
    shop = Quorate.on(connect("till"));
  }

  @AfterAll
  void stop() {
    shop.close();
    server.close();
    faults.close();
    faults.assertNone();
  }

  @Test
  void allReaders_chooseTheSameInstancesAndWeights() throws Exception {
    Discovery discovery = shop.discover("pay").start();
    discovery.await(TIMEOUT);
    Await.until("a finding", () -> findings().contains("has callers, but no available instance"));
    Await.until("the meter", () -> gauge("services.unavailable") == 1);
    assertThat(console("recipes").at("/services/0/path").asText()).isEqualTo("/shop/services/pay");

    register(shop.client(), instance(1).warmth(50));
    try (QuorateClient cutOff = connect("cut off")) {
      register(cutOff, instance(2).health(Health.DEGRADED));
      assertAllChoose(discovery, Map.of(1, 50));

      register(cutOff, instance(3).health(Health.DEGRADED));
      assertAllChoose(discovery, Map.of(1, 50, 2, 100, 3, 100));

      service("weight pay 2 4 --reason canary");
      long session = cutOff.sessionId();
      server.post(node -> node.expireSession(session));
      Await.until("missing instances", () -> discovery.instances().missing().size() == 2);
    }
    assertAllChoose(discovery, Map.of(1, 50, 2, 400, 3, 100));
    assertThat(findings()).containsExactly("runs on 2 missing instances");
    Await.until(
        "the meters",
        () -> gauge("services.on.missing") == 1 && gauge("services.unavailable") == 0);

    service("drain pay 3 --reason dead --wait 0s");
    assertAllChoose(discovery, Map.of(1, 50));

    shop.client().set("/services/pay/1", new byte[] {'{'});
    assertAllChoose(discovery, Map.of(2, 400));

    assertThat(console("summary").path("tallies").findValuesAsText("recipes"))
        .containsExactlyInAnyOrder("1", "0", "0", "0", "0", "0", "0");
    Await.until("all callers", () -> ofConsole().path("callers").size() == 3);
    assertThat(List.of(service("ls"), ofConsole().toString()))
        .allSatisfy(
            text ->
                assertThat(text)
                    .contains("canary", "till", "HTTP client user:ann", "DNS clients of server 1"));
    assertThat(ofConsole().findValuesAsText("author")).containsOnly("user:ann");
    assertThat(ofConsole().findValuesAsText("drainDelayMillis"))
        .containsExactly("6000", "2000", "0");
  }

  /** Compares the effective weights by port. */
  private void assertAllChoose(Discovery discovery, Map<Integer, Integer> expected)
      throws IOException {
    Await.until(
        "Java to choose " + expected,
        () ->
            discovery.instances().preferred().stream()
                .collect(Collectors.toMap(Instance::port, Instance::effectiveWeight))
                .equals(expected));
    Await.until(() -> expected + " in DNS, found " + ofDns(), () -> ofDns().equals(expected));
    assertThat(weights(http("instances").path("preferred").valueStream()))
        .as("HTTP")
        .isEqualTo(expected);
    assertThat(preferred(json.readTree(service("list pay --json"))))
        .as("command line")
        .isEqualTo(expected);
    assertThat(preferred(ofConsole())).as("console").isEqualTo(expected);
    assertThat(
            http("prometheus").findValues("labels").stream()
                .filter(it -> it.path("__meta_quorate_preferred").asBoolean())
                .map(it -> it.path("__meta_quorate_id").asInt()))
        .as("Prometheus")
        .containsExactlyInAnyOrderElementsOf(expected.keySet());
  }

  private static Map<Integer, Integer> preferred(JsonNode service) {
    return service
        .path("instances")
        .valueStream()
        .filter(it -> it.path("preferred").asBoolean())
        .map(it -> it.path("instance"))
        .collect(
            Collectors.toMap(
                it -> it.path("port").asInt(),
                it -> it.path("weight").asInt() * it.path("warmth").asInt()));
  }

  private static Map<Integer, Integer> weights(Stream<JsonNode> instances) {
    return instances.collect(
        Collectors.toMap(it -> it.path("port").asInt(), it -> it.path("effectiveWeight").asInt()));
  }

  private Map<Integer, Integer> ofDns() {
    return new Resolver(server.dnsAddress())
        .ask("pay.quorate.internal", DnsRecordType.SRV).answers().stream()
            .map(it -> it.split(" "))
            .collect(
                Collectors.toMap(
                    it -> Integer.parseInt(it[it.length - 2]),
                    it -> Integer.parseInt(it[it.length - 3]) * 100 / 256));
  }

  private static Instance instance(int port) {
    return Instance.at("10.0.0.7", port).id(String.valueOf(port));
  }

  /** Unlike a {@link Registration}, this neither repairs the znode nor creates it again. */
  private static void register(QuorateClient client, Instance instance)
      throws InterruptedException {
    client.create(
        "/services/pay/" + instance.id(),
        ServiceZnodes.data("pay", instance, "process"),
        ServiceZnodes.createOptions(Registration.KEEP_IF_MISSING).withParents());
  }

  private String address() {
    return "127.0.0.1:" + server.clientAddress().getPort();
  }

  private QuorateClient connect(String name) {
    return QuorateClient.builder(address())
        .clientName(name)
        .credential("token", "ann")
        .namespace("/shop")
        .build();
  }

  private String run(String line) {
    CommandRun run = CommandRun.of(address(), line.split(" "));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private String service(String line) {
    return run("service " + line + " --auth token:ann --connect " + address() + "/shop");
  }

  private double gauge(String name) {
    return server.options().meters().get("quorate.server." + name).gauge().value();
  }

  private List<String> findings() {
    return console("summary").path("findings").findValuesAsText("text");
  }

  private JsonNode ofConsole() {
    return console("recipe?path=/shop/services/pay").at("/services/0");
  }

  private JsonNode console(String method) {
    return get(server.adminAddress(), "/console/api/" + method).path("data");
  }

  private JsonNode http(String endpoint) {
    return get(
        server.clientAddress(), "/v1/services/" + endpoint + "?root=/shop/services&service=pay");
  }

  private JsonNode get(InetSocketAddress port, String target) {
    try {
      URLConnection connection =
          URI.create("http://127.0.0.1:" + port.getPort() + target).toURL().openConnection();
      connection.setRequestProperty("Authorization", "Bearer ann");
      try (InputStream in = connection.getInputStream()) {
        return json.readTree(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
