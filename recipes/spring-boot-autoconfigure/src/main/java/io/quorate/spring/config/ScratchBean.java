package io.quorate.spring.config;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Bindable.BindRestriction;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.context.annotation.AnnotationConfigUtils;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Lets Spring Boot bind and validate one new {@code @ConfigurationProperties} object, with the
 * converters of the application. It records the properties of the object.
 */
final class ScratchBean {

  /** The properties for which Spring Boot has looked. */
  final Set<ConfigurationPropertyName> asked = new HashSet<>();

  /** Those of them that it has bound. */
  final Set<ConfigurationPropertyName> bound = new HashSet<>();

  /** Those of them that are maps, collections or arrays. */
  final Set<ConfigurationPropertyName> aggregates = new HashSet<>();

  /** Those of them that a check has left out. */
  final Set<ConfigurationPropertyName> skipped = new HashSet<>();

  /** It has no parent context, because its events must not reach the application. */
  private final GenericApplicationContext scratch = new GenericApplicationContext();

  private final String name;
  private final Class<?> type;
  private final boolean isValueObject;
  private boolean isCheck;

  ScratchBean(
      ConfigurableListableBeanFactory beans,
      ConfigurableEnvironment environment,
      String name,
      Class<?> type) {
    this.name = name;
    this.type = type;
    scratch.setEnvironment(environment);
    scratch.setClassLoader(beans.getBeanClassLoader());
    scratch.getBeanFactory().setParentBeanFactory(beans);
    scratch.getBeanFactory().setConversionService(beans.getConversionService());
    AnnotationConfigUtils.registerAnnotationConfigProcessors(scratch);
    ConfigurationPropertiesBindingPostProcessor.register(scratch);
    ConfigurationPropertiesBindHandlerAdvisor recorder = Recorder::new;
    scratch.getBeanFactory().registerSingleton("quorateBoundKeys", recorder);
    scratch.refresh();

    RootBeanDefinition definition =
        ((RootBeanDefinition) beans.getMergedBeanDefinition(name)).cloneBeanDefinition();
    definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
    isValueObject = isValueObject(definition);
    if (isValueObject) {
      definition.setInstanceSupplier(this::construct);
    }
    scratch.registerBeanDefinition(name, definition);
  }

  /** Returns whether Spring Boot binds a bean through its constructor. */
  static boolean isValueObject(BeanDefinition definition) {
    return definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
  }

  /**
   * Returns whether a check may bind a property. Spring Boot ignores a text at the prefix of a
   * {@code @ConfigurationProperties} class, unless that class is a map or a collection.
   */
  private boolean isHarmless(
      ConfigurationPropertyName key, Bindable<?> target, BindContext binding) {
    ResolvableType type = target.getType();
    boolean convertsText =
        aggregates.contains(key) || !target.hasBindRestriction(BindRestriction.NO_DIRECT_PROPERTY);
    for (ConfigurationPropertySource source : binding.getSources()) {
      ConfigurationProperty found = source.getConfigurationProperty(key);
      if (found != null && convertsText) {
        return Conversions.isHarmless(found.getValue().toString(), type);
      }
    }
    // It converts the keys of a map without asking us.
    return Conversions.isPlain(type.asMap().getGeneric(0));
  }

  private Object construct() {
    return ConstructorBound.from(scratch.getBeanFactory(), name, type);
  }

  /**
   * Creates the object as the next start would, with its factory method and its init methods.
   *
   * @throws RuntimeException if the values are invalid
   */
  Object create() {
    return scratch.getBean(name);
  }

  /**
   * Binds and validates an object. It runs only the constructor, the setters and the validators,
   * and the harmless {@link Conversions}.
   *
   * @throws RuntimeException if the values are invalid
   */
  Object check() {
    isCheck = true;
    return isValueObject
        ? construct()
        : Objects.requireNonNull(
            scratch
                .getBean(ConfigurationPropertiesBindingPostProcessor.class)
                .postProcessBeforeInitialization(BeanUtils.instantiateClass(type), name));
  }

  private final class Recorder extends AbstractBindHandler {
    Recorder(BindHandler parent) {
      super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(
        ConfigurationPropertyName key, Bindable<T> target, BindContext binding) {
      asked.add(key);
      Class<?> raw = target.getType().toClass();
      if (raw.isArray()
          || Map.class.isAssignableFrom(raw)
          || Collection.class.isAssignableFrom(raw)) {
        aggregates.add(key);
      }
      Bindable<T> restricted = super.onStart(key, target, binding);
      if (isCheck && restricted != null && !isHarmless(key, restricted, binding)) {
        skipped.add(key);
        return null;
      }
      return restricted;
    }

    @Override
    public Object onSuccess(
        ConfigurationPropertyName key, Bindable<?> target, BindContext binding, Object result) {
      bound.add(key);
      return super.onSuccess(key, target, binding, result);
    }
  }
}
