package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.work.ThreadScopes;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.job.Schedule;
import io.quorate.spring.internal.ProblemSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.SmartLifecycle;

/** Runs the {@link ScheduledJob} methods from the start of the application to its stop. */
final class ScheduledJobs implements SmartLifecycle, ProblemSource {
  private final Quorate quorate;
  private final BeanFactory beans;
  private final Duration handOver;
  private volatile List<RecurringJob> jobs = List.of();
  private volatile boolean isRunning;

  ScheduledJobs(Quorate quorate, BeanFactory beans, Duration handOver) {
    this.quorate = quorate;
    this.beans = beans;
    this.handOver = handOver;
  }

  @Override
  public void start() {
    List<RecurringJob> all = new ArrayList<>();
    ThreadScopes scopes = ThreadScopes.of(quorate.client());
    for (AnnotationsPostProcessor.BeanJob each :
        beans.getBean(AnnotationsPostProcessor.class).jobs()) {
      JobMethod method = each.method();
      Object bean = beans.getBean(each.bean());
      Schedule schedule = method.schedule();
      if (schedule != null) {
        all.add(
            quorate
                .job(
                    method.path(),
                    schedule,
                    threadsFor(method, bean),
                    run -> method.run(bean, run, scopes))
                .catchUp(method.catchUp())
                .retries(method.retries(), method.retryDelay())
                .handOver(handOver));
      }
    }
    jobs = all;
    isRunning = true;
    if (!all.isEmpty()) {
      beans.getBean(ApplicationStart.class).whenReady("its jobs", () -> join(all));
    }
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
