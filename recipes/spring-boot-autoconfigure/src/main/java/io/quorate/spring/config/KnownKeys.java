package io.quorate.spring.config;

import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** The properties for which an application has a use. A new key outside them may be misspelled. */
final class KnownKeys {
  /** Each library lists its properties there, so that an IDE can complete them. */
  private static final String METADATA = "classpath*:META-INF/spring-configuration-metadata.json";

  private final Set<ConfigurationPropertyName> names = new HashSet<>();
  private final Set<ConfigurationPropertyName> prefixes = new HashSet<>();

  record Metadata(@Nullable List<Property> properties) {}

  record Property(String name, @Nullable String type, @Nullable Deprecation deprecation) {
    boolean hasElements() {
      return type == null || type.matches("java\\.util\\..*|.*[>\\]]");
    }

    boolean hasEffect() {
      return deprecation == null || !"error".equals(deprecation.level());
    }
  }

  record Deprecation(@Nullable String level) {}

  void add(ConfigurationPropertyName name) {
    names.add(name);
  }

  /** Adds a name, and all names below it. */
  void addSubtree(ConfigurationPropertyName prefix) {
    prefixes.add(prefix);
  }

  /** Adds the properties that the libraries document, because not all of them have a bean. */
  void addLibraries(@Nullable ClassLoader loader) {
    Codec<Metadata> json = Json.of(Metadata.class);
    try {
      for (Resource file : new PathMatchingResourcePatternResolver(loader).getResources(METADATA)) {
        propertiesIn(json, file.getContentAsByteArray()).stream()
            .filter(Property::hasEffect)
            .forEach(this::addDocumented);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void addDocumented(Property property) {
    ConfigurationPropertyName name = TrialEnvironment.nameOf(property.name());
    // A bean that binds a list or a map knows the keys of its elements better.
    if (property.hasElements() && !names.contains(name)) {
      addSubtree(name);
    } else {
      add(name);
    }
  }

  private static List<Property> propertiesIn(Codec<Metadata> json, byte[] file) {
    try {
      return Objects.requireNonNullElse(json.decode(file).properties(), List.of());
    } catch (CodecException e) {
      return List.of(); // The broken file of a library must not refuse every release.
    }
  }

  boolean contains(String key) {
    ConfigurationPropertyName name = TrialEnvironment.nameOf(key);
    return names.contains(name)
        || prefixes.stream().anyMatch(it -> it.equals(name) || it.isAncestorOf(name));
  }
}
