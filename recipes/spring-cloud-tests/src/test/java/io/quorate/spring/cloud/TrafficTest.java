package io.quorate.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.springframework.http.HttpMethod.GET;
import static org.springframework.http.HttpMethod.POST;

import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.embedded.netty.NettyReactiveWebServerFactory;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.gateway.event.RefreshRoutesEvent;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.event.EventListener;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpMethod;
import org.springframework.http.MediaType;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.HttpExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * All HTTP clients and both gateways follow the same rules, and the starter keeps Spring Cloud's
 * contract.
 */
@QuorateEnsemble(servers = 1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TrafficTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final List<Backend> backends = new ArrayList<>();
  private final RestClient http =
      RestClient.builder().requestFactory(new SimpleClientHttpRequestFactory()).build();
  private EmbeddedEnsemble ensemble;
  private QuorateClient client;
  private ConfigurableApplicationContext servlet;
  private ConfigurableApplicationContext gateway;
  private String service;
  private int services;

  enum Caller {
    REST_CLIENT,
    REST_TEMPLATE,
    HTTP_INTERFACE,
    WEB_CLIENT,
    FEIGN,
    GATEWAY,
    MVC_GATEWAY
  }

  interface Api {
    @HttpExchange
    String call(URI url, HttpMethod method, @RequestBody(required = false) String body);
  }

  @EnableAutoConfiguration
  static class Common {
    final List<Object> events = new CopyOnWriteArrayList<>();

    /** Always tries the faulty instances first, because their ids are lower than "live". */
    @Bean
    Strategy strategy() {
      return dice -> candidates -> candidates.get(0);
    }

    @EventListener({InstancePreRegisteredEvent.class, InstanceRegisteredEvent.class})
    void hear(ApplicationEvent event) {
      events.add(event.getClass());
      if (event instanceof InstancePreRegisteredEvent early) {
        early.getRegistration().getMetadata().put("added", "early");
      }
    }
  }

  static class OnServlets {
    @Bean
    @LoadBalanced
    RestClient.Builder restClient() {
      return RestClient.builder();
    }

    @Bean
    @Primary
    RestClient.Builder forTheGateway() {
      return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    RestTemplate restTemplate() {
      return new RestTemplate();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClient() {
      return WebClient.builder();
    }

    @Bean
    RouterFunction<ServerResponse> routes() {
      return GatewayRouterFunctions.route("all")
          .route(RequestPredicates.path("/via/{service}/**"), HandlerFunctions.http())
          .filter(
              (request, next) ->
                  LoadBalancerFilterFunctions.lb(request.pathVariable("service"))
                      .filter(request, next))
          .build();
    }
  }

  static class OnNetty {
    @Bean
    NettyReactiveWebServerFactory server() {
      return new NettyReactiveWebServerFactory();
    }
  }

  @BeforeAll
  void start(EmbeddedEnsemble started) {
    ensemble = started;
    servlet =
        run(
            OnServlets.class,
            "--spring.application.name=shop",
            "--spring.cloud.gateway.server.webmvc.enabled=true");
    gateway =
        run(
            OnNetty.class,
            "--spring.application.name=edge",
            "--spring.main.web-application-type=reactive",
            "--spring.cloud.gateway.server.webflux.enabled=true",
            "--spring.cloud.gateway.server.webflux.discovery.locator.enabled=true");
  }

  private ConfigurableApplicationContext run(Class<?> beans, String... arguments) {
    return new SpringApplicationBuilder(Common.class, beans)
        .properties(
            "server.port=0",
            "spring.config.import=optional:quorate:",
            "spring.cloud.zookeeper.enabled=false",
            "spring.cloud.loadbalancer.clients.custom.configurations=weighted",
            "spring.cloud.loadbalancer.clients.once.retry.enabled=false",
            "spring.cloud.service-registry.auto-registration.fail-fast=true",
            "management.endpoints.web.exposure.include=health,serviceregistry",
            "management.endpoint.health.probes.enabled=true",
            "quorate.connect=" + ensemble.connectString(),
            "quorate.session-timeout=30s",
            "quorate.discovery.require.canary.version=new",
            "quorate.registration.drain-timeout=0s",
            "quorate.registration.drain-time=0s",
            "spring.main.banner-mode=off",
            "logging.level.root=OFF")
        .run(arguments);
  }

  @BeforeEach
  void newService(QuorateClient other) {
    client = other;
    service = "pay" + services++;
  }

  @AfterEach
  void stopBackends() {
    backends.forEach(Backend::close);
    backends.clear();
  }

  @AfterAll
  void stop() {
    gateway.close();
    servlet.close();
  }

  private Backend backend(String id) throws IOException {
    Backend backend = new Backend(client, service, id);
    backends.add(backend);
    ensemble.await(
        "the instance " + id,
        () -> ids(servlet, service).contains(id) && ids(gateway, service).contains(id));
    return backend;
  }

  private static List<String> ids(ApplicationContext application, String service) {
    return application.getBean(DiscoveryClient.class).getInstances(service).stream()
        .map(ServiceInstance::getInstanceId)
        .toList();
  }

  private static String url(ApplicationContext application) {
    return "http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port");
  }

  private boolean hasRoute() {
    return gateway
        .getBean(RouteLocator.class)
        .getRoutes()
        .any(route -> route.getUri().getHost().equals(service))
        .block(TIMEOUT);
  }

  private String call(Caller caller, HttpMethod method, String path) {
    URI url = URI.create("http://" + service + path);
    String body = method.equals(POST) ? "=1" : null;
    RestClient balanced = servlet.getBean("restClient", RestClient.Builder.class).build();
    return switch (caller) {
      case REST_CLIENT -> send(balanced, method, url.toString(), body);
      case REST_TEMPLATE ->
          servlet
              .getBean(RestTemplate.class)
              .exchange(url, method, new HttpEntity<>(body), String.class)
              .getBody();
      case HTTP_INTERFACE ->
          HttpServiceProxyFactory.builderFor(RestClientAdapter.create(balanced))
              .build()
              .createClient(Api.class)
              .call(url, method, body);
      case WEB_CLIENT -> {
        var request =
            servlet.getBean("webClient", WebClient.Builder.class).build().method(method).uri(url);
        yield (body == null ? request : request.bodyValue(body))
            .retrieve()
            .bodyToMono(String.class)
            .block(TIMEOUT);
      }
      case FEIGN -> {
        FeignApi api =
            Feign.builder()
                .client(servlet.getBean(feign.Client.class))
                .retryer(Retryer.NEVER_RETRY)
                .target(FeignApi.class, url.toString());
        yield body == null ? api.get() : api.post(body);
      }
      case GATEWAY -> {
        ensemble.await("the route", this::hasRoute);
        yield send(http, method, url(gateway) + "/" + service + path, body);
      }
      case MVC_GATEWAY -> send(http, method, url(servlet) + "/via/" + service + path, body);
    };
  }

  interface FeignApi {
    @RequestLine("GET")
    String get();

    @RequestLine("POST")
    String post(String body);
  }

  private static String send(RestClient client, HttpMethod method, String url, String body) {
    RestClient.RequestBodySpec request = client.method(method).uri(url);
    return (body == null ? request : request.contentType(MediaType.APPLICATION_JSON).body(body))
        .retrieve()
        .body(String.class);
  }

  /** Spring Cloud Gateway #773 and #3862. */
  @ParameterizedTest
  @EnumSource
  void postThatCannotConnect_reachesAnotherInstanceWithItsBody(Caller caller) throws Exception {
    backend("dead");
    Backend live = backend("live");

    assertThat(call(caller, POST, "/a")).isEqualTo("live");
    assertThat(live.requests).containsExactly("POST=1");
  }

  @ParameterizedTest
  @EnumSource
  void brokenGet_goesToAnotherInstance(Caller caller) throws Exception {
    Backend breaks = backend("breaks");
    backend("live");

    assertThat(call(caller, GET, "/a")).isEqualTo("live");
    assertThat(breaks.requests).isNotEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void brokenPost_isNotRepeated_andItsInstanceRests(Caller caller) throws Exception {
    backend("breaks");
    Backend live = backend("live");

    assertThatRuntimeException().isThrownBy(() -> call(caller, POST, "/a"));
    assertThat(live.requests).isEmpty();
    assertThat(call(caller, POST, "/a")).isEqualTo("live");
  }

  /** Spring Cloud Gateway #1371 and #3045: the retry got the same instance. */
  @ParameterizedTest
  @EnumSource
  void status503_repeatsOnlyAGet_andThreeRestTheInstance(Caller caller) throws Exception {
    Backend busy = backend("busy");
    backend("live");

    assertThatRuntimeException()
        .isThrownBy(() -> call(caller, POST, "/a"))
        .withMessageContaining("503");
    for (int i = 0; i < 3; i++) {
      assertThat(call(caller, GET, "/a")).isEqualTo("live");
    }
    assertThat(busy.requests).containsExactly("POST=1", "GET", "GET");
  }

  /** Spring Cloud Netflix #3274. */
  @ParameterizedTest
  @EnumSource
  void drain_isConfirmedWhenTheResponseIsComplete(Caller caller) throws Exception {
    Backend live = backend("live");
    // Both applications have listed the service, which delays a drain until they call it.
    call(Caller.GATEWAY, GET, "/a");
    call(Caller.REST_CLIENT, GET, "/a");
    ensemble.await(
        "two callers",
        () -> callers().stream().filter(it -> it.drainDelay().isZero()).count() == 2);
    CompletableFuture<String> answer =
        CompletableFuture.supplyAsync(() -> call(caller, GET, "/stream"));
    ensemble.await("the request", () -> live.requests.size() == 3);
    Traffic traffic = new Traffic(client, "/services/" + service, "test");
    long zxid = traffic.drain("live", "a test").join();

    assertThat(traffic.awaitCallers("live", zxid, Duration.ofMillis(200)).join().unconfirmed())
        .anyMatch(name -> name.startsWith(caller == Caller.GATEWAY ? "edge" : "shop"));
    live.endOfStream.complete(true);

    assertThat(answer).succeedsWithin(TIMEOUT).isEqualTo("live");
    assertThat(traffic.awaitCallers("live", zxid, TIMEOUT).join().confirmed()).isEqualTo(2);
  }

  private List<Callers.Caller> callers() {
    return RemoteTree.read(client, tree -> Callers.read(tree, "/services/" + service, 10)).join();
  }

  @Test
  void ownLoadBalancerConfiguration_getsRetries_andNoCachedInstances() throws Exception {
    service = "custom";
    backend("dead");
    Backend live = backend("live");
    for (Caller caller : Caller.values()) {
      assertThat(call(caller, POST, "/a")).isEqualTo("live");
    }

    backend("next");
    live.registration.close();
    ensemble.await("the change", () -> !ids(servlet, service).contains("live"));

    assertThat(call(Caller.FEIGN, GET, "/a")).isEqualTo("next");
  }

  @ParameterizedTest
  @ValueSource(strings = {"server.webflux.routes", "server.webmvc.routes"})
  void centralRoute_isAddedAndChanged_bySpringCloudsRefresh(String key) throws Exception {
    String url = url(key.contains("mvc") ? servlet : gateway) + "/central";
    String route =
"""
spring.cloud.gateway.%s:
- {id: a, uri: '%s', predicates: [Path=/central], filters: [SetPath=/actuator, SetStatus=%d]}
""";
    for (int status : List.of(201, 202)) {
      String text = route.formatted(key, url(servlet), status);
      Quorate.on(client).configTree("/config").update(Map.of("application.yml", text));

      ensemble.await(
          "the status " + status,
          () ->
              Objects.equals(
                  status,
                  http.get()
                      .uri(url)
                      .exchange((request, response) -> response.getStatusCode().value())));
    }
  }

  /** Spring Cloud Gateway #2674. */
  @Test
  void springCloudsSwitch_turnsRetriesOff() throws Exception {
    service = "once";
    backend("dead");
    backend("live");

    assertThatRuntimeException().isThrownBy(() -> call(Caller.GATEWAY, GET, "/a"));
    assertThatRuntimeException().isThrownBy(() -> call(Caller.FEIGN, GET, "/a"));
  }

  @Test
  void requiredAttribute_selectsTheInstances() throws Exception {
    service = "canary";
    backends.add(new Backend(client, service, "live"));
    backends.get(0).registration.await(TIMEOUT);
    backend("new");

    for (Caller caller : Caller.values()) {
      assertThat(call(caller, GET, "/a")).isEqualTo("new");
    }
  }

  @Test
  void nameInAnotherCase_findsAServiceThatStartsLater() throws Exception {
    service = "BANK";
    assertThatRuntimeException().isThrownBy(() -> call(Caller.FEIGN, GET, "/a"));
    ensemble.await("a caller without an instance", () -> callers().size() == 1);

    backends.add(new Backend(client, "bank", "live"));
    ensemble.await("the instance", () -> !ids(servlet, service).isEmpty());

    assertThat(call(Caller.FEIGN, GET, "/a")).isEqualTo("live");
    ensemble.await("no caller of the wrong name", () -> callers().isEmpty());
  }

  @Test
  void retiredServiceThatWasOnlyListed_losesItsRouteAndItsCallers() throws Exception {
    Backend live = backend("live");
    ensemble.await("the route", () -> hasRoute() && callers().size() == 2);

    live.registration.close();

    ensemble.await("no trace", () -> !hasRoute() && callers().isEmpty());
    assertThat(gateway.getBean(DiscoveryClient.class).getServices()).doesNotContain(service);
  }

  @Test
  void serviceWhoseInstancesAreAllMissing_keepsItsRouteAndItsCalls() throws Exception {
    Backend live = backend("live");
    String path = live.registration.path();
    // Unlike a registration, this copy does not come back with the next session.
    client.create(
        path + "-cut",
        client.get(path).data(),
        ServiceZnodes.createOptions(Duration.ofMinutes(10)));
    live.registration.close();
    ensemble.expireSession(client);
    for (ApplicationContext each : List.of(servlet, gateway)) {
      each.getBean(QuorateClient.class).sync();
    }
    gateway.publishEvent(new RefreshRoutesEvent(this));

    for (Caller caller : Caller.values()) {
      assertThat(call(caller, GET, "/a")).isEqualTo("live");
    }
    assertThat(gateway.getBean(DiscoveryClient.class).getServices()).contains(service);
  }

  /** Spring Cloud Netflix #3313. */
  @Test
  void outage_changesNeitherHealthNorRoutes() throws Exception {
    backend("live");
    ensemble.await("the route", this::hasRoute);
    ensemble.kill(1);
    try {
      gateway.publishEvent(new RefreshRoutesEvent(this));

      for (Caller caller : Caller.values()) {
        assertThat(call(caller, GET, "/a")).isEqualTo("live");
      }
      assertThat(gateway.getBean(DiscoveryClient.class).getServices()).contains(service);
      assertThat(send(http, GET, url(servlet) + "/actuator/health", null)).contains("UP");
      assertThat(send(http, GET, url(gateway) + "/actuator/health", null)).contains("UP");
    } finally {
      ensemble.restart(1);
      ensemble.awaitServing();
    }
  }

  @Test
  void serviceRegistryEndpoint_takesTheInstanceOut_andShowsAnOperatorsDrain() {
    String endpoint = url(servlet) + "/actuator/serviceregistry";
    send(http, POST, endpoint, "{\"status\":\"OUT_OF_SERVICE\"}");
    ensemble.await("no instance", () -> ids(gateway, "shop").isEmpty());
    assertThat(send(http, GET, endpoint, null)).contains("OUT_OF_SERVICE");

    send(http, POST, endpoint, "{\"status\":\"UP\"}");
    String id = servlet.getBean(Registration.class).getInstanceId();
    ensemble.await("the instance", () -> ids(gateway, "shop").contains(id));

    new Traffic(client, "/services/shop", "test").drain(id, "a test").join();
    ensemble.await("the drain", () -> send(http, GET, endpoint, null).contains("OUT_OF_SERVICE"));
  }

  @Test
  void registration_hasItsEvents_andTakesMetadataFromTheirListeners() {
    ensemble.await("the instance", () -> !ids(servlet, "edge").isEmpty());

    assertThat(gateway.getBean(Common.class).events)
        .containsSubsequence(InstancePreRegisteredEvent.class, InstanceRegisteredEvent.class);
    assertThat(servlet.getBean(DiscoveryClient.class).getInstances("edge").get(0).getMetadata())
        .containsEntry("added", "early");
  }

  @Test
  @SuppressWarnings("unchecked") // The bean accepts any registration.
  void serviceRegistry_registersFurtherInstances() {
    class Sidecar extends DefaultServiceInstance implements Registration {
      Sidecar() {
        super("sidecar", service, "10.0.0.1", 80, false);
      }
    }
    ServiceRegistry<Registration> registry = servlet.getBean(ServiceRegistry.class);

    registry.register(new Sidecar());
    ensemble.await("the instance", () -> ids(gateway, service).contains("sidecar"));
    registry.deregister(new Sidecar());
    ensemble.await("no instance", () -> ids(gateway, service).isEmpty());
  }
}
