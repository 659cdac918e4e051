package io.quorate.recipes.job;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * See {@link Schedule#inZone}. The cron of Debian has the same rules for a change of the clocks.
 */
record LocalSchedule(ZoneId zone, Function<LocalDateTime, @Nullable LocalDateTime> times)
    implements Schedule {
  private static final int HOURS = 24;

  @Override
  public @Nullable Instant next(Instant after) {
    LocalDateTime local = LocalDateTime.ofInstant(after, zone);
    LocalDateTime next = times.apply(local);
    ZoneOffsetTransition repetition = zone.getRules().getTransition(local);
    if (repetition == null || next == null) {
      return instantOf(next);
    }
    // The local times from "start" to "end" come twice, and "after" is one of them.
    LocalDateTime start = repetition.getDateTimeAfter();
    LocalDateTime end = repetition.getDateTimeBefore();
    boolean isSecondPass = !after.isBefore(repetition.getInstant());
    if (!isSecondPass && next.isBefore(end)) {
      return instantOf(next);
    }
    LocalDateTime again = isSecondPass ? next : firstFrom(start);
    return again != null && again.isBefore(end) && runsEachHour(start.toLocalDate())
        ? again.toInstant(repetition.getOffsetAfter())
        : instantOf(firstFrom(end));
  }

  private @Nullable LocalDateTime firstFrom(LocalDateTime time) {
    return times.apply(time.minusNanos(1));
  }

  private boolean runsEachHour(LocalDate day) {
    return IntStream.range(0, HOURS)
        .mapToObj(hour -> day.atTime(hour, 0))
        .allMatch(
            hour -> {
              LocalDateTime first = firstFrom(hour);
              return first != null && first.isBefore(hour.plusHours(1));
            });
  }

  /** Takes the earlier one of two instants with this local time. */
  private @Nullable Instant instantOf(@Nullable LocalDateTime time) {
    if (time == null) {
      return null;
    }
    ZoneOffsetTransition change = zone.getRules().getTransition(time);
    return change != null && change.isGap() ? change.getInstant() : time.atZone(zone).toInstant();
  }
}
