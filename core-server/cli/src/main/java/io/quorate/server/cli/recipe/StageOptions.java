package io.quorate.server.cli.recipe;

import io.quorate.recipes.config.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe the stages of a release or of a policy. */
final class StageOptions {
  @Option(
      names = "--stages",
      paramLabel = "LIST",
      description =
          "Numbers, percentages or labels of the processes that try a release in turn, such as"
              + " 1,zone=a,25%%,100%%. Numbers apply to each application.")
  private @Nullable String steps;

  @Option(
      names = "--observe",
      paramLabel = "DURATION",
      description = "Time for which each stage is observed; default 30s.")
  private @Nullable Duration observation;

  @Option(
      names = "--approval",
      description = "Wait for 'config approve' after each stage but the last.")
  private boolean approval;

  Optional<Stages> parse() {
    if (steps == null) {
      if (approval || observation != null) {
        throw new IllegalArgumentException("--observe and --approval need --stages.");
      }
      return Optional.empty();
    }
    Stages parsed = Stages.parse(steps);
    return Optional.of(
        new Stages(
            parsed.steps(),
            Objects.requireNonNullElse(observation, parsed.observation()),
            approval,
            List.of()));
  }
}
