package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * The properties of all levels as one property source. Immutable: a change replaces the source, so
 * that the environment gets all its keys at once.
 */
final class CentralProperties extends MapPropertySource {
  static final String NAME = "quorate";

  private static final Pattern DOCUMENT = Pattern.compile("[^/]+\\.(ya?ml|properties)");
  private static final String ON_PROFILE = "spring.config.activate.on-profile";

  final Levels levels;

  /** The texts of the znodes by path. */
  final Map<String, String> texts;

  /**
   * @throws IllegalArgumentException if a document is invalid
   */
  CentralProperties(Levels levels, Map<String, String> texts) {
    super(NAME, merge(levels, texts));
    this.levels = levels;
    this.texts = texts;
  }

  /** Returns null if the application has no import. */
  static @Nullable CentralProperties of(ConfigurableEnvironment environment) {
    return environment.getPropertySources().get(NAME) instanceof CentralProperties found
        ? found
        : null;
  }

  /** Returns the names of the properties that differ. */
  SortedSet<String> difference(CentralProperties other) {
    return Stream.concat(source.keySet().stream(), other.source.keySet().stream())
        .filter(key -> !Objects.equals(source.get(key), other.source.get(key)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Map<String, Object> merge(Levels levels, Map<String, String> texts) {
    Map<String, Object> all = new LinkedHashMap<>();
    for (String level : levels.paths()) {
      Map<String, Object> keys = new LinkedHashMap<>();
      for (Map.Entry<String, String> znode : new TreeMap<>(texts).entrySet()) {
        if (!znode.getKey().startsWith(level + "/")) {
          continue;
        }
        String key = znode.getKey().substring(level.length() + 1);
        if (DOCUMENT.matcher(key).matches()) {
          parse(znode.getKey(), znode.getValue()).stream()
              .filter(document -> isActive(document, levels))
              .forEach(document -> override(all, document));
        } else if (keys.put(key.replace('/', '.'), znode.getValue()) != null) {
          throw new IllegalArgumentException(
              "Two znodes below %s give the property %s. Delete one of them."
                  .formatted(level, key.replace('/', '.')));
        }
      }
      override(all, keys);
    }
    all.remove(ON_PROFILE);
    return Collections.unmodifiableMap(all);
  }

  /** Follows Spring's rules for sources: names are relaxed, and a list is replaced as a whole. */
  private static void override(Map<String, Object> all, Map<String, Object> layer) {
    Set<ConfigurationPropertyName> replaced =
        layer.keySet().stream().map(CentralProperties::unit).collect(Collectors.toSet());
    all.keySet().removeIf(key -> replaced.contains(unit(key)));
    all.putAll(layer);
  }

  /** Returns the name of the outermost list that contains a property, or else its own name. */
  private static ConfigurationPropertyName unit(String key) {
    ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
    for (int i = 1; i < name.getNumberOfElements(); i++) {
      if (name.isNumericIndex(i)) {
        return name.chop(i);
      }
    }
    return name;
  }

  private static List<Map<String, Object>> parse(String path, String text) {
    boolean yaml = !path.endsWith(".properties");
    PropertySourceLoader loader =
        yaml ? new YamlPropertySourceLoader() : new PropertiesPropertySourceLoader();
    byte[] bytes = (yaml ? text : escaped(text)).getBytes(UTF_8);
    List<PropertySource<?>> documents;
    try {
      documents = loader.load(path, new NamedBytes(path, bytes));
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException("%s is invalid: %s".formatted(path, e.getMessage()), e);
    }
    List<Map<String, Object>> all = new ArrayList<>();
    for (PropertySource<?> document : documents) {
      Map<String, Object> values = new LinkedHashMap<>();
      for (String key : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
        values.put(key, Objects.requireNonNullElse(document.getProperty(key), ""));
      }
      // Spring gives this name to a YAML document that is no map, such as "limits.max=5".
      if (yaml && values.keySet().stream().anyMatch(key -> key.matches("document(\\[.*)?"))) {
        throw new IllegalArgumentException(
            "%s is invalid: expected YAML with lines such as 'key: value'.".formatted(path));
      }
      all.add(values);
    }
    return all;
  }

  /** Spring reads properties files as ISO 8859-1, but our texts can have any character. */
  private static String escaped(String text) {
    return text.chars()
        .mapToObj(c -> c < 128 ? Character.toString(c) : "\\u%04x".formatted(c))
        .collect(Collectors.joining());
  }

  private static boolean isActive(Map<String, Object> document, Levels levels) {
    Binder binder = new Binder(new MapConfigurationPropertySource(document));
    Map<String, String> conditions =
        binder
            .bind("spring.config.activate", Bindable.mapOf(String.class, String.class))
            .orElse(Map.of());
    String[] profiles = binder.bind(ON_PROFILE, String[].class).orElse(new String[0]);
    if (profiles.length == 0 && !conditions.isEmpty()) {
      throw new IllegalArgumentException(
          "Expected only %s as the condition of a document, found %s."
              .formatted(ON_PROFILE, conditions.keySet()));
    }
    return profiles.length == 0 || Profiles.of(profiles).matches(levels.profiles()::contains);
  }

  /** Spring's loader asks for the file name. */
  private static final class NamedBytes extends ByteArrayResource {
    private final String path;

    NamedBytes(String path, byte[] bytes) {
      super(bytes, path);
      this.path = path;
    }

    @Override
    public String getFilename() {
      return ZnodePath.name(path);
    }
  }
}
