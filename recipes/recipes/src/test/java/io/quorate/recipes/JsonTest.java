package io.quorate.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
  record Limits(int max, List<String> zones) {}

  private static final Codec<Limits> LIMITS = Json.of(Limits.class);

  @Test
  void record_comesBackAsItWas() {
    Limits limits = new Limits(7, List.of("a", "b"));

    assertThat(LIMITS.decode(LIMITS.encode(limits))).isEqualTo(limits);
  }

  record Shift(Instant begin, Duration length) {}

  @Test
  void timesOfTheJdk_areIsoText() {
    Codec<Shift> codec = Json.of(Shift.class);
    Shift shift = new Shift(Instant.parse("2026-01-02T03:04:05Z"), Duration.ofHours(8));

    byte[] bytes = codec.encode(shift);

    assertThat(bytes)
        .asString(UTF_8)
        .isEqualTo("{\"begin\":\"2026-01-02T03:04:05Z\",\"length\":\"PT8H\"}");
    assertThat(codec.decode(bytes)).isEqualTo(shift);
  }

  record Route(String to, Optional<String> via) {}

  @Test
  void optionalField_mayBeAbsent() {
    Codec<Route> codec = Json.of(Route.class);
    Route direct = new Route("b", Optional.empty());
    Route indirect = new Route("b", Optional.of("a"));

    assertThat(codec.decode("{\"to\":\"b\"}".getBytes(UTF_8))).isEqualTo(direct);
    assertThat(codec.decode(codec.encode(direct))).isEqualTo(direct);
    assertThat(codec.encode(indirect)).asString(UTF_8).isEqualTo("{\"to\":\"b\",\"via\":\"a\"}");
    assertThat(codec.decode(codec.encode(indirect))).isEqualTo(indirect);
  }

  @Test
  void listsAndMaps_comeBackWithTheirElements() {
    Limits limits = new Limits(7, List.of("a"));
    Codec<List<Limits>> list = Json.listOf(Limits.class);
    Codec<Map<String, Limits>> map = Json.mapOf(Limits.class);

    assertThat(list.decode(list.encode(List.of(limits)))).containsExactly(limits);
    assertThat(map.decode(map.encode(Map.of("x", limits)))).containsEntry("x", limits);
  }

  @Test
  void reason_isOneLineAndNamesTheField() {
    assertThatThrownBy(() -> LIMITS.decode("{\"max\":\"many\"}".getBytes(UTF_8)))
        .hasMessageContaining("\"many\"")
        .hasMessageEndingWith("in field max, at line 1, column 8")
        .hasMessageNotContaining("\n");
  }

  static final class Opaque {}

  @Test
  void valueThatCantBeWritten_saysWhy() {
    assertThatThrownBy(() -> Json.of(Opaque.class).encode(new Opaque()))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("JSON of Opaque")
        .hasMessageContaining("No serializer found");
  }

  @Test
  void fieldOfANewerWriter_isSkipped() {
    byte[] newer = "{\"max\":7,\"zones\":[],\"burst\":{\"x\":1}}".getBytes(UTF_8);

    assertThat(LIMITS.decode(newer)).isEqualTo(new Limits(7, List.of()));
  }

  record Mixed(int max, String zone, @Nullable Integer burst) {}

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'zone':'a'}|12|a value is missing, in field max, at line 1, column 12",
        "{'max':7}|9|a value is missing, in field zone, at line 1, column 9",
        "{'max':null,'zone':'a'}|23|" + RequiredFields.NULL + ", in field max, at line 1",
      })
  void fieldThatIsMissing_isRefusedAndNamed(String text, int length, String reason) {
    assertThatThrownBy(() -> Json.of(Mixed.class).decode(text.replace('\'', '"').getBytes(UTF_8)))
        .isInstanceOf(CodecException.class)
        .hasMessageStartingWith(length + " bytes cannot be read as JSON of Mixed: " + reason);
  }

  @Test
  void nullableFieldThatIsMissing_isNull() {
    assertThat(Json.of(Mixed.class).decode("{\"max\":7,\"zone\":\"a\"}".getBytes(UTF_8)))
        .isEqualTo(new Mixed(7, "a", null));
  }

  @Test
  void nullAsTheWholeValue_isNotWritten() {
    assertThatThrownBy(() -> Json.of(Mixed.class).encode(null))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("found null");
  }

  @Test
  void nullThatWasWritten_comesBack() {
    Codec<Mixed> codec = Json.of(Mixed.class);

    assertThat(codec.decode(codec.encode(new Mixed(7, "a", null))))
        .isEqualTo(new Mixed(7, "a", null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "null", "[]", "{\"max\":\"many\"}", "\u0000\u0001"})
  void bytesThatAreNone_areNamedAsSuch(String text) {
    byte[] bytes = text.getBytes(UTF_8);

    assertThatThrownBy(() -> LIMITS.decode(bytes))
        .isInstanceOf(CodecException.class)
        .hasMessageStartingWith(bytes.length + " bytes cannot be read as JSON of Limits: ");
  }

  @Test
  void classNamedInTheBytes_isNeverMade() {
    byte[] named = "{\"@class\":\"java.io.File\",\"path\":\"/x\"}".getBytes(UTF_8);

    Object value = Json.of(Object.class).decode(named);

    assertThat(value).isEqualTo(Map.of("@class", "java.io.File", "path", "/x"));
  }
}
