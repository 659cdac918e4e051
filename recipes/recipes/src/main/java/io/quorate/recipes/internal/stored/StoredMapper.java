package io.quorate.recipes.internal.stored;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.text.SavedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The Jackson mapper of the stored records. It loads no module, so no application can change it.
 */
final class StoredMapper {
  static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          // The numbers in unknown fields must keep their digits.
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .annotationIntrospector(new RequiredComponents())
          .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
          .build();

  private StoredMapper() {}

  /** Refuses a missing or null component unless it is {@code @Nullable}. */
  private static final class RequiredComponents extends JacksonAnnotationIntrospector {
    @Override
    public @Nullable Boolean hasRequiredMarker(AnnotatedMember member) {
      return isRequired(member) ? Boolean.TRUE : super.hasRequiredMarker(member);
    }

    @Override
    public JsonSetter.Value findSetterInfo(Annotated member) {
      return isRequired(member)
          ? JsonSetter.Value.forValueNulls(Nulls.FAIL)
          : super.findSetterInfo(member);
    }

    private static boolean isRequired(Annotated member) {
      if (!(member instanceof AnnotatedParameter parameter)) {
        return false;
      }
      RecordComponent[] components = parameter.getDeclaringClass().getRecordComponents();
      return components != null
          && parameter.getIndex() < components.length
          && !components[parameter.getIndex()]
              .getAnnotatedType()
              .isAnnotationPresent(Nullable.class);
    }
  }

  /** Version 1 has no field for its version, as in the builds that do not know that field. */
  static byte[] write(Object record, int version) {
    try {
      if (version == 1) {
        return JSON.writeValueAsBytes(record);
      }
      ObjectNode fields = JSON.createObjectNode().put(StoredFormat.VERSION, version);
      return JSON.writeValueAsBytes(fields.setAll(JSON.<ObjectNode>valueToTree(record)));
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  static <T> T read(StoredFormat format, String path, byte[] data, Class<T> type) {
    format.requireSupported(path, peek(data, StoredFormat.VERSION));
    T value;
    try {
      value = JSON.readValue(textOf(data), type);
    } catch (JsonProcessingException e) {
      String word = unknownWordIn(e);
      throw word == null ? format.damaged(path, reasonOf(e), e) : format.unknown(path, word);
    } catch (CodecException e) {
      throw format.damaged(path, "it is not UTF-8", e);
    }
    if (value == null) {
      throw format.damaged(path, "it is null", null);
    }
    return value;
  }

  static String textOf(byte[] data) {
    return SavedText.withoutMark(Codec.TEXT.decode(data));
  }

  private static @Nullable String unknownWordIn(JsonProcessingException failure) {
    if (failure.getCause() instanceof StoredWords.UnknownWordException unknown) {
      return unknown.word;
    }
    return failure instanceof InvalidFormatException invalid
            && invalid.getTargetType() != null
            && invalid.getTargetType().isEnum()
            && invalid.getValue() instanceof String word
        ? word
        : null;
  }

  /** Jackson's own messages name classes and settings, which do not help an operator. */
  private static String reasonOf(JsonProcessingException failure) {
    if (failure.getCause() instanceof IllegalArgumentException refusal) {
      return String.valueOf(refusal.getMessage());
    }
    String field =
        failure instanceof JsonMappingException mapping
            ? mapping.getPath().stream()
                .map(JsonMappingException.Reference::getFieldName)
                .filter(Objects::nonNull)
                .collect(Collectors.joining("."))
            : "";
    return field.isEmpty()
        ? "it is not one JSON object"
        : "the field " + field + " is missing or invalid";
  }

  /** Builds no tree, so hostile data takes no memory. */
  static @Nullable String peek(byte[] data, String field) {
    try (JsonParser in = JSON.createParser(data)) {
      if (in.nextToken() == JsonToken.START_OBJECT) {
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          in.nextToken();
          if (name.equals(field)) {
            return in.getText();
          }
          in.skipChildren();
        }
      }
      return null;
    } catch (IOException e) {
      return null;
    }
  }
}
