package io.quorate.server.cli.recipe;

import io.quorate.data.Zxid;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of {@code quorate config status}. */
record ConfigStatus(List<Reader> readers, List<RolloutView> rollouts) implements Display.View {
  private static final List<String> HEADINGS =
      List.of("PROCESS", "APPLICATION", "LABELS", "PATH", "RELEASE", "STATE");

  /** A {@link ReaderStatus} as the command prints it. */
  record Reader(
      String path,
      String session,
      String name,
      String application,
      SortedMap<String, String> labels,
      long release,
      String state,
      String reason,
      List<String> restartKeys,
      String rollout) {
    static Reader of(ReaderStatus it) {
      return new Reader(
          it.path(),
          Zxid.format(it.session()),
          it.name(),
          it.application(),
          new TreeMap<>(it.labels()),
          it.release(),
          RolloutView.word(it.state()),
          it.reason(),
          it.restartKeys(),
          it.rollout());
    }

    List<String> row() {
      String details = reason.isEmpty() ? String.join(", ", restartKeys) : reason;
      return Stream.of(
              name,
              application,
              labels.entrySet().stream()
                  .map(it -> it.getKey() + "=" + it.getValue())
                  .collect(Collectors.joining(",")),
              path,
              release == 0 ? "" : String.valueOf(release),
              rollout.isEmpty()
                  ? state + (details.isEmpty() ? "" : ": " + details)
                  : "trying rollout " + rollout)
          .map(cell -> cell.isEmpty() ? "-" : cell)
          .toList();
    }
  }

  static ConfigStatus read(Releases releases) throws InterruptedException {
    return new ConfigStatus(
        releases.readers().stream().map(Reader::of).toList(),
        releases.rollouts().stream().map(RolloutView::of).toList());
  }

  boolean hasRejection() {
    return readers.stream()
        .anyMatch(it -> it.state().equals(RolloutView.word(ReaderStatus.State.REJECTED)));
  }

  @Override
  public List<String> lines() {
    return Stream.concat(
            TextTable.lines(HEADINGS, readers, Reader::row).stream(),
            rollouts.stream().flatMap(RolloutView::lines))
        .toList();
  }
}
