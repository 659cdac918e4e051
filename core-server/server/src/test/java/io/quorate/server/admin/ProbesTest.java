package io.quorate.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.base.NodeClock;
import io.quorate.server.status.NodeStatus;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: the probes report the node's real health. Method: a table of statuses, with the expected
 * liveness and readiness.
 */
class ProbesTest {
  private record FixedClock(long monotonicNanos, long wallMillis) implements NodeClock {}

  private static Probes probes(NodeStatus status, long logBusyNanos, long nowNanos) {
    return new Probes(status, logBusyNanos, new FixedClock(nowNanos, 0));
  }

  @ParameterizedTest(name = "picture {0} s old, disk busy for {1} s")
  @CsvSource({
    "0, 0, true, live",
    "10, 0, true, live",
    "11, 0, false, the node thread has made no progress for 11000 ms",
    "0, 600, true, live",
    "11, 31, false, the node thread has made no progress for 11000 ms",
  })
  void live_isProgress(long pictureSeconds, long diskSeconds, boolean ok, String reason) {
    long now = TimeUnit.SECONDS.toNanos(100);
    Probes.Verdict verdict =
        probes(
                Pictures.serving().at(now - TimeUnit.SECONDS.toNanos(pictureSeconds)).build(),
                TimeUnit.SECONDS.toNanos(diskSeconds),
                now)
            .live();
    assertThat(verdict).isEqualTo(new Probes.Verdict(ok, reason));
  }

  @ParameterizedTest
  @CsvSource({
    "true,  '',  '',           0, 0, true,  ready",
    "false, why, '',           0, 0, false, not serving: why",
    "true,  '',  they differ, 0, 0, false, alarm: they differ",
    "true,  '',  '',           5, 1, true,  ready",
    "true,  '',  '',           5, 3, false, 'lags 5 commands behind leader 3, not up to date for"
        + " 3000 ms'",
    "true,  '',  '',           0, 3, true,  ready",
  })
  void ready_isServingAndUpToDate(
      boolean serving,
      String reason,
      String alarm,
      long behind,
      long behindSeconds,
      boolean ok,
      String text) {
    long now = TimeUnit.SECONDS.toNanos(100);
    Pictures picture =
        Pictures.serving()
            .at(now)
            .alarm(alarm)
            .behind(behind, now - TimeUnit.SECONDS.toNanos(behindSeconds));
    Probes.Verdict verdict =
        probes((serving ? picture : picture.notServing(reason)).build(), 0, now).ready();
    assertThat(verdict).isEqualTo(new Probes.Verdict(ok, text));
  }

  @Test
  void ready_saysWhatIsShort_andStaysSo() {
    NodeStatus picture = Pictures.serving().at(1).shortOf("its disk is low").build();
    assertThat(probes(picture, 0, 1).ready())
        .isEqualTo(new Probes.Verdict(true, "ready, but its disk is low"));
  }

  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  void ready_needsAFreshPicture(long pictureSeconds, boolean ok) {
    long now = TimeUnit.SECONDS.toNanos(100);
    assertThat(
            probes(
                    Pictures.serving().at(now - TimeUnit.SECONDS.toNanos(pictureSeconds)).build(),
                    0,
                    now)
                .ready()
                .ok())
        .isEqualTo(ok);
  }

  @Test
  void ready_toleratesADiskThatHangs_becauseClientsStillRenewTheirSessions() {
    Probes probes = probes(Pictures.serving().build(), TimeUnit.MINUTES.toNanos(10), 0);
    assertThat(probes.ready().ok()).isTrue();
  }
}
