package io.quorate.recipes.config.internal.format;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.StdConverter;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.ConfigBindException;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Arranges texts by key as a JSON tree, from which Jackson creates a record. */
public final class RecordBinding {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModules(new Jdk8Module(), new JavaTimeModule())
          .addModule(
              new SimpleModule()
                  .addDeserializer(
                      List.class, new StdDelegatingDeserializer<>(new ImmutableList())))
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(MapperFeature.USE_ANNOTATIONS)
          .build();

  /** A space within a number, or a sign that applies to only one of several units. */
  private static final Pattern AMBIGUOUS_DURATION =
      Pattern.compile("[\\d.,] +[\\d.,]|^-[^P]*[a-zA-Z] *\\d|^[^P]*[a-zA-Z] *-");

  private static final Codec<Double> DOUBLES = Json.of(Double.class);

  private RecordBinding() {}

  /** All readers of a configuration share its record. */
  private static final class ImmutableList extends StdConverter<String[], List<String>> {
    @Override
    public List<String> convert(String[] items) {
      return List.of(items);
    }
  }

  public static <R extends Record> R bind(Class<R> type, SortedMap<String, String> values) {
    try {
      return MAPPER.treeToValue(record(MAPPER.constructType(type), "", values), type);
    } catch (ValueInstantiationException e) {
      String key =
          e.getPath().stream()
              .map(JsonMappingException.Reference::getFieldName)
              .collect(Collectors.joining("/"));
      throw new ConfigBindException(
          key.isEmpty() ? type.getSimpleName() : key,
          "what the record " + name(e.getType()) + " accepts",
          String.valueOf(e.getCause()),
          e.getCause());
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("Cannot create the record " + type.getName() + ".", e);
    }
  }

  /** Returns whether a record has a component for a key. */
  public static boolean binds(Class<?> type, String key) {
    for (RecordComponent component : type.getRecordComponents()) {
      JavaType declared = MAPPER.constructType(component.getGenericType());
      JavaType inner = declared.hasRawClass(Optional.class) ? declared.getContentType() : declared;
      String name = component.getName();
      if (inner.isRecordType()
          ? key.startsWith(name + "/")
              && binds(inner.getRawClass(), key.substring(name.length() + 1))
          : key.equals(name)) {
        return true;
      }
    }
    return false;
  }

  /** Follows the type and not the keys, because a key can have both a text and keys below it. */
  private static JsonNode record(JavaType record, String prefix, SortedMap<String, String> values) {
    ObjectNode fields = MAPPER.createObjectNode();
    for (RecordComponent component : record.getRawClass().getRecordComponents()) {
      String key = prefix + component.getName();
      JavaType declared = MAPPER.constructType(component.getGenericType());
      boolean optional = declared.hasRawClass(Optional.class);
      JavaType type = optional ? declared.getContentType() : declared;
      String text = values.get(key);
      if (type.isRecordType()) {
        if (!optional || values.keySet().stream().anyMatch(each -> each.startsWith(key + "/"))) {
          fields.set(component.getName(), record(type, key + "/", values));
        }
      } else if (text != null) {
        try {
          fields.set(component.getName(), MAPPER.valueToTree(parse(type, text.strip())));
        } catch (IllegalArgumentException
            | DateTimeException
            | ArithmeticException
            | CodecException e) {
          throw new ConfigBindException(key, name(type), "'" + text + "'", e);
        }
      } else if (!optional) {
        throw new ConfigBindException(key, name(type), "no such key", null);
      }
    }
    return fields;
  }

  private static Object parse(JavaType type, String text) {
    return switch (type.isEnumType() ? "enum" : type.toCanonical().replace("java.lang.", "")) {
      case "String" -> text;
      case "double", "Double" -> decimal(text);
      case "java.time.Duration" -> duration(text);
      case "java.util.List<String>" ->
          text.isEmpty()
              ? List.of()
              : Arrays.stream(text.split(",", -1)).map(String::strip).toList();
      case "enum", "int", "Integer", "long", "Long", "boolean", "Boolean" ->
          // Jackson reads an empty text and "null" as null.
          Optional.ofNullable(MAPPER.convertValue(text, type))
              .orElseThrow(IllegalArgumentException::new);
      default ->
          throw new UnsupportedOperationException(
              "Cannot bind a component of type "
                  + type.toCanonical()
                  + ". See ConfigSnapshot.bind.");
    };
  }

  /** Accepts the same numbers as {@link Json}, also in forms such as .5 and +1. */
  private static double decimal(String text) {
    var unused = DOUBLES.decode(Codec.TEXT.encode(new BigDecimal(text).toString()));
    return Double.parseDouble(text);
  }

  private static Duration duration(String text) {
    if (AMBIGUOUS_DURATION.matcher(text).find()) {
      throw new IllegalArgumentException(text);
    }
    String compact = text.replace(" ", "");
    if (compact.endsWith("ms")) {
      return Duration.ofMillis(Long.parseLong(compact.substring(0, compact.length() - 2)));
    }
    boolean iso = compact.contains("P");
    return Duration.parse(iso ? compact : (compact.endsWith("d") ? "P" : "PT") + compact);
  }

  private static String name(JavaType type) {
    Class<?> raw = type.getRawClass();
    return raw.isEnum() ? "one of " + Arrays.toString(raw.getEnumConstants()) : raw.getSimpleName();
  }
}
