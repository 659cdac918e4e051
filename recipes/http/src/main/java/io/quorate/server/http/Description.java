package io.quorate.server.http;

import static java.util.stream.Collectors.toUnmodifiableMap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The OpenAPI description. It is the only place that has the URLs and the names, limits and
 * defaults of the parameters. Immutable.
 */
final class Description {
  /**
   * @param id the {@code operationId}
   * @param schema of the body, or of the query as an object
   * @param patterns the compiled patterns of the schema, by their text
   */
  record Operation(String id, String method, JsonNode schema, Map<String, Pattern> patterns) {
    /** A release can be large, so it waits only as an {@link HttpApi.Later}. */
    boolean canWait() {
      return schema.path("properties").has("waitMillis")
          && !schema.path("properties").has("stages");
    }
  }

  private final byte[] text;
  private final JsonNode document;
  private final Map<String, Operation> operations = new HashMap<>();

  Description() {
    try (InputStream in = Description.class.getResourceAsStream("openapi.json")) {
      text = Objects.requireNonNull(in, "openapi.json").readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    document = HttpJson.read(text);
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      String method = path.getValue().fieldNames().next();
      JsonNode operation = path.getValue().path(method);
      JsonNode body = operation.at("/requestBody/content/application~1json/schema");
      JsonNode schema = inline(body.isMissingNode() ? queryOf(operation) : body);
      Parameters.requireSupported(schema);
      operations.put(
          path.getKey(),
          new Operation(
              operation.path("operationId").asText(),
              method.toUpperCase(Locale.ROOT),
              schema,
              patternsIn(schema)));
    }
  }

  private static Map<String, Pattern> patternsIn(JsonNode schema) {
    // Unlike in JavaScript, $ also matches before a final line break in Java.
    return schema.findValuesAsText("pattern").stream()
        .distinct()
        .collect(
            toUnmodifiableMap(text -> text, text -> Pattern.compile(text.replace("$", "\\z"))));
  }

  private JsonNode queryOf(JsonNode operation) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode().put("type", "object");
    ObjectNode properties = schema.putObject("properties");
    for (JsonNode parameter : inline(operation.path("parameters"))) {
      String name = parameter.path("name").asText();
      if (parameter.path("in").asText().equals("query")) {
        properties.set(name, parameter.path("schema"));
        if (parameter.path("required").asBoolean()) {
          schema.withArrayProperty("required").add(name);
        }
      }
    }
    return schema;
  }

  /** Returns a copy in which each reference is replaced by its target. */
  private JsonNode inline(JsonNode node) {
    if (node.has("$ref")) {
      return inline(document.at(node.path("$ref").asText().substring(1)));
    }
    if (node.isArray()) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode();
      node.forEach(element -> copy.add(inline(element)));
      return copy;
    }
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    node.properties().forEach(field -> copy.set(field.getKey(), inline(field.getValue())));
    return node.isObject() ? copy : node;
  }

  byte[] text() {
    return text;
  }

  /** Returns the operation at a path. Each path has one method. */
  @Nullable Operation at(String path) {
    return operations.get(path);
  }
}
