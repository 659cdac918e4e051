package io.quorate.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The objects that {@link Live} returns. A change never modifies one. It replaces all affected ones
 * in one step. Thread-safe.
 */
final class LiveObjects {
  private final ConfigurableListableBeanFactory beans;
  private final ConfigurableEnvironment environment;
  private final Map<String, PropertiesBean> followed = new ConcurrentHashMap<>();

  /** By bean name. Writers hold the lock of this object. */
  private volatile Map<String, Object> current = Map.of();

  private volatile boolean hasChanged;

  LiveObjects(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
    this.beans = beans;
    this.environment = environment;
  }

  /** Returns a view of the values of the one bean of this type. */
  <T> Live<T> live(Class<T> type) {
    String[] names =
        Stream.of(beans.getBeanNamesForType(type))
            .filter(it -> !ScopedProxyUtils.isScopedTarget(it))
            .toArray(String[]::new);
    if (names.length == 1 && !ConfigImport.isUsed(environment)) {
      T constant = beans.getBean(names[0], type);
      return () -> constant;
    }
    PropertiesBean bean = names.length == 1 ? definitionOf(names[0]) : null;
    if (bean == null) {
      throw new IllegalStateException(
          "Live<%s> needs one @ConfigurationProperties bean of this type, found %s. Add @ConfigurationPropertiesScan to the application."
              .formatted(type.getSimpleName(), List.of(names)));
    }
    // A change that misses this entry has already reached the environment.
    followed.put(bean.name(), bean);
    if (!current.containsKey(bean.name())) {
      addIfAbsent(bean.name(), first(bean));
    }
    return () -> type.cast(Objects.requireNonNull(current.get(bean.name())));
  }

  /** A bean with {@code @RefreshScope} is only a proxy for another one. */
  private @Nullable PropertiesBean definitionOf(String name) {
    String target = ScopedProxyUtils.getTargetBeanName(name);
    return PropertiesBean.of(beans, beans.containsBeanDefinition(target) ? target : name);
  }

  private Object first(PropertiesBean bean) {
    Object injected = beans.getBean(bean.name());
    if (bean.isValueObject() && !hasChanged) {
      return injected;
    }
    // The refresh of Spring Cloud modifies the bean itself.
    Object own = bean.isResource() ? injected : bean.in(environment).create();
    if (own == injected) {
      throw new IllegalStateException(
          "Live<%s> needs a new object for each change, but this bean has resources or exists only once. Move its values to a record."
              .formatted(bean.type().getSimpleName()));
    }
    return own;
  }

  private synchronized void addIfAbsent(String name, Object first) {
    Map<String, Object> next = new HashMap<>(current);
    next.putIfAbsent(name, first);
    current = next;
  }

  boolean follows(PropertiesBean bean) {
    return followed.containsKey(bean.name());
  }

  /** Returns the present objects by bean name. */
  Map<String, Object> current() {
    return current;
  }

  /**
   * Replaces the objects that a change affects. The environment must have the change already.
   *
   * @param prepared the new objects by bean name. It lacks those that were first injected meanwhile
   */
  void replace(TrialEnvironment change, Map<String, Object> prepared) {
    hasChanged = true;
    Map<String, Object> created = new HashMap<>(prepared);
    for (PropertiesBean bean : followed.values()) {
      if (!change.keysBelow(bean.prefix()).isEmpty()) {
        created.computeIfAbsent(bean.name(), name -> bean.in(change.after).create());
      }
    }
    synchronized (this) {
      current.forEach(created::putIfAbsent);
      current = created;
    }
  }
}
