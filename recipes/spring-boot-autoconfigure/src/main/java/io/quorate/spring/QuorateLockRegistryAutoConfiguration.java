package io.quorate.spring;

import io.quorate.Quorate;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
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
  QuorateLockRegistry quorateLockRegistry(Quorate quorate, QuorateProperties properties) {
    return new QuorateLockRegistry(quorate, properties.locks().path());
  }
}
