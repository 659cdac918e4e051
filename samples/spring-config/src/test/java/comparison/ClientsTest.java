package comparison;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

import feign.Client;
import feign.Request;
import feign.hc5.ApacheHttp5Client;
import feign.http2client.Http2Client;
import feign.okhttp.OkHttpClient;
import io.quorate.Quorate;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.Locked;
import io.quorate.spring.discovery.LoadBalancingFilter;
import io.quorate.spring.discovery.LoadBalancingInterceptor;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.JettyClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.HttpComponentsClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.JettyClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** One application with each HTTP client that Spring and Feign support. */
@QuorateEnsemble(servers = 1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final List<String> posts = new CopyOnWriteArrayList<>();
  private EmbeddedEnsemble ensemble;
  private Quorate others;
  private ConfigurableApplicationContext shop;
  private int services;

  @FeignClient(name = "bank", url = "${bank.url}", path = "${bank.path:/}")
  interface Bank {
    @GetMapping("/")
    String rate();
  }

  @EnableAutoConfiguration
  @EnableFeignClients(clients = Bank.class)
  static class Shop {
    /** Chooses the lowest id. */
    @Bean
    Strategy strategy() {
      return dice -> candidates -> candidates.get(0);
    }
  }

  static class Waiter {
    @Locked("/locks/waiter")
    public Mono<Object> await(Runnable onStart) {
      return Mono.never().doOnSubscribe(subscription -> onStart.run());
    }
  }

  interface Caller {
    /** The body is null for none. */
    void call(HttpMethod method, String url, String body) throws IOException;
  }

  @BeforeAll
  void start(EmbeddedEnsemble servers) throws InterruptedException {
    ensemble = servers;
    others = Quorate.on(ensemble.client("others"));
    others
        .releases("/config")
        .draft()
        .put("shop.yml", "bank.url: http://bank".getBytes(UTF_8))
        .publish();
    shop =
        new SpringApplication(Shop.class, Waiter.class)
            .run(
                "--spring.config.import=quorate:", "--quorate.connect=" + ensemble.connectString());
  }

  @AfterAll
  void stop() {
    shop.close();
  }

  private Caller rest(ClientHttpRequestFactory factory) {
    RestClient client =
        RestClient.builder()
            .requestFactory(factory)
            .requestInterceptor(shop.getBean(LoadBalancingInterceptor.class))
            .build();
    return (method, url, body) -> {
      RestClient.RequestBodySpec request = client.method(method).uri(url);
      (body == null ? request : request.body(body)).retrieve().body(String.class);
    };
  }

  private Caller web(ClientHttpConnector connector) {
    WebClient client =
        WebClient.builder()
            .clientConnector(connector)
            .filter(shop.getBean(LoadBalancingFilter.class))
            .build();
    return (method, url, body) -> {
      WebClient.RequestBodySpec request = client.method(method).uri(url);
      (body == null ? request : request.bodyValue(body))
          .retrieve()
          .bodyToMono(String.class)
          .block(TIMEOUT);
    };
  }

  private Caller feign(Client http) {
    Client balanced =
        new FeignBlockingLoadBalancerClient(
            http,
            shop.getBean(LoadBalancerClient.class),
            shop.getBean(LoadBalancerClientFactory.class),
            List.of());
    Client client = (Client) shop.getAutowireCapableBeanFactory().initializeBean(balanced, "feign");
    return (method, url, body) -> {
      Request request =
          Request.create(
              Request.HttpMethod.valueOf(method.name()),
              url,
              Map.of(),
              body == null ? null : body.getBytes(UTF_8),
              UTF_8,
              new feign.RequestTemplate());
      client.execute(request, new Request.Options()).close();
    };
  }

  Stream<Arguments> callers() {
    return Stream.of(
            named("RestClient with HttpURLConnection", rest(new SimpleClientHttpRequestFactory())),
            named("RestClient with the JDK", rest(new JdkClientHttpRequestFactory())),
            named("RestClient with Apache", rest(new HttpComponentsClientHttpRequestFactory())),
            named("RestClient with Jetty", rest(new JettyClientHttpRequestFactory())),
            named("RestClient with Reactor", rest(new ReactorClientHttpRequestFactory())),
            named("WebClient with the JDK", web(new JdkClientHttpConnector())),
            named("WebClient with Apache", web(new HttpComponentsClientHttpConnector())),
            named("WebClient with Jetty", web(new JettyClientHttpConnector())),
            named("WebClient with Reactor", web(new ReactorClientHttpConnector())),
            named("Feign with HttpURLConnection", feign(new Client.Default(null, null))),
            named("Feign with the JDK", feign(new Http2Client())),
            named("Feign with Apache", feign(new ApacheHttp5Client())),
            named("Feign with OkHttp", feign(new OkHttpClient())))
        .flatMap(caller -> Stream.of(null, "a").map(body -> Arguments.of(caller, body)));
  }

  /** An HTTP server. The one with the id "dies" closes its port after it has got a POST. */
  private ServerSocket instance(String service, String id) throws IOException {
    ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    new Thread(
            () -> {
              try {
                while (true) {
                  Socket connection = port.accept();
                  Runnable die = () -> die(port, closed);
                  Thread thread = new Thread(() -> serve(connection, id, die));
                  thread.setDaemon(true);
                  thread.start();
                }
              } catch (IOException e) {
                closed.complete(true);
              }
            })
        .start();
    others.register(service, Instance.at("127.0.0.1", port.getLocalPort()).id(id)).start();
    return port;
  }

  /** The port accepts connections until its thread has left {@code accept}. */
  private static void die(ServerSocket port, CompletableFuture<Boolean> closed) {
    try {
      port.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    closed.join();
  }

  private void serve(Socket connection, String id, Runnable die) {
    try (connection) {
      var lines = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
      for (String line; (line = lines.readLine()) != null; ) {
        if (line.contains("POST /")) {
          posts.add(id);
          if (id.equals("dies")) {
            die.run();
            return;
          }
        } else if (line.isEmpty()) {
          connection
              .getOutputStream()
              .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
        }
      }
    } catch (IOException e) {
      // The client has left.
    }
  }

  /**
   * The first call leaves a connection in the pool, after whose end some clients retry silently.
   */
  @ParameterizedTest
  @MethodSource("callers")
  void postWhoseInstanceDies_runsOnce(Caller caller, String body) throws IOException {
    String service = "pay" + services++;
    String url = "http://" + service + "/";
    posts.clear();
    try (ServerSocket dies = instance(service, "dies");
        ServerSocket lives = instance(service, "lives")) {
      DiscoveryClient discovery = shop.getBean(DiscoveryClient.class);
      ensemble.await("both instances", () -> discovery.getInstances(service).size() == 2);
      caller.call(HttpMethod.GET, url, null);

      assertThat(catchThrowable(() -> caller.call(HttpMethod.POST, url, body))).isNotNull();

      assertThat(posts).containsExactly("dies");
    }
  }

  private RolloutStatus ask(String document) throws InterruptedException {
    Releases releases = others.releases("/config");
    ensemble.await("the report", () -> !releases.readersAsync().join().isEmpty());
    var draft = releases.draft().put("shop.yml", document.getBytes(UTF_8));
    return draft.rollout().dryRun().deadline(TIMEOUT).start().await();
  }

  @Test
  void keysOfAFeignClient_areKnown_andARequiredOneCannotBeRemoved() throws InterruptedException {
    assertThat(ask("bank: {url: 'http://bank', path: /v2}").reason()).isEmpty();
    assertThat(ask("bank: {url: 'http://bank', pth: /v2}").reason()).contains("new key bank.pth");
    assertThat(ask("bank.path: /v2").reason()).contains("needs a value for ${bank.url}");
  }

  /** The starter knows such a pipeline by Reactor's names for its steps. */
  @Test
  void cancelledCallThatOnlyWaits_releasesItsLock() throws InterruptedException {
    CompletableFuture<Boolean> waits = new CompletableFuture<>();
    Disposable call = shop.getBean(Waiter.class).await(() -> waits.complete(true)).subscribe();
    assertThat(waits).succeedsWithin(TIMEOUT);

    call.dispose();

    others.lock("/locks/waiter").acquire(TIMEOUT).close();
  }
}
