package io.quorate.spring.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
   * {@return a check that returns the reasons why a group fails, or empty if there is no such
   * group}
   *
   * @param name the name of the health group
   */
  Optional<Supplier<Map<String, String>>> group(String name);

  /** {@return the names of the top-level components, including the reactive ones} */
  List<String> components();

  /**
   * {@return the results of all indicators of a component} It waits for them.
   *
   * @param component one of {@link #components}
   */
  List<Indicator> check(String component);

  /**
   * {@return a reason for each failing indicator} It quotes no details, because they can have
   * addresses and passwords.
   *
   * @param results of a component or a group
   */
  static Map<String, String> failuresIn(List<Indicator> results) {
    // The actuator begins the detail "error" with the class of the exception.
    Pattern exception = Pattern.compile("(?:[\\w$]++\\.)++([\\w$]++)(?::|$)");
    Map<String, String> failures = new HashMap<>();
    for (Indicator each : results) {
      if (!Set.of("UP", "UNKNOWN").contains(each.status())) {
        Matcher error = exception.matcher(String.valueOf(each.details().get("error")));
        failures.put(each.path(), error.lookingAt() ? error.group(1) : each.status());
      }
    }
    return failures;
  }
}
