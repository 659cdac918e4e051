package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.RoundAnswer.Baseline;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes the lines of a rollout. No decision depends on them. Pure. */
final class Sentences {
  static final String DRY_RUN = "This was a dry run. Nothing was changed.";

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

  /**
   * Describes the answers to a release that nobody has refused.
   *
   * @param silent the readers without an answer
   */
  static List<String> answers(
      Options options, ReaderProcesses members, Evidence evidence, List<ReaderProcess> silent) {
    List<String> lines = new ArrayList<>();
    List<ReaderProcess> readers = members.readers();
    List<ReaderProcess> ignored = members.all().stream().filter(it -> !options.counts(it)).toList();
    boolean isStaged = options.mode() == Mode.STAGED;
    if (!readers.isEmpty()) {
      lines.add(accepted(readers, silent) + (isStaged ? "" : needRestart(readers)));
    }
    if (!ignored.isEmpty()) {
      lines.add("These answers do not count: " + namesOf(ignored) + ".");
    }
    lines.addAll(remarks(members.counted()));
    List<Key> unchecked =
        Stream.concat(
                evidence.unchecked().stream(), evidence.unread().stream().filter(key -> !isStaged))
            .toList();
    if (!unchecked.isEmpty()) {
      lines.add("Unchecked: nobody has checked " + keys(unchecked) + ".");
    }
    if (!isStaged && silent.size() < readers.size()) {
      lines.add("The values were not tried, because only a release in stages does that.");
    }
    return lines;
  }

  static String inStage(int stage, String text) {
    return "Stage " + stage + ": " + text;
  }

  static String awaitsApprovalBefore(int stage) {
    return "Stage " + stage + " gives the values to all processes. Waiting for approval.";
  }

  static String awaitsApprovalAfter(int stage) {
    return "Stage " + stage + " has passed. Waiting for approval.";
  }

  static String approved(int stage) {
    return inStage(stage, "approved.");
  }

  static String restartNeed(ReaderGroup group, List<Evidence.Gap> gaps) {
    String keys = keys(gaps.stream().map(Evidence.Gap::key).toList());
    return gaps.stream().anyMatch(it -> it.use() == Use.START)
        ? "%s needs a restart to use %s".formatted(group, keys)
        : "%s has not read %s in the stage, so that needs a restart".formatted(group, keys);
  }

  static String awaitsRestart(int stage, String need, ReaderGroup group, Options options) {
    return inStage(
        stage,
        "%s. Waiting %s for somebody to restart one of its processes.%s"
            .formatted(need, Texts.time(options.restartTimeout()), restartAdvice(group, options)));
  }

  /** Names the options for a restart command. It is empty if the rollout has one. */
  static String restartAdvice(ReaderGroup group, Options options) {
    return options.restartable() != null
        ? ""
        : " To let the release restart one, add --restart COMMAND --restart-identity %s."
            .formatted(group.identity());
  }

  static String restarting(ReaderProcess process) {
    return "Restarting " + process.name() + ".";
  }

  static String started(int stage, ReaderProcess process) {
    return inStage(stage, process.name() + " has started with the new values.");
  }

  static String replacedBy(ReaderProcess process) {
    return process.name() + " runs with the stored values.";
  }

  static String mustRestart(ReaderProcess process) {
    return "Restart "
        + process.name()
        + " if it still runs. It has started with values that were not stored.";
  }

  static String unproven(Collection<String> names) {
    return "Unproven: " + Texts.list(names) + " passed without evidence.";
  }

  static String stored(long release) {
    return "Stored release " + release + ".";
  }

  static String staysStored(long release) {
    return "Release " + release + " stays stored.";
  }

  static String nothingChanged(String reason) {
    return reason + " Nothing was changed.";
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
