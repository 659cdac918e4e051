package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;

/**
 * Spring Cloud's {@code DiscoveryClient}. It lists only instances that take calls. It answers from
 * memory, so routes and health indicators outlast an outage.
 */
record CloudDiscovery(Services services, EurekaInstances eureka) implements DiscoveryClient {
  @Override
  public String description() {
    return "Quorate";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    return instancesOf(services.load(service).join());
  }

  private List<ServiceInstance> instancesOf(Service service) {
    List<Instance> ours = service.list();
    return service.isEmpty()
        ? List.of()
        : Stream.concat(
                ours.stream().map(each -> new CloudInstance(service.name(), each)),
                eureka.beside(service).stream())
            .toList();
  }

  @Override
  public List<String> getServices() {
    return services.names().join();
  }

  /**
   * Comes before Eureka's client, but after Spring Cloud Zookeeper's, whose filter accepts only its
   * own class.
   */
  @Override
  public int getOrder() {
    return eureka.isActive() ? DEFAULT_ORDER - 1 : DEFAULT_ORDER + 1;
  }

  /** The same for reactive applications. */
  record Reactive(CloudDiscovery blocking) implements ReactiveDiscoveryClient {
    @Override
    public String description() {
      return blocking.description();
    }

    @Override
    public Flux<ServiceInstance> getInstances(String service) {
      return ReactiveCalls.await(() -> blocking.services.load(service))
          .flatMapIterable(blocking::instancesOf);
    }

    @Override
    public Flux<String> getServices() {
      return ReactiveCalls.await(blocking.services::names).flatMapIterable(all -> all);
    }

    @Override
    public int getOrder() {
      return blocking.getOrder();
    }
  }
}
