package io.quorate.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServerRotationTest {
  /** A list may contain many servers that do not exist yet. They must not delay the others. */
  @Test
  void addressesWithoutAServer_causeOnePausePerRound() {
    ServerRotation rotation = new ServerRotation(List.of("a", "b", "c"), () -> 0);
    List<Long> pausesMillis =
        Stream.generate(() -> rotation.failed(rotation.next(0), "refused", null, false) / 1_000_000)
            .limit(9)
            .toList();
    assertThat(pausesMillis).containsExactly(0L, 0L, 10L, 0L, 0L, 20L, 0L, 0L, 40L);
  }

  @Test
  void attemptThatHasNotEnded_countsAsTried_butHidesNoEarlierResult() {
    ServerRotation rotation = new ServerRotation(List.of("a"), () -> 0);
    assertThat(rotation.describe()).isEqualTo("a: not tried yet");
    rotation.next(0);
    assertThat(rotation.describe()).isEqualTo("a: still connecting");
    rotation.failed("a", "refused", null, false);
    rotation.next(0);
    assertThat(rotation.describe()).isEqualTo("a: refused");
  }
}
