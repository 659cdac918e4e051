package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.RoundAnswer.Baseline;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes the longer lines of a rollout. No decision depends on them. Pure. */
final class Sentences {
  private static final int APPLICATIONS_MAX = 3;

  /** The new values of the changed keys, as far as the writer knows them. */
  private final Map<Key, String> values;

  Sentences(Map<Key, String> values) {
    this.values = values;
  }

  static String namesOf(List<ReaderProcess> members) {
    return Texts.list(members.stream().map(ReaderProcess::name).toList());
  }

  static List<String> names(Collection<Key> keys) {
    return Texts.names(keys.stream().map(Key::name).toList());
  }

  static String keys(Collection<Key> keys) {
    List<String> shown = names(keys);
    long more = keys.stream().map(Key::name).distinct().count() - shown.size();
    return String.join(", ", shown) + (more > 0 ? " and " + more + " more" : "");
  }

  /** Adds the value that the writer has to the fault that a reader names. */
  String describe(Fault fault) {
    Key key = fault.key();
    return fault.describe(
        key == null ? null : values.getOrDefault(key, values.get(Key.of(key.path()))));
  }

  /** Returns one reason for each application, such as "shop (2 of 3): too small". */
  String rejections(List<ReaderProcess> readers) {
    List<String> parts = new ArrayList<>();
    ReaderProcesses.byGroup(readers)
        .forEach(
            (group, all) -> {
              List<ReaderProcess> against =
                  all.stream().filter(it -> it.fault().isPresent()).toList();
              if (!against.isEmpty() && parts.size() < APPLICATIONS_MAX) {
                boolean isAll = against.size() == all.size() && !group.application().isEmpty();
                parts.add(
                    "%s (%d of %d%s): %s"
                        .formatted(
                            group.application().isEmpty() ? namesOf(against) : group,
                            against.size(),
                            all.size(),
                            isAll || group.application().isEmpty() ? "" : ": " + namesOf(against),
                            describe(against.get(0).fault().orElseThrow())));
              }
            });
    return String.join("; and by ", parts);
  }

  /** Returns "Accepted by 2 of 3 processes." and names the silent ones. */
  static String accepted(List<ReaderProcess> readers, List<ReaderProcess> silent) {
    return "Accepted by "
        + share(readers.size() - silent.size(), readers.size())
        + (silent.isEmpty() ? "" : " Unchecked: " + namesOf(silent) + " did not answer.");
  }

  /** Lists the applications that the release passes by, and what replaces a removed key. */
  static List<String> remarks(List<ReaderProcess> counted) {
    List<String> lines = new ArrayList<>();
    ReaderProcesses.byGroup(counted)
        .forEach(
            (group, all) -> {
              List<Key> overridden = unusedKeys(all, Use.OVERRIDDEN);
              List<Key> unread = unusedKeys(all, Use.UNREAD, Use.UNKNOWN);
              if (!overridden.isEmpty()) {
                lines.add(
                    "No effect in %s, which overrides %s.".formatted(group, keys(overridden)));
              }
              if (!unread.isEmpty()) {
                lines.add(
                    "No effect in %s, which has never read %s.".formatted(group, keys(unread)));
              }
              all.stream()
                  .flatMap(ReaderProcess::verdicts)
                  .flatMap(it -> it.fallbacks().stream())
                  .distinct()
                  .limit(Texts.KEYS_MAX)
                  .map(it -> "Without %s, %s gets %s.".formatted(it.key().name(), group, it.text()))
                  .forEach(lines::add);
            });
    return lines;
  }

  private static List<Key> unusedKeys(List<ReaderProcess> group, Use... uses) {
    return group.stream()
        .flatMap(it -> Stream.of(uses).flatMap(use -> it.keys(use).stream()))
        .distinct()
        .filter(key -> group.stream().noneMatch(it -> it.useOf(key).filter(Use::reads).isPresent()))
        .toList();
  }

  static String passed(int stage, List<ReaderProcess> canaries, Duration observation) {
    List<ReaderProcess> blind = canaries.stream().filter(it -> !it.was(Baseline.PASSING)).toList();
    return "Stage %d: %s had it for %s without a fault."
            .formatted(stage, namesOf(canaries), Texts.time(observation))
        + (blind.isEmpty() ? "" : " No health check covers " + namesOf(blind) + ".");
  }

  static String applied(List<ReaderProcess> readers, List<ReaderProcess> silent) {
    if (readers.isEmpty()) {
      return "No running process reports that it uses this change.";
    }
    List<ReaderProcess> answered = readers.stream().filter(it -> !silent.contains(it)).toList();
    long proven = answered.stream().filter(it -> it.keys(Use.START).isEmpty()).count();
    return "Applied by "
        + share(proven, readers.size())
        + needRestart(answered)
        + (silent.isEmpty() ? "" : " No answer from " + namesOf(silent) + ".");
  }

  /** Names the keys with which these processes have not started. It is empty if there are none. */
  static String needRestart(List<ReaderProcess> members) {
    List<ReaderProcess> old = members.stream().filter(it -> !it.keys(Use.START).isEmpty()).toList();
    List<Key> keys = old.stream().flatMap(it -> it.keys(Use.START).stream()).toList();
    return old.isEmpty()
        ? ""
        : " Unproven: %s may need a restart to use %s.".formatted(namesOf(old), keys(keys));
  }

  static String rolledBack(long spared) {
    String others = spared == 1 ? "process" : spared + " processes";
    return "Rolled back. Nothing was stored."
        + (spared == 0 ? "" : " The other " + others + " never used this value.");
  }

  private static String share(long part, int all) {
    return part + " of " + all + (all == 1 ? " process." : " processes.");
  }
}
