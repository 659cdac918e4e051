package io.quorate.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.internal.EnsembleFixture;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.ServiceType;
import org.apache.curator.x.discovery.UriSpec;
import org.apache.curator.x.discovery.details.JsonInstanceSerializer;
import org.junit.jupiter.api.Test;

/** Goal: we read every instance that Curator can register and read. Method: asks Curator. */
class CuratorInstancesTest extends EnsembleFixture {
  private static final String USUAL = "{scheme}://{address}:{port}";

  private final JsonInstanceSerializer<Object> curator =
      new JsonInstanceSerializer<>(Object.class, false);

  private static ServiceInstance<Object> theirs(
      String address, Integer port, Integer sslPort, String spec, Object payload) {
    UriSpec uriSpec = spec == null ? null : new UriSpec(spec);
    return new ServiceInstance<>(
        "shop", "7f", address, port, sslPort, payload, 1234, ServiceType.STATIC, uriSpec, true);
  }

  private Instance read(ServiceInstance<Object> instance) throws Exception {
    byte[] bytes = curator.serialize(instance);
    assertThat(curator.deserialize(bytes).buildUriSpec()).isEqualTo(instance.buildUriSpec());
    return InstancePayload.decode(instance.getId(), bytes);
  }

  @Test
  void uri_isTheOneThatCuratorBuilds() throws Exception {
    for (String spec :
        List.of(
            USUAL,
            USUAL + "/shop",
            USUAL + "/a%20b/?x={name}&y={id}#top",
            "{scheme}://{address}:{ssl-port}/{service-type}/{registration-time-utc}/{unknown}",
            "{ scheme }://[{address}]:{port}",
            "grpc://user@{address}:{port}",
            "https://gateway.example.com/shop",
            "jdbc:mysql://{address}:{port}/db",
            "{address}:{port}",
            USUAL + "/{[}id{]}/a b",
            "/shop")) {
      for (String address :
          Arrays.asList("10.0.0.7", "my_host", "fd00::7", "[fd00::7]", "büro", "", null)) {
        for (Integer port : Arrays.asList(8080, 0, -1, 70_000, null)) {
          for (Integer sslPort : Arrays.asList(8443, 0, null)) {
            ServiceInstance<Object> theirs = theirs(address, port, sslPort, spec, null);
            Instance ours = read(theirs);

            assertThat(ours.uriText()).isEqualTo(theirs.buildUriSpec());
            // Only an IPv6 host differs, because it needs brackets.
            URI expected = uriOrNull(theirs.buildUriSpec().replace("://fd00::7", "://[fd00::7]"));
            if (expected != null) {
              assertThat(ours.uri()).hasToString(expected.toString());
            }
            assertThat(InstancePayload.decode("7f", InstancePayload.encode("shop", ours, "t")))
                .isEqualTo(ours);
          }
        }
      }
    }
  }

  private static URI uriOrNull(String text) {
    try {
      return URI.create(text);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  @Test
  void charactersThatAUriForbids_areEscaped() throws Exception {
    assertThat(read(theirs("h", 80, null, USUAL + "/{[}id{]}/a b%20c%", null)).uri())
        .hasToString("http://h:80/%7Bid%7D/a%20b%20c%25");
  }

  @Test
  void schemeHostAndPort_comeFromTheFields_orElseFromTheUri() throws Exception {
    assertParts(theirs("h", 80, 443, USUAL + "/shop?a", null), "https h 443");
    assertParts(theirs("h", 80, 443, "http://{address}:{port}", null), "http h 80");
    assertParts(theirs("h", 80, 0, null, null), "http h 80");
    assertParts(theirs("h", null, 443, null, null), "https h 443");
    assertParts(theirs("h", 90, null, "grpc://{address}:{port}", null), "grpc h 90");
    assertParts(theirs("[fd00::7]", 80, null, USUAL, null), "http fd00::7 80");
    assertParts(theirs(null, null, null, "https://u@my_host:81/a", null), "https my_host 81");
    assertParts(theirs(null, null, null, "http://[fd00::7]:81", null), "http fd00::7 81");
    assertParts(theirs(null, null, null, null, null), "http  0");
  }

  private void assertParts(ServiceInstance<Object> theirs, String expected) throws Exception {
    Instance ours = read(theirs);
    assertThat(ours.scheme() + " " + ours.host() + " " + ours.port()).isEqualTo(expected);
  }

  @Test
  void withoutASpec_theUriComesFromTheFields() throws Exception {
    assertThat(read(theirs("my_host", 80, null, null, null)).uri())
        .hasToString("http://my_host:80");
    assertThat(read(theirs("fd00::7", 80, null, null, null)).uri())
        .hasToString("http://[fd00::7]:80");
    assertThat(read(theirs("fd00::7", 80, null, USUAL, null)).uri()).hasHost("[fd00::7]");
    assertThat(read(theirs("h", null, null, null, null)).uri()).hasToString("http://h");
  }

  @Test
  void anyPayload_isRead() throws Exception {
    for (Object payload :
        List.of(
            "text \ud83d\ude00",
            5,
            Double.NaN,
            true,
            new byte[100_000],
            new ArrayList<>(Arrays.asList("a", null, 1.5)),
            new HashMap<>(Map.of("metadata", "text")),
            new HashMap<>(Map.of("metadata", new ArrayList<>(List.of(1)))),
            new HashMap<>(Map.of("@class", "a second one", "port", "x")))) {
      assertThat(read(theirs("h", 80, null, USUAL, payload)))
          .isEqualTo(Instance.at("h", 80).id("7f"));
    }
  }

  @Test
  void bothSides_findEachOthersInstances() throws Exception {
    Quorate quorate = Quorate.on(client("ours"));
    Instance own = Instance.at("fd00::7", 8443).id("own").scheme("https");
    own = own.path("/shop");
    try (CuratorFramework framework =
            CuratorFrameworkFactory.newClient(ensemble.connectString(), new RetryNTimes(20, 50));
        ServiceDiscovery<Object> theirs =
            ServiceDiscoveryBuilder.builder(Object.class)
                .client(framework)
                .basePath("/services")
                .serializer(curator)
                .build();
        Registration registration = quorate.register("shop", own).start();
        Discovery ours = quorate.discover("shop").start()) {
      framework.start();
      assertThat(framework.blockUntilConnected(20, TimeUnit.SECONDS)).isTrue();
      theirs.start();
      registration.await(LONG);
      for (ServiceType type : ServiceType.values()) {
        for (String id : List.of("a b", ".dot", "ü:1%", "x".repeat(300))) {
          UriSpec spec = new UriSpec(USUAL + "/{service-type}/{id}");
          theirs.registerService(
              new ServiceInstance<>(
                  "shop", id + type, "h", 80, null, "p", 1, type, spec, type.isDynamic()));
        }
      }

      ours.await(LONG);
      await("all", () -> ours.instances().list().size() == 17);
      assertThat(ours.problem()).isEmpty();
      List<String> expected =
          theirs.queryForInstances("shop").stream()
              .map(each -> each.buildUriSpec() + " " + each.isEnabled())
              .toList();
      assertThat(expected).contains("https://[fd00::7]:8443/shop true");
      assertThat(ours.instances().list())
          .extracting(each -> each.uriText() + " " + each.isAvailable())
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void copies_keepTheRestOfTheUri() throws Exception {
    Instance read = read(theirs("h", 80, null, "http://gateway/shop?a=1", null));

    assertThat(read.path()).isEqualTo("/shop");
    assertThat(read.id("b").zone("z").weight(2).health(Health.DOWN).draining(true).with("a", "b"))
        .extracting(Instance::uri)
        .isEqualTo(read.uri());
    assertThat(read.scheme("https").path("/v2").uri()).hasToString("https://gateway/v2?a=1");
    assertThat(Instance.at("h", 80).path()).isEmpty();
    assertThat(Instance.at("h", 80).path("/a").path("")).isEqualTo(Instance.at("h", 80));
    for (String bad : List.of("shop", "/a b", "/a?b", "/a#b", "/{id}")) {
      assertThatThrownBy(() -> read.path(bad)).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
