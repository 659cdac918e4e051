package io.quorate.spring.config;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;

/** Calls Jasypt by the private name of its bean, because it is no post-processor. */
final class Jasypt {
  private static final String CONVERTER = "encryptablePropertySourceConverter";

  private Jasypt() {}

  /** Lets the sources decrypt their values, if the application has Jasypt. */
  static void wrap(ConfigurableEnvironment environment, BeanFactory beans) {
    if (beans.containsBean(CONVERTER)) {
      Methods.call(
          beans.getBean(CONVERTER), "convertPropertySources", environment.getPropertySources());
    }
  }
}
