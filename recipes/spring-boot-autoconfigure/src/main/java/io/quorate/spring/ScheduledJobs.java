package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import io.quorate.spring.internal.PlaceholderUser;
import io.quorate.spring.internal.PlaceholderUser.Text;
import io.quorate.spring.internal.ProblemSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/** Runs the {@link ScheduledJob} methods from the start of the application to its stop. */
final class ScheduledJobs implements SmartLifecycle, ProblemSource, PlaceholderUser {
  private final Quorate quorate;
  private final BeanFactory beans;
  private final Environment environment;
  private final Duration handOver;
  private volatile List<RecurringJob> jobs = List.of();
  private volatile boolean isRunning;

  /** Guarded by this. */
  private final Map<JobMethod, Scheduled> scheduled = new HashMap<>();

  private record Scheduled(RecurringJob job, JobMethod.Timing timing) {}

  ScheduledJobs(Quorate quorate, BeanFactory beans, Environment environment, Duration handOver) {
    this.quorate = quorate;
    this.beans = beans;
    this.environment = environment;
    this.handOver = handOver;
  }

  @Override
  public synchronized void start() {
    List<RecurringJob> all = new ArrayList<>();
    ThreadScopes scopes = ThreadScopes.of(quorate.client());
    for (AnnotationsPostProcessor.BeanJob each : declared()) {
      JobMethod method = each.method();
      Object bean = beans.getBean(each.bean());
      JobMethod.Timing timing = method.timing(environment);
      RecurringJob job =
          quorate.job(
              method.path(),
              timing.schedule(),
              threadsFor(method, bean),
              run -> method.run(bean, run, scopes));
      all.add(method.configure(job, environment).handOver(handOver));
      scheduled.put(method, new Scheduled(job, timing));
    }
    jobs = all;
    isRunning = true;
    if (!all.isEmpty()) {
      beans.getBean(ApplicationStart.class).whenReady("its jobs", () -> join(all));
    }
  }

  private Collection<AnnotationsPostProcessor.BeanJob> declared() {
    return beans.getBean(AnnotationsPostProcessor.class).jobs();
  }

  @Override
  public List<Text> texts() {
    return declared().stream().flatMap(it -> it.method().texts(environment).stream()).toList();
  }

  @Override
  public synchronized void reread() {
    scheduled.replaceAll(
        (method, was) -> {
          JobMethod.Timing timing = method.timing(environment);
          if (!timing.equals(was.timing())) {
            was.job().reschedule(timing.schedule());
          }
          return new Scheduled(was.job(), timing);
        });
  }

  private static Executor threadsFor(JobMethod method, Object bean) {
    return run -> {
      Thread thread = new Thread(run, "quorate-job " + method.path());
      thread.setContextClassLoader(bean.getClass().getClassLoader());
      thread.start();
    };
  }

  private synchronized void join(List<RecurringJob> all) {
    if (isRunning && jobs.equals(all)) {
      all.forEach(RecurringJob::start);
    }
  }

  /** The runs get their time together, and not one after the other. */
  @Override
  public synchronized void stop() {
    isRunning = false;
    CompletableFuture<?> left = Futures.all(jobs.stream().map(RecurringJob::closeAsync).toList());
    if (!quorate.client().spi().isOutOfReach()) {
      Waits.quietly(quorate.client(), left, handOver);
    }
    Waits.forEnsemble(quorate.client(), left);
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public Optional<String> problem() {
    return jobs.stream()
        .flatMap(
            job -> job.problem().map(it -> "The " + job + " fails: " + it.getMessage()).stream())
        .findFirst();
  }
}
