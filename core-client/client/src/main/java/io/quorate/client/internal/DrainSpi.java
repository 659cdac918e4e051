package io.quorate.client.internal;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Lets the test kit wait for a work queue, although it does not depend on the recipes. */
public interface DrainSpi {
  /** What a queue waits for. */
  enum State {
    /** Nothing is left but dead letters. */
    EMPTY,
    /** Consumers have an item or can take one, or the queue has changed while it was read. */
    WORKING,
    /** Only the time keeps consumers from taking an item. */
    DELAYED,
    /** Items are left, but no consumer is registered. */
    UNATTENDED,
    /** Items are left that no consumer may take. */
    STUCK
  }

  /**
   * @param dueIn the time until the next item is due, for {@link State#DELAYED}
   * @param sessions those of the handle and of the consumers
   * @param rest sentences that name the remaining items, and the reason why they wait
   */
  record Progress(State state, Duration dueIn, Set<Long> sessions, String rest) {}

  /** Reads the state of the queue. */
  CompletableFuture<Progress> progressAsync();
}
