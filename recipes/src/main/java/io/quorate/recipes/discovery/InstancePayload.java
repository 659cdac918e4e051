package io.quorate.recipes.discovery;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON in the znode of an instance.
 *
 * <p>The first fields are those of Curator's service discovery and of Spring Cloud Zookeeper, so
 * both sides find each other's instances. Only {@code address} is required, and unknown fields are
 * skipped.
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
    String host = instance.host();
    String uri =
        "%s://%s:%d"
            .formatted(
                instance.scheme(), host.contains(":") ? "[" + host + "]" : host, instance.port());
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("name", service);
    fields.put("id", instance.id());
    fields.put("address", host);
    fields.put("port", instance.port());
    fields.put("sslPort", instance.scheme().equals(HTTPS) ? instance.port() : null);
    fields.put(
        "uriSpec",
        Map.of("parts", List.of(new TreeMap<>(Map.of("value", uri, "variable", false)))));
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
    } catch (IOException e) {
      return false;
    }
  }

  private static Map<String, Object> fields(byte[] bytes) throws IOException {
    try (JsonParser parser = PARSERS.createParser(bytes)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("expected a JSON object");
      }
      return fields(parser);
    } catch (JsonProcessingException e) {
      throw new IOException(e.getOriginalMessage(), e); // getMessage has two lines
    }
  }

  /** Reads the remaining fields of an object, except those that are null. */
  private static Map<String, Object> fields(JsonParser parser) throws IOException {
    Map<String, Object> fields = new TreeMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      if (parser.nextToken() != JsonToken.VALUE_NULL) {
        fields.put(name, value(parser));
      }
    }
    return fields;
  }

  /** Reads the current value as a map, a list or a string. */
  private static Object value(JsonParser parser) throws IOException {
    if (!parser.isExpectedStartArrayToken()) {
      return parser.isExpectedStartObjectToken() ? fields(parser) : parser.getText();
    }
    List<Object> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(parser));
    }
    return elements;
  }

  private static Instance instance(String id, Map<String, Object> fields) {
    boolean secure = fields.get("scheme") == null && fields.get("sslPort") != null;
    Map<String, String> attributes = attributes(fields);
    String status = attributes.getOrDefault("instance_status", ""); // of Spring Cloud
    boolean disabled =
        "false".equals(fields.get("enabled"))
            || !(status.isBlank() || status.equalsIgnoreCase("UP"));
    String health = text(fields, "health", Health.UP.name());
    return new Instance(
        id,
        text(fields, "address", ""),
        Integer.parseInt(text(fields, secure ? "sslPort" : "port", "0")),
        text(fields, "scheme", secure ? HTTPS : "http"),
        text(fields, "zone", ""),
        Integer.parseInt(text(fields, "weight", "1")),
        // One that a newer writer knows is better than DOWN, and worse than UP.
        Stream.of(Health.values())
            .filter(each -> each.name().equals(health))
            .findFirst()
            .orElse(Health.DEGRADED),
        Boolean.parseBoolean(text(fields, "draining", String.valueOf(disabled))),
        attributes);
  }

  private static String text(Map<String, Object> fields, String name, String otherwise) {
    Object value = fields.get(name);
    return value == null ? otherwise : value.toString();
  }

  /** Those of Spring Cloud are the metadata in its payload. */
  private static Map<String, String> attributes(Map<String, Object> fields) {
    Object found = fields.get("attributes");
    if (found == null && fields.get("payload") instanceof Map<?, ?> payload) {
      found = payload.get("metadata");
    }
    Map<String, String> attributes = new TreeMap<>();
    if (found instanceof Map<?, ?> all) {
      all.forEach(
          (name, value) -> {
            if (value != null) {
              attributes.put(name.toString(), value.toString());
            }
          });
    } else if (found != null) {
      throw new IllegalArgumentException("expected attributes with names, found " + found);
    }
    return attributes;
  }
}
