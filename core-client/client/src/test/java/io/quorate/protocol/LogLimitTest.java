package io.quorate.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogLimitTest {
  private final LogLimit limit = new LogLimit(2, 10);

  @Test
  void messagesBeyondTheLimit_areCountedInTheNext() {
    assertThat(limit.permits(100)).isTrue();
    assertThat(limit.suppressed()).isEmpty();
    assertThat(limit.permits(101)).isTrue();
    assertThat(limit.permits(102)).isFalse();
    assertThat(limit.permits(109)).isFalse();

    assertThat(limit.permits(110)).isTrue();
    assertThat(limit.suppressed()).isEqualTo(" (2 similar messages were suppressed)");
    assertThat(limit.suppressed()).isEmpty();
  }
}
