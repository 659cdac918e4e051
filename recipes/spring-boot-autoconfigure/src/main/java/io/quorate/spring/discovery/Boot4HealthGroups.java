package io.quorate.spring.discovery;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;

/** The health groups of Spring Boot 4. */
record Boot4HealthGroups(BeanFactory beans) implements HealthWatch.Groups {
  static final String ENDPOINT = "org.springframework.boot.health.actuate.endpoint.HealthEndpoint";

  @Override
  public Optional<BooleanSupplier> find(String name) {
    HealthEndpoint endpoint = beans.getBeanProvider(HealthEndpoint.class).getIfUnique();
    HealthEndpointGroup group =
        endpoint == null ? null : beans.getBean(HealthEndpointGroups.class).get(name);
    if (endpoint == null || group == null) {
      return Optional.empty();
    }
    return Optional.of(
        () -> {
          var health = endpoint.healthForPath(name);
          return health == null
              || group.getHttpCodeStatusMapper().getStatusCode(health.getStatus()) < 400;
        });
  }
}
