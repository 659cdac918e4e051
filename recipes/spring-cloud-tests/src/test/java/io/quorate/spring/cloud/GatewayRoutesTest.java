package io.quorate.spring.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Goal: a release has only routes that the running gateway and the next one can build. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class GatewayRoutesTest {
  private final RestClient http =
      RestClient.builder().requestFactory(new SimpleClientHttpRequestFactory()).build();
  private HttpServer backend;
  private Releases releases;
  private String flavor;

  @EnableAutoConfiguration
  static class Edge {}

  @BeforeEach
  void startBackend() throws IOException {
    backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    backend.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    backend.start();
  }

  @AfterEach
  void stopBackend() {
    backend.stop(0);
  }

  private Draft route(String rest) {
    String text =
        "spring.cloud.gateway.server.%s.routes: [{id: a, uri: 'http://127.0.0.1:%d', %s}]"
            .formatted(flavor, backend.getAddress().getPort(), rest);
    return releases.draft().put("edge.yml", text.getBytes(UTF_8));
  }

  private RolloutStatus release(String rest) throws InterruptedException {
    return route(rest)
        .rollout()
        .deadline(Duration.ofSeconds(30))
        .restartTimeout(Duration.ofSeconds(1))
        .stages(Stages.parse("1").observe(Duration.ofMillis(1)))
        .start()
        .await();
  }

  private ConfigurableApplicationContext gateway(EmbeddedEnsemble ensemble) {
    boolean isReactive = flavor.equals("webflux");
    return new SpringApplicationBuilder(Edge.class)
        .sources(isReactive ? TrafficTest.OnNetty.class : Edge.class)
        .run(
            "--server.port=0",
            "--server.address=127.0.0.1",
            "--spring.application.name=edge",
            "--spring.main.web-application-type=" + (isReactive ? "reactive" : "servlet"),
            "--spring.cloud.gateway.server." + flavor + ".enabled=true",
            "--spring.cloud.zookeeper.enabled=false",
            "--spring.config.import=quorate:" + releases.root(),
            "--quorate.connect=" + ensemble.connectString(),
            "--quorate.registration.enabled=false",
            "--spring.main.banner-mode=off",
            "--logging.level.root=OFF");
  }

  private int status(ConfigurableApplicationContext gateway, String path) {
    String port = gateway.getEnvironment().getProperty("local.server.port");
    return http.get()
        .uri("http://127.0.0.1:" + port + path)
        .exchange((request, response) -> response.getStatusCode().value());
  }

  @ParameterizedTest
  @ValueSource(strings = {"webflux", "webmvc"})
  void routeThatCannotBeBuilt_isRefused(
      String kind, EmbeddedEnsemble ensemble, QuorateClient operator) throws InterruptedException {
    flavor = kind;
    releases = Quorate.on(operator).releases("/" + kind + "/config");
    route("predicates: [Path=/a]").publish();
    try (ConfigurableApplicationContext first = gateway(ensemble)) {
      ensemble.await("its report", () -> !releases.readersAsync().join().isEmpty());

      RolloutStatus good = release("predicates: [Path=/b], filters: ['AddRequestHeader=a,b']");

      assertThat(good.succeeded()).as("%s", good.lines()).isTrue();
      assertThat(List.of(status(first, "/a"), status(first, "/b"))).containsExactly(404, 204);

      assertThat(release("predicates: [Pth=/c]").reason())
          .containsIgnoringCase("Pth")
          .contains("cannot build");
      assertThat(release("predicates: [Path=/c], filters: [Unknown=hunter2]").reason())
          .containsIgnoringCase("Unknown")
          .contains("cannot build")
          .doesNotContain("hunter2");
      assertThat(status(first, "/b")).isEqualTo(204);
    }
    try (ConfigurableApplicationContext next = gateway(ensemble)) {
      assertThat(status(next, "/b")).isEqualTo(204);
    }
  }
}
