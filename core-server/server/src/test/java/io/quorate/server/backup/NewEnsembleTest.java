package io.quorate.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.internal.Zxid;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The epoch of a new ensemble. */
class NewEnsembleTest {
  private static final Instant SAVED = Instant.parse("2026-03-01T00:00:00Z");

  private static long epoch(long known, long aboveZxid, Instant now) {
    return NewEnsemble.epochAfter(known, SAVED.toEpochMilli(), aboveZxid, now);
  }

  @Test
  void secondRestore_isAboveTheElectionsOfTheFirstWhateverItsBackup() {
    long first = epoch(500, Zxid.NONE, SAVED.plusSeconds(600));
    assertThat(first).isGreaterThan(500 + 100_000_000);
    assertThat(epoch(3, Zxid.NONE, SAVED.plusSeconds(660))).isGreaterThan(first + 59);
  }

  @Test
  void knownEpochAheadOfTheClock_isExceeded() {
    long known = epoch(1, Zxid.NONE, SAVED) + 5;
    assertThat(epoch(known, Zxid.NONE, SAVED)).isGreaterThan(known);
  }

  @Test
  void wrongClock_needsAZxidFromTheOperator() {
    assertThatThrownBy(() -> epoch(7, Zxid.NONE, SAVED.minusSeconds(3_600)))
        .hasMessageContaining("--above");
    assertThatThrownBy(() -> epoch(1 << 30, Zxid.NONE, SAVED)).hasMessageContaining("--above");
    assertThat(epoch(7, Zxid.of(90, 5), Instant.EPOCH)).isEqualTo(91);
    assertThatThrownBy(() -> epoch(7, Zxid.NONE, Instant.parse("2099-01-01T00:00:00Z")))
        .hasMessageContaining("Check the clock");
  }
}
