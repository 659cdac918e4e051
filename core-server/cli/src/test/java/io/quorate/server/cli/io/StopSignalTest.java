package io.quorate.server.cli.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StopSignalTest {
  @Test
  void timeLeft_runsFromTheFirstRequest_andEndsBeforeTheProcess() throws InterruptedException {
    StopSignal stop = new StopSignal();
    Duration whole = stop.timeLeft();
    assertThat(whole).isPositive().isLessThan(StopSignal.CLOSE_MAX).isEqualTo(stop.timeLeft());

    stop.requestAndAwait(Duration.ofMillis(20));
    Duration left = stop.timeLeft();
    stop.request();

    assertThat(left).isLessThan(whole);
    assertThat(stop.timeLeft()).isLessThanOrEqualTo(left);
  }
}
