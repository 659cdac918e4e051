package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.spring.internal.SupportedVersions;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Gives {@link Locked}, {@link LeaderOnly} and {@link Fenced} their effect. It has no condition,
 * because without it the methods would run unprotected.
 */
@AutoConfiguration
public class AnnotationsAutoConfiguration {
  /** Called by Spring Boot. */
  public AnnotationsAutoConfiguration() {}

  // The methods are static, because Spring creates a post-processor before all other beans.

  @Bean
  @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static CurrentGrant quorateCurrentGrant(ObjectProvider<Quorate> quorate) {
    return new CurrentGrant(quorate);
  }

  @Bean
  static ClientCloser quorateClientCloser() {
    SupportedVersions.require();
    return new ClientCloser();
  }

  @Bean
  static AnnotationsPostProcessor quorateAnnotationsPostProcessor(
      ConfigurableListableBeanFactory beans, Environment environment, CurrentGrant current) {
    return new AnnotationsPostProcessor(beans, environment, current);
  }
}
