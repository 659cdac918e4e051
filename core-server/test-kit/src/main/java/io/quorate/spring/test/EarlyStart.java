package io.quorate.spring.test;

import io.quorate.server.embedded.EmbeddedEnsemble;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ClassUtils;

/** Starts the ensemble before the configuration import, which precedes all customizers. */
final class EarlyStart implements ApplicationListener<SpringApplicationEvent>, Ordered {
  private @Nullable EmbeddedEnsemble ensemble;

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE + 8;
  }

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    // Spring Boot makes the test class the main class.
    Class<?> test = event.getSpringApplication().getMainApplicationClass();
    if (event instanceof ApplicationEnvironmentPreparedEvent prepared
        && test != null
        && ClassUtils.isPresent(
            "org.springframework.test.context.TestContext", test.getClassLoader())) {
      EmbeddedQuorate wanted =
          TestContextAnnotationUtils.findMergedAnnotation(test, EmbeddedQuorate.class);
      if (wanted != null) {
        ConfigurableEnvironment environment = prepared.getEnvironment();
        ensemble = new EnsembleCustomizer(wanted).start(environment, withLocalFiles(environment));
      }
    } else if (event instanceof ApplicationFailedEvent && ensemble != null) {
      ensemble.close();
    }
  }

  private static Environment withLocalFiles(ConfigurableEnvironment environment) {
    ConfigurableEnvironment local = new AbstractEnvironment() {};
    local.merge(environment);
    local
        .getPropertySources()
        .addFirst(new MapPropertySource("no import", Map.of("quorate.enabled", false)));
    ConfigDataEnvironmentPostProcessor.applyTo(local);
    return local;
  }
}
