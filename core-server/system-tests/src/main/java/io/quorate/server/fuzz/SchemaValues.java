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

  private final Damage damage;
  private final Map<String, List<String>> known;

  /** One value in so many is odd. */
  private final int oddOneIn;

  /**
   * @param known the texts that make sense for a field, such as the id of an open lease
   */
  SchemaValues(Damage damage, Map<String, List<String>> known, int oddOneIn) {
    this.damage = damage;
    this.known = known;
    this.oddOneIn = oddOneIn;
  }

  private boolean oneIn(int count) {
    return damage.random().nextInt(count) == 0;
  }

  JsonNode of(String name, JsonNode schema) {
    if (oneIn(4 * oddOneIn)) {
      return ofAnyType();
    }
    return switch (schema.path("type").asText()) {
      case "object" -> object(schema);
      case "string" -> JSON.textNode(text(name, schema));
      case "array" ->
          oneIn(oddOneIn) ? JSON.arrayNode() : JSON.arrayNode().add(of(name, schema.path("items")));
      case "integer" -> integer(schema);
      case "boolean" -> JSON.booleanNode(oneIn(2));
      default -> throw new IllegalArgumentException("Expected a known type, found " + schema);
    };
  }

  private JsonNode ofAnyType() {
    return damage.pick(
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
          ? !oneIn(4 * oddOneIn)
          : oneIn(Math.max(4, schema.path("properties").size() / 2))) {
        object.set(field.getKey(), of(field.getKey(), field.getValue()));
      }
    }
    JsonNode further = schema.path("additionalProperties");
    while (further.isObject() && oneIn(2)) {
      object.set(text("", further), of("", further));
    }
    if (oneIn(4 * oddOneIn)) {
      object.set("unknown", ofAnyType());
    }
    return object;
  }

  private JsonNode integer(JsonNode schema) {
    long min = schema.path("minimum").asLong();
    long max = schema.path("maximum").asLong();
    return JSON.numberNode(
        oneIn(oddOneIn)
            ? damage.pick(List.of(min - 1, max + 1, min + (1L << 32), Long.MIN_VALUE))
            : damage.pick(List.of(min, min, min + 1, min + 2, max)));
  }

  String text(String name, JsonNode schema) {
    String usual = usualText(name, schema);
    if (!oneIn(oddOneIn)) {
      return usual;
    }
    int cut = damage.random().nextInt(usual.length() + 1);
    int length = schema.path("maxLength").asInt(70_000) + damage.random().nextInt(-1, 2);
    return switch (damage.random().nextInt(6)) {
      case 0 -> damage.pick(ODD_PARTS);
      case 1 -> usual.substring(0, cut);
      case 2 -> usual.substring(0, cut) + damage.pick(ODD_PARTS) + usual.substring(cut);
      case 3 -> (usual + damage.pick(List.of("a", "/a")).repeat(length)).substring(0, length);
      default -> usual + damage.pick(ODD_PARTS);
    };
  }

  private String usualText(String name, JsonNode schema) {
    if (known.containsKey(name)) {
      return damage.pick(known.get(name));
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
    return described.isEmpty() ? "text" : damage.pick(described);
  }
}
