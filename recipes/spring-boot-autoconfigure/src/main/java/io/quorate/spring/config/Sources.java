package io.quorate.spring.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** Operations on lists of property sources. Two sources are equal if their names are. */
final class Sources {
  /** A placeholder without a default. */
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^${}:]+)}");

  private Sources() {}

  /** Returns null also for a value that cannot be decrypted, which another source may override. */
  static @Nullable Object valueOf(PropertySource<?> source, String key) {
    try {
      return source.getProperty(key);
    } catch (RuntimeException e) {
      return null;
    }
  }

  /** Returns the keys to which the values of a source refer without a default. */
  static Stream<String> references(PropertySource<?> source) {
    return Loading.keysOf(source).stream()
        .flatMap(key -> REFERENCE.matcher(String.valueOf(valueOf(source, key))).results())
        .map(match -> match.group(1));
  }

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
   * Returns the application's sources with the next result in place of the last sources. Sources
   * that came after the loading, such as those of {@code @PropertySource}, keep their places.
   */
  static List<PropertySource<?>> merge(
      ConfigurableEnvironment live, List<PropertySource<?>> last, Loading.Result next) {
    List<PropertySource<?>> kept = last.stream().filter(next.added()::contains).toList();
    boolean sameOrder = kept.equals(next.added().stream().filter(kept::contains).toList());
    List<PropertySource<?>> merged = of(live);
    merged.removeIf(it -> last.contains(it) && !(sameOrder && kept.contains(it)));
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
}
