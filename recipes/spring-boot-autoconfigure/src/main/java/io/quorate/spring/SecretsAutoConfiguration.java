package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.spring.internal.SecretMask;
import io.quorate.spring.internal.SecretsPostProcessor;
import io.quorate.spring.internal.ValueResolver;
import java.util.regex.Pattern;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertiesPropertySource;

/** Keeps secrets and their keys out of the actuator, also if it shows all other values. */
@AutoConfiguration
public class SecretsAutoConfiguration {
  /** Called by Spring Boot. */
  public SecretsAutoConfiguration() {}

  /** Runs after Spring has read the files of {@code @PropertySource}, and before it uses them. */
  @Bean
  static BeanDefinitionRegistryPostProcessor quorateSecretInjection(
      ConfigurableEnvironment environment) {
    return registry -> {
      SecretsPostProcessor.decrypt(
          environment,
          it ->
              it instanceof PropertiesPropertySource
                  || it instanceof OriginTrackedMapPropertySource,
          false);
      if (registry instanceof DefaultListableBeanFactory beans
          && beans.getAutowireCandidateResolver().getClass()
              == ContextAnnotationAutowireCandidateResolver.class) {
        beans.setAutowireCandidateResolver(new ValueResolver(beans, environment));
      }
    };
  }

  @Bean
  @Lazy(false)
  SecretMask quorateSecretMask(ConfigurableEnvironment environment) {
    return SecretMask.of(environment);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(SanitizingFunction.class)
  static class Actuator {
    /** Also finds a key in the command line and in SPRING_APPLICATION_JSON. */
    private static final Pattern KEY = Pattern.compile("(?i)encrypt[\\W_]{1,8}key");

    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    SanitizingFunction quorateSanitizer(SecretMask mask, ConfigurableEnvironment environment) {
      return data -> {
        String text =
            data.getValue() instanceof byte[] bytes
                ? new String(bytes, UTF_8)
                : String.valueOf(data.getValue());
        boolean isSecret =
            !mask.add(environment).apply(text).equals(text)
                || KEY.matcher(data.getKey() + "=" + text).find()
                || text.equals(environment.resolvePlaceholders("${encrypt.key}"));
        return isSecret ? data.withSanitizedValue() : data;
      };
    }
  }
}
