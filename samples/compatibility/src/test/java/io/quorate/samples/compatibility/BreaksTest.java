package io.quorate.samples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.samples.compatibility.Breaks.Kind;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BreaksTest {
  private final Breaks grace = Breaks.parse("command lock --grace | Use `--stop` instead.");

  @Test
  void eachListedBreak_hasItsStepInTheChangelog() {
    assertThat(Breaks.listed().withoutAStepIn(Checkout.CURRENT.read("CHANGELOG.md")))
        .as("the breaks whose quote is not below a heading with 'upgrade' in CHANGELOG.md")
        .isEmpty();
  }

  @Test
  void step_countsOnlyAmongTheUpgradeSteps() {
    String step = "* Use `--stop`\n  instead.\n";

    assertThat(grace.withoutAStepIn("# Log\n## Upgrade steps\n" + step)).isEmpty();
    assertThat(grace.withoutAStepIn("# Log\n## Upgrading\n### Commands\n" + step)).isEmpty();
    assertThat(grace.withoutAStepIn("# Log\n## Upgrade steps\n## Features\n" + step))
        .containsExactly("command lock --grace");
  }

  @Test
  void list_mustHaveExactlyTheBreaks() {
    grace.assertExactly(Kind.COMMAND, Map.of("lock --grace", "removed"));
    grace.assertExactly(Kind.JAVA, Map.of());

    assertThatThrownBy(() -> grace.assertExactly(Kind.COMMAND, Map.of("lock --yield", "removed")))
        .hasMessageContaining("Broken: command lock --yield")
        .hasMessageContaining("Listed, but not broken: command lock --grace");
  }

  @ParameterizedTest
  @ValueSource(strings = {"command lock --grace", "command lock --grace | ", "lock | Use it."})
  void lineWithoutAKindOrAStep_isRefused(String line) {
    assertThatThrownBy(() -> Breaks.parse(line)).hasMessageContaining("KIND NAME | STEP");
  }
}
