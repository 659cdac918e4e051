package io.quorate.server.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Draws values for a schema of the OpenAPI description. A few of them violate it. */
final class SchemaValues {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** The characters that parsers, paths and formats treat specially. */
  private static final List<String> ODD_PARTS =
      List.of(
          "",
          "/",
          "//",
          "/.",
          "/..",
          " ",
          "\0",
          "\n",
          "\r\n",
          "%",
          "%s",
          "%2F",
          "\"",
          "\\",
          "+",
          "-",
          "-1",
          "0",
          "&",
          "#",
          "?",
          "{",
          "{a}",
          ":",
          "::1",
          "[",
          "\u00e4",
          "\u0085",
          "\u2028",
          "\ud800",
          "\udc00",
          "\ud83d\ude00",
          "\uffff",
          "\u0663",
          "=",
          "/zookeeper",
          "/history",
          "/lock-0000000000",
          "/read-9999999999",
          "/permits-0-0000000001",
          "9223372036854775808",
          "9223372036854775807",
          "-4294967295",
          "-2147483648",
          "-2147483647");

  private final FuzzInput input;
  private final Map<String, List<String>> known;

  /** One value in so many is odd. */
  private final int oddOneIn;

  /**
   * @param known the texts that make sense for a field, such as the id of an open lease
   */
  SchemaValues(FuzzInput input, Map<String, List<String>> known, int oddOneIn) {
    this.input = input;
    this.known = known;
    this.oddOneIn = oddOneIn;
  }

  JsonNode of(String name, JsonNode schema) {
    if (input.oneIn(4 * oddOneIn)) {
      return ofAnyType();
    }
    return switch (schema.path("type").asText()) {
      case "object" -> object(schema);
      case "string" -> JSON.textNode(text(name, schema));
      case "array" ->
          input.oneIn(oddOneIn)
              ? JSON.arrayNode()
              : JSON.arrayNode().add(of(name, schema.path("items")));
      case "integer" -> integer(schema);
      case "boolean" -> JSON.booleanNode(input.oneIn(2));
      default -> throw new IllegalArgumentException("Expected a known type, found " + schema);
    };
  }

  private JsonNode ofAnyType() {
    return input.pick(
        List.of(
            JSON.nullNode(),
            JSON.booleanNode(true),
            JSON.numberNode(1),
            JSON.numberNode(1.5),
            JSON.numberNode(new BigDecimal("1e400")),
            JSON.numberNode(new BigDecimal("1.00000000000000000001")),
            JSON.numberNode(BigInteger.ONE.shiftLeft(64)),
            JSON.textNode("1"),
            JSON.arrayNode().add("a"),
            JSON.objectNode(),
            JSON.objectNode().put("a", 1)));
  }

  private ObjectNode object(JsonNode schema) {
    ObjectNode object = JSON.objectNode();
    List<String> required = schema.path("required").valueStream().map(JsonNode::asText).toList();
    for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
      boolean isUsual = required.contains(field.getKey()) || field.getKey().equals("value");
      if (isUsual
          ? !input.oneIn(4 * oddOneIn)
          : input.oneIn(Math.max(4, schema.path("properties").size() / 2))) {
        object.set(field.getKey(), of(field.getKey(), field.getValue()));
      }
    }
    JsonNode further = schema.path("additionalProperties");
    while (further.isObject() && input.oneIn(2)) {
      object.set(text("", further), of("", further));
    }
    if (input.oneIn(4 * oddOneIn)) {
      object.set("unknown", ofAnyType());
    }
    return object;
  }

  private JsonNode integer(JsonNode schema) {
    long min = schema.path("minimum").asLong();
    long max = schema.path("maximum").asLong();
    return JSON.numberNode(
        input.oneIn(oddOneIn)
            ? input.pick(List.of(min - 1, max + 1, min + (1L << 32), Long.MIN_VALUE))
            : input.pick(List.of(min, min, min + 1, min + 2, max)));
  }

  private String text(String name, JsonNode schema) {
    String usual = usualText(name, schema);
    if (!input.oneIn(oddOneIn)) {
      return usual;
    }
    int cut = input.below(usual.length() + 1);
    int length = schema.path("maxLength").asInt(70_000) + input.below(3) - 1;
    return switch (input.below(6)) {
      case 0 -> input.pick(ODD_PARTS);
      case 1 -> usual.substring(0, cut);
      case 2 -> usual.substring(0, cut) + input.pick(ODD_PARTS) + usual.substring(cut);
      case 3 -> (usual + input.pick(List.of("a", "/a")).repeat(length)).substring(0, length);
      default -> usual + input.pick(ODD_PARTS);
    };
  }

  private String usualText(String name, JsonNode schema) {
    if (known.containsKey(name)) {
      return input.pick(known.get(name));
    }
    List<String> described =
        Stream.concat(
                schema.path("enum").valueStream(),
                Stream.of(schema.path("example"), schema.path("default")))
            .filter(JsonNode::isTextual)
            .map(JsonNode::asText)
            .toList();
    if (described.isEmpty() && schema.has("pattern")) {
      throw new IllegalArgumentException("Expected an example or a known value for " + name);
    }
    return described.isEmpty() ? "text" : input.pick(described);
  }
}
