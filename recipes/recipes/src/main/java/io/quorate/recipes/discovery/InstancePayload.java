package io.quorate.recipes.discovery;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.internal.Numbers;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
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

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .disable(JsonNodeFeature.READ_NULL_PROPERTIES)
          .build();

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
    if (instance.warmth() < Instance.WARM) {
      fields.put("warmth", instance.warmth());
    }
    fields.put("health", instance.health().name());
    fields.put("draining", instance.draining());
    fields.put("attributes", instance.attributes());
    fields.put("registration", registration);
    byte[] bytes =
        Codec.<Object>of("an instance", JSON::writeValueAsBytes, JSON::readTree).encode(fields);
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
    return read(id, bytes).instance();
  }

  /** An instance, and the text that tells its run from others with the same id. */
  record Registered(Instance instance, String registration) {}

  /** As {@link #decode}. The time of the registration identifies a run of Curator. */
  static Registered read(String id, byte @Nullable [] bytes) {
    return Codec.<Registered>of(
            "an instance",
            registered -> new byte[0],
            data -> {
              JsonNode fields = fields(data);
              String time = fields.path("registrationTimeUTC").asText("");
              return new Registered(instance(id, fields), fields.path("registration").asText(time));
            })
        .decode(bytes == null ? new byte[0] : bytes);
  }

  /** Returns whether {@code registration} wrote these bytes. */
  static boolean isOf(String registration, byte @Nullable [] bytes) {
    try {
      return bytes != null && registration.equals(fields(bytes).path("registration").textValue());
    } catch (IOException | CodecException e) {
      return false;
    }
  }

  /** Returns the JSON object without the fields that are null. */
  private static JsonNode fields(byte[] bytes) throws IOException {
    String text = Codec.TEXT.decode(bytes);
    // Some editors begin a file with a byte order mark.
    try (JsonParser parser = JSON.createParser(text.substring(text.startsWith("\uFEFF") ? 1 : 0))) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("expected a JSON object");
      }
      JsonNode fields = object(parser);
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

  private static JsonNode object(JsonParser parser) throws IOException {
    boolean isRoot = parser.getParsingContext().getParent().inRoot();
    Map<String, JsonNode> fields = new LinkedHashMap<>(isRoot ? 32 : 4);
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      // Curator can write a name twice in a payload.
      boolean isPayload = parser.nextToken().isStructStart() && isRoot && name.equals("payload");
      JsonNode value = isPayload ? JSON.readTree(parser) : value(parser);
      if (fields.put(name, value) != null) {
        throw new IOException("the field " + name + " appears twice");
      }
    }
    fields.values().removeIf(JsonNode::isNull);
    return new ObjectNode(JSON.getNodeFactory(), fields);
  }

  /** Avoids {@code readTree}, which creates a context for each value. */
  private static JsonNode value(JsonParser parser) throws IOException {
    JsonNodeFactory nodes = JSON.getNodeFactory();
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> {
        ArrayNode array = nodes.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(value(parser));
        }
        yield array;
      }
      case VALUE_STRING -> nodes.textNode(parser.getText());
      case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(parser.getBooleanValue());
      case VALUE_NULL -> nodes.nullNode();
      default ->
          parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                  && parser.getNumberType() == JsonParser.NumberType.INT
              ? nodes.numberNode(parser.getIntValue())
              : JSON.<JsonNode>readTree(parser);
    };
  }

  private static Instance instance(String id, JsonNode fields) {
    String built = buildUriSpec(id, fields);
    String address = text(fields, "address", "");
    // Curator requires no address and does not check ports. It always writes the time.
    boolean isChecked = built == null && !fields.has("registrationTimeUTC");
    if (isChecked && address.isBlank()) {
      throw new IllegalArgumentException("expected an address, found '" + address + "'");
    }
    int plainPort = number(fields, "port", -1);
    int sslPort = number(fields, "sslPort", -1);
    if (isChecked) {
      Numbers.inRange("a port", number(fields, "port", 0), 0, Instance.PORT_MAX);
      Numbers.inRange("an SSL port", number(fields, "sslPort", 0), 0, Instance.PORT_MAX);
    }
    boolean needsUri = address.isBlank() || !isPort(plainPort) || !fields.has("scheme");
    InstanceUri uri = built != null && needsUri ? InstanceUri.parse(built) : null;
    String usualScheme = sslPort > 0 ? HTTPS : "http";
    String scheme =
        text(fields, "scheme", uri == null || uri.scheme().isBlank() ? usualScheme : uri.scheme());
    String host =
        InstanceUri.withoutBrackets(address.isBlank() && uri != null ? uri.host() : address);
    int port = port(scheme, plainPort, sslPort, uri);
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
        health(health),
        flag(fields, "draining", disabled),
        attributes,
        built,
        number(fields, "warmth", Instance.WARM));
  }

  private static int port(String scheme, int plainPort, int sslPort, @Nullable InstanceUri uri) {
    if (scheme.equals(HTTPS) && isPort(sslPort)) {
      return sslPort;
    }
    if (isPort(plainPort)) {
      return plainPort;
    }
    return IntStream.of(uri == null ? -1 : uri.port(), sslPort)
        .filter(InstancePayload::isPort)
        .findFirst()
        .orElse(plainPort == 0 ? 0 : -1);
  }

  private static boolean isPort(int number) {
    return number > 0 && number <= Instance.PORT_MAX;
  }

  private static Health health(String name) {
    try {
      return Health.valueOf(name);
    } catch (IllegalArgumentException e) {
      // One that a newer writer knows is better than DOWN, and worse than UP.
      return Health.DEGRADED;
    }
  }

  /** Returns the same text as Curator's {@code buildUriSpec()}, or null if there is no spec. */
  private static @Nullable String buildUriSpec(String id, JsonNode fields) {
    JsonNode spec = field(fields, "uriSpec", JsonNode::isObject, "an object");
    JsonNode parts = field(spec, "parts", JsonNode::isArray, "a list");
    if (parts.isEmpty()) {
      return null;
    }
    StringBuilder uri = new StringBuilder();
    for (JsonNode part : parts) {
      if (!part.isObject()) {
        throw new IllegalArgumentException("expected an object in parts, found " + part);
      }
      String value = text(part, "value", "");
      uri.append(flag(part, "variable", false) ? variable(value, id, fields) : value);
    }
    return uri.toString();
  }

  private static String variable(String name, String id, JsonNode fields) {
    return switch (name) {
      case "[" -> "{";
      case "]" -> "}";
      case "scheme" -> fields.has("sslPort") ? HTTPS : "http";
      // The znode of a sequential instance has a number after its id.
      case "id" -> text(fields, "id", id);
      case "name", "address" -> text(fields, name, "");
      case "port" -> fields.path("port").asText("");
      case "ssl-port" -> fields.path("sslPort").asText("");
      case "registration-time-utc" -> fields.path("registrationTimeUTC").asText("0");
      case "service-type" -> text(fields, "serviceType", "DYNAMIC").toLowerCase(Locale.ROOT);
      default -> "";
    };
  }

  /** Returns a missing node if there is no such field. */
  private static JsonNode field(
      JsonNode fields, String name, Predicate<JsonNode> hasType, String what) {
    JsonNode value = fields.path(name);
    if (!value.isMissingNode() && !hasType.test(value)) {
      Object found = value.isTextual() ? "'" + value.textValue() + "'" : value;
      throw new IllegalArgumentException(
          "expected %s in %s, found %s".formatted(what, name, found));
    }
    return value;
  }

  private static String text(JsonNode fields, String name, String otherwise) {
    return field(fields, name, JsonNode::isTextual, "a text").asText(otherwise);
  }

  private static boolean flag(JsonNode fields, String name, boolean otherwise) {
    return field(fields, name, JsonNode::isBoolean, "a boolean").asBoolean(otherwise);
  }

  private static int number(JsonNode fields, String name, int otherwise) {
    JsonNode number = field(fields, name, JsonNode::isNumber, "a number");
    try {
      return number.isMissingNode() ? otherwise : number.decimalValue().intValueExact();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(
          "expected an int in %s, found %s".formatted(name, number), e);
    }
  }

  /** Those of Spring Cloud are the metadata in its payload. Other payloads can have any shape. */
  private static Map<String, String> attributes(JsonNode fields) {
    JsonNode own = field(fields, "attributes", JsonNode::isObject, "an object");
    Map<String, String> attributes = new TreeMap<>();
    for (Map.Entry<String, JsonNode> each :
        (own.isObject() ? own : fields.at("/payload/metadata")).properties()) {
      JsonNode value = each.getValue();
      Object plain = value.isValueNode() ? value.asText() : JSON.convertValue(value, Object.class);
      attributes.put(each.getKey(), plain.toString());
    }
    return attributes;
  }
}
