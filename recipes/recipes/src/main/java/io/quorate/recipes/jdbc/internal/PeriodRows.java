package io.quorate.recipes.jdbc.internal;

import io.quorate.recipes.jdbc.internal.FenceTable.Kind;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.internal.FinishedPeriods;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.job.internal.RunFence;
import io.quorate.recipes.job.internal.TimeRanges;
import io.quorate.recipes.job.internal.TimeRanges.Range;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows of {@code quorate_fence} that say which periods of a job have committed. The transaction
 * holds the job's own row. Each token is a planned time in milliseconds.
 *
 * <ul>
 *   <li>{@code PATH/job-state} has the latest period. Libraries of format 1 write only this row.
 *   <li>{@code PATH/job-known} has the latest period that the ranges include.
 *   <li>{@code PATH/job-from-N} and {@code PATH/job-until-N} are one range of finished periods, or
 *       0. The latest range really ends at {@code job-known}.
 *   <li>{@code PATH/job-unknown} has {@link FinishedPeriods#unknownUntilMillis}.
 *   <li>{@code PATH/job-request} has the latest manual run.
 * </ul>
 */
record PeriodRows(FenceTable table, JobRun run) {
  /** Records the planned time of the run. Returns false if an earlier transaction has done that. */
  boolean record() throws SQLException {
    RunFence.of(run).pass();
    return run.isManual() ? recordManual() : recordPeriod();
  }

  private boolean recordManual() throws SQLException {
    long last = raise(JobZnodes.REQUEST, planned() - 1);
    if (last > planned()) {
      throw hopeless(
          "the row %s of quorate_fence has the later time %s. If a clock was wrong, delete that row."
              .formatted(key(JobZnodes.REQUEST), Instant.ofEpochMilli(last)));
    }
    raise(JobZnodes.REQUEST, planned());
    return last < planned();
  }

  private boolean recordPeriod() throws SQLException {
    long last = raise(JobZnodes.STATE, 0);
    long known = raise("job-known", 0);
    // The usual run only writes. At the level SERIALIZABLE, reads would conflict with other jobs.
    boolean isNext =
        known > 0 && last == known && RunFence.of(run).afterMillis() <= last && last < planned();
    if (!isNext && !recordInRanges(last, known)) {
      return false;
    }
    raise(JobZnodes.STATE, planned());
    raise("job-known", Math.max(last, planned()));
    return true;
  }

  private boolean recordInRanges(long last, long known) throws SQLException {
    Map<Integer, Range> slots = readSlots();
    TimeRanges stored = new TimeRanges(List.copyOf(slots.values()));
    long latestFrom = slots.values().stream().mapToLong(Range::firstMillis).max().orElse(known + 1);
    FinishedPeriods finished =
        new FinishedPeriods(stored.with(latestFrom, known), raise("job-unknown", 0));
    if (last > known) {
      finished =
          finished.unknownUntil(last).with(last - 1, last); // An older library has committed.
    }
    if (finished.contains(planned())) {
      return false;
    }
    if (finished.hasUnknown(planned(), planned()) && !RunFence.of(run).isForced()) {
      throw hopeless(
          "quorate_fence does not know whether the periods up to %s have committed. If this one has not, repeat it with quorate job run --force."
              .formatted(Instant.ofEpochMilli(finished.unknownUntilMillis())));
    }
    FinishedPeriods next = finished.with(RunFence.of(run).afterMillis(), planned());
    raise("job-unknown", next.unknownUntilMillis());
    writeSlots(slots, next.times().ranges());
    return true;
  }

  private Map<Integer, Range> readSlots() throws SQLException {
    List<String> keys = new ArrayList<>();
    for (int slot = 0; slot < FinishedPeriods.RANGES_MAX; slot++) {
      keys.addAll(List.of(key("job-from-" + slot), key("job-until-" + slot)));
    }
    Map<String, Long> tokens = table.tokensOf(keys);
    Map<Integer, Range> slots = new HashMap<>();
    for (int slot = 0; slot < FinishedPeriods.RANGES_MAX; slot++) {
      long from = tokens.getOrDefault(keys.get(2 * slot), 0L);
      long until = tokens.getOrDefault(keys.get(2 * slot + 1), 0L);
      if (0 < from && from <= until) {
        slots.put(slot, new Range(from, until));
      }
    }
    return slots;
  }

  /** A range that has not changed keeps its slot, so that a transaction writes only a few rows. */
  private void writeSlots(Map<Integer, Range> slots, List<Range> ranges) throws SQLException {
    Deque<Range> changed = new ArrayDeque<>(ranges);
    changed.removeAll(slots.values());
    for (int slot = 0; slot < FinishedPeriods.RANGES_MAX; slot++) {
      Range old = slots.get(slot);
      if (old == null ? !changed.isEmpty() : !ranges.contains(old)) {
        Range next = changed.isEmpty() ? new Range(0, 0) : changed.remove();
        table.replace(key("job-from-" + slot), next.firstMillis());
        table.replace(key("job-until-" + slot), next.lastMillis());
      }
    }
  }

  private IllegalStateException hopeless(String reason) {
    IllegalStateException refusal =
        new IllegalStateException("The " + run + " cannot commit, because " + reason);
    RunFence.of(run).call().markHopeless(refusal);
    return refusal;
  }

  private long raise(String name, long millis) throws SQLException {
    return table.raise(key(name), millis, Kind.KEPT);
  }

  private String key(String name) {
    return FenceTable.key(run.path() + "/" + name);
  }

  private long planned() {
    return run.plannedTime().toEpochMilli();
  }
}
