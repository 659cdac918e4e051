package io.quorate.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.ZnodeLifetime;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.access.AclRules;
import io.quorate.server.access.AclText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One line of an export: a znode as a JSON object. Fields with default values are left out. The
 * format is described in docs/operations/internals/command-line.md.
 *
 * @param path relative to the exported znode, which is {@code /}
 */
record ExportLine(String path, ZnodeContent content) {
  private static final List<String> FIELDS =
      List.of("path", "data", "base64", "acl", "container", "ttlMillis", "expiresAt");
  private static final int SHOWN_CHARS_MAX = 60;
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  String toJson() {
    ObjectNode line = JSON.createObjectNode().put("path", path);
    byte[] data = content.data();
    if (data != null) {
      String text = asText(data);
      if (text != null) {
        line.put("data", text);
      } else {
        line.put("base64", Base64.getEncoder().encodeToString(data));
      }
    }
    if (!content.acl().isEmpty()) {
      ArrayNode entries = line.putArray("acl");
      content.acl().forEach(entry -> entries.add(AclText.of(entry)));
    }
    ZnodeLifetime lifetime = content.lifetime();
    if (lifetime.container()) {
      line.put("container", true);
    }
    if (!lifetime.ttl().isZero()) {
      line.put("ttlMillis", lifetime.ttl().toMillis());
    }
    if (lifetime.expiresAtMillis() != 0) {
      line.put("expiresAt", Instant.ofEpochMilli(lifetime.expiresAtMillis()).toString());
    }
    return line.toString();
  }

  /** Returns null unless the data is UTF-8 whose only control characters are tabs and line ends. */
  private static @Nullable String asText(byte[] data) {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(data)).toString();
      boolean binary =
          text.chars().anyMatch(c -> Character.isISOControl(c) && "\t\n\r".indexOf(c) < 0);
      return binary ? null : text;
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  /**
   * Parses a line in UTF-8.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  static ExportLine parse(byte[] json) throws IOException {
    JsonNode line;
    try {
      line = JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "expected a JSON object, found an error near column %d: %s"
              .formatted(e.getLocation().getColumnNr(), e.getOriginalMessage().split(" \\(", 2)[0]),
          e);
    }
    expect(line.isObject(), "a JSON object", line);
    for (Map.Entry<String, JsonNode> field : line.properties()) {
      expect(FIELDS.contains(field.getKey()), "one of the fields " + FIELDS, field.getKey());
    }
    String path = text(line.path("path"), "path");
    String problem = ZnodePath.problemWith(path);
    expect(problem == null, "a valid path (" + problem + ")", path);
    ZnodeContent content = new ZnodeContent(data(line), acl(line), lifetime(line), false);
    return new ExportLine(path, content);
  }

  private static byte @Nullable [] data(JsonNode line) {
    expect(!line.has("data") || !line.has("base64"), "either data or base64", "both");
    byte[] data = null;
    if (line.has("data")) {
      String text = text(line.path("data"), "data");
      expect(UTF_8.newEncoder().canEncode(text), "Unicode text as data", "a lone surrogate");
      data = text.getBytes(UTF_8);
    } else if (line.has("base64")) {
      String text = text(line.path("base64"), "base64");
      try {
        data = Base64.getDecoder().decode(text);
      } catch (IllegalArgumentException e) {
        throw invalid("valid base64", text);
      }
    }
    if (data != null && data.length > DataLimits.DATA_BYTES_MAX) {
      throw invalid("at most " + DataLimits.DATA_BYTES_MAX + " bytes of data", data.length);
    }
    return data;
  }

  private static List<Acl> acl(JsonNode line) {
    JsonNode entries = line.path("acl");
    if (entries.isMissingNode()) {
      return List.of();
    }
    expect(entries.isArray() && !entries.isEmpty(), "an array with entries as acl", entries);
    List<Acl> acl =
        entries.valueStream().map(entry -> AclText.parseEntry(text(entry, "acl entry"))).toList();
    for (Acl entry : acl) {
      Identity identity = entry.identity();
      boolean valid = identity.scheme().equals(Identity.AUTH) || AclRules.isValid(identity);
      expect(valid, "known schemes with valid ids as acl", entries);
    }
    return acl;
  }

  private static ZnodeLifetime lifetime(JsonNode line) {
    JsonNode container = line.path("container");
    expect(
        container.isMissingNode() || container.isBoolean(),
        "true or false as container",
        container);
    JsonNode ttl = line.path("ttlMillis");
    if (!ttl.isMissingNode()) {
      expect(
          (ttl.isInt() || ttl.isLong()) && ttl.asLong() > 0,
          "a whole number above 0 as ttlMillis",
          ttl);
      expect(!container.asBoolean(), "either container or ttlMillis", "both");
    }
    long expiresAtMillis = 0;
    if (line.has("expiresAt")) {
      String time = text(line.path("expiresAt"), "expiresAt");
      try {
        expiresAtMillis = Instant.parse(time).toEpochMilli();
      } catch (DateTimeException | ArithmeticException e) {
        throw invalid("a time such as 2030-01-31T12:00:00Z as expiresAt", time);
      }
    }
    return new ZnodeLifetime(
        container.asBoolean(), Duration.ofMillis(ttl.asLong()), expiresAtMillis, Duration.ZERO);
  }

  private static String text(JsonNode value, String name) {
    expect(value.isTextual(), "a string as " + name, value.isMissingNode() ? "none" : value);
    return value.textValue();
  }

  private static void expect(boolean condition, String expected, Object found) {
    if (!condition) {
      throw invalid(expected, found);
    }
  }

  private static IllegalArgumentException invalid(String expected, Object found) {
    String text = found.toString();
    String shown =
        text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "..." : text;
    return new IllegalArgumentException("expected " + expected + ", found " + shown);
  }
}
