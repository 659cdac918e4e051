package io.quorate.recipes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Goal: a codec accepts only a value that it can represent exactly. Method: tables of types. */
class ExactValuesTest {
  record Max(int max) {}

  record Wrapped(Optional<Double> ratio) {}

  record Zones(Set<String> zones) {}

  record ByNumber(Map<Integer, String> names) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
  interface Shape {}

  record Circle(double radius) implements Shape {}

  private final List<String> accepted = new ArrayList<>();

  private static <T> T decode(Class<T> type, String json) {
    return Json.of(type).decode(json.replace('\'', '"').getBytes(UTF_8));
  }

  /** Notes each text that is accepted, so that one run shows all of them. */
  private void refuse(Class<?> type, String... texts) {
    Codec<?> codec = Json.of(type);
    for (String text : texts) {
      try {
        Object value = codec.decode(text.replace('\'', '"').getBytes(UTF_8));
        accepted.add(type.getSimpleName() + " " + text + " as " + value);
      } catch (CodecException e) {
        assertThat(e).hasMessageNotContaining("\n").hasMessageNotContaining("Feature");
      }
    }
  }

  @Test
  void anythingButOneDocument_isRefused() {
    refuse(Max.class, "{'max':5},'min':2}", "{'max':5}{'max':6}", "{'max':5} x", "{'max':5}]");
    refuse(Max.class, "{'max':5,'max':6}", "{'max':5,'new':{'a':1,'a':2}}", "", " ", "null");
    refuse(Max.class, "{}", "{'max':null}", "[{'max':5}]", "5", "''");
    refuse(Object.class, "1 2", "{'a':1,'a':1}", "null", "NaN");
    assertThat(accepted).isEmpty();
    assertThat(decode(Max.class, "\uFEFF {'max':5,'new':1e999}\r\n")).isEqualTo(new Max(5));
  }

  @Test
  void wholeNumbers_takeNoFractionAndNoOverflow() {
    for (Class<?> type :
        List.of(
            byte.class,
            Byte.class,
            short.class,
            Short.class,
            int.class,
            Integer.class,
            long.class,
            Long.class,
            BigInteger.class,
            OptionalInt.class,
            OptionalLong.class,
            AtomicInteger.class,
            AtomicLong.class)) {
      refuse(type, "5.7", "'5'", "''", "true", "[5]", "1e999999999", "1e-999999999");
      assertThat(decode(type, "5.0")).asString().isEqualTo(decode(type, "5").toString());
    }
    refuse(byte.class, "128", "200", "-129");
    refuse(short.class, "32768");
    refuse(int.class, "2147483648", "1e10");
    refuse(OptionalInt.class, "2147483648");
    refuse(AtomicInteger.class, "2147483648");
    refuse(long.class, "9223372036854775808", "1e19");
    for (Class<?> type : List.of(byte[].class, short[].class, int[].class, long[].class)) {
      refuse(type, "[5.7]", "['5']", "[null]", "[1e19]", "5");
    }
    refuse(byte[].class, "[200]");
    assertThat(accepted).isEmpty();
  }

  @Test
  void floatingPointNumbers_loseNoDigit() {
    String[] inexact = {
      "9007199254740993", "0.12345678901234567890", "1e999", "1e-999", "'NaN'", "'Infinity'", "'1'"
    };
    for (String text : inexact) {
      for (Class<?> type : List.of(double.class, Double.class, float.class, OptionalDouble.class)) {
        refuse(type, text);
      }
      refuse(double[].class, "[" + text + "]");
      refuse(float[].class, "[" + text + "]");
      refuse(Wrapped.class, "{'ratio':" + text + "}");
      refuse(Shape.class, "{'radius':" + text + ",'type':'circle'}");
    }
    refuse(float.class, "16777217", "0.123456789", "1e39");
    assertThat(accepted).isEmpty();
    for (String text : List.of("0.1", "0.10", "0.10000000000000001", "5", "-0.0", "2e23", "0")) {
      assertThat(decode(Double.class, text)).isEqualTo(Double.valueOf(text));
    }
    assertThat(decode(float.class, "0.1")).isEqualTo(0.1f);
  }

  @Test
  void everyFiniteNumber_comesBack() {
    Random random = new Random(36);
    double[] doubles =
        random
            .longs(20_000)
            .mapToDouble(Double::longBitsToDouble)
            .filter(Double::isFinite)
            .toArray();
    for (int i = 0; i <= 1023 + 1074; i++) {
      doubles[i] = Math.scalb(1.0, i - 1074);
    }
    float[] floats = new float[20_000];
    for (int i = 0; i < floats.length; i++) {
      floats[i] =
          i < 277 ? Math.scalb(1f, i - 149) : Float.intBitsToFloat(random.nextInt(255 << 23));
    }
    assertThat(again(double[].class, doubles)).isEqualTo(doubles);
    assertThat(again(float[].class, floats)).isEqualTo(floats);
  }

  @Test
  void untypedNumbers_keepAllDigits() {
    String digits = "0.12345678901234567890123";

    assertThat(decode(Object.class, "{'a':[0.1,5,%s,1e999]}".formatted(digits)))
        .isEqualTo(Map.of("a", List.of(0.1, 5, new BigDecimal(digits), new BigDecimal("1e999"))));
    assertThat(decode(Number.class, digits)).isEqualTo(new BigDecimal(digits));
    assertThat(decode(JsonNode.class, digits).decimalValue()).isEqualTo(new BigDecimal(digits));
    assertThat(Json.mapOf(Object.class).decode(("{\"a\":" + digits + "}").getBytes(UTF_8)))
        .containsEntry("a", new BigDecimal(digits));
  }

  @Test
  void valuesOfAnotherKind_areNotConverted() {
    for (Class<?> type : List.of(String.class, char.class, URI.class, UUID.class, ZoneId.class)) {
      refuse(type, "5", "5.5", "true");
    }
    refuse(String[].class, "[5]", "'a'");
    refuse(Zones.class, "{'zones':[5]}", "{'zones':'a'}", "{'zones':''}", "{'zones':['a','a']}");
    refuse(boolean.class, "1", "0", "'true'", "''");
    refuse(boolean[].class, "[1]", "['true']", "[null]");
    refuse(BigDecimal.class, "'5'");
    refuse(Number.class, "'5'");
    refuse(DayOfWeek.class, "0", "'0'", "''", "'monday'");
    refuse(UUID[].class, "['']");
    refuse(Duration[].class, "[30]", "[1.5]", "['']");
    refuse(Instant.class, "5", "'5'", "1.5");
    refuse(LocalDate.class, "5", "'2026-01-02T10:00:00'", "'2026-02-30'");
    refuse(LocalDateTime.class, "'2026-01-02T10:00:00Z'");
    refuse(ByNumber.class, "{'names':{'1':'a','01':'b'}}");
    assertThat(accepted).isEmpty();
  }

  record Everything(
      OffsetDateTime offset,
      ZonedDateTime zoned,
      Year year,
      Month month,
      URI empty,
      UUID id,
      char letter,
      OptionalInt none,
      OptionalDouble some,
      BigDecimal price,
      Set<Set<Integer>> sets,
      EnumSet<DayOfWeek> days,
      Map<Long, Byte> bytes,
      Shape shape,
      @JsonFormat(shape = JsonFormat.Shape.STRING) long quoted,
      @JsonSerialize(using = ToStringSerializer.class) Long alsoQuoted,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant seconds) {}

  private static <T> T again(Class<T> type, T value) {
    return Json.of(type).decode(Json.of(type).encode(value));
  }

  @Test
  void writtenValues_comeBackEqual() {
    Everything value =
        new Everything(
            OffsetDateTime.parse("2026-01-02T03:04:05+02:00"),
            ZonedDateTime.parse("2026-01-02T03:04:05+01:00[Europe/Paris]"),
            Year.of(2026),
            Month.MAY,
            URI.create(""),
            new UUID(1, 2),
            '5',
            OptionalInt.empty(),
            OptionalDouble.of(0.1),
            new BigDecimal("1.50"),
            Set.of(Set.of(1, 2), Set.of()),
            EnumSet.of(DayOfWeek.MONDAY),
            Map.of(-1L, (byte) -2),
            new Circle(0.1),
            Long.MAX_VALUE,
            7L,
            Instant.ofEpochSecond(5, 6));

    assertThat(again(Everything.class, value)).isEqualTo(value);
    assertThat(again(byte[].class, new byte[] {-1, 2})).containsExactly(-1, 2);
  }

  @Test
  void numbersThatJsonLacks_areNotWritten() {
    for (Object value :
        List.of(
            Double.NaN,
            Float.POSITIVE_INFINITY,
            new double[] {Double.NaN},
            new float[] {Float.NaN},
            new Circle(Double.NEGATIVE_INFINITY),
            Map.of("a", OptionalDouble.of(Double.NaN)))) {
      assertThatThrownBy(() -> Json.of(Object.class).encode(value))
          .isInstanceOf(CodecException.class);
    }
  }

  @Test
  void malformedText_isRefused() {
    // Latin-1, an overlong form, a surrogate, and a sequence that ends early.
    for (String raw : List.of("\u00fc", "\u00c0\u00af", "\u00ed\u00a0\u0080", "\u00e2\u0082")) {
      byte[] bytes = ('"' + raw + '"').getBytes(ISO_8859_1);
      for (Codec<String> codec : List.of(Codec.TEXT, Json.of(String.class))) {
        assertThatThrownBy(() -> codec.decode(bytes))
            .isInstanceOf(CodecException.class)
            .hasMessageContaining("UTF-8");
      }
    }
    assertThatThrownBy(() -> Json.of(String.class).decode("\"a\"".getBytes(UTF_16BE)))
        .isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> Codec.TEXT.encode("a\ud800")).isInstanceOf(CodecException.class);
    String valid = "\uFEFF\uFFFD\ud83d\ude00";
    assertThat(Codec.TEXT.decode(Codec.TEXT.encode(valid))).isEqualTo(valid);
    assertThat(again(String.class, valid + "\ud800")).isEqualTo(valid + "\ud800");
  }
}
