package io.quorate.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
  @ParameterizedTest
  @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
  void anyText_isDecodedAndEditedExactly(Charset charset, boolean hasMark)
      throws CharacterCodingException {
    List<String> pieces =
        List.of("a", " ", "\t", "\f", "\\", "\\u", "\r", "\n", "#", "ö", "数", "😀");
    SplittableRandom dice = new SplittableRandom(1);
    String mark = hasMark ? "\uFEFF" : "";
    for (int round = 0; round < 200; round++) {
      String text =
          dice.ints(round % 20 == 0 ? 20_000 : dice.nextInt(8), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      byte[] saved = (mark + text).getBytes(charset);

      assertThat(SavedText.decode(saved)).isEqualTo(text);
      assertThat(SavedText.decodeUnicode(saved)).isEqualTo(text);
      assertThat(SavedText.edit(saved, it -> it + "ä"))
          .isEqualTo((mark + text + "ä").getBytes(charset));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Köln", "café", "ð", "ÿ"})
  void latin1_isTextButNoUnicode(String word) {
    for (int before : List.of(0, 8_185, 8_190, 8_191, 20_000)) {
      String text = "x".repeat(before) + word;

      assertThat(SavedText.decode(text.getBytes(ISO_8859_1))).isEqualTo(text);
      assertThat(SavedText.isUnicode(text.getBytes(ISO_8859_1))).isFalse();
    }
  }
}
