package io.quorate.server.cli.io;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Asks a command to end, for example after Ctrl-C or SIGTERM, and gives it time to close its
 * resources. Thread-safe.
 */
public final class StopSignal {
  /** The time from the request until the process ends, even if the command has not finished. */
  public static final Duration CLOSE_MAX = Duration.ofSeconds(5);

  /** The last part of that time, in which a command kills its processes and deletes its files. */
  private static final Duration CLEAN_UP = Duration.ofMillis(500);

  /** How often a command checks what it cannot wait for, such as the safe time of a session. */
  public static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

  private final CountDownLatch requested = new CountDownLatch(1);
  private final CountDownLatch finished = new CountDownLatch(1);
  private volatile long requestedNanos;
  private volatile long extensionNanos;
  private volatile boolean armed;
  private volatile int exitCode = ExitCodes.INTERNAL;

  /** For commands that run until they are stopped: from now on the process waits for the end. */
  public void arm() {
    armed = true;
  }

  /** Whether a command needs time to end. */
  public boolean isArmed() {
    return armed && finished.getCount() > 0;
  }

  public synchronized void request() {
    if (!isRequested()) {
      requestedNanos = System.nanoTime();
      requested.countDown();
    }
  }

  /**
   * Returns how long a command may still wait for its resources to close. The time runs from the
   * first request, so resources that close one after the other share it. It can be negative.
   */
  public Duration timeLeft() {
    long passedNanos = isRequested() ? System.nanoTime() - requestedNanos : 0;
    return CLOSE_MAX.minus(CLEAN_UP).minusNanos(passedNanos);
  }

  /** Gives a command that was asked to end this much time from now, before it begins to close. */
  public void extend(Duration time) {
    extensionNanos = System.nanoTime() - requestedNanos + time.toNanos();
  }

  /** Waits between two checks of a condition. A request to stop ends the wait. */
  public void pause() throws InterruptedException {
    var unused = await(CHECK_INTERVAL);
  }

  public boolean isRequested() {
    return requested.getCount() == 0;
  }

  /** Waits for the request. */
  public void await() throws InterruptedException {
    requested.await();
  }

  /** Waits for the request; returns false after {@code atMost}. */
  public boolean await(Duration atMost) throws InterruptedException {
    return requested.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Reports the exit code of the command. */
  public void finished(int code) {
    exitCode = code;
    finished.countDown();
  }

  /**
   * Asks the command to end and returns its exit code, or {@link ExitCodes#INTERNAL} if it needs
   * longer than {@code atMost} and its extension.
   */
  public int requestAndAwait(Duration atMost) throws InterruptedException {
    request();
    long begin = System.nanoTime();
    for (long left = atMost.toNanos(); !finished.await(left, TimeUnit.NANOSECONDS); ) {
      left = atMost.toNanos() + extensionNanos - (System.nanoTime() - begin);
      if (left <= 0) {
        return ExitCodes.INTERNAL;
      }
    }
    return exitCode;
  }
}
