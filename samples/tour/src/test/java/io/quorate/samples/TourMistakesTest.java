package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.tour.app.Mistake;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goal: each check of the tour finds the mistake that it is there for. */
@Tag("slow")
class TourMistakesTest extends TourProcess {
  private void findsMistake(Mistake mistake) throws IOException, InterruptedException {
    Outcome outcome = tour("--act", mistake.act(), "--break", mistake.toString());

    assertThat(outcome.output())
        .contains("WRONG " + mistake)
        .contains("FAIL")
        .contains("check " + mistake + " failed")
        .doesNotContain("PASS");
    assertThat(outcome.exitCode()).isEqualTo(1);
  }

  @Test
  void aMistake_isFoundByItsCheck() throws IOException, InterruptedException {
    findsMistake(Mistake.FALLBACK); // the quickest one to find
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(Mistake.class)
  void eachMistake_isFoundByItsCheck(Mistake mistake) throws IOException, InterruptedException {
    findsMistake(mistake);
  }
}
