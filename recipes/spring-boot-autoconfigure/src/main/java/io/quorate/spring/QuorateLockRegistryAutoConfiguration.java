package io.quorate.spring;

import io.quorate.Quorate;
import java.util.Objects;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;

/** The lock registry, where Spring Integration is on the class path. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnBean(Quorate.class)
@EnableConfigurationProperties(QuorateProperties.class)
public class QuorateLockRegistryAutoConfiguration {
  /** Called by Spring Boot. */
  public QuorateLockRegistryAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  QuorateLockRegistry quorateLockRegistry(
      Quorate quorate, QuorateProperties properties, Environment environment) {
    // The application name is also the name of its tenant, which has no other place for locks.
    String name = environment.getProperty("spring.application.name", "");
    String own = name.isEmpty() ? "/locks" : "/" + name + "/locks";
    return new QuorateLockRegistry(
        quorate, Objects.requireNonNullElse(properties.locks().path(), own));
  }
}
