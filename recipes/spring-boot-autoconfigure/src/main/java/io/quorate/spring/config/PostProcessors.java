package io.quorate.spring.config;

import java.util.List;
import java.util.Optional;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.DefaultResourceLoader;

/**
 * Runs {@code EnvironmentPostProcessor}s on a scratch environment. It uses a private method of
 * Spring Boot, and reflection for the classes whose packages differ in Spring Boot 3 and 4.
 */
record PostProcessors(ApplicationEnvironmentPreparedEvent start) {
  private static final String LISTENER = "EnvironmentPostProcessorApplicationListener";

  /** Runs all that the start has run. One of them loads the files and the imports. */
  void runAll(ConfigurableEnvironment scratch) {
    SpringApplication application = application();
    Object event =
        BeanUtils.instantiateClass(
            ApplicationEnvironmentPreparedEvent.class.getConstructors()[0],
            Methods.call(start.getSpringApplication(), "createBootstrapContext"),
            application,
            start.getArgs(),
            scratch);
    Object listener =
        application.getListeners().stream()
            .filter(it -> it.getClass().getSimpleName().equals(LISTENER))
            .findFirst()
            .orElseThrow();
    Methods.call(listener, "onApplicationEvent", event);
  }

  void run(Class<?> type, ConfigurableEnvironment scratch) {
    Methods.call(
        BeanUtils.instantiateClass(type), "postProcessEnvironment", scratch, application());
  }

  /** Returns a copy, because a post-processor can add listeners to the application. */
  private SpringApplication application() {
    SpringApplication real = start.getSpringApplication();
    SpringApplication application =
        new SpringApplication(new DefaultResourceLoader(real.getClassLoader()));
    Optional.ofNullable(real.getResourceLoader()).ifPresent(application::setResourceLoader);
    Optional.ofNullable(real.getWebApplicationType()).ifPresent(application::setWebApplicationType);
    application.setMainApplicationClass(real.getMainApplicationClass());
    application.setEnvironmentPrefix(real.getEnvironmentPrefix());
    application.setAdditionalProfiles(real.getAdditionalProfiles().toArray(String[]::new));
    for (Object source : real.getAllSources()) {
      if (source instanceof Class<?> type) {
        application.addPrimarySources(List.of(type));
      }
    }
    return application;
  }
}
