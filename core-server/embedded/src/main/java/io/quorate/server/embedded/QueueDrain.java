package io.quorate.server.embedded;

import io.quorate.client.QuorateClient;
import io.quorate.client.internal.DrainSpi;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits until a work queue is empty, and skips the time in which its items are delayed. */
final class QueueDrain {
  /** The clocks move in steps, so a week takes about a minute. */
  private static final Duration SKIPPED_MAX = Duration.ofDays(7);

  /** A consumer registers in the background, after its start has returned. */
  private static final Duration START_OF_CONSUMER = Duration.ofSeconds(5);

  /** A shorter delay passes faster by itself. */
  private static final Duration SKIP_MIN = Duration.ofMillis(20);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final EmbeddedEnsemble ensemble;
  private final DrainSpi queue;
  private final Duration atMost;

  /** Moves forward by the time that skips take, which does not count as waiting. */
  private long startNanos = System.nanoTime();

  private Duration skipped = Duration.ZERO;

  QueueDrain(EmbeddedEnsemble ensemble, DrainSpi queue, Duration atMost) {
    this.ensemble = ensemble;
    this.queue = queue;
    this.atMost = atMost;
  }

  void run() {
    Duration attended = Duration.ZERO;
    for (DrainSpi.Progress now = read(); now.state() != DrainSpi.State.EMPTY; now = read()) {
      if (now.state() != DrainSpi.State.UNATTENDED) {
        attended = waited();
      }
      if (now.state() == DrainSpi.State.STUCK
          || waited().minus(attended).compareTo(START_OF_CONSUMER) > 0) {
        throw new IllegalStateException(now.rest());
      }
      if (waited().compareTo(atMost) > 0) {
        throw new IllegalStateException(
            "Waited %d ms. %s".formatted(atMost.toMillis(), now.rest()));
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("The thread was interrupted. " + now.rest());
      }
      if (now.state() == DrainSpi.State.DELAYED && now.dueIn().compareTo(SKIP_MIN) > 0) {
        passDelay(now);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void passDelay(DrainSpi.Progress now) {
    if (ensemble.clients().all.stream()
        .map(QuorateClient::sessionId)
        .toList()
        .containsAll(now.sessions())) {
      skip(now);
    } else if (waited().plus(now.dueIn()).compareTo(atMost) > 0) {
      throw new IllegalStateException(
          now.rest()
              + " The ensemble cannot skip that time, because it has not created the clients of"
              + " this queue.");
    }
  }

  private void skip(DrainSpi.Progress now) {
    skipped = skipped.plus(now.dueIn());
    if (skipped.compareTo(SKIPPED_MAX) > 0) {
      throw new IllegalStateException(
          "%s A drain skips at most %d days.".formatted(now.rest(), SKIPPED_MAX.toDays()));
    }
    long before = System.nanoTime();
    ensemble.advance(now.dueIn());
    startNanos += System.nanoTime() - before;
  }

  private Duration waited() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private DrainSpi.Progress read() {
    try {
      return queue.progressAsync().join();
    } catch (CompletionException e) {
      throw new IllegalStateException("The queue cannot be read; " + ensemble.describe(), e);
    }
  }
}
