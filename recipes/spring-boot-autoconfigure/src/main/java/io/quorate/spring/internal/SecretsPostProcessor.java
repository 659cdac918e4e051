package io.quorate.spring.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.recipes.config.DecryptionException;
import io.quorate.recipes.config.Secrets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.cloud.CloudFoundryVcapEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Decrypts the values of all property sources, local and central. Each source keeps its name and
 * position, so lists and overrides work as without encryption.
 */
public final class SecretsPostProcessor {
  /** Before Spring Cloud's decryption, which takes only one key. */
  private static final int ORDER = Ordered.LOWEST_PRECEDENCE - 1;

  private SecretsPostProcessor() {}

  static final class Boot3 implements EnvironmentPostProcessor, Ordered {
    @Override
    public int getOrder() {
      return ORDER;
    }

    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      decrypt(environment, any -> true, true);
    }
  }

  /**
   * Spring Boot 4 moved the interface. The superclass exists in both versions, and only supplies
   * it.
   */
  public static final class Boot4 extends CloudFoundryVcapEnvironmentPostProcessor {
    public Boot4() {
      super(Supplier::get);
      setOrder(ORDER);
    }

    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      decrypt(environment, any -> true, true);
    }
  }

  /** Not a record, whose text would show the secrets. */
  private static final class Plaintexts {
    /** An unlisted property passes through wrappers, such as Jasypt's, unlike an interface. */
    static final String PROPERTY = "quorate-decrypted";

    private final List<String> all = new ArrayList<>();
  }

  static List<String> secretsIn(PropertySource<?> source) {
    return source instanceof EnumerablePropertySource<?>
            && source.getProperty(Plaintexts.PROPERTY) instanceof Plaintexts found
        ? found.all
        : List.of();
  }

  /**
   * {@return the keys that {@code quorate.secret-keys} and {@code encrypt.*} name}
   *
   * @param binder reads the properties
   */
  public static Secrets keys(Binder binder) {
    String[] files = binder.bind("quorate.secret-keys", String[].class).orElse(new String[0]);
    return Secrets.read(Stream.of(files).map(Path::of).toList())
        .withConfigServerKey(name -> binder.bind(name, String.class).orElse(null));
  }

  /**
   * @param isEarly whether the post-processor of Spring Cloud can still follow
   */
  public static void decrypt(
      ConfigurableEnvironment environment, Predicate<PropertySource<?>> selected, boolean isEarly) {
    decrypt(environment, environment, selected, isEarly);
  }

  /**
   * Decrypts proposed values, which therefore cannot name the files of the keys.
   *
   * @param present has the settings for the keys
   */
  public static void decrypt(ConfigurableEnvironment proposed, Environment present) {
    decrypt(proposed, present, any -> true, true);
  }

  private static void decrypt(
      ConfigurableEnvironment environment,
      Environment settings,
      Predicate<PropertySource<?>> selected,
      boolean isEarly) {
    Supplier<Secrets> keys = SingletonSupplier.of(() -> keys(Binder.get(settings)));
    List<PropertySource<?>> earlier = new ArrayList<>();
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        if (selected.test(source) && secretsIn(source).isEmpty()) {
          environment
              .getPropertySources()
              .replace(source.getName(), decrypt(listed, keys, earlier, isEarly));
        }
        earlier.add(source);
      }
    }
  }

  private static PropertySource<?> decrypt(
      EnumerablePropertySource<?> source,
      Supplier<Secrets> keys,
      List<PropertySource<?>> earlier,
      boolean isEarly) {
    Map<String, Object> values = new LinkedHashMap<>();
    Plaintexts secrets = new Plaintexts();
    for (String name : source.getPropertyNames()) {
      String text = source.getProperty(name) instanceof CharSequence value ? value.toString() : "";
      // The loaders turn a file with only one word into such a property.
      if (Secrets.isEncrypted(
          name.equals("document") && source.getPropertyNames().length == 1 ? text : name)) {
        throw new IllegalStateException(
            source.getName() + " is encrypted as a whole. Encrypt its values instead.");
      }
      if (!Secrets.isEncrypted(text)) {
        continue;
      }
      // Config Server's clients resolve placeholders within a secret.
      boolean isLiteral = !text.startsWith("{cipher}");
      try {
        values.put(
            name,
            keys.get()
                .decrypt(
                    text,
                    secret -> {
                      secrets.all.add(secret);
                      String escaped = isLiteral ? escape(secret) : secret;
                      if (!text.contains("${")) {
                        return escaped;
                      }
                      // A brace of the secret would end the placeholder around it.
                      String alias =
                          "quorate-secret-"
                              + UUID.nameUUIDFromBytes((text + values.size()).getBytes(UTF_8));
                      values.put(alias, escaped);
                      return "${" + alias + "}";
                    }));
      } catch (DecryptionException e) {
        if (!isOverridden(name, earlier)
            && (isLiteral || !isEarly || !isLeftToSpringCloud(source))) {
          throw new IllegalStateException(
              "The property %s of %s is invalid. %s"
                  .formatted(name, source.getName(), e.getMessage()));
        }
      }
    }
    if (values.isEmpty()) {
      return source;
    }
    if (source instanceof SystemEnvironmentPropertySource variables) {
      variables.getSource().forEach(values::putIfAbsent);
      return new Variables(source.getName(), values, secrets);
    }
    values.put(Plaintexts.PROPERTY, secrets);
    return new Values(source, values);
  }

  /** Spring's escape character works only before a complete placeholder. */
  static String escape(String secret) {
    return secret.replace("${", "$${quorate-empty:}{");
  }

  private static boolean isOverridden(String name, List<PropertySource<?>> earlier) {
    ConfigurationPropertyName relaxed = ConfigurationPropertyName.adapt(name, '.');
    return earlier.stream()
        .map(ConfigurationPropertySource::from)
        .anyMatch(each -> each != null && each.getConfigurationProperty(relaxed) != null);
  }

  /**
   * An application can give Spring Cloud its own encryptor. Without one, Spring Cloud fails too.
   */
  private static boolean isLeftToSpringCloud(PropertySource<?> source) {
    return !source.getName().contains("'znode /")
        && ClassUtils.isPresent("org.springframework.cloud.bootstrap.encrypt.KeyProperties", null);
  }

  /** Reads the other values from the original source, which can change. */
  private static final class Values extends EnumerablePropertySource<Map<String, Object>>
      implements OriginLookup<String> {
    private final EnumerablePropertySource<?> original;

    Values(EnumerablePropertySource<?> original, Map<String, Object> values) {
      super(original.getName(), values);
      this.original = original;
    }

    @Override
    public String[] getPropertyNames() {
      return original.getPropertyNames();
    }

    @Override
    public @Nullable Object getProperty(String key) {
      return source.containsKey(key) ? source.get(key) : original.getProperty(key);
    }

    @Override
    public @Nullable Origin getOrigin(String key) {
      return OriginLookup.getOrigin(original, key);
    }

    /** At the level DEBUG, the inherited method prints the values. */
    @Override
    public String toString() {
      return getName();
    }
  }

  /** Spring Boot maps the names of environment variables only for this type. */
  private static final class Variables extends SystemEnvironmentPropertySource {
    private final Plaintexts secrets;

    Variables(String name, Map<String, Object> values, Plaintexts secrets) {
      super(name, values);
      this.secrets = secrets;
    }

    @Override
    public @Nullable Object getProperty(String key) {
      return key.equals(Plaintexts.PROPERTY) ? secrets : super.getProperty(key);
    }

    @Override
    public String toString() {
      return getName();
    }
  }
}
