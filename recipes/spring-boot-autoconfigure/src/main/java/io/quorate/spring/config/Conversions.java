package io.quorate.spring.config;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;

/**
 * Decides which texts a check may convert. A converter can read a file or call a host, as those for
 * an {@code InputStream} and for an {@code RSAPublicKey} do.
 */
final class Conversions {
  private static final Pattern PLAIN =
      Pattern.compile(
          "java\\.(lang|math|time|util|util\\.regex|nio\\.charset)\\.(?!Class$)\\w+|java\\.net\\.URI"
              + "|org\\.springframework\\.(util\\.(MimeType|unit\\.DataSize)|http\\.\\w+)");

  /** Any text of these types can name a file, a host or a class. */
  private static final Pattern OPENING =
      Pattern.compile(
          "java\\.(io\\.|net\\.|nio\\.|lang\\.Class)|springframework\\.core\\.io\\.|xml\\.sax");

  /** The characters of URLs, paths and placeholders. */
  private static final Pattern LOCATION = Pattern.compile("[:/\\\\$]");

  private Conversions() {}

  /**
   * @param text as the document has it, with its placeholders
   */
  static boolean isHarmless(String text, ResolvableType type) {
    return isPlain(type)
        || !(OPENING.matcher(type.toString()).find() || LOCATION.matcher(text).find());
  }

  static boolean isPlain(ResolvableType type) {
    Class<?> raw = type.toClass();
    return raw.isArray()
        ? isPlain(type.getComponentType())
        : (raw.isPrimitive() || raw.isEnum() || PLAIN.matcher(raw.getName()).matches())
            && Stream.of(type.getGenerics()).allMatch(Conversions::isPlain);
  }
}
