package io.quorate.server.cli.recipe;

import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The output of {@code quorate config status}.
 *
 * @param shared sentences about the documents of tenants that all clients can read
 */
record ConfigStatus(List<ReaderStatus> readers, List<RolloutStatus> rollouts, List<String> shared)
    implements Display.View {
  private static final List<String> HEADINGS =
      List.of("PROCESS", "APPLICATION", "LABELS", "PATH", "RELEASE", "STATE");

  boolean hasRejection() {
    return readers.stream()
        .anyMatch(
            it ->
                it.state() == ReaderStatus.State.REJECTED
                    || it.state() == ReaderStatus.State.OTHER_ENSEMBLE);
  }

  @Override
  public List<String> lines() {
    return Stream.of(
            TextTable.lines(HEADINGS, readers, ConfigStatus::row).stream(),
            rollouts.stream().flatMap(ConfigStatus::describe),
            shared.stream().map(TextTable::printable))
        .flatMap(lines -> lines)
        .toList();
  }

  private static List<String> row(ReaderStatus it) {
    String details =
        !it.reason().isEmpty() || it.unprovenKeys().isEmpty()
            ? it.reason()
            : "has not started with " + String.join(", ", it.unprovenKeys());
    return List.of(
        it.name(),
        it.application(),
        it.labels().entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(",")),
        it.path(),
        it.release() == 0 ? "" : String.valueOf(it.release()),
        it.rollout().isEmpty()
            ? Texts.word(it.state()) + (details.isEmpty() ? "" : ": " + details)
            : "trying rollout " + it.rollout());
  }

  private static Stream<String> describe(RolloutStatus it) {
    String title =
        "Rollout %s of %s%s: %s%s"
            .formatted(
                it.id(),
                String.join(", ", it.paths()),
                it.message().isEmpty() ? "" : " (" + it.message() + ")",
                Texts.word(it.phase()),
                it.stage() == 0 ? "" : " in stage " + it.stage() + " of " + it.stages().size());
    return Stream.concat(Stream.of("", title), it.lines().stream().map(line -> "  " + line))
        .map(TextTable::printable);
  }
}
