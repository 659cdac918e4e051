package io.quorate.recipes;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Requires a value for each field of a record that is not optional. Jackson itself can only require
 * all fields or none.
 */
final class RequiredFields extends JacksonAnnotationIntrospector {
  static final String NULL = "a value is null, but its field is neither Optional nor @Nullable";

  private static final Set<Class<?>> OPTIONALS =
      Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

  @Override
  public @Nullable Boolean hasRequiredMarker(AnnotatedMember member) {
    return isRequiredParameter(member) ? Boolean.TRUE : super.hasRequiredMarker(member);
  }

  @Override
  public JsonSetter.Value findSetterInfo(Annotated member) {
    JsonSetter.Value declared = super.findSetterInfo(member);
    return isRequiredParameter(member) && declared.nonDefaultValueNulls() == null
        ? declared.withValueNulls(Nulls.FAIL)
        : declared;
  }

  private static boolean isRequiredParameter(Annotated member) {
    if (member instanceof AnnotatedParameter parameter
        && parameter.getDeclaringClass().isRecord()) {
      RecordComponent[] fields = parameter.getDeclaringClass().getRecordComponents();
      return parameter.getIndex() < fields.length && isRequired(fields[parameter.getIndex()]);
    }
    return false;
  }

  private static boolean isRequired(RecordComponent field) {
    return !OPTIONALS.contains(field.getType())
        && Stream.of(field.getAnnotations(), field.getAnnotatedType().getAnnotations())
            .flatMap(Arrays::stream)
            .noneMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
  }

  /** Returns the same rule for writing, so that no codec stores a value that it cannot read. */
  static BeanSerializerModifier whenWriting() {
    return new BeanSerializerModifier() {
      @Override
      public List<BeanPropertyWriter> changeProperties(
          SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> writers) {
        for (BeanPropertyWriter writer : writers) {
          if (bean.isRecordType() && isRequired(bean, writer) && !writer.hasNullSerializer()) {
            writer.assignNullSerializer(new NullRefusal());
          }
        }
        return writers;
      }
    };
  }

  private static boolean isRequired(BeanDescription record, BeanPropertyWriter writer) {
    return Stream.of(record.getBeanClass().getRecordComponents())
        .anyMatch(it -> it.getName().equals(writer.getMember().getName()) && isRequired(it));
  }

  private static final class NullRefusal extends JsonSerializer<Object> {
    @Override
    public void serialize(@Nullable Object none, JsonGenerator out, SerializerProvider provider)
        throws JsonMappingException {
      throw JsonMappingException.from(out, NULL);
    }
  }
}
