package io.quorate.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A run can be told as a scenario, and a scenario shows what it says. */
@Tag("slow")
class ScenarioTest {
  private static final Path SCENARIOS = Path.of("src/test/resources/scenarios");

  /** Together these presets cover every kind of step. */
  @ParameterizedTest
  @EnumSource(names = {"WIRE", "DAMAGE", "LOSSES", "LIMITS", "LOW_DISK"})
  void scenarioOfARun_isTheSameRun(Preset preset) {
    RunResult drawn = Simulation.run(SimConfig.draw(preset, 3), 3, null);
    Scenario told = Scenario.parse(Scenario.of(drawn).lines());
    assertThat(told.lines()).isEqualTo(Scenario.of(drawn).lines());
    RunResult again = Simulation.run(told, null);
    assertThat(again.traceHash()).as("%s", drawn).isEqualTo(drawn.traceHash());
  }

  @ParameterizedTest
  @ValueSource(strings = {"damage-below-the-snapshot", "half-open-at-the-end"})
  void scenarioThatOnceFailed_breaksNoRule(String name) throws IOException {
    Scenario told = Scenario.parse(Files.readAllLines(SCENARIOS.resolve(name + ".txt")));
    assertThat(Simulation.run(told, null).violation()).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "damage-skipped-on-load",
        "diff-by-range",
        "read-without-round",
        "wiped-node-votes"
      })
  void mistakeOfAScenario_breaksItsRule_andNothingElseDoes(String name)
      throws IOException, InterruptedException {
    Path file = SCENARIOS.resolve(name + ".txt");
    Scenario told = Scenario.parse(Files.readAllLines(file));
    assertThat(Simulation.run(told, null).violation()).isNull();
    List<String> options = List.of("--scenario", file.toString());
    assertThat(ServerMutant.of(told.mutant()).mutant().run(SimMain.class, options)).isEqualTo(1);
  }
}
