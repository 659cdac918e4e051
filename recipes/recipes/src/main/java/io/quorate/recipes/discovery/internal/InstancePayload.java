package io.quorate.recipes.discovery.internal;

import static io.quorate.recipes.discovery.internal.InstanceFields.JSON;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON in the znode of an instance.
 *
 * <p>The first fields are those of Curator's service discovery and of Spring Cloud Zookeeper, so
 * both sides find each other's instances. Only {@code address} is required, and not even that in
 * data that Curator wrote. Unknown fields are skipped. A known field must have the right type.
 */
public final class InstancePayload {

  /** Callers read the data of thousands of instances at once. */
  public static final int BYTES_MAX = 64 << 10;

  private static final int USUAL_BYTES = 512;

  private static final StoredFormat FORMAT =
      new StoredFormat("The instance", 1, "Register it again.");

  private static final String HTTPS = "https";

  private static final String HTTP = "http";

  private InstancePayload() {}

  /**
   * @param registration identifies the {@link Registration} that writes this
   */
  public static byte[] encode(String service, Instance instance, String registration) {
    return encode(service, instance, registration, registration, "");
  }

  /**
   * @param registration identifies the run of the instance, which all its workers share
   * @param process identifies the {@link Registration} that writes this
   * @param client the name of its client; can be empty
   */
  public static byte[] encode(
      String service, Instance instance, String registration, String process, String client) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(USUAL_BYTES);
    try (JsonGenerator json = JSON.createGenerator(out)) {
      json.writeStartObject();
      writeCuratorFields(json, service, instance);
      writeOwnFields(json, instance);
      json.writeStringField("registration", registration);
      if (!process.equals(registration)) {
        json.writeStringField("process", process);
      }
      if (!client.isEmpty()) {
        json.writeStringField("client", client);
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new CodecException("cannot write an instance: " + e.getMessage(), e);
    }
    byte[] bytes = out.toByteArray();
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "expected an instance of at most %d bytes of JSON, found %d: %s"
              .formatted(BYTES_MAX, bytes.length, instance.id()));
    }
    return bytes;
  }

  private static void writeCuratorFields(JsonGenerator json, String service, Instance instance)
      throws IOException {
    json.writeStringField("name", service);
    json.writeStringField("id", instance.id());
    json.writeStringField("address", instance.host());
    json.writeNumberField("port", instance.port());
    if (instance.scheme().equals(HTTPS)) {
      json.writeNumberField("sslPort", instance.port());
    } else {
      json.writeNullField("sslPort");
    }
    json.writeObjectFieldStart("uriSpec");
    json.writeArrayFieldStart("parts");
    json.writeStartObject();
    json.writeStringField("value", instance.uriText());
    json.writeBooleanField("variable", false);
    json.writeEndObject();
    json.writeEndArray();
    json.writeEndObject();
    json.writeBooleanField("enabled", instance.isAvailable());
    json.writeNullField("payload");
  }

  private static void writeOwnFields(JsonGenerator json, Instance instance) throws IOException {
    json.writeStringField("scheme", instance.scheme());
    json.writeStringField("zone", instance.zone());
    json.writeNumberField("weight", instance.weight());
    if (instance.warmth() < InstanceLimits.WARM) {
      json.writeNumberField("warmth", instance.warmth());
    }
    json.writeStringField("health", instance.health().name());
    json.writeBooleanField("draining", instance.draining());
    json.writeObjectFieldStart("attributes");
    for (Map.Entry<String, String> attribute : instance.attributes().entrySet()) {
      json.writeStringField(attribute.getKey(), attribute.getValue());
    }
    json.writeEndObject();
  }

  /**
   * @throws CodecException if these bytes are no instance
   */
  public static Instance decode(String id, byte @Nullable [] bytes) {
    return read(id, bytes).instance();
  }

  /**
   * An instance, the text that tells its run from others with the same id, and the name of its
   * client.
   */
  public record Registered(Instance instance, String registration, String client) {}

  /** As {@link #decode}. The time of the registration identifies a run of Curator. */
  public static Registered read(String id, byte @Nullable [] bytes) {
    return Codec.<Registered>of(
            "an instance",
            registered -> new byte[0],
            data -> {
              InstanceFields fields = InstanceFields.parse(data);
              FORMAT.requireSupported(id, fields.formatVersion);
              String time = requireNonNullElse(fields.registrationTime, "");
              return new Registered(
                  instance(id, fields),
                  requireNonNullElse(fields.registration, time),
                  requireNonNullElse(fields.client, ""));
            })
        .decode(bytes == null ? new byte[0] : bytes);
  }

  /** Returns the refusal of an instance with a newer version; null for all other data. */
  public static @Nullable UnreadableRecordException newer(String path, byte @Nullable [] bytes) {
    try {
      FORMAT.requireSupported(path, StoredJson.peek(bytes, StoredFormat.VERSION));
      return null;
    } catch (UnreadableRecordException e) {
      return e.isNewer() ? e : null;
    }
  }

  /**
   * Returns the changed data of an instance with the stored fields that this build does not know.
   * Damaged data is replaced.
   *
   * @throws UnreadableRecordException if the stored instance has a newer version
   */
  public static byte[] rewrite(String path, byte @Nullable [] stored, byte[] changed) {
    UnreadableRecordException newer = newer(path, stored);
    if (newer != null) {
      throw newer;
    }
    try {
      Registered was = read("any", stored);
      // With these values, the encoder also writes its optional fields.
      byte[] understood = encode("any", was.instance().warmth(1), "a", "b", "c");
      return StoredJson.keepUnknownFields(Objects.requireNonNull(stored), understood, changed);
    } catch (CodecException | IllegalArgumentException e) {
      return changed;
    }
  }

  /** Returns whether a process wrote these bytes. */
  public static boolean isOf(String process, byte @Nullable [] bytes) {
    try {
      InstanceFields fields = InstanceFields.parse(requireNonNullElse(bytes, new byte[0]));
      return process.equals(fields.process != null ? fields.process : fields.registration);
    } catch (IOException | CodecException e) {
      return false;
    }
  }

  private static Instance instance(String id, InstanceFields fields) {
    if (fields.problem != null) {
      throw new IllegalArgumentException(fields.problem);
    }
    String built = buildUriSpec(id, fields);
    String address = requireNonNullElse(fields.address, "");
    // Curator requires no address and does not check ports. It always writes the time.
    boolean isChecked = built == null && fields.registrationTime == null;
    if (isChecked && address.isBlank()) {
      throw new IllegalArgumentException("expected an address, found '" + address + "'");
    }
    int plainPort = requireNonNullElse(fields.port, -1);
    int sslPort = requireNonNullElse(fields.sslPort, -1);
    if (isChecked) {
      Numbers.inRange("a port", requireNonNullElse(fields.port, 0), 0, InstanceLimits.PORT_MAX);
      Numbers.inRange(
          "an SSL port", requireNonNullElse(fields.sslPort, 0), 0, InstanceLimits.PORT_MAX);
    }
    boolean needsUri = address.isBlank() || !isPort(plainPort) || fields.scheme == null;
    InstanceUri uri = built != null && needsUri ? InstanceUri.parse(built) : null;
    String usualScheme = sslPort > 0 ? HTTPS : HTTP;
    String scheme =
        requireNonNullElse(
            fields.scheme, uri == null || uri.scheme().isBlank() ? usualScheme : uri.scheme());
    String host =
        InstanceUri.withoutBrackets(address.isBlank() && uri != null ? uri.host() : address);
    int port = port(scheme, plainPort, sslPort, uri);
    if (built == null) {
      built = host.isBlank() ? "" : InstanceUri.of(scheme, host, port).text();
    }
    Map<String, String> attributes = fields.attributes();
    String status = attributes.getOrDefault("instance_status", ""); // of Spring Cloud
    boolean disabled =
        !requireNonNullElse(fields.enabled, true)
            || !(status.isBlank() || status.equalsIgnoreCase("UP"));
    String health = requireNonNullElse(fields.health, Health.UP.name());
    return new Instance(
        id,
        host,
        Math.max(0, port),
        scheme.equals(usualScheme) ? usualScheme : scheme, // All instances share the constant.
        requireNonNullElse(fields.zone, ""),
        requireNonNullElse(fields.weight, 1),
        health(health),
        requireNonNullElse(fields.draining, disabled),
        attributes,
        built,
        requireNonNullElse(fields.warmth, InstanceLimits.WARM));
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
    return number > 0 && number <= InstanceLimits.PORT_MAX;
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
  private static @Nullable String buildUriSpec(String id, InstanceFields fields) {
    if (fields.uriParts.isEmpty()) {
      return null;
    }
    if (fields.uriParts.size() == 1 && !fields.uriParts.get(0).isVariable()) {
      return fields.uriParts.get(0).value();
    }
    StringJoiner uri = new StringJoiner("");
    for (InstanceFields.UriPart part : fields.uriParts) {
      uri.add(part.isVariable() ? variable(part.value(), id, fields) : part.value());
    }
    return uri.toString();
  }

  private static String variable(String name, String id, InstanceFields fields) {
    return switch (name) {
      case "[" -> "{";
      case "]" -> "}";
      case "scheme" -> fields.sslPort != null ? HTTPS : HTTP;
      // The znode of a sequential instance has a number after its id.
      case "id" -> requireNonNullElse(fields.id, id);
      case "name" -> requireNonNullElse(fields.name, "");
      case "address" -> requireNonNullElse(fields.address, "");
      case "port" -> Objects.toString(fields.port, "");
      case "ssl-port" -> Objects.toString(fields.sslPort, "");
      case "registration-time-utc" -> requireNonNullElse(fields.registrationTime, "0");
      case "service-type" ->
          requireNonNullElse(fields.serviceType, "DYNAMIC").toLowerCase(Locale.ROOT);
      default -> "";
    };
  }
}
