package io.quorate.recipes.job;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The planned times of a job, which are rounded up to milliseconds. It must be quick, and must not
 * wait.
 */
@FunctionalInterface
public interface Schedule {
  /**
   * Turns a job off in this process. The job is not overdue if it is off in all its processes. Its
   * periods count as missed when a process turns it on again.
   */
  Schedule OFF = after -> null;

  /**
   * {@return the first planned time after the given one; null if there is none}
   *
   * @param after any time, not only a planned one
   */
  @Nullable Instant next(Instant after);

  /**
   * {@return a schedule with each multiple of a period, counted from the beginning of 1970 in UTC}
   *
   * @param period at least 1 ms
   * @throws IllegalArgumentException if the period is shorter
   */
  static Schedule every(Duration period) {
    long millis = period.toMillis();
    if (millis < 1) {
      throw new IllegalArgumentException("Expected a period of at least 1 ms, found " + period);
    }
    return after ->
        Instant.ofEpochMilli((Math.floorDiv(after.toEpochMilli(), millis) + 1) * millis);
  }

  /**
   * {@return a schedule with one time on each day, also if the clocks change}
   *
   * @param time the time of the day. If the clocks skip it, the job runs when they change
   * @param zone the time zone
   */
  static Schedule daily(LocalTime time, ZoneId zone) {
    return inZone(
        zone,
        after ->
            after.toLocalDate().plusDays(after.toLocalTime().isBefore(time) ? 0 : 1).atTime(time));
  }

  /**
   * {@return a schedule of local times, such as those of a cron expression}
   *
   * <p>The times that the clocks skip in spring become one run at the moment of the change. The
   * times that they repeat in autumn run once, unless the job runs in each hour of that day.
   *
   * @param zone the time zone
   * @param next returns the first local time after its argument, or null
   */
  static Schedule inZone(ZoneId zone, Function<LocalDateTime, @Nullable LocalDateTime> next) {
    return new LocalSchedule(Objects.requireNonNull(zone), Objects.requireNonNull(next));
  }
}
