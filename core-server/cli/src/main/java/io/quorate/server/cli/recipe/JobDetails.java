package io.quorate.server.cli.recipe;

import io.quorate.recipes.job.internal.JobControl;
import io.quorate.recipes.job.internal.JobFailures;
import io.quorate.recipes.job.internal.JobLedger;
import io.quorate.recipes.job.internal.JobOrder;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.TimeRanges;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** The output of {@code quorate job show}. */
record JobDetails(JobStatus job, JobFailures.Causes causes) implements Display.View {
  @Override
  public List<String> lines() {
    List<String> lines = new ArrayList<>(table(List.of(job)));
    lines.add("");
    if (!job.problem().isEmpty()) {
      lines.add(job.problem());
      return lines;
    }
    List<String> periods = periods();
    lines.addAll(periods);
    lines.addAll(periods.isEmpty() ? List.of() : List.of(""));
    List<JobState.Entry> newestFirst = new ArrayList<>(job.state().history());
    Collections.reverse(newestFirst);
    lines.addAll(
        TextTable.lines(
            List.of("PLANNED", "ATTEMPT", "RESULT", "DURATION", "PROCESS"),
            newestFirst,
            JobDetails::row));
    lines.addAll(failures());
    return lines;
  }

  private List<String> periods() {
    JobLedger ledger = job.ledger();
    List<String> lines = new ArrayList<>();
    for (TimeRanges.Range each : ledger.periods().failed().ranges()) {
      lines.add("Failed: " + describe(each));
    }
    for (TimeRanges.Range each : ledger.periods().skipped().ranges()) {
      lines.add("Skipped: " + describe(each));
    }
    if (ledger.parked() != null) {
      lines.add("Waiting for a retry: " + time(ledger.parked().run().plannedMillis()));
    }
    ledger.requests().forEach(each -> lines.add("Requested: " + describe(each)));
    if (ledger.unmatched() != null) {
      lines.add("The request for " + describe(ledger.unmatched()) + " had no period to run.");
    }
    if (!ledger.periods().failed().ranges().isEmpty()) {
      lines.add(
          "Repeat them with 'quorate job run %1$s TIMES', or use 'quorate job dismiss %1$s'."
              .formatted(TextTable.printable(job.path())));
    }
    return lines;
  }

  private String describe(TimeRanges.Range range) {
    boolean isUnknown =
        job.ledger().periods().finished().hasUnknown(range.firstMillis(), range.lastMillis());
    return JobControl.describe(range.firstMillis(), range.lastMillis())
        + (isUnknown ? " (outcome unknown; the work can be done already)" : "");
  }

  private static String describe(JobOrder order) {
    return JobControl.describe(order.firstMillis(), order.lastMillis());
  }

  /** The causes of periods that have succeeded since then have only their first line. */
  private List<String> failures() {
    List<String> lines = new ArrayList<>();
    for (JobFailures.Cause each : causes.readable()) {
      boolean isWhole =
          lines.isEmpty() || job.ledger().periods().failed().contains(each.plannedMillis());
      lines.add("");
      lines.add(
          "Attempt %d for %s failed in %s:"
              .formatted(each.attempt(), time(each.plannedMillis()), each.process()));
      each.text().lines().limit(isWhole ? Long.MAX_VALUE : 1).forEach(it -> lines.add("  " + it));
    }
    if (causes.hidden() > 0) {
      lines.add("");
      lines.add("Only the owners of the job and admins may read the causes of its failures.");
    }
    return lines.stream().map(TextTable::printable).toList();
  }

  static List<String> table(List<JobStatus> jobs) {
    return TextTable.lines(
        List.of("PATH", "STATE", "LAST", "NEXT", "PROCESSES"),
        jobs,
        job ->
            List.of(
                job.path(),
                stateOf(job),
                job.state().history().stream()
                    .reduce((earlier, later) -> later)
                    .map(last -> resultOf(last) + " " + time(last.plannedMillis()))
                    .orElse("-"),
                job.problem().isEmpty() && !job.isOff() ? time(job.state().dueMillis()) : "-",
                String.valueOf(job.runners())));
  }

  private static String stateOf(JobStatus job) {
    if (!job.problem().isEmpty()) {
      return job.isDamaged() ? "damaged" : "needs a newer build";
    }
    JobState.Attempt open = job.state().open();
    List<String> states = new ArrayList<>();
    if (job.overdueMillis() < System.currentTimeMillis()) {
      states.add("overdue");
    }
    if (job.failure().isPresent()) {
      states.add("has failed");
    }
    if (job.isOff()) {
      states.add("off");
    }
    if (job.isPaused()) {
      states.add("paused");
    }
    if (open != null) {
      states.add(job.runningSinceMillis() == 0 ? "to be repeated" : "running in " + open.runner());
    }
    if (job.isRequested() || job.ledger().hasRequests()) {
      states.add("run requested");
    }
    return states.isEmpty() ? "idle" : String.join(", ", states);
  }

  private static List<String> row(JobState.Entry it) {
    String planned = time(it.plannedMillis()) + (it.isManual() ? " (manual)" : "");
    if (it.ending() == JobState.Ending.SKIPPED) {
      return List.of(planned, "-", "skipped until " + time(it.startMillis()), "-", "-");
    }
    String duration = it.hasVanished() ? "-" : it.durationMillis() + " ms";
    return List.of(planned, String.valueOf(it.attempt()), resultOf(it), duration, it.runner());
  }

  private static String resultOf(JobState.Entry it) {
    return it.ending().name().toLowerCase(Locale.ROOT)
        + (it.error().isEmpty() ? "" : " (" + it.error() + ")");
  }

  private static String time(long millis) {
    return millis >= JobState.NEVER ? "never" : Instant.ofEpochMilli(millis).toString();
  }
}
