package io.quorate.server.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryTimesTest {
  private final RetryTimes times = new RetryTimes();

  private int at(long millis) {
    return times.nextMillis(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  void clients_returnOneAfterTheOther() {
    assertThat(IntStream.of(-50, -50, -50, -48).map(this::at)).containsExactly(5, 10, 15, 18);
  }

  @Test
  void crowd_keepsNobodyAwayForMoreThanTenSeconds() {
    assertThat(IntStream.range(0, 5_000).map(any -> at(0)).max()).hasValue(10_000);

    assertThat(at(10_000)).isEqualTo(5);
  }
}
