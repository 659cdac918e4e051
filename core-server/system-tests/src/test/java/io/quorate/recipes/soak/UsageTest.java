package io.quorate.recipes.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.soak.Usage.Resource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UsageTest {
  @ParameterizedTest
  @EnumSource
  void onlyLastingGrowth_isReported(Resource resource) {
    Usage usage = new Usage();
    for (int round = 0; round < 40; round++) {
      usage.add("leak", resource, 50_000 + 500L * round);
      usage.add("late leak", resource, round < 30 ? 50_000 : 60_000);
      usage.add("cache", resource, 5_000L * Math.min(round, 10));
      usage.add("sawtooth", resource, 10_000L * (round % 5));
      usage.add("spike", resource, round == 39 ? 500_000 : 50_000);
    }

    assertThat(usage.growing())
        .extracting(Usage.Series::owner)
        .containsExactly("leak", "late leak");
  }
}
