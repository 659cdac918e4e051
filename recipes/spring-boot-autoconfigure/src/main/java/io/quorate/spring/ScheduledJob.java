package io.quorate.spring;

import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.RecurringJob;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method at each planned time, in one process of the application. If that process dies,
 * another one repeats the run. With {@link Fenced}, the SQL of a period takes effect exactly once.
 *
 * <pre>{@code
 * @ScheduledJob(path = "/billing/jobs/invoices", cron = "0 0 2 * * *", zone = "Europe/Berlin")
 * @Fenced
 * public void writeInvoices(JobRun run) { ... }
 * }</pre>
 *
 * <p>The method returns void, and has no parameter or a {@link JobRun}. It belongs to a singleton,
 * and only the starter may call it. The process takes part once the application is ready. All texts
 * can have placeholders. The schedule follows a change of the central configuration, and an invalid
 * value is refused.
 *
 * @see RecurringJob
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ScheduledJob {
  /** {@return the path of the job, which no other method may use} */
  String path();

  /**
   * {@return a cron expression of Spring; {@code -} turns the job off in this process} A daily job
   * runs once on the days on which the clocks change.
   */
  String cron() default "";

  /** {@return the time zone of the cron expression; by default that of the JVM} */
  String zone() default "";

  /** {@return a period instead of a cron expression, for example {@code 5m}} */
  String period() default "";

  /** {@return how many missed periods still run, see {@link RecurringJob#catchUp}} */
  int catchUp() default 1;

  /**
   * {@return how often a failed run is tried again, each time after the {@link #retryDelay}} By
   * default, a run has ten attempts, with a backoff from 1 s to 5 minutes.
   */
  int retries() default -1;

  /** {@return a fixed time before each retry; 10 s if you set only {@link #retries}} */
  String retryDelay() default "";

  /** {@return the time after which an attempt has failed; by default there is no limit} */
  String timeout() default "";
}
