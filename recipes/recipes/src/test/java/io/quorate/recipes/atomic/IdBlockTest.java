package io.quorate.recipes.atomic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.data.internal.ClusterId;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Goal: no restore lets an id repeat, whichever backup it takes. */
class IdBlockTest {
  private static final long NOW = ClusterId.ORIGIN_MILLIS + 200_000_000_000L;

  private static long restoredAt(long millis) {
    return ClusterId.withEndedSessions(ClusterId.create(millis, -1, true));
  }

  @Test
  void newAndImportedEnsembles_continueWithTheStoredNumber() {
    for (boolean isImported : new boolean[] {false, true}) {
      assertThat(IdBlock.next("ids", 7, 0, 1_000_000, ClusterId.create(NOW, -1, isImported)))
          .isEqualTo(new IdBlock(7, 1_000_007));
    }
  }

  @Test
  void afterAnyRestores_idsAscend() {
    SplittableRandom dice = new SplittableRandom(107);
    long millis = NOW;
    long clusterId = ClusterId.create(millis, 1, false);
    long[] stored = {1, millis};
    long[] backup = stored;
    long end = 1;
    for (int step = 0; step < 100_000; step++) {
      millis += step % 20 == 0 ? 1 : 0; // twenty round trips in a millisecond
      if (dice.nextInt(500) == 0) {
        backup = stored;
      } else if (dice.nextInt(200) == 0) {
        millis += 2;
        clusterId = restoredAt(millis);
        stored = backup;
      } else {
        int size = dice.nextInt(IdAllocator.BLOCK_SIZE_MAX) + 1;
        IdBlock block = IdBlock.next("ids", stored[0], stored[1], size, clusterId);
        assertThat(block.first()).isGreaterThanOrEqualTo(end);
        end = block.end();
        stored = new long[] {end, millis};
      }
    }
  }

  @Test
  void restoredNumberAboveTheClock_mustBeStoredAgain() {
    long high = Long.MAX_VALUE / 2;

    assertThatIllegalStateException()
        .isThrownBy(() -> IdBlock.next("ids /a", high, NOW - 1, 1, restoredAt(NOW)))
        .withMessageContaining("ids /a was restored from a backup");
    assertThat(IdBlock.next("ids /a", high, NOW + 1, 1, restoredAt(NOW)).first()).isEqualTo(high);
  }
}
