package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.spring.internal.ProblemSource;
import java.util.List;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/**
 * The actuator endpoints {@code quorate} and {@code leader}, where the application exposes them.
 */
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

  @Bean
  @ConditionalOnAvailableEndpoint
  LeaderEndpoint quorateLeaderEndpoint(ListableBeanFactory beans) {
    return new LeaderEndpoint(beans);
  }
}
