package io.quorate.server.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.data.internal.DataLimits;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.server.base.Invariant;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The query or the body of a request, checked against its schema in the {@link Description}. An
 * unknown name or a null is an error: an ignored condition would make a write unconditional.
 */
final class Parameters {
  /** Leaves room for the names that a recipe adds, within the limit of all paths. */
  static final int RECIPE_PATH_CHARS_MAX = 65_000;

  private static final int SHOWN_CHARS_MAX = 80;
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,18}");

  /** The keywords of JSON Schema that this class checks, by type. */
  private static final Map<String, Set<String>> KEYWORDS =
      Map.of(
          "string",
          Set.of("minLength", "maxLength", "pattern", "enum"),
          "integer",
          Set.of("minimum", "maximum"),
          "boolean",
          Set.of(),
          "array",
          Set.of("items", "minItems", "maxItems"),
          "object",
          Set.of("properties", "required", "additionalProperties"));

  private static final Set<String> COMMON_KEYWORDS =
      Set.of("type", "description", "example", "default");

  private final Map<String, Pattern> patterns;
  private final JsonNode schema;
  private final JsonNode values;

  private Parameters(Map<String, Pattern> patterns, JsonNode schema, JsonNode values) {
    this.patterns = patterns;
    check("the request", schema, values);
    this.schema = schema;
    this.values = values;
  }

  /** Refuses a schema with a rule that this class would ignore. */
  static void requireSupported(JsonNode schema) {
    Set<String> known = KEYWORDS.get(schema.path("type").asText());
    if (known == null) {
      throw new IllegalStateException("The server cannot check the type of " + schema);
    }
    for (Map.Entry<String, JsonNode> rule : schema.properties()) {
      String keyword = rule.getKey();
      boolean isFormat = keyword.equals("format") && rule.getValue().asText().matches("byte|int64");
      if (!known.contains(keyword) && !COMMON_KEYWORDS.contains(keyword) && !isFormat) {
        throw new IllegalStateException("The server cannot check " + keyword + " in " + schema);
      }
    }
    schema.path("properties").forEach(Parameters::requireSupported);
    if (schema.path("additionalProperties").isObject()) {
      requireSupported(schema.path("additionalProperties"));
    }
    if (known.contains("items")) {
      requireSupported(schema.path("items"));
    }
  }

  static Parameters ofBody(Description.Operation operation, byte[] body) {
    return new Parameters(operation.patterns(), operation.schema(), HttpJson.read(body));
  }

  static Parameters ofQuery(Description.Operation operation, Map<String, List<String>> query) {
    JsonNode schema = operation.schema();
    ObjectNode values = JsonNodeFactory.instance.objectNode();
    query.forEach(
        (name, texts) -> {
          if (texts.size() > 1) {
            throw invalid("Expected %s once, found it %d times.", name, texts.size());
          }
          String text = texts.get(0);
          String type = schema.path("properties").path(name).path("type").asText();
          if (type.equals("integer") && INTEGER.matcher(text).matches()) {
            values.put(name, Long.parseLong(text));
          } else {
            values.put(name, text);
          }
        });
    return new Parameters(operation.patterns(), schema, values);
  }

  private void check(String name, JsonNode schema, JsonNode value) {
    String expected =
        switch (schema.path("type").asText()) {
          case "string" -> value.isTextual() ? expectedText(schema, value.asText()) : "a string";
          case "integer" -> expectedNumber(schema, value);
          case "boolean" -> value.isBoolean() ? null : "true or false";
          case "array" -> expectedArray(schema, value);
          default -> value.isObject() ? null : "an object";
        };
    if (expected != null) {
      // These are secrets, even with a typing error.
      throw invalid(
          "Expected %s in %s, found %s.",
          expected,
          name,
          Set.of("lease", "reader", "ticket", "consumer").contains(name)
              ? "something else"
              : shown(value));
    }
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      JsonNode known = schema.path("properties").path(field.getKey());
      JsonNode type = known.isObject() ? known : schema.path("additionalProperties");
      if (!type.isObject()) {
        List<String> names = new ArrayList<>();
        schema.path("properties").fieldNames().forEachRemaining(names::add);
        throw invalid("Expected one of %s in %s, found '%s'.", names, name, field.getKey());
      }
      check(field.getKey(), type, field.getValue());
    }
    if (value.isArray()) {
      value.forEach(item -> check(name, schema.path("items"), item));
    }
    for (JsonNode required : schema.path("required")) {
      if (!value.has(required.asText())) {
        throw invalid("Expected '%s' in %s, but it is missing.", required.asText(), name);
      }
    }
  }

  private @Nullable String expectedText(JsonNode schema, String text) {
    int min = schema.path("minLength").asInt(0);
    int max = schema.path("maxLength").asInt(Integer.MAX_VALUE);
    if (text.length() < min || text.length() > max) {
      return min + " to " + max + " characters";
    }
    if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      return "valid Unicode";
    }
    String pattern = schema.path("pattern").asText("");
    if (!pattern.isEmpty()
        && !Invariant.present(patterns.get(pattern), "a pattern is not compiled")
            .matcher(text)
            .find()) {
      return "a string that matches " + pattern;
    }
    JsonNode choices = schema.path("enum");
    return choices.isEmpty() || choices.valueStream().anyMatch(each -> each.asText().equals(text))
        ? null
        : "one of " + choices;
  }

  private static @Nullable String expectedNumber(JsonNode schema, JsonNode value) {
    long min = schema.path("minimum").asLong(Integer.MIN_VALUE);
    long max = schema.path("maximum").asLong(Integer.MAX_VALUE);
    boolean isInteger = value.isIntegralNumber() && value.canConvertToLong();
    return isInteger && value.asLong() >= min && value.asLong() <= max
        ? null
        : "an integer from " + min + " to " + max;
  }

  private static @Nullable String expectedArray(JsonNode schema, JsonNode value) {
    int min = schema.path("minItems").asInt(0);
    int max = schema.path("maxItems").asInt(Integer.MAX_VALUE);
    return value.isArray() && value.size() >= min && value.size() <= max
        ? null
        : "an array of " + min + " to " + max + " items";
  }

  private static String shown(JsonNode value) {
    String text = value.toString();
    return text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "..." : text;
  }

  private static HttpProblem invalid(String format, Object first, Object... more) {
    return HttpProblem.Code.INVALID_REQUEST.because(format, first, more);
  }

  boolean has(String name) {
    return values.has(name);
  }

  private JsonNode get(String name) {
    JsonNode value =
        has(name) ? values.path(name) : schema.path("properties").path(name).path("default");
    Invariant.check(!value.isMissingNode(), "a parameter has neither a value nor a default");
    return value;
  }

  String text(String name) {
    return get(name).asText();
  }

  int number(String name) {
    return get(name).asInt();
  }

  /** Returns a number with the format {@code int64}. */
  long longNumber(String name, long ifMissing) {
    return values.path(name).asLong(ifMissing);
  }

  boolean flag(String name) {
    return get(name).asBoolean();
  }

  Parameters object(String name) {
    return new Parameters(patterns, schema.path("properties").path(name), get(name));
  }

  /** Returns an object of objects. */
  Map<String, Parameters> objects(String name) {
    JsonNode each = schema.path("properties").path(name).path("additionalProperties");
    Map<String, Parameters> objects = new TreeMap<>();
    get(name)
        .properties()
        .forEach(it -> objects.put(it.getKey(), new Parameters(patterns, each, it.getValue())));
    return objects;
  }

  /** Returns an array of objects; empty if it is missing. */
  List<Parameters> elements(String name) {
    JsonNode each = schema.path("properties").path(name).path("items");
    return values.path(name).valueStream().map(it -> new Parameters(patterns, each, it)).toList();
  }

  /** Returns an array of strings; empty if it is missing. */
  List<String> list(String name) {
    return values.path(name).valueStream().map(JsonNode::asText).toList();
  }

  /** Returns an object of strings; empty if it is missing. */
  Map<String, String> texts(String name) {
    Map<String, String> texts = new HashMap<>();
    values.path(name).properties().forEach(it -> texts.put(it.getKey(), it.getValue().asText()));
    return texts;
  }

  /** Returns a valid path of a recipe, such as a lock. */
  String recipePath(String name) {
    return recipePath(name, text(name));
  }

  /** Checks the path of a recipe that is made from several parameters. */
  static String recipePath(String name, String path) {
    if (path.length() > RECIPE_PATH_CHARS_MAX) {
      throw invalid(
          "Expected at most %d characters in %s, found %d.",
          RECIPE_PATH_CHARS_MAX, name, path.length());
    }
    return validated(() -> RecipePaths.valid(path, "a recipe"));
  }

  /** Returns a valid path of a znode. */
  String path(String name) {
    return validated(() -> RecipePaths.validOrRoot(text(name), "a znode"));
  }

  /**
   * Runs a check of the caller's input, and answers its {@link IllegalArgumentException} with the
   * status 400. The check must not depend on stored data.
   */
  static <T> T validated(Supplier<T> check) {
    try {
      return check.get();
    } catch (IllegalArgumentException e) {
      throw HttpProblem.Code.INVALID_REQUEST.because(String.valueOf(e.getMessage()));
    }
  }

  long fencingToken() {
    try {
      return Long.parseLong(text("fencingToken"));
    } catch (NumberFormatException e) {
      throw invalid("Expected a fencingToken below 2^63, found %s.", text("fencingToken"));
    }
  }

  /** Returns the data in {@code value} or {@code valueBase64}; null if both are missing. */
  byte @Nullable [] data() {
    if (has("value") && has("valueBase64")) {
      throw HttpProblem.Code.INVALID_REQUEST.because("Expected value or valueBase64, found both.");
    }
    byte[] data = null;
    if (has("value")) {
      data = Codec.TEXT.encode(text("value"));
    } else if (has("valueBase64")) {
      try {
        data = Base64.getDecoder().decode(text("valueBase64"));
      } catch (IllegalArgumentException e) {
        throw invalid("Expected Base64 in valueBase64, found %s.", shown(get("valueBase64")));
      }
    }
    if (data != null && data.length > DataLimits.DATA_BYTES_MAX) {
      throw HttpProblem.Code.TOO_LARGE.because(
          "Expected a value of at most %d bytes, found %d.",
          DataLimits.DATA_BYTES_MAX, data.length);
    }
    return data;
  }

  /** Like {@link #data}, for a write that must not empty a znode by mistake. */
  byte[] requiredData() {
    byte[] data = data();
    if (data == null) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected value or valueBase64, found neither.");
    }
    return data;
  }

  /** Returns the length of the values as JSON. */
  int length() {
    return values.toString().length();
  }
}
