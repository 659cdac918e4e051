package io.quorate.server.sim;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** Totals over many runs, overall and for each preset. Thread-safe. */
final class Totals {
  private static final int MARKS_PER_LINE = 3;

  /** Sums over the runs of one preset. */
  private static final class Sum {
    final Coverage coverage = new Coverage();
    long runs;
    long failed;
    long steps;
    long entries;
    long simulatedNanos;

    void add(RunResult result) {
      runs++;
      failed += result.passed() ? 0 : 1;
      steps += result.steps();
      entries += result.entries();
      simulatedNanos += result.simulatedNanos();
      coverage.add(result.coverage());
    }

    double hours() {
      return simulatedNanos / 3.6e12;
    }
  }

  private final Sum all = new Sum();
  private final EnumMap<Preset, Sum> presets = new EnumMap<>(Preset.class);

  synchronized void add(RunResult result) {
    all.add(result);
    presets.computeIfAbsent(result.config().preset(), preset -> new Sum()).add(result);
  }

  synchronized long runs() {
    return all.runs;
  }

  synchronized long failed() {
    return all.failed;
  }

  synchronized Coverage coverage() {
    return all.coverage;
  }

  /** One line that says how far a batch is. */
  synchronized String progress(double seconds) {
    return String.format(
        Locale.ROOT,
        "%d seeds, %.1f seeds/s, %.1f simulated hours, %d of %d marks, %d findings",
        all.runs,
        all.runs / seconds,
        all.hours(),
        all.coverage.reached(),
        CoveragePoint.values().length,
        all.failed);
  }

  /** Formats the results by preset, and how often each mark was reached. */
  synchronized String tables(double seconds) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "%s, %d events, %d committed entries in %.1f s%n%n",
            progress(seconds),
            all.steps,
            all.entries,
            seconds));
    text.append(
        String.format(
            "%-12s %7s %7s %8s %7s %6s%n",
            "preset", "seeds", "failed", "entries", "hours", "marks"));
    for (Map.Entry<Preset, Sum> entry : presets.entrySet()) {
      Sum sum = entry.getValue();
      text.append(
          String.format(
              Locale.ROOT,
              "%-12s %7d %7d %8d %7.1f %6d%n",
              entry.getKey().optionName(),
              sum.runs,
              sum.failed,
              sum.entries,
              sum.hours(),
              sum.coverage.reached()));
    }
    int column = 0;
    for (CoveragePoint mark : CoveragePoint.values()) {
      text.append(column++ % MARKS_PER_LINE == 0 ? System.lineSeparator() : "   ");
      text.append(
          String.format(
              Locale.ROOT,
              "%-29s %8d",
              mark.name().toLowerCase(Locale.ROOT),
              all.coverage.count(mark)));
    }
    return text.toString();
  }
}
