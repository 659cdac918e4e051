package io.quorate.recipes.discovery.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.Addresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parts of {@code scheme://authority/path?query}. {@link URI} cannot split all texts that
 * Curator builds. For example, it finds no host in a name with an underscore.
 *
 * @param rest the query and the fragment, with their separators
 */
public record InstanceUri(String scheme, String authority, String path, String rest) {
  private static final Pattern PARTS =
      Pattern.compile("([^:/?#]+)://([^/?#]*)([^?#]*)(.*)", Pattern.DOTALL);
  private static final Pattern PORT = Pattern.compile(":(\\d{1,5})$");
  private static final Pattern FORBIDDEN =
      Pattern.compile("[\\p{Cc}\\p{Z}\"<>\\\\^`{|}]|%(?!\\p{XDigit}{2})");

  /** Leaves out a negative port. */
  public static InstanceUri of(String scheme, String host, int port) {
    return new InstanceUri(scheme, Addresses.format(host, port), "", "");
  }

  /** Returns null if the text does not begin with {@code scheme://}. */
  public static @Nullable InstanceUri parse(String text) {
    Matcher parts = PARTS.matcher(text);
    return parts.matches()
        ? new InstanceUri(parts.group(1), parts.group(2), parts.group(3), parts.group(4))
        : null;
  }

  /** Escapes forbidden characters, but only if the text is no URI as it is. */
  public static URI toUri(String text) throws URISyntaxException {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      HexFormat escapes = HexFormat.of().withPrefix("%").withUpperCase();
      return new URI(
          FORBIDDEN.matcher(text).replaceAll(it -> escapes.formatHex(it.group().getBytes(UTF_8))));
    }
  }

  static String withoutBrackets(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  String host() {
    String server = authority.substring(authority.lastIndexOf('@') + 1);
    return withoutBrackets(server.replaceFirst(":-?\\d*$", ""));
  }

  /** Returns -1 if there is none. */
  int port() {
    Matcher port = PORT.matcher(authority);
    return port.find() ? Integer.parseInt(port.group(1)) : -1;
  }

  public String text() {
    return scheme + "://" + authority + path + rest;
  }
}
