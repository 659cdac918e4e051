package io.quorate.client;

import io.quorate.client.connection.SessionIo;
import io.quorate.client.dispatch.SerialExecutor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of recipes on the I/O thread, so that an answer does not have to wake another
 * thread. A step must neither wait nor call code of the application.
 *
 * <p>When the I/O thread has ended, a callback thread runs the steps.
 */
final class IoThreadExecutor implements SerialExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(IoThreadExecutor.class);

  private final SessionIo io;
  private final SerialExecutor callbacks;

  /** Held by each step. Only while the I/O thread ends can two threads have steps to run. */
  private final ReentrantLock turn = new ReentrantLock();

  IoThreadExecutor(SessionIo io, SerialExecutor callbacks) {
    this.io = io;
    this.callbacks = callbacks;
  }

  @Override
  public void execute(Object owner, long bytes, Runnable action) {
    AtomicBoolean begun = new AtomicBoolean();
    Runnable step =
        () -> {
          if (begun.compareAndSet(false, true)) {
            run(owner, action);
          }
        };
    try {
      io.execute(step);
    } catch (RejectedExecutionException e) {
      // A callback thread runs it.
    }
    if (io.isEnding()) {
      // The I/O thread may have ended before it could take the step.
      callbacks.execute(owner, bytes, step);
    }
  }

  private void run(Object owner, Runnable action) {
    turn.lock();
    try {
      action.run();
    } catch (Throwable e) {
      LOG.error("A step of a recipe failed: {}", owner, e);
    } finally {
      turn.unlock();
    }
  }
}
