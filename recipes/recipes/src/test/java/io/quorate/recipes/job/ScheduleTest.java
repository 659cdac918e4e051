package io.quorate.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.job.internal.JobProgress;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the planned times are right on both days on which the clocks change, and after an outage.
 */
class ScheduleTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final long SECOND = 1_000;

  private static List<String> times(Schedule schedule, String after, int count) {
    return Stream.iterate(Instant.parse(after), schedule::next)
        .skip(1)
        .limit(count)
        .map(Instant::toString)
        .toList();
  }

  /** spring-projects/spring-framework#28245 */
  @Test
  void dailyJob_runsWhenTheClocksSkipItsTime() {
    assertThat(times(Schedule.daily(LocalTime.of(2, 30), BERLIN), "2027-03-26T12:00:00Z", 3))
        .containsExactly("2027-03-27T01:30:00Z", "2027-03-28T01:00:00Z", "2027-03-29T00:30:00Z");
  }

  /** spring-projects/spring-framework#36865 */
  @Test
  void dailyJob_runsOnceWhenTheClocksRepeatItsTime() {
    Schedule daily = Schedule.daily(LocalTime.of(2, 30), BERLIN);

    assertThat(times(daily, "2027-10-30T12:00:00Z", 2))
        .containsExactly("2027-10-31T00:30:00Z", "2027-11-01T01:30:00Z");
    assertThat(times(daily, "2027-10-31T01:10:00Z", 1)).containsExactly("2027-11-01T01:30:00Z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2027-03-27T22:00:00Z", "2027-10-30T22:00:00Z"})
  void jobOfEachHour_keepsItsPace(String after) {
    Schedule halfHours =
        Schedule.inZone(
            BERLIN,
            it -> it.truncatedTo(ChronoUnit.HOURS).plusMinutes(it.getMinute() < 30 ? 30 : 60));

    assertThat(times(halfHours, after, 12))
        .isEqualTo(times(Schedule.every(Duration.ofMinutes(30)), after, 12));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Europe/Berlin", "America/Santiago", "Australia/Lord_Howe", "America/Havana"})
  void dailyJob_atAnyTime_runsOnceOnEachDayOfAYear(String name) {
    ZoneId zone = ZoneId.of(name);
    for (int minutes = 0; minutes < 24 * 60; minutes += 15) {
      Schedule daily = Schedule.daily(LocalTime.MIN.plusMinutes(minutes), zone);
      Instant start = LocalDate.of(2027, 1, 1).atStartOfDay(zone).toInstant().minusMillis(1);

      List<LocalDate> days =
          times(daily, start.toString(), 365).stream()
              .map(it -> LocalDate.ofInstant(Instant.parse(it), zone))
              .toList();

      assertThat(days)
          .isEqualTo(LocalDate.of(2027, 1, 1).datesUntil(LocalDate.of(2028, 1, 1)).toList());
    }
  }

  /** kubernetes/kubernetes#42649, HangfireIO/Hangfire#620 */
  @Test
  void outageOfYears_costsFewSteps_andOnlyTheLatestPeriodsRun() {
    AtomicInteger steps = new AtomicInteger();
    Schedule counted =
        after -> {
          steps.incrementAndGet();
          return Schedule.every(Duration.ofSeconds(1)).next(after);
        };
    long now = 100_000_000 * SECOND + 300;

    assertThat(firstToRun(counted, 1, SECOND, now)).isEqualTo(100_000_000 * SECOND);
    assertThat(firstToRun(counted, 10, SECOND, now)).isEqualTo(99_999_991 * SECOND);
    assertThat(steps).hasValueLessThan(100);
  }

  @Test
  void timeBetweenTwoMilliseconds_isPlannedOnce() {
    Timetable daily =
        new Timetable(Schedule.daily(LocalTime.ofNanoOfDay(1_500_000), ZoneOffset.UTC));

    assertThat(daily.next(0)).isEqualTo(2);
    assertThat(daily.next(2)).isEqualTo(Duration.ofDays(1).toMillis() + 2);
  }

  @Test
  void withoutCatchingUp_onlyAPeriodOnTimeRuns() {
    Schedule none = Schedule.every(Duration.ofMinutes(1));

    assertThat(firstToRun(none, 0, 60 * SECOND, 64 * SECOND)).isEqualTo(60 * SECOND);
    assertThat(firstToRun(none, 0, 60 * SECOND, 66 * SECOND)).isEqualTo(120 * SECOND);
    assertThat(firstToRun(none, 0, 60 * SECOND, 181 * SECOND)).isEqualTo(180 * SECOND);
  }

  private static long firstToRun(Schedule schedule, int catchUp, long due, long now) {
    Timetable times = new Timetable(schedule);
    return new MissedPeriods(times, catchUp).choose(due, times.next(due), now).firstMillis();
  }

  @Test
  void catchUp_asksTheScheduleAFewTimesForEachPeriod() {
    AtomicInteger calls = new AtomicInteger();
    Timetable times =
        new Timetable(
            after -> {
              calls.incrementAndGet();
              return Schedule.every(Duration.ofSeconds(1)).next(after);
            });
    MissedPeriods missed = new MissedPeriods(times, 100_000);

    for (long due = SECOND; due <= 10_000 * SECOND; due += SECOND) {
      long now = 10_000 * SECOND + due / 100;
      assertThat(missed.choose(due, due + SECOND, now).firstMillis()).isEqualTo(due);
    }

    assertThat(calls).hasValueLessThan(60_000);
  }

  @Test
  void rememberedPeriods_giveTheSameChoiceAsANewSearch() {
    Timetable times = new Timetable(Schedule.every(Duration.ofSeconds(1)));
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom dice = new SplittableRandom(seed);
      int catchUp = dice.nextInt(6);
      MissedPeriods remembering = new MissedPeriods(times, catchUp);
      long due = SECOND;
      long now = SECOND;
      for (int run = 0; run < 50; run++) {
        now = Math.max(due, now + dice.nextLong(-SECOND, (dice.nextInt(5) == 0 ? 20 : 2) * SECOND));
        MissedPeriods.Choice choice = remembering.choose(due, due + SECOND, now);
        assertThat(choice)
            .as("seed %d", seed)
            .isEqualTo(new MissedPeriods(times, catchUp).choose(due, due + SECOND, now));
        due = choice.firstMillis() + SECOND;
      }
    }
  }

  /** pulsecron/pulse#71 */
  @Test
  void newSchedule_keepsTheStoredPeriod_andOwesNoneFromBeforeItsStart() {
    JobProgress stored = JobProgress.first(0, null).plan(100 * SECOND, 100 * SECOND);

    assertThat(new Timetable(Schedule.every(Duration.ofSeconds(500))).due(stored, 50 * SECOND))
        .isEqualTo(100 * SECOND);
    assertThat(new Timetable(Schedule.every(Duration.ofSeconds(20))).due(stored, 50 * SECOND))
        .isEqualTo(60 * SECOND);
  }
}
