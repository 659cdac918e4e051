package io.quorate.server.cli.recipe;

import io.quorate.data.Zxid;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.server.cli.io.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A {@link RolloutStatus} as the commands print it. */
record RolloutView(
    String id,
    String message,
    List<String> paths,
    List<String> stages,
    int stage,
    String phase,
    String outcome,
    String reason,
    List<Mark> processes,
    List<String> restartKeys,
    List<String> unvalidatedKeys,
    List<String> log) {
  record Mark(String session, String name, String application, String state, String reason) {}

  static RolloutView of(RolloutStatus status) {
    return new RolloutView(
        status.id(),
        status.message(),
        status.paths(),
        status.stages(),
        status.stage(),
        word(status.phase()),
        word(status.outcome()),
        status.reason(),
        status.processes().stream()
            .map(
                it ->
                    new Mark(
                        Zxid.format(it.session()),
                        it.name(),
                        it.application(),
                        word(it.state()),
                        it.reason()))
            .toList(),
        status.restartKeys(),
        status.unvalidatedKeys(),
        status.lines());
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Stream<String> lines() {
    String title =
        "Rollout %s of %s%s: %s%s"
            .formatted(
                id,
                String.join(", ", paths),
                message.isEmpty() ? "" : " (" + message + ")",
                phase,
                stage == 0 ? "" : " in stage " + stage + " of " + stages.size());
    return Stream.concat(Stream.of("", title), log.stream().map(line -> "  " + line))
        .map(TextTable::printable);
  }
}
