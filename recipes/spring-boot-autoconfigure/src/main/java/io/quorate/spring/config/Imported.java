package io.quorate.spring.config;

import io.quorate.recipes.CodecException;
import io.quorate.recipes.config.internal.format.Documents;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.StandardConfigDataLoader;
import org.springframework.boot.context.config.StandardConfigDataResource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.PropertySource;

/** One document, or the single properties of one folder. */
final class Imported extends ConfigDataResource {
  /**
   * The settings that choose the servers, or the files that the loading reads. Without its
   * validation, the name of a profile could be the path of any file.
   */
  private static final Pattern LOCAL_ONLY =
      Pattern.compile(
          "quorate\\.(enabled|connect|namespace|tls|token|credentials|local|config|secretkeys).*"
              + "|encrypt\\.keystore.*|spring\\.profiles\\.validate");

  final String path;
  final boolean isProfileSpecific;
  private final Function<ConfigDataLoaderContext, List<PropertySource<?>>> content;

  private Imported(
      String path,
      boolean isProfileSpecific,
      Function<ConfigDataLoaderContext, List<PropertySource<?>>> content) {
    this.path = path;
    this.isProfileSpecific = isProfileSpecific;
    this.content = content;
  }

  static Imported document(StandardConfigDataResource file, boolean isProfileSpecific) {
    String path = ((ZnodeResource) file.getResource()).path;
    return new Imported(path, isProfileSpecific, context -> parse(context, file));
  }

  static Imported properties(
      String folder, boolean isProfileSpecific, Map<String, ZnodeResource> znodes) {
    return new Imported(folder, isProfileSpecific, context -> decode(folder, znodes));
  }

  private static List<PropertySource<?>> parse(
      ConfigDataLoaderContext context, StandardConfigDataResource file) {
    try {
      return new StandardConfigDataLoader().load(context, file).getPropertySources();
    } catch (IOException | RuntimeException e) {
      throw invalid(file, e);
    }
  }

  private static List<PropertySource<?>> decode(String folder, Map<String, ZnodeResource> znodes) {
    Map<String, Object> values = new LinkedHashMap<>();
    znodes.forEach(
        (name, znode) -> {
          try {
            values.put(
                name,
                OriginTrackedValue.of(
                    Documents.textCodec(znode.path).decode(znode.getByteArray()),
                    new TextResourceOrigin(znode, null)));
          } catch (CodecException e) {
            throw invalid(znode, e);
          }
        });
    return values.isEmpty()
        ? List.of()
        : List.of(
            new OriginTrackedMapPropertySource(
                ZnodeResource.SOURCE + "znode " + folder + "*'", values, true));
  }

  /** Returns one text for all spellings of a key that Spring Boot takes as the same. */
  private static String uniform(String key) {
    ConfigurationPropertyName name = TrialEnvironment.nameOf(key);
    return IntStream.range(0, name.getNumberOfElements())
        .mapToObj(i -> name.getElement(i, ConfigurationPropertyName.Form.UNIFORM))
        .map(element -> element.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", ""))
        .collect(Collectors.joining("."));
  }

  /** The YAML parser quotes the line, indented. It can contain a secret. */
  private static IllegalArgumentException invalid(Object znode, Exception failure) {
    String reason = String.valueOf(failure.getMessage()).replaceAll("(?m)^ {4}.*$", "");
    return new IllegalArgumentException("The %s is invalid: %s".formatted(znode, reason));
  }

  /**
   * Hands the properties to Spring Boot, which evaluates their conditions, profiles and imports.
   */
  static final class Loader implements ConfigDataLoader<Imported> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, Imported imported) {
      List<PropertySource<?>> sources = imported.content.apply(context);
      for (PropertySource<?> source : sources) {
        for (String key : Loading.keysOf(source)) {
          if (LOCAL_ONLY.matcher(uniform(key)).matches()) {
            throw new Reasons.Invalid(
                key,
                "must be set locally, because the import itself needs it",
                "%s sets %s, which the import itself needs. Set it locally."
                    .formatted(imported.path, key));
          }
        }
      }
      return imported.isProfileSpecific
          ? new ConfigData(sources, ConfigData.Option.PROFILE_SPECIFIC)
          : new ConfigData(sources);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Imported imported && path.equals(imported.path);
  }

  @Override
  public int hashCode() {
    return path.hashCode();
  }

  @Override
  public String toString() {
    return "quorate:" + path;
  }
}
