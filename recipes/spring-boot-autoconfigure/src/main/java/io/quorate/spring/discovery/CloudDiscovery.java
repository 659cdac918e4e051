package io.quorate.spring.discovery;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Instance;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Spring Cloud's {@code DiscoveryClient}. It lists only instances that take calls. */
final class CloudDiscovery implements DiscoveryClient {
  /** Comes after the client of Spring Cloud Zookeeper, whose filter accepts only its own class. */
  private static final int ORDER = DEFAULT_ORDER + 1;

  private final Quorate quorate;
  private final Balancer balancer;

  CloudDiscovery(Quorate quorate, Balancer balancer) {
    this.quorate = quorate;
    this.balancer = balancer;
  }

  /** An instance in the form of Spring Cloud. */
  static class View extends DefaultServiceInstance {
    private final Instance instance;

    View(String service, Instance instance) {
      super(
          instance.id(),
          service,
          instance.host(),
          instance.port(),
          instance.scheme().equals("https"),
          metadata(instance));
      this.instance = instance;
    }

    private static Map<String, String> metadata(Instance instance) {
      Map<String, String> metadata = new LinkedHashMap<>(instance.attributes());
      if (!instance.zone().isEmpty()) {
        metadata.putIfAbsent("zone", instance.zone());
      }
      return metadata;
    }

    Instance instance() {
      return instance;
    }

    @Override
    public URI getUri() {
      return instance.uri();
    }
  }

  @Override
  public String description() {
    return "Quorate";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    balancer.loaded(service).join();
    return balancer.available(service).stream()
        .<ServiceInstance>map(each -> new View(service, each))
        .toList();
  }

  @Override
  public List<String> getServices() {
    return services().join();
  }

  /** Fails at once in an outage, because Spring Cloud's health indicator calls this. */
  private CompletableFuture<List<String>> services() {
    QuorateClient client = quorate.client();
    return client.spi().isOutOfReach()
        ? CompletableFuture.failedFuture(client.spi().unavailable("Cannot list the services; "))
        : Quorate.on(client.withRequestTimeout(Duration.ofSeconds(2))).servicesAsync();
  }

  @Override
  public int getOrder() {
    return ORDER;
  }

  /** The same for reactive applications. */
  record Reactive(CloudDiscovery blocking) implements ReactiveDiscoveryClient {
    @Override
    public String description() {
      return blocking.description();
    }

    @Override
    public Flux<ServiceInstance> getInstances(String service) {
      return Mono.fromCallable(() -> blocking.getInstances(service))
          .subscribeOn(Schedulers.boundedElastic())
          .flatMapIterable(all -> all);
    }

    @Override
    public Flux<String> getServices() {
      return Mono.fromCallable(blocking::getServices)
          .subscribeOn(Schedulers.boundedElastic())
          .flatMapIterable(all -> all);
    }

    @Override
    public int getOrder() {
      return ORDER;
    }
  }
}
