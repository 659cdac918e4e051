package io.quorate.recipes.job.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Goal: the bounded lists never hide a failure, and never call an unfinished period finished. */
class PastPeriodsTest {
  @Test
  void randomOutcomes_stayBounded_andTrue() {
    for (int seed = 0; seed < 30; seed++) {
      SplittableRandom dice = new SplittableRandom(seed);
      PastPeriods periods = PastPeriods.none(1_000);
      Map<Long, Integer> outcomes = new TreeMap<>();
      for (long at = 2_000; at < 400_000; at += 1_000) {
        int outcome = dice.nextInt(3);
        outcomes.put(at, outcome);
        periods =
            switch (outcome) {
              case 0 -> periods.succeed(at - 1_000, at);
              case 1 -> periods.fail(at - 1_000, at);
              default -> periods.skip(at - 1_000, at, at);
            };
      }

      PastPeriods end = periods;
      assertThat(end.failed().ranges()).hasSizeLessThanOrEqualTo(PastPeriods.RANGES_MAX);
      assertThat(end.finished().times().ranges()).hasSize(FinishedPeriods.RANGES_MAX);
      outcomes.forEach(
          (at, outcome) -> {
            if (outcome == 0) {
              assertThat(end.finished().contains(at) || end.finished().hasUnknown(at, at)).isTrue();
            } else {
              assertThat((outcome == 1 ? end.failed() : end.skipped()).contains(at)).isTrue();
              assertThat(end.finished().contains(at)).isFalse();
            }
          });
    }
  }

  @Test
  void ranges_behaveLikeASet() {
    SplittableRandom dice = new SplittableRandom(1);
    TimeRanges ranges = TimeRanges.NONE;
    BitSet model = new BitSet();
    for (int step = 0; step < 500; step++) {
      int first = dice.nextInt(100);
      int last = first + dice.nextInt(-1, 8);
      boolean adds = dice.nextBoolean();
      ranges = adds ? ranges.with(first, last) : ranges.without(first, last);
      model.set(first, last + 1, adds);
      for (int at = 0; at < 110; at++) {
        assertThat(ranges.contains(at)).isEqualTo(model.get(at));
      }
    }
  }

  @Test
  void outcomesOfAnOlderLibrary_areListed_butUnknown() {
    JobProgress own =
        JobProgress.first(1_000, null)
            .plan(2_000, 1_000)
            .beginPeriod("new")
            .plan(3_000, 1_000)
            .succeeded(2_000, 2_001);
    JobState older =
        own.state()
            .beginPeriod(3_000, 4_000, "old")
            .failed(3_000, 3_001, "IOException", null)
            .beginPeriod(4_000, 5_000, "old")
            .succeeded(4_000, 4_001);

    PastPeriods periods =
        JobProgress.afterOlderLibrary(older, own.ledger(), 2_001).ledger().periods();

    assertThat(periods.failed()).isEqualTo(TimeRanges.of(3_000, 3_000));
    assertThat(periods.finished().hasUnknown(3_000, 3_000)).isTrue();
    assertThat(List.of(2_000L, 4_000L)).allMatch(periods.finished()::contains);
  }
}
