package io.quorate.spring;

import io.quorate.spring.internal.SecretMask;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;
import org.springframework.core.env.ConfigurableEnvironment;

/** Keeps {@code @Value} from evaluating a secret, and from quoting one that has the wrong type. */
final class SecretInjection extends ContextAnnotationAutowireCandidateResolver {
  private final DefaultListableBeanFactory beans;
  private final ConfigurableEnvironment environment;

  SecretInjection(DefaultListableBeanFactory beans, ConfigurableEnvironment environment) {
    this.beans = beans;
    this.environment = environment;
  }

  /** Spring's copy for another bean factory would need a constructor without parameters. */
  @Override
  public ContextAnnotationAutowireCandidateResolver cloneIfNecessary() {
    return new ContextAnnotationAutowireCandidateResolver();
  }

  @Override
  public @Nullable Object getSuggestedValue(DependencyDescriptor target) {
    Object value = super.getSuggestedValue(target);
    if (!(value instanceof String template)) {
      return value;
    }
    String text = String.valueOf(beans.resolveEmbeddedValue(template));
    String masked = new SecretMask().add(environment).apply(text);
    if (masked.equals(text) || masked.contains("#{")) {
      return template;
    }
    try {
      beans
          .getTypeConverter()
          .convertIfNecessary(text, target.getDependencyType(), target.getTypeDescriptor());
    } catch (TypeMismatchException e) {
      throw new IllegalArgumentException(
          "@Value(\"%s\") has a secret that is no valid %s: %s"
              .formatted(
                  template,
                  target.getResolvableType(),
                  e.getMostSpecificCause().getClass().getName()));
    }
    return text.contains("#{") ? text.replace("#{", "#{'#'}{").replace("${", "#{'$'}{") : template;
  }
}
