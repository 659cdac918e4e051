package io.quorate.spring.internal;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/** The health endpoint, whose classes differ in Spring Boot 3 and 4. For the starter's own use. */
public interface Actuator {
  /** A health check that takes longer counts as failed. */
  Duration TIMEOUT = Duration.ofSeconds(3);

  /**
   * The result of one health indicator.
   *
   * @param path for example {@code db/orders}
   * @param status for example {@code UP}
   * @param details can contain secrets
   */
  record Indicator(String path, String status, Map<String, Object> details) {}

  /**
   * {@return the endpoint, or empty if the application has none}
   *
   * @param beans the beans of the application
   */
  static Optional<Actuator> of(BeanFactory beans) {
    ClassLoader loader = Actuator.class.getClassLoader();
    if (ClassUtils.isPresent(Boot3Actuator.ENDPOINT, loader)) {
      return Boot3Actuator.of(beans);
    }
    return ClassUtils.isPresent(Boot4Actuator.ENDPOINT, loader)
        ? Boot4Actuator.of(beans)
        : Optional.empty();
  }

  /**
   * {@return a check that tells whether a group passes, or empty if there is no such group}
   *
   * @param name the name of the health group
   */
  Optional<BooleanSupplier> group(String name);

  /** {@return the names of the top-level components, including the reactive ones} */
  List<String> components();

  /**
   * {@return the results of all indicators of a component} It waits for them.
   *
   * @param component one of {@link #components}
   */
  List<Indicator> check(String component);
}
