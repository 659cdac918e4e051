package io.quorate.spring.discovery;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.HealthEndpointGroup;
import org.springframework.boot.actuate.health.HealthEndpointGroups;

/** The health groups of Spring Boot 3. */
record Boot3HealthGroups(BeanFactory beans) implements HealthWatch.Groups {
  static final String ENDPOINT = "org.springframework.boot.actuate.health.HealthEndpoint";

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
