package io.quorate.recipes.job;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The meters of one job. Unlike locks, jobs are few enough for a tag with their path. */
record JobMeters(MeterRegistry registry, String path) {
  void ended(JobMachine.Outcome outcome, long nanos) {
    Timer.builder("quorate.recipes.job.runs")
        .description("Time of the attempts in this process, by job and outcome.")
        .tags("path", path, "outcome", outcome.name().toLowerCase(Locale.ROOT))
        .register(registry)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  void skipped() {
    Counter.builder("quorate.recipes.job.skips")
        .description("How often this process has skipped one or more missed periods.")
        .tag("path", path)
        .register(registry)
        .increment();
  }
}
