package io.quorate.recipes.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.quorate.recipes.job.RecurringJob;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/**
 * Fails a run that logs an error, for example for an exception from a callback. Warnings are
 * hidden, because a run has thousands of them. Each thread runs one seed at a time.
 */
final class LoggedErrors extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final ConcurrentHashMap<Thread, RecipeMonitor> judges = new ConcurrentHashMap<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.quorate");

  /** Its only error is the exception of a task, which the workload throws on purpose. */
  private final Logger jobs = (Logger) LoggerFactory.getLogger(RecurringJob.class.getPackageName());

  /** Starts listening to the log. */
  LoggedErrors() {
    logger.setLevel(Level.ERROR);
    jobs.setLevel(Level.OFF);
    logger.addAppender(this);
    start();
  }

  /** Sends the errors of the current thread to this monitor. */
  void listenFor(RecipeMonitor monitor) {
    judges.put(Thread.currentThread(), monitor);
  }

  @Override
  protected void append(ILoggingEvent event) {
    RecipeMonitor monitor = judges.get(Thread.currentThread());
    if (monitor != null) {
      IThrowableProxy thrown = event.getThrowableProxy();
      monitor.report(
          "R34 NothingIsLoggedAsAnError",
          0,
          event.getFormattedMessage() + (thrown == null ? "" : ": " + thrown.getMessage()));
    }
  }

  @Override
  public void close() {
    logger.detachAppender(this);
    logger.setLevel(null);
    jobs.setLevel(null);
  }
}
