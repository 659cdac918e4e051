package io.quorate.spring.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.annotation.AnnotationConfigUtils;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** An environment with a change that is not in effect yet. It binds new objects to test it. */
final class TrialEnvironment {
  private final ConfigurableEnvironment before;
  private final ConfigurableEnvironment after;
  private final ConfigurableEnvironment afterWithoutRandom;
  private final ConfigurableListableBeanFactory beans;
  private final Predicate<Object> isLive;
  private final Set<String> changed = new HashSet<>();
  private final Supplier<GenericApplicationContext> context = SingletonSupplier.of(this::context);

  /** The properties that Spring Boot has bound for the last bean. */
  private final Set<ConfigurationPropertyName> bound = new HashSet<>();

  /** The places that use changed keys, as far as the tests have found them. */
  final List<Use> uses = new ArrayList<>();

  /** The properties that the tests have seen the application ask for. */
  final KnownKeys known = new KnownKeys();

  /** The texts whose placeholders name known keys. {@link #changes} adds each text that it sees. */
  final Set<String> templates = new HashSet<>();

  /**
   * @param stale describes the place if it keeps its old values until a restart; otherwise empty
   */
  record Use(Set<String> keys, boolean validates, String stale) {}

  TrialEnvironment(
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
    templates.add(text);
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

  /** Returns those of the keys that are new, and for which the tests have found no use. */
  Set<String> unknownAmong(Set<String> keys) {
    Set<String> unknown = new HashSet<>(keys);
    unknown.removeIf(key -> !oldValue(key).isEmpty() || known.contains(key));
    // The further sources cost more time.
    if (!unknown.isEmpty()) {
      Set<String> placeholders = placeholdersIn(templates);
      unknown.removeAll(placeholders);
      // Only a placeholder in the canonical form also finds other spellings of its key.
      placeholders.stream()
          .filter(ConfigurationPropertyName::isValid)
          .forEach(it -> known.add(nameOf(it)));
      unknown.removeIf(known::contains);
    }
    if (!unknown.isEmpty()) {
      known.addLibraries(beans.getBeanClassLoader());
      unknown.removeIf(known::contains);
    }
    return unknown;
  }

  /** Returns the changed keys at or below a prefix. */
  Set<String> keysBelow(String prefix) {
    ConfigurationPropertyName root = ConfigurationPropertyName.of(prefix);
    return changed.stream()
        .filter(key -> root.equals(nameOf(key)) || root.isAncestorOf(nameOf(key)))
        .collect(Collectors.toSet());
  }

  /** Returns the changed keys to which the placeholders of a text refer, directly or not. */
  Set<String> keysIn(String text) {
    Set<ConfigurationPropertyName> read =
        placeholdersIn(Set.of(text)).stream()
            .map(TrialEnvironment::nameOf)
            .collect(Collectors.toSet());
    return changed.stream().filter(key -> read.contains(nameOf(key))).collect(Collectors.toSet());
  }

  private Set<String> placeholdersIn(Set<String> texts) {
    Set<String> read = new HashSet<>();
    ConfigurableEnvironment recording = withoutRandom(after);
    recording
        .getPropertySources()
        .addFirst(
            new PropertySource<Object>("recorder") {
              @Override
              public @Nullable Object getProperty(String key) {
                read.add(key);
                return null;
              }
            });
    for (String text : texts) {
      var unused = resolve(recording, text);
    }
    return read;
  }

  /** Adds the changed keys from which these keys get their values. */
  Set<String> withSources(Set<String> keys) {
    Set<String> all = new HashSet<>(keys);
    all.addAll(keysIn(keys.stream().map(key -> "${" + key + "}").collect(Collectors.joining())));
    return all;
  }

  List<String> oldValue(String key) {
    return effectiveValue(before, key);
  }

  List<String> newValue(String key) {
    return effectiveValue(afterWithoutRandom, key);
  }

  /** Returns the texts that a placeholder and a binding get. It is empty if the key is not set. */
  private static List<String> effectiveValue(ConfigurableEnvironment environment, String key) {
    List<String> texts = new ArrayList<>();
    environment.getPropertySources().stream()
        .flatMap(source -> Stream.ofNullable(valueOf(source, key)))
        .findFirst()
        .ifPresent(value -> texts.add(resolve(environment, value.toString())));
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      ConfigurationProperty property = source.getConfigurationProperty(nameOf(key));
      if (property != null) {
        texts.add(resolve(environment, property.getValue().toString()));
        // A list comes from only one source, so it matters which source has an element.
        if (key.contains("[") && source.getUnderlyingSource() instanceof PropertySource<?> owner) {
          texts.add(owner.getName());
        }
        break;
      }
    }
    return texts;
  }

  static ConfigurationPropertyName nameOf(String key) {
    return ConfigurationPropertyName.adapt(key, '.');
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
    bound.clear();
    scratch.registerBeanDefinition(name, definition);
    return scratch.getBean(name);
  }

  /** Returns those of the keys that the last created bean has bound, or that no longer exist. */
  Set<String> boundAmong(Set<String> keys) {
    return keys.stream()
        .filter(key -> bound.contains(nameOf(key)) || newValue(key).isEmpty())
        .collect(Collectors.toSet());
  }

  private final class Recorder extends AbstractBindHandler {
    Recorder(BindHandler parent) {
      super(parent);
    }

    @Override
    public <T> Bindable<T> onStart(
        ConfigurationPropertyName name, Bindable<T> target, BindContext binding) {
      known.add(name);
      return super.onStart(name, target, binding);
    }

    @Override
    public Object onSuccess(
        ConfigurationPropertyName name, Bindable<?> target, BindContext binding, Object result) {
      bound.add(name);
      return super.onSuccess(name, target, binding, result);
    }
  }

  /**
   * Converts the numbers and booleans of a bean, without creating it or calling a setter.
   *
   * @return the names of its properties; empty if Spring Boot cannot list them without an object
   */
  Set<ConfigurationPropertyName> checkTypes(String prefix, Class<?> type) {
    Set<ConfigurationPropertyName> properties = new HashSet<>();
    BindHandler withoutObjects =
        new BindHandler() {
          @Override
          public <T> @Nullable Bindable<T> onStart(
              ConfigurationPropertyName name, Bindable<T> target, BindContext binding) {
            if (binding.getDepth() > 0) {
              properties.add(name);
            }
            // The application can have converters for the other types.
            boolean isPlain = ClassUtils.isPrimitiveOrWrapper(target.getType().toClass());
            return isPlain || binding.getDepth() == 0
                ? Bindable.<T>of(target.getType())
                    .withAnnotations(target.getAnnotations())
                    .withBindMethod(BindMethod.JAVA_BEAN)
                : null;
          }

          @Override
          public @Nullable Object onSuccess(
              ConfigurationPropertyName name,
              Bindable<?> target,
              BindContext binding,
              Object result) {
            return null;
          }
        };
    Binder.get(after).bind(prefix, Bindable.of(type), withoutObjects);
    return properties;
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
    ConfigurationPropertiesBindHandlerAdvisor recorder = Recorder::new;
    scratch.getBeanFactory().registerSingleton("quorateBoundKeys", recorder);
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
