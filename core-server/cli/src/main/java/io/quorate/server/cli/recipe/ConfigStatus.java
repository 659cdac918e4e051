package io.quorate.server.cli.recipe;

import io.quorate.recipes.config.Releases;
import io.quorate.recipes.internal.status.ReaderView;
import io.quorate.recipes.internal.status.RolloutView;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of {@code quorate config status}. */
record ConfigStatus(List<ReaderView> readers, List<RolloutView> rollouts) implements Display.View {
  private static final List<String> HEADINGS =
      List.of("PROCESS", "APPLICATION", "LABELS", "PATH", "RELEASE", "STATE");

  static ConfigStatus read(Releases releases) throws InterruptedException {
    return new ConfigStatus(
        releases.readers().stream().map(ReaderView::of).toList(),
        releases.rollouts().stream().map(RolloutView::of).toList());
  }

  boolean hasRejection() {
    return readers.stream().anyMatch(ReaderView::rejects);
  }

  @Override
  public List<String> lines() {
    return Stream.concat(
            TextTable.lines(HEADINGS, readers, ConfigStatus::row).stream(),
            rollouts.stream().flatMap(ConfigStatus::describe))
        .toList();
  }

  private static List<String> row(ReaderView it) {
    String details = it.reason().isEmpty() ? String.join(", ", it.unprovenKeys()) : it.reason();
    return Stream.of(
            it.name(),
            it.application(),
            it.labels().entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(",")),
            it.path(),
            it.release() == 0 ? "" : String.valueOf(it.release()),
            it.rollout().isEmpty()
                ? it.state() + (details.isEmpty() ? "" : ": " + details)
                : "trying rollout " + it.rollout())
        .map(cell -> cell.isEmpty() ? "-" : cell)
        .toList();
  }

  private static Stream<String> describe(RolloutView it) {
    String title =
        "Rollout %s of %s%s: %s%s"
            .formatted(
                it.id(),
                String.join(", ", it.paths()),
                it.message().isEmpty() ? "" : " (" + it.message() + ")",
                it.phase(),
                it.stage() == 0 ? "" : " in stage " + it.stage() + " of " + it.stages().size());
    return Stream.concat(Stream.of("", title), it.lines().stream().map(line -> "  " + line))
        .map(TextTable::printable);
  }
}
