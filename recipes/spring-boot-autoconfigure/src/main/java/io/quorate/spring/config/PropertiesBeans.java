package io.quorate.spring.config;

import io.quorate.spring.QuorateProperties;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.CommonDataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.annotation.Validated;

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
  private final Map<String, Object> proxies = new ConcurrentHashMap<>();
  private final Set<String> followed = ConcurrentHashMap.newKeySet();

  /** The classes whose setters get the values of a candidate. */
  private final Set<Class<?>> testedTypes = ConcurrentHashMap.newKeySet();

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
    if (!ConfigImport.isUsed(environment) || annotation(name) == null) {
      return bean;
    }
    Class<?> type = ClassUtils.getUserClass(bean);
    if (isTestable(name, type)) {
      testedTypes.add(type);
    }
    if (!beans.isSingleton(name) || !isReplaceable(name, type)) {
      return bean;
    }
    add(name, bean);
    if (hasRoutes(type)) {
      // It gets the fields of each new object. The gateway reads them after a refresh.
      proxies.put(name, bean);
    }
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
    Object proxy = factory.getProxy(type.getClassLoader());
    proxies.put(name, proxy);
    copyFields(current(name), proxy);
    if (AnnotatedElementUtils.hasAnnotation(type, Validated.class)) {
      hideFromSpringCloud(name);
    }
    return proxy;
  }

  /** Serves code that reads a field directly, such as a final method or an enclosing class. */
  private static void copyFields(Object bean, Object proxy) {
    ReflectionUtils.doWithFields(
        ClassUtils.getUserClass(bean),
        field -> field.set(proxy, field.get(bean)),
        field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
  }

  /** Spring Cloud's refresh would detach our proxy from the proxy that validates method calls. */
  private synchronized void hideFromSpringCloud(String name) {
    if (beans.containsBean("configurationPropertiesRebinder")) {
      String key = "spring.cloud.refresh.never-refreshable";
      String names =
          environment.getProperty(key, "com.zaxxer.hikari.HikariDataSource") + "," + name;
      environment
          .getPropertySources()
          .addFirst(new MapPropertySource("beans that Quorate refreshes", Map.of(key, names)));
    }
  }

  /** Returns null unless the bean has {@code @ConfigurationProperties}. */
  private @Nullable ConfigurationProperties annotation(String name) {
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
    return annotation;
  }

  private static boolean hasRoutes(Class<?> type) {
    return isFramework(type)
        && Set.of("GatewayProperties", "GatewayMvcProperties").contains(type.getSimpleName());
  }

  static boolean isFramework(Class<?> type) {
    return type.getName().startsWith("org.springframework.") || type == QuorateProperties.class;
  }

  /** Returns whether the bean holds only values, so that a new object can take its place. */
  private boolean isReplaceable(String name, Class<?> type) {
    BeanDefinition definition = beans.getMergedBeanDefinition(name);
    Set<String> used = new HashSet<>(List.of(beans.getDependenciesForBean(name)));
    used.remove(definition.getFactoryBeanName());
    used.removeAll(List.of(Objects.requireNonNullElse(definition.getDependsOn(), new String[0])));
    boolean bound = definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    boolean wired =
        Aware.class.isAssignableFrom(type)
            || hasMemberWith(
                type,
                Autowired.class.getName(),
                Bean.class.getName(),
                "jakarta.annotation.Resource",
                "jakarta.inject.Inject")
            || !(bound || used.isEmpty());
    return isTestable(name, type) && !wired;
  }

  private static boolean hasMemberWith(Class<?> type, String... annotations) {
    return members(type)
        .anyMatch(
            member -> Stream.of(annotations).anyMatch(MergedAnnotations.from(member)::isPresent));
  }

  private static Stream<AccessibleObject> members(Class<?> type) {
    return Stream.<Class<?>>iterate(
            type, each -> each != null && each != Object.class, Class::getSuperclass)
        .flatMap(
            each ->
                Stream.concat(
                    Stream.of(each.getDeclaredFields()), Stream.of(each.getDeclaredMethods())));
  }

  /** Returns whether a second object does no harm. */
  private boolean isTestable(String name, Class<?> type) {
    boolean hasFactory = beans.getMergedBeanDefinition(name).getFactoryMethodName() != null;
    return RESOURCES.stream().noneMatch(resource -> resource.isAssignableFrom(type))
        && !hasMemberWith(type, "jakarta.annotation.PreDestroy")
        && !(hasFactory && isFramework(type) && !hasRoutes(type));
  }

  /** Spring cannot call a private listener or scheduled method on a proxy. */
  private static boolean canHaveProxy(Class<?> type) {
    return !Modifier.isFinal(type.getModifiers())
        && !type.isSealed()
        && Stream.of(type.getDeclaredConstructors())
            .anyMatch(it -> !Modifier.isPrivate(it.getModifiers()))
        && members(type)
            .filter(it -> it instanceof Method method && Modifier.isPrivate(method.getModifiers()))
            .flatMap(it -> Stream.of(it.getAnnotations()))
            .noneMatch(it -> isFramework(it.annotationType()));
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
    if (names.length != 1 || annotation(names[0]) == null) {
      throw new IllegalStateException(
          "Live<%s> needs one @ConfigurationProperties bean of this type, found %s. Add @ConfigurationPropertiesScan to the application."
              .formatted(type.getSimpleName(), List.of(names)));
    }
    String name = names[0];
    // Spring knows the dependencies of a bean only after it has created it.
    Object bean = beans.getBean(name);
    if (!isReplaceable(name, type)) {
      throw new IllegalStateException(
          "Live<%s> would never change, because this bean has resources or uses other beans. Move its values to a record."
              .formatted(type.getSimpleName()));
    }
    add(name, bean);
    followed.add(name);
    return () -> type.cast(current(name));
  }

  /**
   * Creates the beans that a change affects, by name.
   *
   * @param isQuestion whether the application must not notice it
   */
  Map<String, Object> createAffected(TrialEnvironment trial, boolean isQuestion) {
    Map<String, Object> created = new HashMap<>();
    for (String name : beans.getBeanDefinitionNames()) {
      ConfigurationProperties annotation = annotation(name);
      Class<?> found = annotation == null ? null : beans.getType(name, false);
      Set<String> keys = annotation == null ? Set.of() : trial.keysBelow(annotation.prefix());
      if (annotation == null || found == null || keys.isEmpty()) {
        continue;
      }
      Class<?> type = ClassUtils.getUserClass(found);
      boolean isTested = isTestable(name, type) && (!isQuestion || isIsolated(name, type));
      if (isTested) {
        Object bean = trial.create(name, type);
        keys = trial.boundAmong(keys);
        if (isReplaceable(name, type)) {
          created.put(name, bean);
        }
      } else {
        Set<ConfigurationPropertyName> properties =
            annotation.ignoreInvalidFields()
                ? Set.of()
                : trial.checkTypes(annotation.prefix(), type);
        (properties.isEmpty() ? Set.of(TrialEnvironment.nameOf(annotation.prefix())) : properties)
            .forEach(trial.known::addSubtree);
      }
      keys = trial.withSources(keys);
      trial.uses.add(new TrialEnvironment.Use(keys, isTested, staleness(name, type)));
      if (followed.contains(name) || (isTestable(name, type) && !isIsolated(name, type))) {
        trial.uses.add(new TrialEnvironment.Use(keys, false, ""));
      }
    }
    return created;
  }

  /** Describes a bean that keeps its old values. Returns an empty text for other beans. */
  private String staleness(String name, Class<?> type) {
    List<String> holders = List.of(beans.getDependentBeans(name));
    boolean live = proxies.containsKey(name) || (followed.contains(name) && holders.isEmpty());
    if (live || !beans.containsSingleton(name)) {
      return "";
    }
    return isFramework(type) || !isReplaceable(name, type)
        ? type.getSimpleName()
        : "%1$s in the beans %2$s (inject Live<%1$s> instead)"
            .formatted(type.getSimpleName(), holders);
  }

  /** Returns false if a new object is likely to pass its values to static fields or other beans. */
  private boolean isIsolated(String name, Class<?> type) {
    boolean onlyValidates =
        AnnotatedElementUtils.hasAnnotation(type, Validated.class)
            && !InitializingBean.class.isAssignableFrom(type)
            && !hasMemberWith(type, "jakarta.annotation.PostConstruct")
            && beans.getMergedBeanDefinition(name).getInitMethodName() == null;
    return isFramework(type)
        || (staticFields(type).isEmpty() && (isReplaceable(name, type) || onlyValidates));
  }

  private static List<Field> staticFields(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    ReflectionUtils.doWithFields(
        type,
        fields::add,
        field ->
            Modifier.isStatic(field.getModifiers())
                && !Modifier.isFinal(field.getModifiers())
                && !field.isSynthetic()
                && !field.getType().getSimpleName().equals("Logger")
                && field.trySetAccessible());
    return fields;
  }

  /** Returns an action that brings back the present objects and their static fields. */
  Runnable checkpoint() {
    Map<String, Object> saved = current;
    Map<Field, @Nullable Object> statics = new HashMap<>();
    for (Class<?> type : testedTypes) {
      staticFields(type)
          .forEach(field -> statics.put(field, ReflectionUtils.getField(field, null)));
    }
    return () -> {
      Map<String, Object> replaced = new HashMap<>(saved);
      replaced.values().removeIf(this::isCurrent);
      replace(replaced);
      statics.forEach((field, value) -> ReflectionUtils.setField(field, null, value));
    };
  }

  synchronized void replace(Map<String, Object> created) {
    Map<String, Object> next = new HashMap<>(current);
    next.putAll(created);
    current = next;
    created.forEach(
        (name, bean) ->
            Optional.ofNullable(proxies.get(name)).ifPresent(proxy -> copyFields(bean, proxy)));
  }

  boolean isCurrent(Object bean) {
    return current.values().stream().anyMatch(each -> each == bean);
  }
}
