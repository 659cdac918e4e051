package io.quorate.spring.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** Operations on lists of property sources. Two sources are equal if their names are. */
final class Sources {
  private Sources() {}

  /** Returns a new list, without the view that Spring Boot attaches for relaxed names. */
  static List<PropertySource<?>> of(ConfigurableEnvironment environment) {
    List<PropertySource<?>> sources =
        new ArrayList<>(environment.getPropertySources().stream().toList());
    sources.removeIf(ConfigurationPropertySources::isAttachedConfigurationPropertySource);
    return sources;
  }

  /** Like Spring Boot's own environment, the result leaves the profiles to the loading. */
  static ConfigurableEnvironment environment(List<PropertySource<?>> sources) {
    ConfigurableEnvironment environment =
        new AbstractEnvironment() {
          @Override
          protected @Nullable String doGetActiveProfilesProperty() {
            return null;
          }

          @Override
          protected @Nullable String doGetDefaultProfilesProperty() {
            return null;
          }
        };
    sources.forEach(environment.getPropertySources()::addLast);
    ConfigurationPropertySources.attach(environment);
    return environment;
  }

  /**
   * Returns the application's sources with the next result in place of the last one. Sources that
   * came after the loading, such as those of {@code @PropertySource}, keep their places.
   */
  static List<PropertySource<?>> merge(
      ConfigurableEnvironment live, Loading.Result last, Loading.Result next) {
    List<PropertySource<?>> kept = last.added().stream().filter(next.added()::contains).toList();
    boolean sameOrder = kept.equals(next.added().stream().filter(kept::contains).toList());
    List<PropertySource<?>> merged = of(live);
    merged.removeIf(it -> last.added().contains(it) && !(sameOrder && kept.contains(it)));
    int previous = -1;
    List<PropertySource<?>> order = of(next.environment());
    // Spring Boot moves this source to the end after the loading.
    order.removeIf(it -> it.getName().equals("applicationInfo"));
    for (PropertySource<?> source : order) {
      int index = merged.indexOf(source);
      if (index >= 0) {
        previous = index;
        if (next.added().contains(source)) {
          merged.set(index, source);
        }
      } else if (next.added().contains(source)) {
        merged.add(++previous, source);
      }
    }
    return merged;
  }

  /**
   * Replaces all sources in one step, so that no reader sees half a release. Spring's methods
   * change one source at a time, so this uses its copy-on-write list directly.
   */
  @SuppressWarnings("unchecked") // the declared type of the field
  static void replace(ConfigurableEnvironment live, Supplier<List<PropertySource<?>>> sources) {
    Object holder = live.getPropertySources();
    holder = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(holder), holder);
    List<PropertySource<?>> list =
        (List<PropertySource<?>>)
            Objects.requireNonNull(
                new DirectFieldAccessor(holder).getPropertyValue("propertySourceList"));
    synchronized (list) {
      List<PropertySource<?>> next = new ArrayList<>(sources.get());
      for (int i = 0; i < list.size(); i++) {
        if (ConfigurationPropertySources.isAttachedConfigurationPropertySource(list.get(i))) {
          next.add(Math.min(i, next.size()), list.get(i));
        }
      }
      PropertySource<?> filler = new PropertySource.StubPropertySource("filler");
      list.addAll(Collections.nCopies(Math.max(0, next.size() - list.size()), filler));
      Iterator<PropertySource<?>> each = next.iterator();
      list.replaceAll(old -> each.hasNext() ? each.next() : filler);
      list.removeIf(filler::equals);
    }
  }
}
