package io.quorate.recipes.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SequentialNamesTest {

  @ParameterizedTest
  @CsvSource({
    "lock-0000000000, 0",
    "lock-0000000042, 42",
    "lock-2147483647, 2147483647",
    "lock--000000001, -1",
    "lock--2147483648, -2147483648",
  })
  void serverWrittenName_hasItsNumber(String name, int number) {
    assertThat(SequentialNames.number("lock-", name)).isEqualTo(number);
  }

  @ParameterizedTest
  @CsvSource({
    "lock-",
    "lock-42",
    "lock-00000000421",
    "lock-000000004x",
    "note",
    "lock-x000000042",
    "other-0000000042",
    "lock-+000000042",
    "lock-9999999999"
  })
  void foreignName_hasNoNumber(String name) {
    assertThat(SequentialNames.number("lock-", name)).isNull();
  }

  @Test
  void numbersAcrossTheWrap_keepTheirOrder() {
    List<Integer> numbers = List.of(0, Integer.MAX_VALUE, Integer.MIN_VALUE, Integer.MIN_VALUE + 5);

    for (int origin : new int[] {1 << 30, Integer.MAX_VALUE - 5}) {
      assertThat(numbers)
          .isSortedAccordingTo(SequentialNames.orderAround(origin, Integer::intValue));
    }
  }

  @Test
  void prefixAndName_agreeWithTheServer_alsoAfterTheWrap() {
    for (String prefix : List.of("lock-", "0af1__lock__", "turn.7.0000000001.lock-")) {
      for (int number : new int[] {0, 42, Integer.MAX_VALUE, Integer.MIN_VALUE, -999_999_999, -1}) {
        String name = prefix + String.format(Locale.ROOT, "%010d", number);

        assertThat(SequentialNames.name(prefix, number)).isEqualTo(name);
        assertThat(SequentialNames.prefix(name)).as(name).isEqualTo(prefix);
      }
    }
    assertThat(SequentialNames.prefix("0000000042")).isEmpty();
    assertThat(SequentialNames.prefix("lock-000000042")).isNull();
    assertThat(SequentialNames.prefix("")).isNull();
  }
}
