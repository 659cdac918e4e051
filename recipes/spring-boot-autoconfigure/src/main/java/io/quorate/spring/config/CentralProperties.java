package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * The properties of all levels. Immutable: a change replaces this source, so that the environment
 * gets all its keys at once.
 *
 * <p>Its source is an environment with one {@link Layer} for each document and for the single
 * properties of each level. Spring Boot binds from these layers as it does from local files.
 */
final class CentralProperties extends EnumerablePropertySource<ConfigurableEnvironment> {
  static final String NAME = "quorate";

  private static final Pattern DOCUMENT = Pattern.compile("[^/]+\\.(ya?ml|properties)");
  private static final Pattern MISPLACED_DOCUMENT =
      Pattern.compile("(.*/)?application\\.(json|ya?ml|properties)");
  private static final Pattern CONNECTION =
      Pattern.compile("quorate\\.(enabled|connect|namespace|tls|token|credentials|config).*");
  private static final String ON_PROFILE = "spring.config.activate.on-profile";

  final Levels levels;

  /** The texts of the znodes by path. */
  final Map<String, String> texts;

  /** The properties of one document, or the single properties of one level. */
  static final class Layer extends MapPropertySource {
    Layer(String name, Map<String, Object> properties) {
      super(name, properties);
    }
  }

  /**
   * @throws IllegalArgumentException if a document or a key is invalid
   */
  CentralProperties(Levels levels, Map<String, String> texts) {
    super(NAME, new AbstractEnvironment() {});
    this.levels = levels;
    this.texts = new TreeMap<>(texts);
    levels.paths().forEach(this::addLevel);
  }

  static boolean isImported(ConfigurableEnvironment environment) {
    return environment.getPropertySources().contains(NAME);
  }

  @Override
  public @Nullable Object getProperty(String name) {
    return layers()
        .map(layer -> layer.getProperty(name))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  @Override
  public String[] getPropertyNames() {
    return layers()
        .flatMap(layer -> layer.getSource().keySet().stream())
        .distinct()
        .toArray(String[]::new);
  }

  private Stream<Layer> layers() {
    return source.getPropertySources().stream().map(Layer.class::cast);
  }

  /** Returns the names of the properties that differ in any layer. */
  SortedSet<String> difference(CentralProperties other) {
    SortedSet<String> keys = new TreeSet<>();
    Stream.concat(missingIn(other), other.missingIn(this)).forEach(keys::add);
    return keys;
  }

  private Stream<String> missingIn(CentralProperties other) {
    return layers()
        .flatMap(
            layer -> {
              PropertySource<?> same = other.source.getPropertySources().get(layer.getName());
              return layer.getSource().entrySet().stream()
                  .filter(
                      it -> same == null || !it.getValue().equals(same.getProperty(it.getKey())))
                  .map(Map.Entry::getKey);
            });
  }

  private void addLevel(String level) {
    Map<String, Object> singles = new LinkedHashMap<>();
    texts.forEach(
        (path, text) -> {
          if (!path.startsWith(level + "/")) {
            return;
          }
          String key = path.substring(level.length() + 1);
          if (DOCUMENT.matcher(key).matches()) {
            addDocuments(level, path, text);
          } else if (MISPLACED_DOCUMENT.matcher(key).matches()) {
            throw new IllegalArgumentException(
                "Expected a YAML or properties document directly below %s, found %s."
                    .formatted(level, path));
          } else if (singles.put(key.replace('/', '.'), text) != null) {
            throw new IllegalArgumentException(
                "Two znodes below %s give the property %s. Delete one of them."
                    .formatted(level, key.replace('/', '.')));
          }
        });
    addLayer(level, singles);
  }

  private void addDocuments(String level, String path, String text) {
    String application = ZnodePath.name(level).split(",", 2)[0];
    if (Stream.of("application", application)
        .anyMatch(it -> ZnodePath.name(path).startsWith(it + "-"))) {
      throw new IllegalArgumentException(
          "%s would apply to all profiles. Move it to the level of its profile, such as %s,prod."
              .formatted(path, level));
    }
    List<Map<String, Object>> documents = parse(path, text);
    for (int i = 0; i < documents.size(); i++) {
      Map<String, Object> document = documents.get(i);
      if (isActive(document, levels)) {
        document.keySet().removeIf(key -> key.startsWith("spring.config.activate."));
        addLayer(path + " (document " + i + ")", document);
      }
    }
  }

  private void addLayer(String name, Map<String, Object> properties) {
    for (String key : properties.keySet()) {
      if (CONNECTION.matcher(key).matches()) {
        throw new IllegalArgumentException(
            "%s sets %s, which the import itself needs. Set it locally.".formatted(name, key));
      }
    }
    source.getPropertySources().addFirst(new Layer(name, properties));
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
      // The YAML parser quotes the line, indented. It can contain a secret.
      String reason = String.valueOf(e.getMessage()).replaceAll("(?m)^ {4}.*$", "");
      throw new IllegalArgumentException("%s is invalid: %s".formatted(path, reason));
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
