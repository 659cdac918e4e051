package io.quorate.recipes.internal;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognises passwords that nobody has encrypted, so that no report quotes them. */
public final class Passwords {
  public static final String MASK = "******";

  /** Finds the part of a key that suggests a password. */
  public static final String KEY =
      "(?i)(?:passw|passphrase|(?<![a-z])pass\\b|pwd|secret|key|token|credential)";

  private static final Pattern IN_KEY = Pattern.compile(KEY);
  private static final Pattern IN_URL =
      Pattern.compile(
          "(?i)(?<=://)([^/\\s]+)(?=@)"
              + "|(?<==)(?<="
              + KEY
              + "[a-z]{0,3}=)" // also "password" and "keys"
              + "(?:\"[^\"]++|[^&;\\s\"]++)");

  private Passwords() {}

  /** Returns whether the name of a value suggests a password. */
  public static boolean isSecretKey(String key) {
    return IN_KEY.matcher(key).find();
  }

  /** Returns the texts that {@link #maskUrls} hides, without the names of users. */
  public static Stream<String> inUrls(String text) {
    return IN_URL
        .matcher(text)
        .results()
        .map(it -> it.group().substring(it.group(1) == null ? 0 : it.group().indexOf(':') + 1));
  }

  /** Masks the logins and the secret parameters of the URLs in a text. */
  public static String maskUrls(String text) {
    return IN_URL.matcher(text).replaceAll(MASK);
  }
}
