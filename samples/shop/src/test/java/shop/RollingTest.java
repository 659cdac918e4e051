package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.server.embedded.FreePorts;
import io.quorate.spring.discovery.LoadBalancingInterceptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.web.client.RestClient;

/**
 * Goal: no call fails while operators do their work. Method: another application calls the shop by
 * its name all the time.
 */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RollingTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final AtomicInteger calls = new AtomicInteger();
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private volatile HttpMethod method = HttpMethod.POST;
  private LocalShop shop;

  @EnableAutoConfiguration
  static class Customer {}

  @Test
  void instancesRoll_configurationIsInvalid_serversRestart_noCallFails() throws Exception {
    List<Integer> ports = FreePorts.find(3);
    ScheduledExecutorService load = Executors.newScheduledThreadPool(2);
    try (LocalShop started = new LocalShop(ports);
        ConfigurableApplicationContext customer = startCustomer(started)) {
      shop = started;
      Quorate quorate = customer.getBean(Quorate.class);
      shop.awaitInstances();
      awaitRegistered(quorate);
      RestClient anyShop =
          RestClient.builder()
              .baseUrl("http://shop")
              .requestInterceptor(customer.getBean(LoadBalancingInterceptor.class))
              .build();
      for (int thread = 0; thread < 2; thread++) {
        load.scheduleWithFixedDelay(() -> call(anyShop), 0, 20, TimeUnit.MILLISECONDS);
      }

      // A drain waits only for callers that have reported, which they do after their first call.
      awaitMoreCalls();
      // A POST whose connection breaks is not repeated, so only the drain can save it.
      ports.forEach(shop::restart);

      setDiscount(quorate, "20");
      ports.forEach(port -> await("the discount", () -> quote(port).equals("80")));
      setDiscount(quorate, "-5");
      for (int port : ports) {
        await(
            "the problem", () -> get(port, "/actuator/health/quorate").contains("prices.discount"));
        assertThat(quote(port)).isEqualTo("80");
      }

      restartServers(ports);
      setDiscount(quorate, "30");
      ports.forEach(port -> await("the next discount", () -> quote(port).equals("70")));
      awaitRegistered(quorate);

      // After a crash, only a GET may go to another instance.
      method = HttpMethod.GET;
      awaitMoreCalls();
      shop.signal("KILL", ports.get(0));
      awaitMoreCalls();

      load.shutdown();
      assertThat(load.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
      System.out.println("rolling      " + calls + " calls, " + failures.size() + " failed");
      assertThat(failures).isEmpty();
      // The shop gives this call only a second, while the killed instance is starting again.
      await("an answer of another instance", () -> get(ports.get(1), "/any").contains("pid"));
    } finally {
      load.shutdownNow();
    }
  }

  private static ConfigurableApplicationContext startCustomer(LocalShop shop) {
    List<String> arguments = new ArrayList<>(shop.connection());
    arguments.addAll(List.of("--spring.application.name=customer", "--spring.sql.init.mode=never"));
    // The customer reads the same properties file, but must not take part in the election.
    arguments.add("--quorate.leader.path=/leaders/customer");
    return new SpringApplicationBuilder(Customer.class)
        .web(WebApplicationType.NONE)
        .run(arguments.toArray(String[]::new));
  }

  private void call(RestClient anyShop) {
    HttpMethod now = method;
    try {
      String path = now == HttpMethod.POST ? "/quotes/100" : "/state";
      anyShop.method(now).uri(path).retrieve().body(String.class);
    } catch (RuntimeException e) {
      failures.add(e);
    }
    calls.incrementAndGet();
  }

  /** First one server after the other, then all of them for longer than the session timeout. */
  private void restartServers(List<Integer> ports) {
    for (int id : shop.ensemble.ids()) {
      shop.ensemble.stop(id);
      shop.ensemble.restart(id);
      shop.ensemble.awaitServing();
    }
    shop.ensemble.ids().forEach(shop.ensemble::kill);
    for (int port : ports) {
      await("a lost session", () -> hasLostItsSession(port));
      assertThat(get(port, "/actuator/health")).contains("UP").doesNotContain("DOWN");
    }
    shop.ensemble.ids().forEach(shop.ensemble::restart);
    shop.ensemble.awaitServing();
  }

  private boolean hasLostItsSession(int port) {
    String health = get(port, "/actuator/health/quorate");
    return health.contains("UNKNOWN")
        && (health.contains("LOST") || !health.contains("\"session\""));
  }

  private void awaitRegistered(Quorate quorate) {
    await(
        "three registered instances",
        () ->
            quorate
                .client()
                .childrenAsync("/services/shop")
                .thenApply(children -> children.names().size() == 3)
                .exceptionally(failure -> false)
                .join());
  }

  private void awaitMoreCalls() {
    int enough = calls.get() + 100;
    await("more calls", () -> calls.get() >= enough);
  }

  private static void setDiscount(Quorate quorate, String percent) throws InterruptedException {
    quorate.configTree("/config/shop").update(Map.of("prices.discount", percent));
  }

  private static String quote(int port) {
    return RestClient.create()
        .post()
        .uri(LocalShop.uri(port) + "/quotes/100")
        .retrieve()
        .body(String.class);
  }

  /** Returns the body also if the status is an error. */
  private static String get(int port, String path) {
    return RestClient.create()
        .get()
        .uri(LocalShop.uri(port) + path)
        .exchange((request, response) -> response.bodyTo(String.class));
  }

  private void await(String what, BooleanSupplier condition) {
    shop.ensemble.await(what, TIMEOUT, condition);
  }
}
