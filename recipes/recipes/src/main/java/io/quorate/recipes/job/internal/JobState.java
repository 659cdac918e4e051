package io.quorate.recipes.job.internal;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link JobProgress} that all libraries since format 1 share. All times are those of
 * the servers, in milliseconds since 1970. Pure.
 *
 * @param dueMillis the first period that has neither begun nor been skipped, or {@link #NEVER}
 * @param doneMillis no period up to this time will begin any more
 * @param manualMillis the planned time of the last manual run
 * @param open the run that has no final outcome yet
 * @param history the last attempts, the oldest first
 */
public record JobState(
    long dueMillis,
    long doneMillis,
    long manualMillis,
    @Nullable Attempt open,
    List<Entry> history) {
  /** The end of the year 9999. JavaScript can still show it. */
  public static final long NEVER = 253_402_300_799_999L;

  private static final int HISTORY_MAX = 20;

  /** A run that ends its process must not end all others in turn for ever. */
  private static final int LOSSES_MAX = 10;

  /** Doubles with each loss, so that only a fault of at least 51 s can use up all attempts. */
  private static final long LOSS_PAUSE_MILLIS = 50;

  /**
   * @param failures how many attempts have thrown an exception or timed out
   * @param retryMillis when the next attempt may begin; 0 if this one has not ended
   */
  public record Attempt(
      long plannedMillis,
      boolean isManual,
      int number,
      int failures,
      long retryMillis,
      String runner) {
    public Attempt {
      Objects.requireNonNull(runner, "runner");
    }
  }

  /** The end of an attempt. */
  public enum Ending {
    SUCCEEDED,
    FAILED,
    /** Its process has died, stopped or lost its session. */
    LOST,
    SKIPPED
  }

  /**
   * @param startMillis for skipped periods, the time of the first one that is not skipped
   * @param error the class of the exception, whose message can contain secrets, or a few words such
   *     as "timed out"; otherwise empty
   */
  public record Entry(
      Ending ending,
      long plannedMillis,
      boolean isManual,
      int attempt,
      long startMillis,
      long durationMillis,
      String runner,
      String error) {
    public Entry {
      Objects.requireNonNull(ending, "ending");
      Objects.requireNonNull(runner, "runner");
      Objects.requireNonNull(error, "error");
    }

    /** Returns whether the process of this attempt has not reported its end. */
    public boolean hasVanished() {
      return ending == Ending.LOST && error.isEmpty();
    }
  }

  public JobState {
    history =
        List.copyOf(history.subList(Math.max(0, history.size() - HISTORY_MAX), history.size()));
  }

  public static JobState first(long nowMillis, long dueMillis) {
    return new JobState(dueMillis, nowMillis, 0, null, List.of());
  }

  /** Records an earlier period of a new schedule, so that it outlasts this process. */
  public JobState plan(long earlierMillis) {
    return new JobState(earlierMillis, doneMillis, manualMillis, open, history);
  }

  /** Records that the periods from the first time until just before the second one will not run. */
  public JobState skip(long fromMillis, long untilMillis, long nowMillis) {
    if (fromMillis == untilMillis) {
      return this;
    }
    return new JobState(
            untilMillis, Math.min(nowMillis, untilMillis - 1), manualMillis, null, history)
        .with(null, new Entry(Ending.SKIPPED, fromMillis, false, 0, untilMillis, 0, "", ""));
  }

  public JobState beginPeriod(long plannedMillis, long nextMillis, String runner) {
    Attempt first = new Attempt(plannedMillis, false, 1, 0, 0, runner);
    return new JobState(nextMillis, plannedMillis, manualMillis, first, history);
  }

  /** The planned time identifies the run in a database, so no two manual runs may share it. */
  public JobState beginManual(long requestedMillis, String runner) {
    long planned = Math.max(requestedMillis, manualMillis + 1);
    Attempt first = new Attempt(planned, true, 1, 0, 0, runner);
    return new JobState(dueMillis, doneMillis, planned, first, history);
  }

  JobState withOpen(@Nullable Attempt attempt) {
    return new JobState(dueMillis, doneMillis, manualMillis, attempt, history);
  }

  /** Begins a past period again. */
  JobState beginRepetition(long plannedMillis, String runner) {
    Attempt first = new Attempt(plannedMillis, false, 1, 0, 0, runner);
    return new JobState(dueMillis, doneMillis, manualMillis, first, history);
  }

  public JobState repeat(String runner) {
    Attempt last = Objects.requireNonNull(open);
    Attempt next =
        new Attempt(last.plannedMillis, last.isManual, last.number + 1, last.failures, 0, runner);
    return new JobState(dueMillis, doneMillis, manualMillis, next, history);
  }

  public JobState succeeded(long startMillis, long endMillis) {
    return with(null, entry(Ending.SUCCEEDED, startMillis, endMillis, ""));
  }

  /**
   * @param pause the time until the next attempt; null if there is none
   */
  public JobState failed(long startMillis, long endMillis, String error, @Nullable Duration pause) {
    int failures = Objects.requireNonNull(open).failures + 1;
    return with(
        pause == null ? null : waiting(failures, endMillis + pause.toMillis()),
        entry(Ending.FAILED, startMillis, endMillis, error));
  }

  JobState handedOver(long startMillis, long endMillis) {
    return with(
        waiting(Objects.requireNonNull(open).failures, endMillis),
        entry(Ending.LOST, startMillis, endMillis, "shutdown"));
  }

  /**
   * Returns the state while no process holds the job. An attempt that has not ended is lost.
   *
   * @param handOvers the attempts that count neither as failed nor as lost
   */
  JobState withoutRunner(long writtenMillis, int handOvers) {
    if (open == null || open.retryMillis != 0) {
      return this;
    }
    int losses = open.number - open.failures - handOvers;
    long retryMillis = writtenMillis + (LOSS_PAUSE_MILLIS << losses);
    return losses < LOSSES_MAX
        ? with(waiting(open.failures, retryMillis), entry(Ending.LOST, writtenMillis, 0, ""))
        : with(null, entry(Ending.FAILED, writtenMillis, 0, "lost " + LOSSES_MAX + " times"));
  }

  private Attempt waiting(int failures, long retryMillis) {
    Attempt it = Objects.requireNonNull(open);
    return new Attempt(
        it.plannedMillis, it.isManual, it.number, failures, Math.max(1, retryMillis), it.runner);
  }

  private Entry entry(Ending ending, long startMillis, long endMillis, String error) {
    Attempt it = Objects.requireNonNull(open);
    long millis = Math.max(0, endMillis - startMillis);
    return new Entry(
        ending, it.plannedMillis, it.isManual, it.number, startMillis, millis, it.runner, error);
  }

  private JobState with(@Nullable Attempt next, Entry entry) {
    List<Entry> longer = Stream.concat(history.stream(), Stream.of(entry)).toList();
    return new JobState(dueMillis, doneMillis, manualMillis, next, longer);
  }
}
