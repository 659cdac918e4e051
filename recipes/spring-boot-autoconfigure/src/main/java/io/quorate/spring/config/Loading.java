package io.quorate.spring.config;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.ReflectionUtils;

/**
 * Repeats Spring Boot's loading on a scratch environment: all files, imports and {@code
 * EnvironmentPostProcessor}s. Logging stays untouched.
 */
final class Loading {
  private final ApplicationEnvironmentPreparedEvent start;

  /** The sources that exist before the loading, such as the arguments. */
  private final List<PropertySource<?>> given;

  private final String[] activeProfiles;
  private final String[] defaultProfiles;

  /**
   * The outcome of one run.
   *
   * @param added the sources that the run has added to the given ones
   * @param systemProperties that the run has changed, and that are not in effect; null for a
   *     removal
   */
  record Result(
      Lookup lookup,
      ConfigurableEnvironment environment,
      List<PropertySource<?>> added,
      Map<String, @Nullable Object> systemProperties,
      @Nullable RuntimeException failure) {
    /** Returns the part of the snapshot that the run has asked for. */
    Snapshot used() {
      return lookup.snapshot.within(lookup.asked);
    }

    /** Returns the names of the properties that differ in any source. */
    Set<String> difference(Result other) {
      Map<String, List<String>> ours = values();
      Map<String, List<String>> theirs = other.values();
      Set<String> keys = new TreeSet<>(ours.keySet());
      keys.addAll(theirs.keySet());
      keys.removeIf(key -> Objects.equals(ours.get(key), theirs.get(key)));
      keys.addAll(reordered(other));
      return Collections.unmodifiableSet(keys);
    }

    /** Returns the names of the properties that have moved within a document. */
    Set<String> reordered(Result other) {
      Set<String> keys = new TreeSet<>();
      for (PropertySource<?> source : added) {
        int index = other.added.indexOf(source);
        if (index >= 0 && ZnodeResource.isCentral(source)) {
          keys.addAll(reordered(keysOf(source), keysOf(other.added.get(index))));
        }
      }
      return keys;
    }

    /** A bound map has the order of its document. */
    private static List<String> reordered(List<String> now, List<String> before) {
      List<String> ours = now.stream().filter(Set.copyOf(before)::contains).toList();
      List<String> theirs = before.stream().filter(Set.copyOf(now)::contains).toList();
      return IntStream.range(0, ours.size())
          .filter(i -> !ours.get(i).equals(theirs.get(i)))
          .mapToObj(ours::get)
          .toList();
    }

    private Map<String, List<String>> values() {
      Map<String, List<String>> values = new HashMap<>();
      for (PropertySource<?> source : added) {
        for (String key : keysOf(source)) {
          // A list comes from only one source, so it matters which source has an element.
          String owner = key.contains("[") ? source.getName() : "";
          values.computeIfAbsent(key, it -> new ArrayList<>()).add(owner + source.getProperty(key));
        }
      }
      return values;
    }
  }

  Loading(ApplicationEnvironmentPreparedEvent start) {
    this.start = start;
    ConfigurableEnvironment environment = start.getEnvironment();
    given = Sources.of(environment).stream().<PropertySource<?>>map(Loading::copy).toList();
    activeProfiles = environment.getActiveProfiles();
    defaultProfiles = environment.getDefaultProfiles();
  }

  static List<String> keysOf(PropertySource<?> source) {
    return source instanceof EnumerablePropertySource<?> listed
        ? List.of(listed.getPropertyNames())
        : List.of();
  }

  /** Post-processors often write into the default properties. */
  private static PropertySource<?> copy(PropertySource<?> source) {
    return source instanceof MapPropertySource map && source.getName().equals("defaultProperties")
        ? new MapPropertySource(map.getName(), new LinkedHashMap<>(map.getSource()))
        : source;
  }

  Result run(Lookup lookup) {
    ConfigurableEnvironment scratch =
        Sources.environment(given.stream().<PropertySource<?>>map(Loading::copy).toList());
    scratch.getPropertySources().replace(Lookup.NAME, Lookup.source(binder -> lookup));
    scratch.setActiveProfiles(activeProfiles);
    scratch.setDefaultProfiles(defaultProfiles);
    scratch.setConversionService(start.getEnvironment().getConversionService());
    Map<String, Object> system = new HashMap<>(scratch.getSystemProperties());
    RuntimeException failure = null;
    try {
      postProcess(scratch);
    } catch (RuntimeException e) {
      failure = e;
    }
    List<PropertySource<?>> added = Sources.of(scratch);
    added.removeAll(given);
    return new Result(
        lookup, scratch, added, restore(scratch.getSystemProperties(), system), failure);
  }

  /** Undoes the changes of the system properties, and returns them. */
  private static Map<String, @Nullable Object> restore(
      Map<String, Object> system, Map<String, Object> before) {
    Map<String, @Nullable Object> changed = new HashMap<>();
    before.keySet().forEach(key -> changed.put(key, null));
    changed.putAll(system);
    changed.entrySet().removeIf(it -> Objects.equals(it.getValue(), before.get(it.getKey())));
    changed.keySet().forEach(key -> system.compute(key, (same, now) -> before.get(key)));
    return changed;
  }

  /** Uses reflection for the classes whose packages differ in Spring Boot 3 and 4. */
  private void postProcess(ConfigurableEnvironment scratch) {
    SpringApplication real = start.getSpringApplication();
    // A post-processor can add listeners to the application that it gets.
    SpringApplication application =
        new SpringApplication(new DefaultResourceLoader(real.getClassLoader()));
    Optional.ofNullable(real.getResourceLoader()).ifPresent(application::setResourceLoader);
    Optional.ofNullable(real.getWebApplicationType()).ifPresent(application::setWebApplicationType);
    application.setMainApplicationClass(real.getMainApplicationClass());
    application.setEnvironmentPrefix(real.getEnvironmentPrefix());
    application.setAdditionalProfiles(real.getAdditionalProfiles().toArray(String[]::new));
    for (Object source : real.getAllSources()) {
      if (source instanceof Class<?> type) {
        application.addPrimarySources(List.of(type));
      }
    }
    Object event =
        BeanUtils.instantiateClass(
            ApplicationEnvironmentPreparedEvent.class.getConstructors()[0],
            call(real, "createBootstrapContext"),
            application,
            start.getArgs(),
            scratch);
    Object listener =
        application.getListeners().stream()
            .filter(
                it ->
                    it.getClass()
                        .getSimpleName()
                        .equals("EnvironmentPostProcessorApplicationListener"))
            .findFirst()
            .orElseThrow();
    call(listener, "onApplicationEvent", event);
    // These translate renamed properties, such as spring.cloud.gateway.routes.
    for (Object migrator : application.getListeners()) {
      if (migrator.getClass().getName().endsWith("PropertiesMigrationListener")) {
        GenericApplicationContext context = new GenericApplicationContext();
        context.setEnvironment(scratch);
        call(
            migrator,
            "onApplicationEvent",
            new ApplicationPreparedEvent(application, start.getArgs(), context));
      }
    }
  }

  /** Calls a method that we cannot link against. */
  static @Nullable Object call(Object target, String name, Object... arguments) {
    Method method =
        Objects.requireNonNull(
            ReflectionUtils.findMethod(target.getClass(), name, (Class<?>[]) null), name);
    ReflectionUtils.makeAccessible(method);
    return ReflectionUtils.invokeMethod(method, target, arguments);
  }
}
