package io.quorate.spring.config;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.CommonDataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.Lifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The definition of a bean with {@code @ConfigurationProperties}. We never change such a bean. */
record PropertiesBean(
    ConfigurableListableBeanFactory beans,
    String name,
    Class<?> type,
    ConfigurationProperties annotation) {
  /** A second object of these types could open connections or start threads. */
  private static final List<Class<?>> RESOURCES =
      List.of(AutoCloseable.class, DisposableBean.class, Lifecycle.class, CommonDataSource.class);

  /** Returns null for any other bean. It creates no bean. */
  static @Nullable PropertiesBean of(ConfigurableListableBeanFactory beans, String name) {
    if (!beans.containsBeanDefinition(name)
        || beans.getBeanDefinition(name).isAbstract()
        || beans.isFactoryBean(name)) {
      return null;
    }
    // As in Spring Boot, the annotation of a factory method overrides that of the class.
    ConfigurationProperties annotation = null;
    if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
        && definition.getResolvedFactoryMethod() != null) {
      annotation =
          AnnotatedElementUtils.findMergedAnnotation(
              definition.getResolvedFactoryMethod(), ConfigurationProperties.class);
    }
    if (annotation == null) {
      annotation = beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
    }
    Class<?> type = annotation == null ? null : beans.getType(name, false);
    return annotation == null || type == null
        ? null
        : new PropertiesBean(beans, name, ClassUtils.getUserClass(type), annotation);
  }

  ConfigurationPropertyName prefix() {
    return ConfigurationPropertyName.of(annotation.prefix());
  }

  ScratchBean in(ConfigurableEnvironment environment) {
    return new ScratchBean(beans, environment, name, type);
  }

  boolean isResource() {
    return RESOURCES.stream().anyMatch(resource -> resource.isAssignableFrom(type));
  }

  boolean isValueObject() {
    return ScratchBean.isValueObject(beans.getMergedBeanDefinition(name));
  }

  /** Returns whether a {@code @Bean} method creates it, which can set defaults. */
  boolean hasFactory() {
    return beans.getMergedBeanDefinition(name).getFactoryMethodName() != null;
  }

  /** Returns whether only the object, which a lazy bean lacks so far, would show its properties. */
  boolean hasUnknownClass() {
    return type == Object.class || Modifier.isAbstract(type.getModifiers());
  }

  /** Returns whether a new object can only keep its values to itself. */
  boolean isPlain() {
    BeanDefinition definition = beans.getMergedBeanDefinition(name);
    boolean usesBeans =
        Stream.of(beans.getDependenciesForBean(name))
            .anyMatch(it -> !it.equals(definition.getFactoryBeanName()));
    boolean hasConstructor =
        Stream.of(type.getDeclaredConstructors()).anyMatch(it -> it.getParameterCount() == 0);
    return !isResource()
        && !hasUnknownClass()
        && !hasStaticVariable()
        && (isValueObject() || (hasConstructor && !usesBeans));
  }

  private boolean hasStaticVariable() {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .flatMap(it -> Stream.of(it.getDeclaredFields()))
        .filter(field -> Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
        .anyMatch(PropertiesBean::isVariable);
  }

  /** Spring Boot adds to the collection that a property has, which all objects can share. */
  private static boolean isVariable(Field field) {
    if (!Modifier.isFinal(field.getModifiers())) {
      return !field.getType().getSimpleName().equals("Logger");
    }
    Object value = field.trySetAccessible() ? ReflectionUtils.getField(field, null) : null;
    // The mutable collections of the JDK are cloneable, and its immutable ones are not.
    return value instanceof Cloneable && (value instanceof Map || value instanceof Collection);
  }
}
