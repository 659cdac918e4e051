package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.spring.internal.ProblemSource;
import java.util.List;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** The actuator endpoint, where the application has the actuator and exposes {@code quorate}. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(Quorate.class)
public class GrantsEndpointAutoConfiguration {
  /** Called by Spring Boot. */
  public GrantsEndpointAutoConfiguration() {}

  @Bean
  @ConditionalOnAvailableEndpoint
  GrantsEndpoint quorateGrantsEndpoint(Quorate quorate, List<ProblemSource> sources) {
    return new GrantsEndpoint(quorate, sources);
  }
}
