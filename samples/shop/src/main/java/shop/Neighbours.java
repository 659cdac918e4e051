package shop;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.spring.discovery.LoadBalancingInterceptor;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** Service discovery: the starter registers each instance, and the instances call each other. */
@Component
class Neighbours {
  private final Discovery shops;
  private final RestClient http;
  private final RestClient anyShop;

  Neighbours(Quorate quorate, LoadBalancingInterceptor balancer) {
    shops = quorate.discover("shop").start();
    JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory();
    requests.setReadTimeout(Duration.ofSeconds(1));
    http = RestClient.builder().requestFactory(requests).build();
    anyShop = http.mutate().baseUrl("http://shop").requestInterceptor(balancer).build();
  }

  /** Asks one instance after the other. */
  String stateOfAny() {
    return anyShop.get().uri("/state").retrieve().body(String.class);
  }

  /** Returns the answer of each instance by its address. */
  Map<String, Object> states() {
    Map<String, Object> states = new TreeMap<>();
    for (Instance each : shops.instances().list()) {
      states.put(each.id(), state(each));
    }
    return states;
  }

  private Object state(Instance shop) {
    try {
      return http.get().uri(shop.uri().resolve("/state")).retrieve().body(Map.class);
    } catch (RestClientException e) {
      return "does not answer";
    }
  }
}
