package io.quorate.spring.discovery;

import static io.quorate.spring.Applications.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.NoInstanceException;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.Applications;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;

/** Each HTTP client of Spring against instances that answer, refuse connections, or break them. */
@QuorateEnsemble(servers = 1, scope = QuorateEnsemble.Scope.METHOD)
@Tag("slow")
class LoadBalancingTest {
  @RegisterExtension final Applications applications = new Applications();

  private final List<HttpServer> servers = new ArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private EmbeddedEnsemble ensemble;
  private Quorate instances;
  private ConfigurableApplicationContext shop;

  enum Client {
    REST_CLIENT,
    REST_TEMPLATE,
    WEB_CLIENT
  }

  @BeforeEach
  void start(EmbeddedEnsemble started, QuorateClient other) {
    ensemble = started;
    instances = Quorate.on(other);
    shop = applications.start(ensemble, InTurn.class);
  }

  static class InTurn {
    @Bean
    Strategy strategy() {
      return Strategy.roundRobin();
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private String call(Client client, HttpMethod method, String url) {
    LoadBalancingInterceptor interceptor = shop.getBean(LoadBalancingInterceptor.class);
    URI uri = URI.create(url);
    return switch (client) {
      case REST_CLIENT ->
          RestClient.builder()
              .requestInterceptor(interceptor)
              .build()
              .method(method)
              .uri(uri)
              .retrieve()
              .body(String.class);
      case REST_TEMPLATE -> {
        RestTemplate template = new RestTemplate();
        template.setInterceptors(List.of(interceptor));
        yield template.exchange(uri, method, null, String.class).getBody();
      }
      case WEB_CLIENT ->
          WebClient.builder()
              .filter(shop.getBean(LoadBalancingFilter.class))
              .build()
              .method(method)
              .uri(uri)
              .retrieve()
              .bodyToMono(String.class)
              .block(TIMEOUT);
    };
  }

  /** The balancer begins with the lowest id. The instance "breaks" closes each connection. */
  private Registration answering(String id, String path) throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.add(id + " " + exchange.getRequestURI());
          if (exchange.getRequestURI().getPath().equals("/redirect")) {
            exchange.getResponseHeaders().add("Location", "http://127.0.0.1:1/");
            exchange.sendResponseHeaders(303, -1);
          } else if (!id.equals("breaks")) {
            exchange.sendResponseHeaders(200, id.length());
            exchange.getResponseBody().write(id.getBytes(UTF_8));
          }
          exchange.close();
        });
    server.start();
    servers.add(server);
    return register(Instance.at("127.0.0.1", server.getAddress().getPort()).id(id).path(path));
  }

  private Registration register(Instance instance) throws InterruptedException {
    Registration registration = instances.register("pay", instance).start();
    registration.await(TIMEOUT);
    return registration;
  }

  /** Spring Cloud Commons #834. */
  @ParameterizedTest
  @EnumSource
  void callThatCannotConnect_goesToAnotherInstance(Client client) throws Exception {
    register(Instance.at("127.0.0.1", 1).id("dead"));
    answering("live", "/shop");

    assertThat(call(client, HttpMethod.POST, "http://pay/a%20b?c=d%26e")).isEqualTo("live");
    assertThat(requests).containsExactly("live /shop/a%20b?c=d%26e");
  }

  @ParameterizedTest
  @EnumSource
  void brokenPost_isNotRepeated_andItsInstanceRests(Client client) throws Exception {
    answering("breaks", "");
    answering("live", "");

    assertThatThrownBy(() -> call(client, HttpMethod.POST, "http://pay/first"))
        .hasRootCauseInstanceOf(IOException.class);
    for (int i = 0; i < 3; i++) {
      assertThat(call(client, HttpMethod.POST, "http://pay/later")).isEqualTo("live");
    }
    assertThat(requests).doesNotContain("live /first", "breaks /later");
  }

  @ParameterizedTest
  @EnumSource
  void brokenGet_goesToAnotherInstance(Client client) throws Exception {
    answering("breaks", "");
    answering("live", "");

    assertThat(call(client, HttpMethod.GET, "http://pay/")).isEqualTo("live");
    assertThat(requests).contains("breaks /");
  }

  @ParameterizedTest
  @EnumSource
  void withoutAnInstanceThatAnswers_theCallFails(Client client) throws Exception {
    register(Instance.at("127.0.0.1", 1));
    register(Instance.at("127.0.0.1", 2));

    assertThatThrownBy(() -> call(client, HttpMethod.GET, "http://pay/"))
        .hasCauseInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> call(client, HttpMethod.GET, "http://no_body/"))
        .isInstanceOf(NoInstanceException.class)
        .hasMessageContaining("no_body");
  }

  /** More instances are dead than a call has attempts. */
  @ParameterizedTest
  @EnumSource
  void get_passesOverAllDeadInstances(Client client) throws Exception {
    for (int port = 1; port <= 5; port++) {
      register(Instance.at("127.0.0.1", port).id("dead" + port));
    }
    answering("live", "");

    assertThat(call(client, HttpMethod.GET, "http://pay/")).isEqualTo("live");
  }

  @Test
  void redirectToADeadAddress_repeatsNoPost_andBlamesNoInstance() throws Exception {
    answering("a", "");
    answering("b", "");
    HttpClient following =
        HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();
    RestClient client =
        RestClient.builder()
            .requestFactory(new JdkClientHttpRequestFactory(following))
            .requestInterceptor(shop.getBean(LoadBalancingInterceptor.class))
            .build();

    assertThatThrownBy(() -> client.post().uri("http://pay/redirect").retrieve().toBodilessEntity())
        .hasCauseInstanceOf(ConnectException.class);
    assertThat(requests).containsExactly("a /redirect");

    answering("c", "");
    answering("d", "");
    requests.clear();
    assertThatThrownBy(() -> client.get().uri("http://pay/redirect").retrieve().toBodilessEntity())
        .hasCauseInstanceOf(ConnectException.class);
    assertThat(requests).hasSizeLessThan(4);
  }

  @Test
  void failedCallOfALaterInterceptor_doesNotCountAgainstTheInstance() throws Exception {
    answering("a", "");
    answering("b", "");
    RuntimeException noToken = new UncheckedIOException(new ConnectException());
    RestClient client =
        RestClient.builder()
            .requestInterceptor(shop.getBean(LoadBalancingInterceptor.class))
            .requestInterceptor(
                (request, body, next) -> {
                  throw noToken;
                })
            .build();

    assertThatThrownBy(() -> client.get().uri("http://pay/").retrieve().toBodilessEntity())
        .isSameAs(noToken);
    assertThat(requests).isEmpty();
  }

  record Injected(
      LoadBalancingInterceptor ours,
      List<ClientHttpRequestInterceptor> interceptors,
      Optional<ExchangeFilterFunction> filter) {}

  @Test
  void balancers_areInjectedOnlyByTheirOwnTypes() {
    Injected injected = applications.start(ensemble, Injected.class).getBean(Injected.class);

    assertThat(injected.interceptors()).isEmpty();
    assertThat(injected.filter()).isEmpty();
  }

  @Test
  void firstCallOfAService_needsNoServer_andIgnoresCase() throws Exception {
    answering("a", "");
    CompletableFuture<Boolean> loaded = new CompletableFuture<>();
    AtomicInteger changes = new AtomicInteger();
    // One change is the name, and the other one the instance.
    shop.getBean(Services.class)
        .onChange(
            () -> {
              if (changes.incrementAndGet() == 2) {
                loaded.complete(true);
              }
            });
    shop.getBean(LoadBalancingInterceptor.class);
    assertThat(loaded).succeedsWithin(TIMEOUT);

    ensemble.kill(1);

    assertThat(call(Client.REST_CLIENT, HttpMethod.GET, "http://PAY/")).isEqualTo("a");
  }

  /** Spring Cloud Commons #1215 and #1254. */
  @Tag("smoke")
  @Test
  void calls_alternate_avoidADrainingInstance_andNeedNoServer() throws Exception {
    Registration first = answering("a", "");
    answering("b", "");
    Supplier<String> twoCalls =
        () ->
            call(Client.REST_CLIENT, HttpMethod.GET, "http://pay/")
                + call(Client.WEB_CLIENT, HttpMethod.GET, "http://pay/");
    assertThat(twoCalls.get()).isEqualTo("ab");

    first.drain();
    ensemble.await("only the other instance", () -> twoCalls.get().equals("bb"));
    ensemble.kill(1);

    assertThat(twoCalls.get()).isEqualTo("bb");
  }
}
