package io.quorate.recipes.lock.internal;

import io.quorate.client.Op;
import java.time.Duration;
import java.util.List;

/** What a {@link QueuePolicy} decides about a request in a queue. */
public sealed interface Decision {
  /** Grants the request without further operations. */
  static Decision grant() {
    return grant(List.of());
  }

  /** Grants the request, together with these operations. */
  static Decision grant(List<Op> ops) {
    return new Granted(ops, List.of(), false);
  }

  /** Decides again when the child with this name changes. */
  static Decision waitFor(String name) {
    return new Wait(name, Duration.ZERO);
  }

  /**
   * The request is granted.
   *
   * @param ops take effect together with the grant. If one of them fails because another client was
   *     faster, the policy decides again
   * @param atRelease take effect together with the release
   * @param wakesNext whether the grant writes to its znode, because the next request may watch it
   */
  record Granted(List<Op> ops, List<Op> atRelease, boolean wakesNext) implements Decision {}

  /**
   * The request waits.
   *
   * @param name the child that has to change; empty for the directory
   * @param atLeast how long the request waits even if its timeout is shorter
   */
  record Wait(String name, Duration atLeast) implements Decision {}

  /** The request lets the others go first, and queues again. So its token stays the highest. */
  record Passed() implements Decision {}

  /**
   * The request moves to the end of the queue. Its new znode exists before the old one is deleted,
   * so waiters that move one after the other keep their order.
   */
  record Moved() implements Decision {}

  /** The decision needs a wider {@link Extent} of the queue. */
  record NeedsMore() implements Decision {}

  /** The request fails. */
  record Refused(RuntimeException reason) implements Decision {}
}
