package io.quorate.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.config.RolloutStatus.Mark;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.RolloutStatus.State;
import io.quorate.recipes.config.internal.protocol.Fleet;
import io.quorate.recipes.config.internal.protocol.Places;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressSizeTest {
  @Test
  void outcomeOfALargeFleet_fitsIntoTheJournal() {
    List<Mark> marks =
        Collections.nCopies(1_000, new Mark("0x1", "a", "", "", "", State.APPLIED, ""));
    List<String> none = List.of();
    RolloutStatus status =
        new RolloutStatus(
            "id",
            "",
            none,
            none,
            0,
            Phase.ENDED,
            Outcome.RELEASED,
            "",
            1,
            marks,
            none,
            none,
            none,
            none,
            none);

    assertThat(Fleet.progressOf(status, new Places("/"), true)).hasSizeLessThan(32 << 10);
  }
}
