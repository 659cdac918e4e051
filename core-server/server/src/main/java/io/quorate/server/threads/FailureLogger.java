package io.quorate.server.threads;

import io.quorate.protocol.LogLimit;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the failures of tasks that must not stop the server. Thread-safe. */
public final class FailureLogger {
  private static final Logger LOG = LoggerFactory.getLogger(FailureLogger.class);

  private final String what;

  /** A task can fail for every request. */
  private final LogLimit logLimit = new LogLimit(3, TimeUnit.MINUTES.toNanos(1));

  /**
   * @param what names the tasks in the log
   */
  public FailureLogger(String what) {
    this.what = what;
  }

  /** Runs a task on this thread, and returns false if it has failed. Never throws. */
  public boolean run(Runnable task) {
    try {
      task.run();
      return true;
    } catch (Throwable e) {
      report(e);
      return false;
    }
  }

  /** Logs a failure as an error, at most three times a minute. Never throws. */
  @SuppressWarnings("CatchAndPrintStackTrace") // the logger itself has failed
  public void report(Throwable failure) {
    if (!logLimit.permits(System.nanoTime())) {
      return;
    }
    try {
      LOG.error(
          "A task failed in {}. The server continues. Please report this error.{}",
          what,
          logLimit.suppressed(),
          failure);
    } catch (RuntimeException e) {
      failure.printStackTrace();
    }
  }
}
