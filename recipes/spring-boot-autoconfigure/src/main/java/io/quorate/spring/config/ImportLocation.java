package io.quorate.spring.config;

import io.quorate.data.ZnodePath;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.MapPropertySource;

/**
 * An import {@code quorate:} or {@code quorate:/root}.
 *
 * <p>Spring resolves imports before it has read the files of the profiles, which can name the
 * servers. So this class only leaves a {@link Marker} in the environment for {@link InitialLoad}.
 */
final class ImportLocation extends ConfigDataResource {
  private static final String PREFIX = "quorate:";

  final String root;
  final boolean optional;

  private ImportLocation(String root, boolean optional) {
    super(optional);
    this.root = root;
    this.optional = optional;
  }

  /** Recognizes the prefix. */
  static final class Resolver implements ConfigDataLocationResolver<ImportLocation> {
    @Override
    public boolean isResolvable(
        ConfigDataLocationResolverContext context, ConfigDataLocation location) {
      return location.hasPrefix(PREFIX);
    }

    @Override
    public List<ImportLocation> resolve(
        ConfigDataLocationResolverContext context, ConfigDataLocation location) {
      String root = location.getNonPrefixedValue(PREFIX);
      if (!root.isEmpty() && (!ZnodePath.isValid(root) || root.contains(";"))) {
        throw new IllegalArgumentException(
            "Expected the import quorate: or quorate:/root, found '%s'. Set the servers with quorate.connect."
                .formatted(location));
      }
      return List.of(new ImportLocation(root.isEmpty() ? "/config" : root, location.isOptional()));
    }
  }

  /** Adds the marker. */
  static final class Loader implements ConfigDataLoader<ImportLocation> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportLocation location) {
      return new ConfigData(List.of(new Marker(location)));
    }
  }

  /** A property source without properties. */
  static final class Marker extends MapPropertySource {
    final ImportLocation location;

    Marker(ImportLocation location) {
      super("import of " + location, Map.of());
      this.location = location;
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ImportLocation location && root.equals(location.root);
  }

  @Override
  public int hashCode() {
    return root.hashCode();
  }

  @Override
  public String toString() {
    return PREFIX + root;
  }
}
