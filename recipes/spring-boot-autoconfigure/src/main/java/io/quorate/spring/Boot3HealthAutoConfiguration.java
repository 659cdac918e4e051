package io.quorate.spring;

import io.quorate.client.QuorateClient;
import io.quorate.spring.internal.ProblemSource;
import java.util.List;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** The client's health where Spring Boot 3 has its classes for that. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("quorate")
@ConditionalOnBean(QuorateClient.class)
public class Boot3HealthAutoConfiguration {
  /** Called by Spring Boot. */
  public Boot3HealthAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean(name = "quorateHealthIndicator")
  HealthIndicator quorateHealthIndicator(QuorateClient client, List<ProblemSource> sources) {
    return () -> {
      ClientHealth health = ClientHealth.of(client, sources);
      return Health.status(health.status()).withDetails(health.details()).build();
    };
  }
}
