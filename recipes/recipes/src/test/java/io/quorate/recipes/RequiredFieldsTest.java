package io.quorate.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequiredFieldsTest {
  record Login(String user) {}

  record Pool(
      String url,
      Duration timeout,
      List<String> hosts,
      Login login,
      Optional<String> zone,
      @Nullable String note) {}

  private static final Codec<Pool> JSON = Json.of(Pool.class);
  private static final String FULL =
      """
      {"url":"x","timeout":"PT5S","hosts":["a"],"login":{"user":"u"},"zone":null,"note":null}\
      """;

  @ParameterizedTest
  @ValueSource(strings = {"url", "timeout", "hosts", "login", "user"})
  void nullForARequiredField_isRefused(String field) {
    String text = FULL.replaceFirst("(\"" + field + "\":)(\"[^\"]*\"|\\[.*?]|\\{.*?})", "$1null");

    assertThatThrownBy(() -> JSON.decode(text.getBytes(UTF_8)))
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("is null", "@Nullable", "in field " + field);
  }

  @Test
  void codec_writesOnlyTheNullsThatItReads() {
    Pool pool = JSON.decode(FULL.getBytes(UTF_8));
    assertThat(JSON.decode(JSON.encode(pool))).isEqualTo(pool);

    assertThatThrownBy(() -> Json.of(Login.class).encode(new Login(null)))
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("is null", "in field user");
  }
}
