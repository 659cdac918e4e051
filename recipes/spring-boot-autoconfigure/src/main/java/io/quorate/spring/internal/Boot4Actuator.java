package io.quorate.spring.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.IndicatedHealthDescriptor;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.health.registry.ReactiveHealthContributorRegistry;

/** The health endpoint of Spring Boot 4. */
record Boot4Actuator(BeanFactory beans, HealthEndpoint endpoint) implements Actuator {
  static final String ENDPOINT = "org.springframework.boot.health.actuate.endpoint.HealthEndpoint";

  static Optional<Actuator> of(BeanFactory beans) {
    return Optional.ofNullable(beans.getBeanProvider(HealthEndpoint.class).getIfUnique())
        .map(endpoint -> new Boot4Actuator(beans, endpoint));
  }

  @Override
  public Optional<Supplier<Map<String, String>>> group(String name) {
    var group = beans.getBean(HealthEndpointGroups.class).get(name);
    if (group == null) {
      return Optional.empty();
    }
    return Optional.of(
        () -> {
          var health = endpoint.healthForPath(name);
          if (health == null
              || group.getHttpCodeStatusMapper().getStatusCode(health.getStatus()) < 400) {
            return Map.of();
          }
          Map<String, String> failures = Actuator.failuresIn(indicators(name, health).toList());
          return failures.isEmpty() ? Map.of(name, health.getStatus().getCode()) : failures;
        });
  }

  @Override
  public List<String> components() {
    // Unlike in Spring Boot 3, the first registry lacks the reactive components.
    return Stream.concat(
            beans.getBean(HealthContributorRegistry.class).stream().map(it -> it.name()),
            beans.getBeanProvider(ReactiveHealthContributorRegistry.class).stream()
                .flatMap(it -> it.stream())
                .map(it -> it.name()))
        .distinct()
        .toList();
  }

  @Override
  public List<Indicator> check(String component) {
    return indicators(component, endpoint.healthForPath(component)).toList();
  }

  private static Stream<Indicator> indicators(String path, @Nullable HealthDescriptor health) {
    if (health instanceof CompositeHealthDescriptor composite) {
      return Stream.ofNullable(composite.getComponents())
          .flatMap(parts -> parts.entrySet().stream())
          .flatMap(part -> indicators(path + "/" + part.getKey(), part.getValue()));
    }
    return health instanceof IndicatedHealthDescriptor one
        ? Stream.of(new Indicator(path, one.getStatus().getCode(), one.getDetails()))
        : Stream.empty();
  }
}
