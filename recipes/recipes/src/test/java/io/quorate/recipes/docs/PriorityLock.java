package io.quorate.recipes.docs;

import io.quorate.Quorate;
import io.quorate.client.Deadline;
import io.quorate.client.NoNodeException;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A lock that serves the waiter with the highest priority first. */
record PriorityLock(Quorate quorate, String path) {
  private static final AtomicLong NUMBERS = new AtomicLong();

  Grant acquire(int priority, Duration timeout) throws InterruptedException {
    Deadline deadline = Deadline.after(timeout, System::nanoTime);
    quorate.client().sync(); // waits for a session, whose id is unique
    String id = quorate.client().sessionId() + "_" + NUMBERS.incrementAndGet();
    String ticketPath = tickets() + "/" + priority + "_" + id;
    Semaphore changes = new Semaphore(0);
    try (var ticket = quorate.persistentNode(ticketPath, Codec.TEXT, "").start();
        Watch watch =
            quorate.client().watch(tickets(), WatchScope.RECURSIVE, event -> changes.release())) {
      do {
        changes.drainPermits();
        Grant grant = quorate.lock(path).acquire(deadline.remaining());
        boolean keep = false;
        try {
          keep = isMostUrgent(priority);
          if (keep) {
            return grant;
          }
        } finally {
          if (!keep) {
            grant.close();
          }
        }
      } while (!deadline.hasPassed()
          && changes.tryAcquire(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS));
    }
    throw new WaitTimeoutException("More urgent requests are waiting for " + path + ".");
  }

  private boolean isMostUrgent(int priority) throws InterruptedException {
    try {
      return quorate.client().children(tickets()).names().stream()
          .allMatch(name -> Integer.parseInt(name.substring(0, name.indexOf('_'))) <= priority);
    } catch (NoNodeException noTickets) {
      return true;
    }
  }

  private String tickets() {
    return path + "-tickets";
  }
}
