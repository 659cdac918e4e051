package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DeadlineTest {
  @Test
  void publicMethods_neitherTakeNorReturnAClockReading() {
    assertThat(Deadline.class.getMethods())
        .filteredOn(method -> method.getDeclaringClass() == Deadline.class)
        .allSatisfy(
            method -> {
              assertThat(method.getReturnType()).isNotEqualTo(long.class);
              assertThat(method.getParameterTypes()).doesNotContain(long.class);
            });
  }

  @Test
  void clockOfAClient_isTheSystemsClock() {
    try (QuorateClient client = QuorateClient.builder("127.0.0.1:1").build()) {
      long before = System.nanoTime();
      long reading = client.spi().nanoTime();

      assertThat(reading).isBetween(before, System.nanoTime());
    }
  }

  @Test
  void isBefore_worksAcrossAnOverflowOfTheClock() {
    Deadline early = Deadline.after(Duration.ZERO, () -> Long.MAX_VALUE);
    Deadline late = Deadline.after(Duration.ofNanos(1), () -> Long.MAX_VALUE);

    assertThat(early.isBefore(late)).isTrue();
    assertThat(late.isBefore(early)).isFalse();
    assertThat(early.isBefore(Deadline.after(Duration.ZERO, () -> Long.MAX_VALUE))).isFalse();
  }
}
