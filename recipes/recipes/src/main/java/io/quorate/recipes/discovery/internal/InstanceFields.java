package io.quorate.recipes.discovery.internal;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.text.SavedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of an {@link InstancePayload}. Each is null if the JSON lacks it or has null there.
 * The parser builds no tree, because a caller reads thousands of instances at once.
 */
final class InstanceFields {
  static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .disable(JsonNodeFeature.READ_NULL_PROPERTIES)
          .build();

  /** The names that an object may contain only once, at any level. */
  private static final Map<String, Integer> KNOWN =
      numbered(
          "name id address port sslPort uriSpec parts value variable enabled payload scheme zone"
              + " weight health draining attributes registration warmth registrationTimeUTC"
              + " serviceType process");

  /** A part of Curator's {@code uriSpec}. */
  record UriPart(String value, boolean isVariable) {}

  @Nullable String name;
  @Nullable String id;
  @Nullable String address;
  @Nullable Integer port;
  @Nullable Integer sslPort;
  @Nullable Boolean enabled;
  @Nullable String registrationTime;
  @Nullable String serviceType;
  @Nullable String scheme;
  @Nullable String zone;
  @Nullable Integer weight;
  @Nullable Integer warmth;
  @Nullable String health;
  @Nullable Boolean draining;
  @Nullable String registration;
  @Nullable String process;
  @Nullable String client;
  @Nullable String formatVersion;
  final List<UriPart> uriParts = new ArrayList<>(1);

  /** Describes a field of the wrong type. The other fields are still read. */
  @Nullable String problem;

  private @Nullable Map<String, String> ownAttributes;
  private @Nullable JsonNode payload;
  private final JsonParser parser;

  private InstanceFields(JsonParser parser) {
    this.parser = parser;
  }

  private static Map<String, Integer> numbered(String names) {
    Map<String, Integer> numbers = new HashMap<>();
    for (String name : names.split(" ", -1)) {
      numbers.put(name, numbers.size());
    }
    return Map.copyOf(numbers);
  }

  /**
   * @throws IOException unless the bytes are one JSON object
   */
  static InstanceFields parse(byte[] bytes) throws IOException {
    try (JsonParser parser = parserOf(bytes)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("expected a JSON object");
      }
      InstanceFields fields = new InstanceFields(parser);
      fields.readAll();
      if (parser.nextToken() != null) {
        throw new IOException("more data follows the JSON object");
      }
      return fields;
    } catch (JsonProcessingException e) {
      throw new IOException(e.getOriginalMessage(), e); // getMessage has two lines
    } catch (NumberFormatException e) {
      throw new IOException("the exponent of a number is too large", e);
    }
  }

  /** Jackson reads bytes faster than text, but accepts UTF-16 and some invalid UTF-8 there. */
  private static JsonParser parserOf(byte[] bytes) throws IOException {
    for (byte each : bytes) {
      if (each <= 0) {
        return JSON.createParser(SavedText.withoutMark(Codec.TEXT.decode(bytes)));
      }
    }
    return JSON.createParser(bytes);
  }

  /** Those of Spring Cloud are the metadata in its payload. Other payloads can have any shape. */
  Map<String, String> attributes() {
    if (ownAttributes != null) {
      return ownAttributes;
    }
    Map<String, String> metadata = new HashMap<>();
    if (payload != null) {
      payload
          .path("metadata")
          .properties()
          .forEach(each -> metadata.put(each.getKey(), plain(each.getValue())));
    }
    return metadata;
  }

  private void readAll() throws IOException {
    BitSet seen = new BitSet();
    for (String field = nextField(seen); field != null; field = nextField(seen)) {
      switch (field) {
        case "name" -> name = anyText();
        case "id" -> id = anyText();
        case "address" -> address = text();
        case "port" -> port = number();
        case "sslPort" -> sslPort = number();
        case "enabled" -> enabled = flag();
        case "registrationTimeUTC" -> registrationTime = anyText();
        case "serviceType" -> serviceType = anyText();
        case "uriSpec" -> readUriSpec();
        case "payload" -> payload = JSON.readTree(parser); // Curator can write a name twice there.
        case "scheme" -> scheme = text();
        case "zone" -> zone = text();
        case "weight" -> weight = number();
        case "warmth" -> warmth = number();
        case "health" -> health = text();
        case "draining" -> draining = flag();
        case "attributes" -> ownAttributes = isObject("attributes") ? readAttributes() : null;
        case "registration" -> registration = anyText();
        case "process" -> process = anyText();
        case "client" -> client = anyText();
        case StoredFormat.VERSION -> formatVersion = anyText();
        default -> parser.skipChildren();
      }
    }
  }

  private Map<String, String> readAttributes() throws IOException {
    Map<String, String> found = new HashMap<>();
    for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
      if (parser.nextToken() != JsonToken.VALUE_NULL && found.put(key, anyText()) != null) {
        throw twice(key);
      }
    }
    return found;
  }

  private void readUriSpec() throws IOException {
    if (!isObject("uriSpec")) {
      return;
    }
    BitSet seen = new BitSet();
    for (String field = nextField(seen); field != null; field = nextField(seen)) {
      if (!field.equals("parts")) {
        parser.skipChildren();
      } else if (expect(parser.isExpectedStartArrayToken(), "a list", "parts")) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          if (isObject("parts")) {
            uriParts.add(readUriPart());
          }
        }
      }
    }
  }

  private UriPart readUriPart() throws IOException {
    String value = "";
    boolean isVariable = false;
    BitSet seen = new BitSet();
    for (String field = nextField(seen); field != null; field = nextField(seen)) {
      switch (field) {
        case "value" -> value = text();
        case "variable" -> isVariable = flag();
        default -> parser.skipChildren();
      }
    }
    return new UriPart(value, isVariable);
  }

  /**
   * Moves to the next field that is not null, and returns its name; null at the end of the object.
   *
   * @param seen the numbers of the {@link #KNOWN} names that the object has had
   */
  private @Nullable String nextField(BitSet seen) throws IOException {
    for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
      Integer number = KNOWN.get(field);
      if (number != null) {
        if (seen.get(number)) {
          throw twice(field);
        }
        seen.set(number);
      }
      if (parser.nextToken() != JsonToken.VALUE_NULL) {
        return field;
      }
    }
    return null;
  }

  private static IOException twice(String field) {
    return new IOException("the field " + field + " appears twice");
  }

  private String anyText() throws IOException {
    return parser.hasToken(JsonToken.VALUE_STRING)
        ? parser.getText()
        : plain(JSON.readTree(parser));
  }

  private static String plain(JsonNode value) {
    return value.isValueNode() ? value.asText() : JSON.convertValue(value, Object.class).toString();
  }

  private String text() throws IOException {
    boolean isText = parser.hasToken(JsonToken.VALUE_STRING);
    return expect(isText, "a text", parser.currentName()) ? parser.getText() : "";
  }

  private boolean flag() throws IOException {
    return expect(parser.currentToken().isBoolean(), "a boolean", parser.currentName())
        && parser.getBooleanValue();
  }

  private int number() throws IOException {
    if (!expect(parser.currentToken().isNumeric(), "a number", parser.currentName())) {
      return 0;
    }
    if (parser.isExpectedNumberIntToken() && parser.getNumberType() == JsonParser.NumberType.INT) {
      return parser.getIntValue();
    }
    try {
      return parser.getDecimalValue().intValueExact();
    } catch (ArithmeticException e) {
      refuse("an int", parser.currentName());
      return 0;
    }
  }

  private boolean isObject(String field) throws IOException {
    return expect(parser.isExpectedStartObjectToken(), "an object", field);
  }

  private boolean expect(boolean hasType, String what, String field) throws IOException {
    if (!hasType) {
      refuse(what, field);
    }
    return hasType;
  }

  /** Skips the present value, and notes it as the problem. */
  private void refuse(String what, String field) throws IOException {
    JsonNode value = JSON.readTree(parser);
    Object found = value.isTextual() ? "'" + value.textValue() + "'" : value;
    problem = "expected %s in %s, found %s".formatted(what, field, found);
  }
}
