package io.quorate.spring.config;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.annotation.AnnotationConfigUtils;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.function.SingletonSupplier;

/** An environment with a change that is not in effect yet. It binds new objects to test it. */
final class Trial {
  private final ConfigurableEnvironment before;
  private final ConfigurableEnvironment after;
  private final ConfigurableEnvironment afterWithoutRandom;
  private final ConfigurableListableBeanFactory beans;
  private final Predicate<Object> isLive;
  private final Set<String> changed = new HashSet<>();
  private final Supplier<GenericApplicationContext> context = SingletonSupplier.of(this::context);

  Trial(
      ConfigurableEnvironment before,
      ConfigurableEnvironment after,
      Set<String> keys,
      ConfigurableListableBeanFactory beans,
      Predicate<Object> isLive) {
    this.isLive = isLive;
    this.before = withoutRandom(before);
    this.afterWithoutRandom = withoutRandom(after);
    this.beans = beans;
    this.after = after;
    after.setConversionService(before.getConversionService());
    changed.addAll(keys);
    // Jasypt decrypts a value when it is read. A failure must reject the change.
    for (String key : keys) {
      Sources.of(after).stream()
          .filter(source -> source.containsProperty(key))
          .findFirst()
          .ifPresent(source -> source.getProperty(key));
    }
    after.getPropertySources().forEach(this::addDependentKeys);
  }

  /** A property also changes if its placeholder refers to a changed one. */
  private void addDependentKeys(PropertySource<?> source) {
    if (source instanceof EnumerablePropertySource<?> listed) {
      for (String key : listed.getPropertyNames()) {
        if (valueOf(listed, key) instanceof CharSequence text && changes(text.toString())) {
          changed.add(
              source instanceof SystemEnvironmentPropertySource
                  ? key.toLowerCase(Locale.ROOT).replace('_', '.')
                  : key);
        }
      }
    }
  }

  private static @Nullable Object valueOf(PropertySource<?> source, String key) {
    try {
      return source.getProperty(key);
    } catch (RuntimeException e) {
      return null; // An overridden value can be encrypted with the key of another profile.
    }
  }

  ConfigurableEnvironment environment() {
    return after;
  }

  /** Returns whether the placeholders in a text get other values. */
  boolean changes(String text) {
    if (!text.contains("${")) {
      return false;
    }
    String old = resolve(before, text);
    // A generated value differs each time, which is no change.
    return !old.equals(resolve(afterWithoutRandom, text)) && old.equals(resolve(before, text));
  }

  /** A random part of a value would hide a change of its other parts. */
  private static ConfigurableEnvironment withoutRandom(ConfigurableEnvironment environment) {
    List<PropertySource<?>> sources = Sources.of(environment);
    sources.removeIf(it -> it.getName().equals("random"));
    return Sources.environment(sources);
  }

  private static String resolve(ConfigurableEnvironment environment, String text) {
    try {
      return environment.resolvePlaceholders(text);
    } catch (IllegalArgumentException e) {
      return text; // It is circular, which matters only if a bean uses it.
    }
  }

  /** Returns the names of the properties whose values change. */
  Set<String> keys() {
    return changed;
  }

  /** Returns whether a property at or below this prefix changes. */
  boolean changesBelow(String prefix) {
    ConfigurationPropertyName root = ConfigurationPropertyName.of(prefix);
    return changed.stream()
        .map(key -> ConfigurationPropertyName.adapt(key, '.'))
        .anyMatch(name -> root.equals(name) || root.isAncestorOf(name));
  }

  /**
   * Creates a {@code @ConfigurationProperties} bean again. Spring Boot binds and validates it as it
   * would at the next start.
   *
   * @throws BeansException if the values are invalid
   */
  Object create(String name, Class<?> type) {
    GenericApplicationContext scratch = context.get();
    RootBeanDefinition definition =
        ((RootBeanDefinition) beans.getMergedBeanDefinition(name)).cloneBeanDefinition();
    definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
    if (definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT) {
      definition.setInstanceSupplier(
          () -> ConstructorBound.from(scratch.getBeanFactory(), name, type));
    }
    scratch.registerBeanDefinition(name, definition);
    return scratch.getBean(name);
  }

  /** It has no parent context, because its events must not reach the application. */
  private GenericApplicationContext context() {
    GenericApplicationContext scratch = new GenericApplicationContext();
    scratch.setEnvironment(after);
    scratch.setClassLoader(beans.getBeanClassLoader());
    scratch.getBeanFactory().setParentBeanFactory(beans);
    scratch.getBeanFactory().setConversionService(beans.getConversionService());
    AnnotationConfigUtils.registerAnnotationConfigProcessors(scratch);
    ConfigurationPropertiesBindingPostProcessor.register(scratch);
    scratch.refresh();
    scratch
        .getBeanFactory()
        .addBeanPostProcessor(
            new InstantiationAwareBeanPostProcessor() {
              @Override
              public boolean postProcessAfterInstantiation(Object bean, String name) {
                if (isLive.test(bean)) {
                  throw new IllegalStateException(
                      "The @Bean method %s returns the object that is in use. Let it create a new one."
                          .formatted(name));
                }
                return true;
              }
            });
    return scratch;
  }
}
