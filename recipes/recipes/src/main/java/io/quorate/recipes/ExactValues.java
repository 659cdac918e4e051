package io.quorate.recipes;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Refuses the values that Jackson would round, convert or drop, and has no setting for. */
final class ExactValues extends BeanDeserializerModifier {
  private static final Map<Class<?>, Function<String, Object>> NUMBERS =
      Map.ofEntries(
          Map.entry(Byte.class, text -> ExactNumbers.whole(text).byteValueExact()),
          Map.entry(Short.class, text -> ExactNumbers.whole(text).shortValueExact()),
          Map.entry(Integer.class, ExactValues::toInt),
          Map.entry(Long.class, ExactValues::toLong),
          Map.entry(BigInteger.class, ExactNumbers::whole),
          Map.entry(Float.class, ExactNumbers::toFloat),
          Map.entry(Double.class, ExactNumbers::toDouble),
          Map.entry(BigDecimal.class, BigDecimal::new),
          Map.entry(OptionalInt.class, text -> OptionalInt.of(toInt(text))),
          Map.entry(OptionalLong.class, text -> OptionalLong.of(toLong(text))),
          Map.entry(OptionalDouble.class, text -> OptionalDouble.of(ExactNumbers.toDouble(text))),
          Map.entry(AtomicInteger.class, text -> new AtomicInteger(toInt(text))),
          Map.entry(AtomicLong.class, text -> new AtomicLong(toLong(text))));

  private static int toInt(String text) {
    return ExactNumbers.whole(text).intValueExact();
  }

  private static long toLong(String text) {
    return ExactNumbers.whole(text).longValueExact();
  }

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
    Class<?> type = bean.getBeanClass();
    Function<String, Object> exact = NUMBERS.get(MethodType.methodType(type).wrap().returnType());
    if (exact != null) {
      return new Checked(
          usual, (in, context, plain, annotated) -> number(in, type, exact, annotated));
    }
    if (type == Number.class) {
      // Jackson also uses this one for the numbers in an Object.
      return new Checked(
          usual,
          (in, context, plain, annotated) ->
              in.hasToken(JsonToken.VALUE_NUMBER_INT)
                  ? in.getNumberValue()
                  : number(in, type, ExactNumbers::decimal, annotated));
    }
    boolean isTime = type.getPackageName().equals("java.time") && !type.isEnum();
    return isTime || usual instanceof FromStringDeserializer
        ? new Checked(usual, ExactValues::text)
        : usual;
  }

  /** Jackson counts {@code OptionalInt} and its siblings as references. */
  @Override
  public JsonDeserializer<?> modifyReferenceDeserializer(
      DeserializationConfig config,
      ReferenceType type,
      BeanDescription bean,
      JsonDeserializer<?> usual) {
    return modifyDeserializer(config, bean, usual);
  }

  private static Object number(
      JsonParser in, Class<?> type, Function<String, Object> exact, boolean annotated)
      throws IOException {
    if (!in.currentToken().isNumeric() && !(annotated && in.hasToken(JsonToken.VALUE_STRING))) {
      throw expected("a number", in);
    }
    try {
      return exact.apply(in.getText());
    } catch (ArithmeticException | NumberFormatException e) {
      throw expected("a number that fits exactly into " + type.getSimpleName(), in);
    }
  }

  private static Object text(
      JsonParser in, DeserializationContext context, JsonDeserializer<?> usual, boolean annotated)
      throws IOException {
    Class<?> type = usual.handledType();
    String what = "a text for " + type.getSimpleName();
    if (!annotated) {
      // Jackson reads a text of digits as a point in time, and guesses the unit.
      boolean isPoint = type.getSimpleName().matches("Instant|.*DateTime");
      if (!in.hasToken(JsonToken.VALUE_STRING) || (isPoint && !in.getText().contains(":"))) {
        throw expected(what, in);
      }
    }
    Object value = usual.deserialize(in, context);
    if (value == null) {
      throw expected(what, in);
    }
    return value;
  }

  /** Jackson reads the elements of a primitive array without their deserializer. */
  @Override
  public JsonDeserializer<?> modifyArrayDeserializer(
      DeserializationConfig config,
      ArrayType type,
      BeanDescription bean,
      JsonDeserializer<?> usual) {
    Class<?> element = type.getContentType().getRawClass();
    if (!element.isPrimitive()) {
      return usual;
    }
    return new Checked(
        usual,
        (in, context, plain, annotated) ->
            in.isExpectedStartArrayToken()
                ? array(in, context, element)
                : plain.deserialize(in, context));
  }

  private static Object array(JsonParser in, DeserializationContext context, Class<?> element)
      throws IOException {
    JsonDeserializer<Object> reader =
        context.findRootValueDeserializer(context.constructType(element));
    List<Object> values = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      if (in.hasToken(JsonToken.VALUE_NULL)) {
        throw expected("a value of type " + element, in);
      }
      values.add(reader.deserialize(in, context));
    }
    Object array = Array.newInstance(element, values.size());
    for (int i = 0; i < values.size(); i++) {
      Array.set(array, i, values.get(i));
    }
    return array;
  }

  @Override
  public JsonDeserializer<?> modifyCollectionDeserializer(
      DeserializationConfig config,
      CollectionType type,
      BeanDescription bean,
      JsonDeserializer<?> usual) {
    return type.isTypeOrSubTypeOf(Set.class)
        ? new Checked(usual, (in, context, plain, annotated) -> set(in, context, plain))
        : usual;
  }

  private static Object set(
      JsonParser in, DeserializationContext context, JsonDeserializer<?> usual) throws IOException {
    if (!in.isExpectedStartArrayToken()) {
      return usual.deserialize(in, context);
    }
    TokenBuffer copy = context.bufferForInputBuffering(in);
    copy.writeStartArray();
    int count = 0;
    while (in.nextToken() != JsonToken.END_ARRAY) {
      copy.copyCurrentStructure(in);
      count++;
    }
    copy.writeEndArray();
    try (JsonParser elements = copy.asParser(in)) {
      elements.nextToken();
      Set<?> set = (Set<?>) usual.deserialize(elements, context);
      if (set.size() < count) {
        throw MismatchedInputException.from(in, Set.class, "a set has the same element twice");
      }
      return set;
    }
  }

  /** Otherwise the keys "1" and "01" would replace each other. */
  @Override
  public KeyDeserializer modifyKeyDeserializer(
      DeserializationConfig config, JavaType type, KeyDeserializer usual) {
    if (!type.isTypeOrSubTypeOf(Number.class)) {
      return usual;
    }
    return new KeyDeserializer() {
      @Override
      public Object deserializeKey(String key, DeserializationContext context) throws IOException {
        Object number = usual.deserializeKey(key, context);
        if (!number.toString().equals(key)) {
          throw context.weirdKeyException(type.getRawClass(), key, "it would become " + number);
        }
        return number;
      }
    };
  }

  private static MismatchedInputException expected(String what, JsonParser in) throws IOException {
    String found = in.hasToken(JsonToken.VALUE_STRING) ? '"' + in.getText() + '"' : in.getText();
    return MismatchedInputException.from(
        in, Object.class, "expected " + what + ", found " + found.replaceAll("\\R", " "));
  }

  /** Reads a value other than null. */
  private interface Reader {
    /**
     * @param usual the deserializer that Jackson would use
     * @param annotated whether an annotation of the field chooses another format
     */
    Object read(
        JsonParser in, DeserializationContext context, JsonDeserializer<?> usual, boolean annotated)
        throws IOException;
  }

  /** Reads with a {@link Reader}, and leaves null and absent values to the usual deserializer. */
  private static final class Checked extends DelegatingDeserializer {
    private final transient Reader reader;
    private final boolean annotated;

    Checked(JsonDeserializer<?> usual, Reader reader) {
      this(usual, reader, false);
    }

    private Checked(JsonDeserializer<?> usual, Reader reader, boolean annotated) {
      super(usual);
      this.reader = reader;
      this.annotated = annotated;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
      return new Checked(usual, reader, annotated);
    }

    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty field) throws JsonMappingException {
      return new Checked(
          super.createContextual(context, field).getDelegatee(),
          reader,
          field != null
              && (field.getAnnotation(JsonFormat.class) != null
                  || field.getAnnotation(JsonSerialize.class) != null));
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return reader.read(in, context, getDelegatee(), annotated);
    }
  }
}
