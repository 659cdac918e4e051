package io.quorate.server.console;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.internal.Envelope;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Recognizes the data that Curator, Spring Cloud and our own recipes write. */
final class Formats {
  /** Curator's queues write this version, then the code 1 and the length of an item. */
  private static final int CURATOR_QUEUE_VERSION = 0x0001_0001;

  private static final int CURATOR_QUEUE_HEADER_BYTES = 9;

  /**
   * @param summary what the data means; may be empty
   */
  record Known(String format, String summary) {
    static final Known BINARY = new Known("binary", "");
    static final Known JSON = new Known("JSON", "");
  }

  private Formats() {}

  static Known ofJson(byte[] data) {
    JsonNode json = ConsoleJson.read(data, JsonNode.class);

    Instance instance = json.has("name") ? instanceOf(data) : null;
    if (instance == null) {
      return Known.JSON;
    }
    boolean isSpring =
        json.path("payload").path("@class").asText().contains("springframework.cloud");
    return new Known(
        (isSpring ? "Spring Cloud" : json.has("registration") ? "Quorate" : "Curator")
            + " service instance",
        "%s at %s:%d".formatted(json.get("name").asText(), instance.host(), instance.port()));
  }

  static Known ofBinary(byte[] data) {
    ByteBuffer in = ByteBuffer.wrap(data);
    if (data.length == Long.BYTES) {
      return new Known("64-bit number, as in Curator's atomic long", Long.toString(in.getLong()));
    }
    if (data.length == Integer.BYTES) {
      return new Known(
          "32-bit number, as in Curator's shared count", Integer.toString(in.getInt()));
    }
    if (data.length > CURATOR_QUEUE_HEADER_BYTES
        && in.getInt() == CURATOR_QUEUE_VERSION
        && in.get() == 1) {
      int length = in.getInt();
      if (length >= 0 && length < in.remaining()) {
        byte[] item = Arrays.copyOfRange(data, in.position(), in.position() + length);
        return new Known("Curator queue item", Value.plainPreview(item));
      }
    }
    Envelope item = itemOf(data);
    return item == null
        ? Known.BINARY
        : new Known("queue item", Value.plainPreview(item.payload()));
  }

  /** Returns null if the data is no instance of a service. */
  private static @Nullable Instance instanceOf(byte[] data) {
    try {
      return InstancePayload.decode("instance", data);
    } catch (CodecException e) {
      return null;
    }
  }

  /** Returns null if the data is no item of a queue. */
  static @Nullable Envelope itemOf(byte[] data) {
    try {
      return Envelope.decode(data);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
