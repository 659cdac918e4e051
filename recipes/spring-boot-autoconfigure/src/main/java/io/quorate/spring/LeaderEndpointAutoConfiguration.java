package io.quorate.spring;

import io.quorate.Quorate;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** The actuator endpoint {@code leader}, if the application exposes it. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(Quorate.class)
public class LeaderEndpointAutoConfiguration {
  /** Called by Spring Boot. */
  public LeaderEndpointAutoConfiguration() {}

  @Bean
  @ConditionalOnAvailableEndpoint
  LeaderEndpoint quorateLeaderEndpoint(ListableBeanFactory beans) {
    return new LeaderEndpoint(beans);
  }
}
