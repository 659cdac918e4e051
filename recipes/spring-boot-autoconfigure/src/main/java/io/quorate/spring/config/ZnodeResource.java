package io.quorate.spring.config;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.text.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** A value that Spring Boot reads like a file. */
final class ZnodeResource extends ByteArrayResource {
  /** How Spring Boot begins the name of the property source of a document. */
  static final String SOURCE = "Config resource '";

  /** A backslash before such a character has no meaning, but would break its escape. */
  private static final Pattern BEYOND_LATIN = Pattern.compile("\\\\\\\\|\\\\?([^\\x00-\\xFF])");

  final String path;
  private final Snapshot.@Nullable Value value;

  ZnodeResource(String path, Snapshot.@Nullable Value value) {
    super(value == null ? new byte[0] : value.bytes());
    this.path = path;
    this.value = value;
  }

  static boolean isCentral(PropertySource<?> source) {
    return source.getName().startsWith(SOURCE + "znode /");
  }

  @Override
  public boolean exists() {
    return value != null;
  }

  /** Spring Boot reads properties as ISO 8859-1, so all other characters become escapes. */
  @Override
  public InputStream getInputStream() throws IOException {
    if (Documents.formatOf(path) != Documents.Format.PROPERTIES) {
      return super.getInputStream();
    }
    String escaped =
        BEYOND_LATIN
            .matcher(SavedText.decode(getByteArray()))
            .replaceAll(it -> Matcher.quoteReplacement(escape(it.group(1))));
    return new ByteArrayInputStream(escaped.getBytes(StandardCharsets.ISO_8859_1));
  }

  /**
   * @param character null for an escaped backslash, which stays
   */
  private static String escape(@Nullable String character) {
    return character == null
        ? "\\\\"
        : character.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining());
  }

  @Override
  public String getFilename() {
    return ZnodePath.name(path);
  }

  /** Appears as the origin of each property. */
  @Override
  public String getDescription() {
    return this + (value != null && value.isCandidate() ? ", candidate of a rollout" : "");
  }

  /** Appears in the name of the property source, which must stay the same after a change. */
  @Override
  public String toString() {
    return "znode " + path;
  }
}
