package io.quorate.spring;

import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.work.GrantScope;
import io.quorate.recipes.internal.work.ThreadScopes;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.Schedule;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * A {@link ScheduledJob} method with its resolved settings. As a source of grants, it admits only
 * the calls of its job.
 *
 * @param schedule null if the job is turned off
 */
record JobMethod(
    AdvisedMethod advised,
    String path,
    @Nullable Schedule schedule,
    int catchUp,
    int retries,
    Duration retryDelay)
    implements GrantSource, GrantSource.Request {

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
    UnaryOperator<String> text = environment::resolveRequiredPlaceholders;
    return new JobMethod(
        advised,
        RecipePaths.valid(text.apply(job.path()), "a job"),
        schedule(text.apply(job.cron()), text.apply(job.zone()), text.apply(job.period())),
        Numbers.inRange("catchUp", job.catchUp(), 0, Integer.MAX_VALUE),
        Numbers.inRange("retries", job.retries(), 0, Integer.MAX_VALUE),
        LockSource.duration("retryDelay", text.apply(job.retryDelay())));
  }

  private static @Nullable Schedule schedule(String cron, String zone, String period) {
    if (cron.isEmpty() == period.isEmpty() || (cron.isEmpty() && !zone.isEmpty())) {
      throw new IllegalArgumentException("Set either period, or cron with an optional zone.");
    }
    if (cron.isEmpty()) {
      return Schedule.every(LockSource.duration("period", period));
    }
    TimeZone local = zone.isEmpty() ? TimeZone.getDefault() : StringUtils.parseTimeZoneString(zone);
    // With a zone, Spring would skip or repeat a day (spring-projects/spring-framework#28245).
    return cron.equals(Scheduled.CRON_DISABLED)
        ? null
        : Schedule.inZone(local.toZoneId(), CronExpression.parse(cron)::next);
  }

  /** Calls the method on the proxy of its bean. */
  void run(Object bean, JobRun run, ThreadScopes scopes) throws Exception {
    GrantScope scope = new GrantScope(run, ended -> {});
    Method method = AopUtils.selectInvocableMethod(advised.method(), bean.getClass());
    ReflectionUtils.makeAccessible(method);
    scopes.enter(Thread.currentThread(), ThreadScopes.Use.METHOD, scope);
    try {
      method.invoke(bean, method.getParameterCount() == 0 ? new Object[0] : new Object[] {run});
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getTargetException());
    } finally {
      scopes.exit(Thread.currentThread(), ThreadScopes.Use.METHOD, scope);
    }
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
          "Only the job %1$s may call %2$s. To run it now, use 'quorate job run %1$s'."
              .formatted(path, advised.method().getName()));
    }
    return scope;
  }

  @Override
  public CompletableFuture<@Nullable GrantScope> acquireAsync(List<GrantScope> enclosing) {
    return CompletableFuture.completedFuture(acquire(enclosing));
  }
}
