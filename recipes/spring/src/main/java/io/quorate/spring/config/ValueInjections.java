package io.quorate.spring.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Tests a change against the fields and parameters with {@code @Value}. */
final class ValueInjections {
  private final ConfigurableListableBeanFactory beans;
  private final Trial trial;
  private final List<String> stale;

  private ValueInjections(ConfigurableListableBeanFactory beans, Trial trial, List<String> stale) {
    this.beans = beans;
    this.trial = trial;
    this.stale = stale;
  }

  /**
   * @param stale gets a description of each place that keeps its old value
   * @throws IllegalArgumentException if Spring could not inject a new value
   */
  static void check(ConfigurableListableBeanFactory beans, Trial trial, List<String> stale) {
    ValueInjections injections = new ValueInjections(beans, trial, stale);
    for (String name : beans.getBeanDefinitionNames()) {
      if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
          && !definition.isAbstract()
          && !beans.isFactoryBean(name)) {
        injections.check(name, definition);
      }
    }
  }

  private void check(String bean, RootBeanDefinition definition) {
    Method factory = definition.getResolvedFactoryMethod();
    if (factory != null) {
      checkParameters(bean, factory);
    }
    Class<?> found = beans.getType(bean, false);
    if (found == null || PropertiesBeans.isFramework(found)) {
      return;
    }
    Class<?> type = ClassUtils.getUserClass(found);
    ReflectionUtils.doWithFields(
        type, field -> check(bean, field.getAnnotation(Value.class), new TypeDescriptor(field)));
    if (factory == null) {
      Stream.of(type.getDeclaredConstructors()).forEach(each -> checkParameters(bean, each));
    }
    ReflectionUtils.doWithMethods(
        type,
        method -> checkParameters(bean, method),
        method ->
            method.isAnnotationPresent(Value.class) || method.isAnnotationPresent(Autowired.class));
  }

  private void checkParameters(String bean, Executable owner) {
    for (int i = 0; i < owner.getParameterCount(); i++) {
      MethodParameter parameter = MethodParameter.forExecutable(owner, i);
      Value own = parameter.getParameterAnnotation(Value.class);
      Value value = own != null ? own : owner.getAnnotation(Value.class);
      if (value != null) {
        check(bean, value, new TypeDescriptor(parameter));
      }
    }
  }

  private void check(String bean, @Nullable Value value, TypeDescriptor type) {
    if (value == null || !trial.changes(value.value())) {
      return;
    }
    String place = "@Value(\"%s\") in the bean %s".formatted(value.value(), bean);
    try {
      String text = trial.environment().resolveRequiredPlaceholders(value.value());
      if (!text.contains("#{")) {
        beans.getTypeConverter().convertIfNecessary(text, type.getType(), type);
      }
    } catch (IllegalArgumentException | TypeMismatchException e) {
      throw new IllegalArgumentException("%s would fail: %s".formatted(place, e.getMessage()));
    }
    if (beans.containsSingleton(bean)) {
      stale.add(place);
    }
  }
}
