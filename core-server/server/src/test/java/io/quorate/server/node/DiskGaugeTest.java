package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.StorageConfig;
import io.quorate.server.replication.DiskSpace.Level;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Goal: a fast writer cannot overrun a small reserve between two measurements of the disk. */
class DiskGaugeTest {
  private static final long RESERVE = 1_000_000;

  private long now;

  private final StorageConfig config = ServerConfig.of("storage.disk.reserve", RESERVE).storage();
  private final DiskGauge gauge = new DiskGauge(config, 0);

  private boolean log(int bytes) {
    return gauge.logged(List.of(new LogEntry(1, 0, 0, EntryKind.COMMANDS, new byte[bytes])));
  }

  private Level level() {
    return gauge.space().level();
  }

  @Test
  void whatIsLogged_isTakenOffTheLastAnswer() {
    assertThat(log(5_000_000)).as("nothing is known yet").isFalse();
    assertThat(gauge.beginMeasurement(0)).isTrue();
    gauge.measured(RESERVE + 100_000);
    assertThat(log(40_000)).isFalse();
    assertThat(log(40_000)).isFalse();
    assertThat(level()).isEqualTo(Level.AMPLE);

    assertThat(log(40_000)).as("told at once").isTrue();
    assertThat(level()).isEqualTo(Level.LOW);
    assertThat(gauge.space().usableBytes()).isBetween(RESERVE - 21_000, RESERVE - 20_000);
    assertThat(log(40_000)).as("low it was before").isFalse();
    assertThat(log(800_000)).isTrue();
    assertThat(level()).isEqualTo(Level.SCARCE);
  }

  @Test
  void whatIsLoggedAfterTheQuestion_isNotInItsAnswer() {
    gauge.beginMeasurement(0);
    gauge.measured(2 * RESERVE);
    log(500_000);
    assertThat(gauge.beginMeasurement(1)).as("much was logged").isTrue();
    log(300_000);

    gauge.measured(2 * RESERVE - 500_000);

    assertThat(level()).isEqualTo(Level.AMPLE);
    assertThat(log(150_000)).isFalse();
    assertThat(log(60_000)).isTrue();
    assertThat(gauge.beginMeasurement(2)).isTrue();
    gauge.measured(2 * RESERVE);
    assertThat(level()).as("the disk knows better").isEqualTo(Level.AMPLE);
  }

  private void measure(long nowNanos, long usableBytes) {
    assertThat(gauge.beginMeasurement(nowNanos)).isTrue();
    gauge.measured(usableBytes);
  }

  private void measureWhenItIsTime(long usableBytes) {
    now += config.diskMeasureInterval().toNanos();
    measure(now, usableBytes);
  }

  @Test
  void roomOfASnapshotUnderWay_isNotLoggedInto() {
    measure(0, 900_000);
    assertThat(gauge.holdsSnapshot(600_000, true)).isTrue();
    gauge.snapshotBegun(600_000);
    assertThat(gauge.holdsSnapshot(100_000, true)).as("another one beside it").isFalse();

    assertThat(log(40_000)).as("a quarter of the reserve is left").isFalse();
    assertThat(log(20_000)).as("nothing of the snapshot is written yet").isTrue();

    assertThat(level()).isEqualTo(Level.SCARCE);
  }

  @Test
  void scarceDisk_takesASnapshotOnlyWhileTheOthersKeepWriting() {
    measure(0, 100_000);

    assertThat(gauge.holdsSnapshot(90_000, true)).isTrue();
    assertThat(gauge.holdsSnapshot(110_000, true)).isFalse();
    assertThat(gauge.holdsSnapshot(90_000, false)).isFalse();
  }

  @Test
  void whatTheSnapshotHasTaken_isNotCountedTwice() {
    measure(0, 2 * RESERVE);
    gauge.snapshotBegun(600_000);
    log(100_000);

    measureWhenItIsTime(2 * RESERVE - 100_000 - 500_000);

    assertThat(gauge.space().usableBytes())
        .isBetween(2 * RESERVE - 700_000 - 200, 2 * RESERVE - 700_000);
  }

  @Test
  void snapshotThatTookLess_isForgottenWithTheFirstAnswerAfterItsEnd() {
    measure(0, RESERVE + 300_000);
    gauge.snapshotBegun(600_000);
    measureWhenItIsTime(RESERVE + 300_000);
    assertThat(level()).isEqualTo(Level.LOW);
    now += config.diskMeasureInterval().toNanos();
    gauge.beginMeasurement(now);
    gauge.snapshotEnded();
    gauge.measured(RESERVE + 300_000);
    assertThat(level()).as("asked before its end").isEqualTo(Level.LOW);

    measure(now, RESERVE + 300_000);

    assertThat(level()).isEqualTo(Level.AMPLE);
  }
}
