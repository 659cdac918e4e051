package io.quorate.recipes.discovery;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.Json;
import io.quorate.recipes.internal.Numbers;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON in the znode of an instance.
 *
 * <p>The first fields are those of Curator's service discovery and of Spring Cloud Zookeeper, so
 * both sides find each other's instances. Only {@code address} is required, and not even that in
 * data that Curator wrote. Unknown fields are skipped. A known field must have the right type.
 */
final class InstancePayload {
  /** Callers read the data of thousands of instances at once. */
  static final int BYTES_MAX = 64 << 10;

  private static final String HTTPS = "https";

  /** Reads without an object mapper, which takes about 70 ms to start. */
  private static final JsonFactory PARSERS = new JsonFactory();

  /** Creates the object mapper at the first write, so that readers do not wait for it. */
  private static final class LazyEncoder {
    static final Codec<Map<String, Object>> JSON = Json.mapOf(Object.class);
  }

  private InstancePayload() {}

  /**
   * @param registration identifies the {@link Registration} that writes this
   */
  static byte[] encode(String service, Instance instance, String registration) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("name", service);
    fields.put("id", instance.id());
    fields.put("address", instance.host());
    fields.put("port", instance.port());
    fields.put("sslPort", instance.scheme().equals(HTTPS) ? instance.port() : null);
    fields.put(
        "uriSpec",
        Map.of(
            "parts",
            List.of(new TreeMap<>(Map.of("value", instance.uriText(), "variable", false)))));
    fields.put("enabled", instance.isAvailable());
    fields.put("payload", null);
    fields.put("scheme", instance.scheme());
    fields.put("zone", instance.zone());
    fields.put("weight", instance.weight());
    fields.put("health", instance.health().name());
    fields.put("draining", instance.draining());
    fields.put("attributes", instance.attributes());
    fields.put("registration", registration);
    byte[] bytes = LazyEncoder.JSON.encode(fields);
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "expected an instance of at most %d bytes of JSON, found %d: %s"
              .formatted(BYTES_MAX, bytes.length, instance.id()));
    }
    return bytes;
  }

  /**
   * @throws CodecException if these bytes are no instance
   */
  static Instance decode(String id, byte @Nullable [] bytes) {
    return Codec.<Instance>of(
            "an instance", instance -> new byte[0], data -> instance(id, fields(data)))
        .decode(bytes == null ? new byte[0] : bytes);
  }

  /** Returns whether {@code registration} wrote these bytes. */
  static boolean isOf(String registration, byte @Nullable [] bytes) {
    try {
      return bytes != null && registration.equals(fields(bytes).get("registration"));
    } catch (IOException | CodecException e) {
      return false;
    }
  }

  private static Map<String, Object> fields(byte[] bytes) throws IOException {
    String text = Codec.TEXT.decode(bytes);
    // Some editors begin a file with a byte order mark.
    try (JsonParser parser =
        PARSERS.createParser(text.substring(text.startsWith("\uFEFF") ? 1 : 0))) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("expected a JSON object");
      }
      Map<String, Object> fields = fields(parser, true);
      if (parser.nextToken() != null) {
        throw new IOException("more data follows the JSON object");
      }
      return fields;
    } catch (JsonProcessingException e) {
      throw new IOException(e.getOriginalMessage(), e); // getMessage has two lines
    }
  }

  /**
   * Reads the remaining fields of an object, except those that are null.
   *
   * @param unique whether to refuse duplicate names. Curator can write them in a payload
   */
  private static Map<String, Object> fields(JsonParser parser, boolean unique) throws IOException {
    Map<String, Object> fields = new TreeMap<>();
    Set<String> names = new HashSet<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      if (unique && !names.add(name)) {
        throw new IOException("the field " + name + " appears twice");
      }
      if (parser.nextToken() != JsonToken.VALUE_NULL) {
        fields.put(name, value(parser, unique && !name.equals("payload")));
      }
    }
    return fields;
  }

  /** A number as it was written, or null in a list. */
  private record Literal(String text) {
    @Override
    public String toString() {
      return text;
    }
  }

  /** Reads the current value as a map, a list, a string, a boolean or a {@link Literal}. */
  private static Object value(JsonParser parser, boolean unique) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> fields(parser, unique);
      case START_ARRAY -> {
        List<Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(value(parser, unique));
        }
        yield elements;
      }
      case VALUE_STRING -> parser.getText();
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      default -> new Literal(parser.getText());
    };
  }

  private static Instance instance(String id, Map<String, Object> fields) {
    String built = buildUriSpec(id, fields);
    InstanceUri uri = built == null ? null : InstanceUri.parse(built);
    String address = text(fields, "address", "");
    // Curator requires no address and does not check ports. It always writes the time.
    boolean isChecked = built == null && !fields.containsKey("registrationTimeUTC");
    if (isChecked && address.isBlank()) {
      throw new IllegalArgumentException("expected an address, found '" + address + "'");
    }
    int plainPort = number(fields, "port", -1);
    int sslPort = number(fields, "sslPort", -1);
    if (isChecked) {
      Numbers.inRange("a port", number(fields, "port", 0), 0, Instance.PORT_MAX);
      Numbers.inRange("an SSL port", number(fields, "sslPort", 0), 0, Instance.PORT_MAX);
    }
    String usualScheme = sslPort > 0 ? HTTPS : "http";
    String scheme =
        text(fields, "scheme", uri == null || uri.scheme().isBlank() ? usualScheme : uri.scheme());
    String host =
        InstanceUri.withoutBrackets(address.isBlank() && uri != null ? uri.host() : address);
    int port =
        IntStream.of(
                scheme.equals(HTTPS) ? sslPort : -1,
                plainPort,
                uri == null ? -1 : uri.port(),
                sslPort)
            .filter(each -> each > 0 && each <= Instance.PORT_MAX)
            .findFirst()
            .orElse(plainPort == 0 ? 0 : -1);
    if (built == null) {
      built = host.isBlank() ? "" : InstanceUri.of(scheme, host, port).text();
    }
    Map<String, String> attributes = attributes(fields);
    String status = attributes.getOrDefault("instance_status", ""); // of Spring Cloud
    boolean disabled =
        !flag(fields, "enabled", true) || !(status.isBlank() || status.equalsIgnoreCase("UP"));
    String health = text(fields, "health", Health.UP.name());
    return new Instance(
        id,
        host,
        Math.max(0, port),
        scheme,
        text(fields, "zone", ""),
        number(fields, "weight", 1),
        // One that a newer writer knows is better than DOWN, and worse than UP.
        Stream.of(Health.values())
            .filter(each -> each.name().equals(health))
            .findFirst()
            .orElse(Health.DEGRADED),
        flag(fields, "draining", disabled),
        attributes,
        built);
  }

  /** Returns the same text as Curator's {@code buildUriSpec()}, or null if there is no spec. */
  private static @Nullable String buildUriSpec(String id, Map<String, Object> fields) {
    Map<?, ?> spec = field(fields, "uriSpec", Map.class, "an object");
    List<?> parts = spec == null ? null : field(spec, "parts", List.class, "a list");
    if (parts == null || parts.isEmpty()) {
      return null;
    }
    StringBuilder uri = new StringBuilder();
    for (Object each : parts) {
      if (!(each instanceof Map<?, ?> part)) {
        throw new IllegalArgumentException("expected an object in parts, found " + each);
      }
      String value = text(part, "value", "");
      uri.append(flag(part, "variable", false) ? variable(value, id, fields) : value);
    }
    return uri.toString();
  }

  private static Object variable(String name, String id, Map<String, Object> fields) {
    return switch (name) {
      case "[" -> "{";
      case "]" -> "}";
      case "scheme" -> fields.containsKey("sslPort") ? HTTPS : "http";
      // The znode of a sequential instance has a number after its id.
      case "id" -> text(fields, "id", id);
      case "name", "address" -> text(fields, name, "");
      case "port" -> fields.getOrDefault("port", "");
      case "ssl-port" -> fields.getOrDefault("sslPort", "");
      case "registration-time-utc" -> fields.getOrDefault("registrationTimeUTC", "0");
      case "service-type" -> text(fields, "serviceType", "DYNAMIC").toLowerCase(Locale.ROOT);
      default -> "";
    };
  }

  private static <T> @Nullable T field(Map<?, ?> fields, String name, Class<T> type, String what) {
    Object value = fields.get(name);
    if (value != null && !type.isInstance(value)) {
      Object found = value instanceof String ? "'" + value + "'" : value;
      throw new IllegalArgumentException(
          "expected %s in %s, found %s".formatted(what, name, found));
    }
    return type.cast(value);
  }

  private static String text(Map<?, ?> fields, String name, String otherwise) {
    return Objects.requireNonNullElse(field(fields, name, String.class, "a text"), otherwise);
  }

  private static boolean flag(Map<?, ?> fields, String name, boolean otherwise) {
    return Objects.requireNonNullElse(field(fields, name, Boolean.class, "a boolean"), otherwise);
  }

  private static int number(Map<?, ?> fields, String name, int otherwise) {
    Literal number = field(fields, name, Literal.class, "a number");
    try {
      return number == null ? otherwise : new BigDecimal(number.text()).intValueExact();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(
          "expected an int in %s, found %s".formatted(name, number), e);
    }
  }

  /** Those of Spring Cloud are the metadata in its payload. Other payloads can have any shape. */
  private static Map<String, String> attributes(Map<String, Object> fields) {
    Map<?, ?> found = field(fields, "attributes", Map.class, "an object");
    if (found == null
        && fields.get("payload") instanceof Map<?, ?> payload
        && payload.get("metadata") instanceof Map<?, ?> metadata) {
      found = metadata;
    }
    Map<String, String> attributes = new TreeMap<>();
    if (found != null) {
      found.forEach((name, value) -> attributes.put(name.toString(), value.toString()));
    }
    return attributes;
  }
}
