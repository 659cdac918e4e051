package io.quorate.recipes.config.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes the sentences about rollouts, and cleans the texts of other clients. */
public final class RolloutTexts {
  public static final int NAME_CHARS_MAX = 100;
  public static final int KEYS_MAX = 20;
  private static final int REASON_CHARS_MAX = 400;
  private static final int LISTED_MAX = 3;
  private static final String UNUSED =
      "Unchecked: no running process reports that it uses this change.";
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]++");

  private RolloutTexts() {}

  public static String clean(String text, int charsMax) {
    String cut = text.length() > charsMax ? text.substring(0, charsMax - 3) + "..." : text;
    return UNPRINTABLE.matcher(cut).replaceAll(" ");
  }

  public static String name(String text) {
    return clean(text, NAME_CHARS_MAX);
  }

  public static String reason(String text) {
    return clean(text, REASON_CHARS_MAX);
  }

  public static List<String> names(List<String> keys) {
    return keys.stream().map(RolloutTexts::name).distinct().sorted().limit(KEYS_MAX).toList();
  }

  public static String of(Throwable failure) {
    return Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName());
  }

  public static String of(Map<String, String> failingComponents) {
    return failingComponents.entrySet().stream()
        .map(
            it ->
                it.getKey()
                    + (it.getKey().isEmpty() || it.getValue().isEmpty() ? "" : ": ")
                    + it.getValue())
        .map(text -> text.isEmpty() ? "unhealthy" : text)
        .collect(Collectors.joining("; "));
  }

  public static String sentence(String text) {
    return Character.toUpperCase(text.charAt(0))
        + text.substring(1)
        + (text.endsWith(".") ? "" : ".");
  }

  public static String time(Duration time) {
    return time.toSeconds() > 0 ? time.toSeconds() + " s" : time.toMillis() + " ms";
  }

  public static String list(Collection<String> items) {
    return items.stream().limit(LISTED_MAX).collect(Collectors.joining(", "))
        + (items.size() > LISTED_MAX ? " and " + (items.size() - LISTED_MAX) + " more" : "");
  }

  public static String namesOf(List<ReaderProcess> processes) {
    return list(processes.stream().map(ReaderProcess::name).toList());
  }

  public static String busy(String rollout) {
    return "the rollout " + name(rollout) + " is still running. Wait for it, or abort it";
  }

  /** Returns one reason for each application, such as "shop (2 of 3): too small". */
  public static String rejections(List<ReaderProcess> affected) {
    List<String> parts = new ArrayList<>();
    affected.stream()
        .collect(
            Collectors.groupingBy(ReaderProcess::application, TreeMap::new, Collectors.toList()))
        .forEach(
            (application, all) -> {
              List<ReaderProcess> against =
                  all.stream().filter(it -> it.rejection().isPresent()).toList();
              if (!against.isEmpty() && parts.size() < LISTED_MAX) {
                parts.add(
                    "%s (%d of %d): %s"
                        .formatted(
                            application.isEmpty() ? namesOf(against) : application,
                            against.size(),
                            all.size(),
                            against.get(0).rejection().orElseThrow()));
              }
            });
    return String.join("; and by ", parts);
  }

  public static List<String> accepted(List<ReaderProcess> affected, int round) {
    List<String> lines = new ArrayList<>();
    if (!affected.isEmpty()) {
      int decided = affected.size() - undecided(affected, round).size();
      lines.add(
          "Accepted by "
              + share(decided, affected.size())
              + unchecked(affected, round)
              + unproven(affected));
    }
    ReportedKeys keys = ReportedKeys.of(affected);
    List<String> unvalidated = keys.unvalidated();
    if (!unvalidated.isEmpty()) {
      lines.add("Not proven: nobody validates " + String.join(", ", names(unvalidated)) + ".");
    }
    if (keys.mayLackUnknownKeys()) {
      lines.add(
          "Not proven: a process can report only " + KEYS_MAX + " unknown keys of one release.");
    }
    return lines;
  }

  private static List<ReaderProcess> undecided(List<ReaderProcess> affected, int round) {
    return affected.stream().filter(it -> !it.hasDecided(round)).toList();
  }

  public static String unchecked(List<ReaderProcess> affected, int round) {
    List<ReaderProcess> silent = undecided(affected, round);
    return silent.isEmpty() ? "" : " Unchecked: " + namesOf(silent) + " did not answer.";
  }

  public static String applied(List<ReaderProcess> affected, int round) {
    if (affected.isEmpty()) {
      return UNUSED;
    }
    List<ReaderProcess> silent = affected.stream().filter(it -> !it.hasAnswered(round)).toList();
    List<ReaderProcess> doubtful =
        affected.stream().filter(it -> it.hasAnswered(round) && it.hasUnprovenKeys()).toList();
    return "Applied by "
        + share(affected.size() - silent.size() - doubtful.size(), affected.size())
        + unproven(doubtful)
        + (silent.isEmpty() ? "" : " No answer from " + namesOf(silent) + ".");
  }

  /** Names the keys whose use these processes cannot show. It is empty if there are none. */
  public static String unproven(List<ReaderProcess> processes) {
    List<ReaderProcess> doubtful =
        processes.stream().filter(ReaderProcess::hasUnprovenKeys).toList();
    return doubtful.isEmpty()
        ? ""
        : " Unproven: %s may need a restart to use %s."
            .formatted(
                namesOf(doubtful), String.join(", ", names(ReportedKeys.of(doubtful).unproven())));
  }

  public static String dryRun(long affected) {
    return (affected == 0 ? UNUSED + " " : "") + "This was a dry run. Nothing was changed.";
  }

  public static String rolledBack(long spared) {
    return spared == 0
        ? "Rolled back."
        : "Rolled back. The other "
            + (spared == 1 ? "process" : spared + " processes")
            + " never used this value.";
  }

  private static String share(int part, int all) {
    return part + " of " + all + (all == 1 ? " process." : " processes.");
  }

  public static String refusalOfUnknown(ReportedKeys reported) {
    List<String> keys = names(reported.unknown());
    boolean isCut = reported.mayLackConfirmations();
    return "No running process %s the new %s %s.%s"
        .formatted(
            isCut ? "has confirmed" : "knows",
            keys.size() == 1 ? "key" : "keys",
            String.join(", ", keys),
            isCut ? " A process can confirm only " + KEYS_MAX + " keys of one release." : "");
  }

  public static String refusalOfRename(List<String> newNames) {
    return "The release deletes a value in use and adds %s, which no running process reads."
        .formatted(String.join(", ", names(newNames)));
  }
}
