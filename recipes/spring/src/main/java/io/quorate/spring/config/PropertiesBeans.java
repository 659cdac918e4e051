package io.quorate.spring.config;

import io.quorate.spring.QuorateProperties;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.CommonDataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.Lifecycle;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * The current object of each {@code @ConfigurationProperties} bean.
 *
 * <p>A change never modifies such an object. It replaces all affected ones in one step. A class
 * with setters gets a proxy that calls the current object. A record cannot have a proxy, so only
 * {@link Live} shows its changes.
 */
final class PropertiesBeans implements BeanPostProcessor, Ordered {
  /** A second object of these types could open connections or start threads. */
  private static final List<Class<?>> RESOURCES =
      List.of(AutoCloseable.class, DisposableBean.class, Lifecycle.class, CommonDataSource.class);

  private final ConfigurableListableBeanFactory beans;
  private final ConfigurableEnvironment environment;
  private final Set<String> proxied = ConcurrentHashMap.newKeySet();
  private final Set<String> followed = ConcurrentHashMap.newKeySet();

  /** By bean name. Writers hold the lock of this object. */
  private volatile Map<String, Object> current = Map.of();

  PropertiesBeans(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
    this.beans = beans;
    this.environment = environment;
  }

  /** Comes first, so that other proxies are around ours. */
  @Override
  public int getOrder() {
    return Ordered.HIGHEST_PRECEDENCE;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (CentralProperties.of(environment) == null || prefix(name) == null) {
      return bean;
    }
    Class<?> type = ClassUtils.getUserClass(bean);
    if (!beans.isSingleton(name) || !isReplaceable(name, type)) {
      return bean;
    }
    add(name, bean);
    if (isFramework(type) || !canHaveProxy(type)) {
      return bean;
    }
    ProxyFactory factory = new ProxyFactory();
    factory.setTargetSource(
        new TargetSource() {
          @Override
          public Class<?> getTargetClass() {
            return type;
          }

          @Override
          public Object getTarget() {
            return current(name);
          }
        });
    factory.setProxyTargetClass(true);
    // Otherwise the proxy has getters of its own, which would appear in JSON.
    factory.setOpaque(true);
    proxied.add(name);
    return factory.getProxy(type.getClassLoader());
  }

  /** Returns null unless the bean has {@code @ConfigurationProperties}. */
  private @Nullable String prefix(String name) {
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
    return annotation == null ? null : annotation.prefix();
  }

  static boolean isFramework(Class<?> type) {
    return type.getName().startsWith("org.springframework.") || type == QuorateProperties.class;
  }

  private boolean isReplaceable(String name, Class<?> type) {
    boolean hasFactory = beans.getMergedBeanDefinition(name).getFactoryMethodName() != null;
    return RESOURCES.stream().noneMatch(resource -> resource.isAssignableFrom(type))
        && !(hasFactory && isFramework(type));
  }

  /** A proxy has no values in its own fields, so every access must go through an open method. */
  private static boolean canHaveProxy(Class<?> type) {
    int hidden = Modifier.PRIVATE | Modifier.STATIC;
    for (Class<?> each = type; each != Object.class; each = each.getSuperclass()) {
      if (Stream.of(each.getDeclaredFields()).anyMatch(it -> (it.getModifiers() & hidden) == 0)
          || Stream.of(each.getDeclaredMethods())
              .anyMatch(it -> (it.getModifiers() & (hidden | Modifier.FINAL)) == Modifier.FINAL)) {
        return false;
      }
    }
    // Code in the same file can read private fields, but we cannot detect that.
    return !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
  }

  private synchronized void add(String name, Object bean) {
    if (!current.containsKey(name)) {
      replace(Map.of(name, bean));
    }
  }

  private Object current(String name) {
    return Objects.requireNonNull(current.get(name));
  }

  /** Returns a view of the one bean of this type. */
  <T> Live<T> live(Class<T> type) {
    String[] names = beans.getBeanNamesForType(type);
    if (names.length != 1 || prefix(names[0]) == null || !isReplaceable(names[0], type)) {
      throw new IllegalStateException(
          ("Live<%s> needs one @ConfigurationProperties bean of this type that holds only values,"
                  + " found %s. Add @ConfigurationPropertiesScan to the application.")
              .formatted(type.getSimpleName(), List.of(names)));
    }
    String name = names[0];
    add(name, beans.getBean(name));
    followed.add(name);
    return () -> type.cast(current(name));
  }

  /**
   * Creates the beans that a change affects, by name.
   *
   * @param stale gets a description of each bean that keeps its old values
   */
  Map<String, Object> createAffected(Trial trial, List<String> stale) {
    Map<String, Object> created = new HashMap<>();
    for (String name : beans.getBeanDefinitionNames()) {
      String prefix = prefix(name);
      Class<?> found = prefix == null ? null : beans.getType(name, false);
      if (prefix == null || found == null || !trial.changesBelow(prefix)) {
        continue;
      }
      Class<?> type = ClassUtils.getUserClass(found);
      if (isReplaceable(name, type)) {
        created.put(name, trial.create(name, type));
      }
      List<String> holders = List.of(beans.getDependentBeans(name));
      boolean live = proxied.contains(name) || (followed.contains(name) && holders.isEmpty());
      if (beans.containsSingleton(name) && !live) {
        stale.add(
            isFramework(type) || !isReplaceable(name, type)
                ? type.getSimpleName()
                : "%1$s in the beans %2$s (inject Live<%1$s> instead)"
                    .formatted(type.getSimpleName(), holders));
      }
    }
    return created;
  }

  synchronized void replace(Map<String, Object> created) {
    Map<String, Object> next = new HashMap<>(current);
    next.putAll(created);
    current = next;
  }
}
