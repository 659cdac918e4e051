package io.quorate.recipes;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.cfg.MapperBuilder;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.quorate.text.SavedText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Codecs that store values as JSON.
 *
 * <p>A codec accepts only a value that its type can represent exactly. The data must be one JSON
 * document in UTF-8, without duplicate keys. The codec does not round numbers, and does not convert
 * between numbers, texts and booleans. A {@code double} accepts 0.1, but not more digits than it
 * can store. NaN and infinity are neither written nor read.
 *
 * <p>The codecs ignore unknown fields, so older readers understand newer writers. For security, the
 * data never names a class. Values of {@code java.time} are texts in ISO 8601. The codecs are
 * thread-safe.
 */
public final class Json {
  private Json() {}

  /**
   * {@return a codec for a record, a bean or a simple value}
   *
   * <p>A field of a record must be neither missing nor null, so that a forgotten limit is not read
   * as 0. To allow both, make it an {@code Optional} or annotate it with {@code @Nullable} from any
   * library. A missing field of a bean keeps its initial value.
   *
   * <p>In an {@code Object}, a number that does not fit into a {@code Double} is a {@code
   * BigDecimal}.
   *
   * @param <T> the type of the values
   * @param type the class of the values
   */
  public static <T> Codec<T> of(Class<T> type) {
    return codec(type.getSimpleName(), types -> types.constructType(type));
  }

  /**
   * {@return a codec for lists, with the rules of {@link #of}}
   *
   * @param <T> the type of the elements
   * @param type the class of the elements
   */
  public static <T> Codec<List<T>> listOf(Class<T> type) {
    return codec(
        "a list of " + type.getSimpleName(),
        types -> types.constructCollectionType(List.class, type));
  }

  /**
   * {@return a codec for maps with text keys, with the rules of {@link #of}}
   *
   * @param <T> the type of the values
   * @param type the class of the values
   */
  public static <T> Codec<Map<String, T>> mapOf(Class<T> type) {
    return codec(
        "a map of " + type.getSimpleName(),
        types -> types.constructMapType(Map.class, String.class, type));
  }

  private static <T> Codec<T> codec(String what, Function<TypeFactory, JavaType> typeOf) {
    ObjectMapper mapper =
        JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .withCoercionConfig(
                LogicalType.Textual,
                text ->
                    text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                        .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                        .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .defaultLeniency(false)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            // The JDK's own text for a double differs between its versions.
            .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
            .addModule(
                new SimpleModule()
                    .setDeserializerModifier(new ExactValues())
                    .setSerializerModifier(RequiredFields.whenWriting()))
            .annotationIntrospector(new RequiredFields())
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .addModules(MapperBuilder.findModules(Json.class.getClassLoader()))
            .findAndAddModules()
            .build();
    JavaType type = typeOf.apply(mapper.getTypeFactory());
    return Codec.of(
        "JSON of " + what, value -> write(mapper, value), bytes -> read(mapper, bytes, type));
  }

  /** JSON has no NaN and no infinity. Jackson would write them as texts. */
  private static final class FiniteNumbers extends JsonGeneratorDelegate {
    FiniteNumbers(JsonGenerator out) {
      super(out, false);
    }

    @Override
    public void writeNumber(double value) throws IOException {
      requireFinite(value);
      super.writeNumber(value);
    }

    @Override
    public void writeNumber(float value) throws IOException {
      requireFinite(value);
      super.writeNumber(value);
    }

    @Override
    public void writeArray(double[] values, int offset, int length) throws IOException {
      Arrays.stream(values, offset, offset + length).forEach(FiniteNumbers::requireFinite);
      super.writeArray(values, offset, length);
    }

    private static void requireFinite(double value) {
      if (!Double.isFinite(value)) {
        throw new IllegalArgumentException("expected a finite number, found " + value);
      }
    }
  }

  private static byte[] write(ObjectMapper mapper, Object value) throws IOException {
    Objects.requireNonNull(value, "expected a value, found null"); // No reader would accept it.
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator out = new FiniteNumbers(mapper.createGenerator(bytes))) {
      mapper.writeValue(out, value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(reason(e), e);
    }
    return bytes.toByteArray();
  }

  private static <T> T read(ObjectMapper mapper, byte[] bytes, JavaType type) throws IOException {
    String text = Utf8.decode(bytes);
    T value;
    try (JsonParser in = mapper.createParser(SavedText.withoutMark(text))) {
      value = mapper.readValue(in, type);
      if (in.nextToken() != null) {
        throw new JsonParseException(in, "more data follows the value");
      }
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(reason(e), e);
    }
    if (value == null) {
      throw new IllegalArgumentException("the value is null");
    }
    return value;
  }

  /** Returns one line. Jackson's own message has several, with a source that it does not show. */
  private static String reason(JsonProcessingException problem) {
    // Removes hints at settings that users cannot change, and names that the path repeats.
    String message =
        problem
            .getOriginalMessage()
            .replaceFirst("^Invalid `null` value encountered .*", RequiredFields.NULL)
            .replaceFirst("^Missing required creator property .*", "a value is missing")
            .replaceFirst(" \\((set Deserialization|but (might|could) if|for root starting).*", "")
            .replaceFirst(": (enable|disable) .*Feature.*", "");
    StringBuilder text = new StringBuilder(message);
    if (problem instanceof JsonMappingException mapping) {
      for (JsonMappingException.Reference step : mapping.getPath()) {
        String field = step.getFieldName();
        text.append(field == null ? ", in element " + step.getIndex() : ", in field " + field);
      }
    }
    JsonLocation at = problem.getLocation();
    if (at != null) {
      text.append(", at line ").append(at.getLineNr()).append(", column ").append(at.getColumnNr());
    }
    return text.toString();
  }
}
