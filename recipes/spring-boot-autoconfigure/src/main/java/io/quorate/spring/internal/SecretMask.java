package io.quorate.spring.internal;

import io.quorate.recipes.internal.Passwords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/**
 * Hides decrypted values in messages and in the actuator. It compares texts, because a placeholder
 * can copy a secret into any property. For the starter's own use. Thread-safe.
 */
public final class SecretMask {
  private static final int PART_LENGTH_MIN = 4;

  /** The longest comes first, so that its parts cannot hide it from the search. */
  private final Set<String> texts =
      new ConcurrentSkipListSet<>(
          Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

  public SecretMask() {}

  /**
   * {@return a new mask for the secrets of an environment}
   *
   * @param environment the present environment, or a proposed one
   */
  public static SecretMask of(ConfigurableEnvironment environment) {
    return new SecretMask().add(environment);
  }

  /**
   * Learns the secrets of an environment. It keeps the earlier ones, which beans can still hold.
   *
   * @param environment the present environment, or a proposed one
   * @return this
   */
  public SecretMask add(ConfigurableEnvironment environment) {
    for (PropertySource<?> source : environment.getPropertySources()) {
      SecretsPostProcessor.secretsIn(source).stream()
          .filter(secret -> !secret.isBlank())
          .forEach(this::add);
    }
    return this;
  }

  /** Converters and messages change white space, split lists, and quote single placeholders. */
  private void add(String secret) {
    texts.add(secret.strip());
    texts.add(SecretsPostProcessor.escape(secret.strip()));
    texts.add(secret.strip().replaceAll("\\s+", " "));
    texts.add(StringUtils.trimAllWhitespace(secret));
    Stream.of(secret.split("[,\\n${}]"))
        .map(String::strip)
        .filter(part -> part.length() >= PART_LENGTH_MIN)
        .forEach(texts::add);
  }

  /**
   * {@return the text with asterisks in place of each secret}
   *
   * @param text a message or a value
   */
  public String apply(String text) {
    String masked = text;
    for (String secret : texts) {
      masked = masked.replace(secret, Passwords.MASK);
    }
    return masked;
  }

  /**
   * {@return a text that may leave this process} It also hides passwords that were never encrypted,
   * and logins in URLs. This mask learns nothing.
   *
   * @param text a message
   * @param environment the present environment, or a proposed one
   * @param hidden further values to hide
   */
  public String forReport(String text, ConfigurableEnvironment environment, List<String> hidden) {
    List<String> values = new ArrayList<>(hidden);
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        Stream.of(listed.getPropertyNames())
            .filter(key -> Passwords.isSecretKey(key) || isOfJasypt(source, key))
            .forEach(key -> values.add(valueOf(environment, source, key)));
      }
    }
    SecretMask wider = of(environment);
    wider.texts.addAll(texts);
    values.stream().filter(it -> it.strip().length() >= PART_LENGTH_MIN).forEach(wider::add);
    return Passwords.maskUrls(wider.apply(text));
  }

  private static boolean isOfJasypt(PropertySource<?> source, String key) {
    return source.getSource() instanceof Map<?, ?> raw
        && String.valueOf(raw.get(key)).contains("ENC(");
  }

  private static String valueOf(Environment environment, PropertySource<?> source, String key) {
    try {
      return environment.resolvePlaceholders(Objects.toString(source.getProperty(key), ""));
    } catch (RuntimeException e) {
      return ""; // No message can quote a value that cannot be read.
    }
  }

  /** Replaces Spring Boot's report of a failed start if that would quote a secret. */
  @Order(Ordered.HIGHEST_PRECEDENCE)
  record StartFailure(@Nullable Environment environment) implements FailureAnalyzer {
    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
      if (!(environment instanceof ConfigurableEnvironment sources)) {
        return null;
      }
      StringJoiner report = new StringJoiner("\n");
      for (Throwable each = failure; each != null; each = each.getCause()) {
        report.add(each.toString());
        if (each instanceof BindException binding && binding.getProperty() != null) {
          report.add("Value: " + binding.getProperty().getValue());
        }
      }
      String masked = of(sources).apply(report.toString());
      return masked.equals(report.toString()) ? null : new FailureAnalysis(masked, null, null);
    }
  }
}
