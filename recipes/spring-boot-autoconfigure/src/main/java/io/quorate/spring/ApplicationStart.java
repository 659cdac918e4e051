package io.quorate.spring;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.core.Ordered;

/** Tells elections and jobs when the application has started, including its runners. */
final class ApplicationStart implements ApplicationListener<ApplicationReadyEvent>, Ordered {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationStart.class);
  private static final int PATIENCE_SECONDS = 30;

  private final ApplicationContext context;
  private final Thread starter = Thread.currentThread();
  private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

  ApplicationStart(ApplicationContext context) {
    this.context = context;
    // Only SpringApplication registers this bean, and only it sends the event.
    if (!context.containsLocalBean("springApplicationArguments")) {
      ready.complete(true);
    }
  }

  void whenReady(String what, Runnable task) {
    if (ready.isDone()) {
      task.run();
    } else {
      var unused = ready.thenRun(task);
      CompletableFuture.delayedExecutor(PATIENCE_SECONDS, TimeUnit.SECONDS)
          .execute(() -> warnIfWaiting(what));
    }
  }

  private void warnIfWaiting(String what) {
    if (!ready.isDone() && context instanceof Lifecycle lifecycle && lifecycle.isRunning()) {
      LOG.warn(
          "This process takes no part in {} yet, because the application is not ready. Does a"
              + " runner never return?",
          what);
    }
  }

  /** Returns whether the application cannot become ready while this thread waits. */
  boolean needsThisThread() {
    return !ready.isDone() && Thread.currentThread().equals(starter);
  }

  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    if (event.getApplicationContext().equals(context)) {
      ready.complete(true);
    }
  }

  /** Another listener of the event may call a method that needs the election. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
