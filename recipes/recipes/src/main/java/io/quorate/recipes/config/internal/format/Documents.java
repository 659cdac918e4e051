package io.quorate.recipes.config.internal.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.text.SavedText;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the syntax of configuration values before they are stored.
 *
 * <p>YAML and properties follow the rules of Spring Boot's loaders. JSON follows those of {@link
 * io.quorate.recipes.Json}. The checks are safe for hostile input.
 */
public final class Documents {
  /**
   * Finds encrypted values. Within a text, {cipher} can be a placeholder, so it counts only before
   * a full ciphertext.
   */
  public static final Pattern ENCRYPTED =
      Pattern.compile(
          "jwe~[\\w.~-]{8,}+|^\\{cipher}\\S*+|\\{cipher}(?:\\{\\w++:[^{}]*+}){0,4}[A-Za-z0-9+/=]{32,}+");

  /** The start of an object, of a list of objects or texts, or a whole list of integers. */
  private static final Pattern JSON_START =
      Pattern.compile("[\\[\\s]*+\\{\\s*+\"|\\[[\\[\\s]*+\"|\\[\\s*+\\d++,[\\d,\\s]*+]$");

  /** Text such as {@code {0} items} or {@code {cipher}...}. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\w++}");

  /** The syntax of a value. */
  public enum Format {
    /** One JSON value in UTF-8, without duplicate keys. */
    JSON,
    /** Any number of YAML 1.1 documents, without duplicate keys. */
    YAML,
    /** Java properties in UTF-8, UTF-16 or ISO 8859-1. */
    PROPERTIES,
    /** Any other text, or binary data. */
    TEXT
  }

  private Documents() {}

  /**
   * {@return the format that the extension of a key stands for}
   *
   * @param key the name or the path of a value
   */
  public static Format formatOf(String key) {
    return switch (key.substring(Math.max(0, key.lastIndexOf('.'))).toLowerCase(Locale.ROOT)) {
      case ".json" -> Format.JSON;
      case ".yml", ".yaml" -> Format.YAML;
      case ".properties" -> Format.PROPERTIES;
      default -> Format.TEXT;
    };
  }

  /**
   * {@return the format of a value} Without a known extension, text that begins like a JSON object
   * or list is JSON. A key that ends with {@code .txt} always has plain text.
   *
   * @param key the name or the path of the value
   * @param data the value
   */
  public static Format formatOf(String key, byte[] data) {
    Format named = formatOf(key);
    if (named != Format.TEXT || key.endsWith(".txt")) {
      return named;
    }
    String text = SavedText.decode(data).strip();
    boolean isJson =
        JSON_START.matcher(text).lookingAt()
            && text.chars().noneMatch(c -> c < '\t') // binary data
            && SavedText.isUtf8(data);
    return isJson ? Format.JSON : Format.TEXT;
  }

  /**
   * Checks the syntax of a new value. A value that is encrypted as a whole always passes.
   *
   * @param key the name or the path of the value
   * @param before the stored value, or null. If it is JSON, a new value that begins with a bracket
   *     must be JSON too.
   * @param after the new value, or null for a deletion
   * @throws DocumentSyntaxException if the new value is broken
   */
  public static void check(String key, byte @Nullable [] before, byte @Nullable [] after) {
    if (after == null) {
      return;
    }
    String text = SavedText.decode(after);
    checkSyntax(key, before, after, text);
    if (formatOf(key) == Format.PROPERTIES) {
      checkCharacters(key, text);
    }
  }

  private static void checkSyntax(String key, byte @Nullable [] before, byte[] after, String text) {
    if (isEncryptedAsAWhole(text)) {
      return;
    }
    String start = text.strip();
    boolean hasBracket =
        start.startsWith("[") || (start.startsWith("{") && !PLACEHOLDER.matcher(start).lookingAt());
    switch (formatOf(key, after)) {
      case JSON -> checkJson(key, after, text);
      case YAML -> {
        requireEncoding(SavedText.isUnicode(after), key, after);
        YamlSyntax.check(key, text);
      }
      case PROPERTIES -> checkProperties(key, text);
      case TEXT -> {
        if (hasBracket && before != null && formatOf(key, before) == Format.JSON) {
          checkJson(key, after, text);
        }
      }
    }
  }

  /**
   * Checks a value, and returns the format in which its secrets must be escaped.
   *
   * @throws DocumentSyntaxException if the value is broken
   */
  public static Format checkedFormatOf(String key, byte[] data) {
    String text = SavedText.decode(data);
    checkSyntax(key, null, data, text);
    return isEncryptedAsAWhole(text) ? Format.TEXT : formatOf(key, data);
  }

  /**
   * Returns the texts of a value by field, such as {@code pool.size}. The empty field stands for a
   * value that is no document, or that cannot be parsed. The map is empty for null, and is mutable.
   */
  public static Map<String, String> valuesOf(String key, byte @Nullable [] data) {
    if (data == null) {
      return new TreeMap<>();
    }
    String text = SavedText.decode(data);
    Map<String, String> whole = new TreeMap<>(Map.of("", text.strip()));
    try {
      return switch (formatOf(key, data)) {
        case JSON -> fieldsOf(data).orElse(whole);
        case YAML -> YamlSyntax.valuesOf(key, text);
        case PROPERTIES -> {
          Map<String, String> fields = new TreeMap<>();
          properties(text).forEach((name, it) -> fields.put(name.toString(), it.toString()));
          yield fields;
        }
        case TEXT -> whole;
      };
    } catch (IllegalArgumentException e) {
      return whole;
    }
  }

  /**
   * Returns the texts of the fields of a JSON value, except objects and nulls. The elements of a
   * list share their names, and a name with a dot is quoted. Returns empty for other data, and for
   * too many names.
   */
  public static Optional<Map<String, String>> fieldsOf(byte[] data) {
    Map<String, StringBuilder> texts = new TreeMap<>();
    long work = 0;
    try (JsonParser in = jsonFactory().createParser(data)) {
      while (work <= YamlSyntax.FIELD_CHARS_MAX && in.nextToken() != null) {
        JsonToken token = in.currentToken();
        if (token == JsonToken.START_ARRAY
            || (token.isScalarValue() && token != JsonToken.VALUE_NULL)) {
          String name = nameOf(in.getParsingContext());
          StringBuilder text = texts.computeIfAbsent(name, any -> new StringBuilder());
          text.append(text.isEmpty() ? "" : ",").append(token.isScalarValue() ? in.getText() : "");
          work += name.length() + in.getParsingContext().getNestingDepth();
        }
      }
    } catch (IOException e) {
      return Optional.empty();
    }
    Map<String, String> fields = new TreeMap<>();
    texts.forEach((name, text) -> fields.put(name, text.toString()));
    fields.remove("");
    return work <= YamlSyntax.FIELD_CHARS_MAX ? Optional.of(fields) : Optional.empty();
  }

  private static String nameOf(JsonStreamContext place) {
    Deque<String> names = new ArrayDeque<>();
    for (JsonStreamContext at = place; at != null; at = at.getParent()) {
      if (at.inObject()) {
        String name = at.getCurrentName();
        names.addFirst(name.contains(".") ? '"' + name + '"' : name);
      }
    }
    return String.join(".", names);
  }

  /**
   * Returns the codec for the readers of a value as text. It drops a byte order mark, and reads
   * YAML and properties in each encoding that these formats allow.
   */
  public static Codec<String> textCodec(String key) {
    Format format = formatOf(key);
    return Codec.of(
        "text",
        Codec.TEXT::encode,
        data ->
            format == Format.PROPERTIES || (format == Format.YAML && SavedText.isUnicode(data))
                ? SavedText.decode(data)
                : SavedText.withoutMark(Codec.TEXT.decode(data)));
  }

  private static void requireEncoding(boolean isValid, String key, byte[] data) {
    if (!isValid) {
      String text = new String(data, UTF_8);
      throw SyntaxErrors.at(key, text, Math.max(0, text.indexOf('\uFFFD')), "Expected UTF-8 text.");
    }
  }

  /** Another encoding, such as that of Windows, arrives as the control characters of ISO 8859-1. */
  private static void checkCharacters(String key, String text) {
    for (PropertyLine line : PropertyLine.split(text)) {
      for (int i = line.start(); i < line.end() && !line.isComment(); i++) {
        char c = text.charAt(i);
        if (c == 0 || (c >= 0x80 && c <= 0x9F)) {
          throw SyntaxErrors.at(
              key, text, i, "Expected UTF-8 or ISO 8859-1. Save the file as UTF-8.");
        }
      }
    }
  }

  public static Properties properties(String text) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties;
  }

  private static JsonFactory jsonFactory() {
    return JsonFactory.builder()
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
        .build();
  }

  private static void checkJson(String key, byte[] data, String text) {
    requireEncoding(SavedText.isUtf8(data), key, data);
    try (JsonParser in = jsonFactory().createParser(text)) {
      try {
        if (in.nextToken() == null || in.skipChildren().nextToken() != null) {
          throw new JsonParseException(in, "", in.currentTokenLocation());
        }
      } catch (JsonProcessingException e) {
        JsonLocation at = Objects.requireNonNullElse(e.getLocation(), in.currentLocation());
        throw new DocumentSyntaxException(
            key, at.getLineNr(), Math.max(1, at.getColumnNr()), "Invalid JSON. " + advice(e));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Jackson's own messages quote the document. */
  private static String advice(JsonProcessingException failure) {
    String message = failure.getOriginalMessage();
    if (!(failure instanceof JsonParseException)) {
      return "It is nested too deeply, or a name or number is too long.";
    }
    if (message.startsWith("Duplicate")) {
      return "This key is a duplicate.";
    }
    return message.isEmpty()
        ? "Expected exactly one value."
        : "Check the commas, double quotes and brackets.";
  }

  /** Only a Unicode escape can be wrong. The JDK's parser does not say where it is. */
  private static void checkProperties(String key, String document) {
    String text = document.replace("\r\n", "\n").replace('\r', '\n') + "\n";
    for (PropertyLine line : PropertyLine.split(text)) {
      for (int i = line.start(); i < line.end() && !line.isComment(); i++) {
        boolean isUnicode = text.charAt(i) == '\\' && text.charAt(++i) == 'u';
        for (int digit = 1; isUnicode && digit <= 4; digit++) {
          if (!HexFormat.isHexDigit(text.charAt(i + digit))) {
            throw SyntaxErrors.at(
                key,
                text,
                i - 1,
                "Invalid properties. \\u needs four hexadecimal digits. Write a backslash as"
                    + " \\\\.");
          }
        }
      }
    }
  }

  /** Returns null for a missing or ephemeral znode, and for a folder. */
  public static byte @Nullable [] dataOf(@Nullable Znode znode) {
    return znode == null
            || znode.stat().ephemeralOwner() != 0
            || ConfigZnodes.isFolder(znode.stat(), false)
        ? null
        : znode.data();
  }

  public static boolean isEncryptedAsAWhole(String text) {
    return ENCRYPTED.matcher(text.strip()).matches();
  }
}
