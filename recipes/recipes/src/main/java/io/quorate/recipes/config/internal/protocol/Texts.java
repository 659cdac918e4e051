package io.quorate.recipes.config.internal.protocol;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Cleans the texts of other clients, and writes the phrases that both sides of a rollout use. */
public final class Texts {
  private static final int NAME_CHARS_MAX = 100;
  public static final int KEYS_MAX = 20;
  private static final int REASON_CHARS_MAX = 400;
  private static final int LISTED_MAX = 3;

  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]++");

  private Texts() {}

  public static String clean(String text, int charsMax) {
    String cut = text.length() > charsMax ? text.substring(0, charsMax - 3) + "..." : text;
    return UNPRINTABLE.matcher(cut).replaceAll(" ");
  }

  public static String name(String text) {
    return clean(text, NAME_CHARS_MAX);
  }

  public static String reason(String text) {
    return clean(text, REASON_CHARS_MAX);
  }

  public static List<String> names(Collection<String> keys) {
    return keys.stream().map(Texts::name).distinct().sorted().limit(KEYS_MAX).toList();
  }

  /** Returns the message of an exception. It must not go into the report of a reader. */
  public static String of(Throwable failure) {
    return Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName());
  }

  public static String of(Map<String, String> failingComponents) {
    return failingComponents.entrySet().stream()
        .map(
            it ->
                it.getKey()
                    + (it.getKey().isEmpty() || it.getValue().isEmpty() ? "" : ": ")
                    + it.getValue())
        .map(text -> text.isEmpty() ? "unhealthy" : text)
        .collect(Collectors.joining("; "));
  }

  public static String sentence(String text) {
    return Character.toUpperCase(text.charAt(0))
        + text.substring(1)
        + (text.endsWith(".") ? "" : ".");
  }

  public static String time(Duration time) {
    return time.toSeconds() > 0 ? time.toSeconds() + " s" : time.toMillis() + " ms";
  }

  public static String list(Collection<String> items) {
    return items.stream().limit(LISTED_MAX).collect(Collectors.joining(", "))
        + (items.size() > LISTED_MAX ? " and " + (items.size() - LISTED_MAX) + " more" : "");
  }

  public static String busy(String rollout) {
    return "the rollout " + name(rollout) + " is still running. Wait for it, or abort it";
  }

  /** Returns a constant as users read it, such as "rolled-back". */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
