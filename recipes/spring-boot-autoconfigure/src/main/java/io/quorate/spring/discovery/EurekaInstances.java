package io.quorate.spring.discovery;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * The instances that only Eureka knows, in an application that has both starters. Spring Cloud
 * would use just the first registry that has any instance of a service.
 */
final class EurekaInstances {
  static final String CLIENT = "org.springframework.cloud.netflix.eureka.EurekaDiscoveryClient";

  /**
   * Marks the entries in Eureka of instances that register in both. Quorate knows their state
   * sooner.
   */
  static final String MARK = "quorate";

  private final @Nullable DiscoveryClient eureka;

  EurekaInstances(ApplicationContext application) {
    ClassLoader loader = application.getClassLoader();
    this.eureka =
        ClassUtils.isPresent(CLIENT, loader)
            ? (DiscoveryClient)
                application
                    .getBeanProvider(ClassUtils.resolveClassName(CLIENT, loader))
                    .getIfUnique()
            : null;
  }

  boolean isActive() {
    return eureka != null;
  }

  /** Reads from the memory of Eureka's client. */
  List<ServiceInstance> beside(Service service) {
    return eureka == null
        ? List.of()
        : eureka.getInstances(service.name()).stream()
            .filter(
                each ->
                    !each.getMetadata().containsKey(MARK) && service.matches(each.getMetadata()))
            .toList();
  }
}
