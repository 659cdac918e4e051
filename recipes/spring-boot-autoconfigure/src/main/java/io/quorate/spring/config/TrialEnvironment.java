package io.quorate.spring.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The environment before and after a change that is not in effect yet. */
final class TrialEnvironment {
  final ConfigurableEnvironment before;
  final ConfigurableEnvironment after;
  private final ConfigurableEnvironment beforeWithoutRandom;
  private final ConfigurableEnvironment afterWithoutRandom;
  private final Set<String> changed = new HashSet<>();

  /**
   * @param keys the properties that differ in any source
   */
  TrialEnvironment(
      ConfigurableEnvironment before, ConfigurableEnvironment after, Set<String> keys) {
    this.before = before;
    this.after = after;
    this.beforeWithoutRandom = withoutRandom(before);
    this.afterWithoutRandom = withoutRandom(after);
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
        if (Sources.valueOf(listed, key) instanceof CharSequence text && changes(text.toString())) {
          changed.add(
              source instanceof SystemEnvironmentPropertySource
                  ? key.toLowerCase(Locale.ROOT).replace('_', '.')
                  : key);
        }
      }
    }
  }

  /** Returns whether the placeholders in a text get other values. */
  boolean changes(String text) {
    if (!text.contains("${")) {
      return false;
    }

    String old = resolve(beforeWithoutRandom, text);
    // A generated value differs each time, which is no change.
    return !old.equals(resolve(afterWithoutRandom, text))
        && old.equals(resolve(beforeWithoutRandom, text));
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

  /** Returns the changed keys that no other source overrides. */
  Set<String> effectiveKeys() {
    return changed.stream()
        .filter(key -> !oldValue(key).equals(newValue(key)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the changed keys at or below a name. */
  Set<String> keysBelow(ConfigurationPropertyName root) {
    return changed.stream()
        .filter(key -> root.equals(nameOf(key)) || root.isAncestorOf(nameOf(key)))
        .collect(Collectors.toSet());
  }

  /** Returns the changed keys to which the placeholders of a text refer, directly or not. */
  Set<String> keysIn(String text) {
    Set<ConfigurationPropertyName> read =
        placeholdersIn(text).stream().map(TrialEnvironment::nameOf).collect(Collectors.toSet());
    return changed.stream().filter(key -> read.contains(nameOf(key))).collect(Collectors.toSet());
  }

  /** Returns the keys to which the placeholders of any value refer. */
  Set<String> referencedKeys() {
    return Sources.of(after).stream()
        .flatMap(it -> Loading.keysOf(it).stream().map(key -> Sources.valueOf(it, key)))
        .map(String::valueOf)
        .filter(text -> text.contains("${"))
        .flatMap(text -> placeholdersIn(text).stream())
        .collect(Collectors.toSet());
  }

  private Set<String> placeholdersIn(String text) {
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
    var unused = resolve(recording, text);
    return read;
  }

  /** Adds the changed keys from which these keys get their values. */
  Set<String> withSources(Set<String> keys) {
    Set<String> all = new HashSet<>(keys);
    all.addAll(keysIn(keys.stream().map(key -> "${" + key + "}").collect(Collectors.joining())));
    return all;
  }

  List<String> oldValue(String key) {
    return effectiveValue(beforeWithoutRandom, key);
  }

  List<String> newValue(String key) {
    return effectiveValue(afterWithoutRandom, key);
  }

  /** Returns the texts that a placeholder and a binding get. It is empty if the key is not set. */
  private static List<String> effectiveValue(ConfigurableEnvironment environment, String key) {
    List<String> texts = new ArrayList<>();
    environment.getPropertySources().stream()
        .flatMap(source -> Stream.ofNullable(Sources.valueOf(source, key)))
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
}
