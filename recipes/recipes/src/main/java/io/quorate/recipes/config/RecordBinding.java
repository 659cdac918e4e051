package io.quorate.recipes.config;

import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.Json;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates records from text by key. */
final class RecordBinding {
  private static final Map<Class<?>, Function<String, Object>> PARSERS =
      Map.of(
          String.class, text -> text,
          Integer.class, Integer::valueOf,
          Long.class, Long::valueOf,
          Double.class, RecordBinding::decimal,
          Boolean.class, RecordBinding::bool,
          Duration.class, RecordBinding::duration);

  /** A space within a number, or a sign that applies to only one of several units. */
  private static final Pattern AMBIGUOUS_DURATION =
      Pattern.compile("[\\d.,] +[\\d.,]|^-[^P]*[a-zA-Z] *\\d|^[^P]*[a-zA-Z] *-");

  /** Creates the codec at its first use, because an object mapper takes about 70 ms to start. */
  private static final class LazyDoubles {
    static final Codec<Double> JSON = Json.of(Double.class);
  }

  private RecordBinding() {}

  static <R extends Record> R bind(Class<R> type, SortedMap<String, String> values) {
    return type.cast(record(type, "", values));
  }

  private static Object record(Class<?> type, String prefix, SortedMap<String, String> values) {
    RecordComponent[] components = type.getRecordComponents();
    Object[] arguments =
        Stream.of(components)
            .map(each -> component(each.getGenericType(), prefix + each.getName(), values))
            .toArray();
    try {
      Constructor<?> constructor =
          type.getDeclaredConstructor(
              Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return constructor.newInstance(arguments);
    } catch (InvocationTargetException e) {
      throw new ConfigBindException(
          prefix.isEmpty() ? type.getSimpleName() : prefix.substring(0, prefix.length() - 1),
          "what the record " + type.getSimpleName() + " accepts",
          String.valueOf(e.getCause()),
          e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot create a record " + type.getName(), e);
    }
  }

  private static Object component(Type type, String key, SortedMap<String, String> values) {
    if (type instanceof ParameterizedType generic && generic.getRawType() == Optional.class) {
      Type inner = generic.getActualTypeArguments()[0];
      boolean present =
          isRecord(inner)
              ? values.keySet().stream().anyMatch(each -> each.startsWith(key + "/"))
              : values.containsKey(key);
      return present ? Optional.of(component(inner, key, values)) : Optional.empty();
    }
    if (isRecord(type)) {
      return record((Class<?>) type, key + "/", values);
    }
    String text = values.get(key);
    if (text == null) {
      throw new ConfigBindException(key, name(type), "no such key", null);
    }
    try {
      return parse(type, text.strip());
    } catch (IllegalArgumentException
        | DateTimeException
        | ArithmeticException
        | CodecException e) {
      throw new ConfigBindException(key, name(type), "'" + text + "'", e);
    }
  }

  private static boolean isRecord(Type type) {
    return type instanceof Class<?> plain && plain.isRecord();
  }

  private static Object parse(Type type, String text) {
    if (type instanceof Class<?> plain) {
      Function<String, Object> parser =
          PARSERS.get(MethodType.methodType(plain).wrap().returnType());
      if (parser != null) {
        return parser.apply(text);
      }
      if (plain.isEnum()) {
        return Stream.of(plain.getEnumConstants())
            .filter(constant -> ((Enum<?>) constant).name().equals(text))
            .findFirst()
            .orElseThrow(IllegalArgumentException::new);
      }
    }
    if (type.getTypeName().equals("java.util.List<java.lang.String>")) {
      return text.isEmpty()
          ? List.of()
          : Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }
    throw new UnsupportedOperationException(
        "cannot bind a component of type " + type.getTypeName() + ", see ConfigSnapshot.bind");
  }

  private static boolean bool(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException(text);
    }
    return text.equals("true");
  }

  /** Accepts the same numbers as {@link Json}, also in forms such as .5 and +1. */
  private static double decimal(String text) {
    var unused = LazyDoubles.JSON.decode(Codec.TEXT.encode(new BigDecimal(text).toString()));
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

  private static String name(Type type) {
    if (type instanceof Class<?> plain) {
      return plain.isEnum()
          ? "one of " + Arrays.toString(plain.getEnumConstants())
          : plain.getSimpleName();
    }
    return type.getTypeName();
  }
}
