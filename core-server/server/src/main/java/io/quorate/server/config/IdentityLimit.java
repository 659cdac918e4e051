package io.quorate.server.config;

import io.quorate.data.Identity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A limit for each identity, with exceptions: {@code 100; user:batch 10; x509:CN=kafka off}. */
public final class IdentityLimit {
  /** The value of a limit that is off. */
  public static final long NONE = Long.MAX_VALUE;

  private final String text;
  private final long usual;
  private final Map<Identity, Long> exceptions = new HashMap<>();

  /** Parses a text; {@link IllegalArgumentException} if it is invalid. */
  IdentityLimit(String text) {
    this.text = text;
    List<String> parts = Stream.of(text.split(";", -1)).map(String::strip).toList();
    usual = number(parts.get(0));
    for (String part : parts.subList(1, parts.size())) {
      int blank = Math.max(0, part.lastIndexOf(' '));
      exceptions.put(
          AuthConfig.parseIdentity(part.substring(0, blank)), number(part.substring(blank + 1)));
    }
  }

  private static long number(String text) {
    long number =
        text.equals("off")
            ? NONE
            : (text.endsWith("B") ? Quantity.SIZE : Quantity.NUMBER).parse(text);
    if (number == 0) {
      throw new IllegalArgumentException("a limit is positive");
    }
    return number;
  }

  /** Returns the limit of an identity, or {@link #NONE}. */
  public long of(Identity identity) {
    return exceptions.getOrDefault(identity, usual);
  }

  /** Returns whether no identity has a limit. */
  public boolean isOff() {
    return usual == NONE && exceptions.isEmpty();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof IdentityLimit limit && text.equals(limit.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
