package io.quorate.spring.internal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Sees each {@code @Value} that Spring injects. It keeps Spring from evaluating a secret, and from
 * quoting one that has the wrong type. For the starter's own use.
 */
public final class ValueResolver extends ContextAnnotationAutowireCandidateResolver {
  /**
   * One kind of injection.
   *
   * @param template the text of the annotation
   * @param type the type to which Spring converts it
   */
  public record Injection(String template, TypeDescriptor type) {}

  private final Set<Injection> injections = ConcurrentHashMap.newKeySet();
  private final DefaultListableBeanFactory beans;
  private final ConfigurableEnvironment environment;

  public ValueResolver(DefaultListableBeanFactory beans, ConfigurableEnvironment environment) {
    this.beans = beans;
    this.environment = environment;
  }

  /** {@return the injections so far} */
  public Set<Injection> injections() {
    return injections;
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
    injections.add(new Injection(template, target.getTypeDescriptor()));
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
