package io.quorate.spring.internal;

import java.util.Comparator;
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
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/**
 * Hides decrypted values in messages and in the actuator. It compares texts, because a placeholder
 * can copy a secret into any property. For the starter's own use. Thread-safe.
 */
public final class SecretMask {
  private static final String MASK = "******";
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
      masked = masked.replace(secret, MASK);
    }
    return masked;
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
