package io.quorate.spring;

import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.job.Schedule;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import io.quorate.spring.internal.PlaceholderUser.Text;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/**
 * A {@link ScheduledJob} method with its resolved settings. As a source of grants, it admits only
 * the calls of its job.
 */
record JobMethod(AdvisedMethod advised, String path, ScheduledJob job)
    implements GrantSource, GrantSource.Request {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  /**
   * @throws IllegalArgumentException if the method or a setting is invalid
   */
  static JobMethod of(AdvisedMethod advised, Environment environment) {
    Method method = advised.method();
    List<Class<?>> parameters = List.of(method.getParameterTypes());
    if (method.getReturnType() != void.class
        || advised.isAsync()
        || !(parameters.isEmpty() || parameters.equals(List.of(JobRun.class)))) {
      throw new IllegalArgumentException(
          "Expected a void method without @Async, and with no parameter or a JobRun.");
    }
    if (advised.has(Locked.class)
        || advised.has(LeaderOnly.class)
        || advised.isScheduled(it -> true)) {
      throw new IllegalArgumentException(
          "A job has its own schedule and its own grant. Remove @Locked, @LeaderOnly and"
              + " @Scheduled.");
    }
    ScheduledJob job = advised.annotation(ScheduledJob.class).synthesize();
    String path = environment.resolveRequiredPlaceholders(job.path());
    JobMethod result = new JobMethod(advised, RecipePaths.valid(path, "a job"), job);
    Numbers.inRange("catchUp", job.catchUp(), 0, Integer.MAX_VALUE);
    Numbers.inRange("retries", job.retries(), -1, Integer.MAX_VALUE);
    var unused = result.timing(environment).schedule();
    result
        .texts(environment)
        .forEach(it -> it.check().accept(environment.resolveRequiredPlaceholders(it.template())));
    return result;
  }

  /** The resolved texts of a schedule. */
  record Timing(String cron, String zone, String period) {
    Schedule schedule() {
      if (cron.isEmpty() == period.isEmpty() || (cron.isEmpty() && !zone.isEmpty())) {
        throw new IllegalArgumentException("Set either period, or cron with an optional zone.");
      }
      if (cron.isEmpty()) {
        return Schedule.every(LockSource.duration("period", period));
      }
      TimeZone local =
          zone.isEmpty() ? TimeZone.getDefault() : StringUtils.parseTimeZoneString(zone);
      // With a zone, Spring would skip or repeat a day (spring-projects/spring-framework#28245).
      return cron.equals(Scheduled.CRON_DISABLED)
          ? Schedule.OFF
          : Schedule.inZone(local.toZoneId(), CronExpression.parse(cron)::next);
    }
  }

  Timing timing(Environment environment) {
    UnaryOperator<String> text = environment::resolveRequiredPlaceholders;
    return new Timing(text.apply(job.cron()), text.apply(job.zone()), text.apply(job.period()));
  }

  /** Returns the texts of the annotation. Each check takes the other texts as they are now. */
  List<Text> texts(Environment environment) {
    Timing now = timing(environment);
    return List.of(
        new Text(
            job.cron(),
            "a cron expression with six fields, such as '0 0 2 * * *'",
            cron -> new Timing(cron, now.zone(), now.period()).schedule(),
            true),
        new Text(
            job.zone(),
            "a time zone, such as Europe/Berlin",
            zone -> new Timing(now.cron(), zone, now.period()).schedule(),
            true),
        new Text(
            job.period(),
            "a period, such as 5m",
            period -> new Timing(now.cron(), now.zone(), period).schedule(),
            true),
        new Text(job.path(), "the path of a job", it -> RecipePaths.valid(it, "a job"), false),
        new Text(job.retryDelay(), "a duration, such as 30s", JobMethod::retryDelay, false),
        new Text(job.timeout(), "a duration, such as 30m", JobMethod::timeout, false));
  }

  private static @Nullable Duration retryDelay(String text) {
    return text.isEmpty() ? null : LockSource.duration("retryDelay", text);
  }

  private static @Nullable Duration timeout(String text) {
    return text.isEmpty()
        ? null
        : AttemptPolicy.DEFAULT.withTimeout(LockSource.duration("timeout", text)).timeout();
  }

  /** Gives a job the options of the annotation. */
  RecurringJob configure(RecurringJob handle, Environment environment) {
    Duration delay = retryDelay(environment.resolveRequiredPlaceholders(job.retryDelay()));
    if (job.retries() >= 0 || delay != null) {
      handle.retries(
          job.retries() >= 0 ? job.retries() : AttemptPolicy.DEFAULT.maxAttempts() - 1,
          Objects.requireNonNullElse(delay, RETRY_DELAY));
    }
    Duration timeout = timeout(environment.resolveRequiredPlaceholders(job.timeout()));
    return (timeout == null ? handle : handle.timeout(timeout)).catchUp(job.catchUp());
  }

  /** Calls the method on the proxy of its bean. */
  void run(Object bean, JobRun run, ThreadScopes scopes) throws Exception {
    boolean takesRun = advised.method().getParameterCount() > 0;
    advised.call(bean, run, scopes, takesRun ? new Object[] {run} : new Object[0]);
  }

  @Override
  public boolean skips() {
    return false;
  }

  @Override
  public Request request(MethodInvocation call) {
    return this;
  }

  @Override
  public GrantScope acquire(List<GrantScope> enclosing) {
    GrantScope scope = GrantScope.share(enclosing, path);
    if (scope == null) {
      throw new IllegalStateException(
          "Only the job %1$s may call %2$s. To run it now, use 'quorate job run %1$s', or TestJobs.run in a test."
              .formatted(path, advised.method().getName()));
    }
    return scope;
  }

  @Override
  public CompletableFuture<@Nullable GrantScope> acquireAsync(List<GrantScope> enclosing) {
    return CompletableFuture.completedFuture(acquire(enclosing));
  }
}
