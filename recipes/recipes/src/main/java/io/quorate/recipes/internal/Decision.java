package io.quorate.recipes.internal;

import io.quorate.client.Op;
import io.quorate.recipes.Contender;
import java.util.List;

/** What a {@link QueuePolicy} decides about a request in a queue. */
public sealed interface Decision {
  /** {@return the decision that the request is granted} */
  static Decision grant() {
    return new Granted(List.of());
  }

  /**
   * {@return the decision to wait for another request}
   *
   * @param contender the policy decides again when this request has left
   */
  static Decision waitFor(Contender contender) {
    return new Wait(contender.name());
  }

  /**
   * {@return the decision that the request fails}
   *
   * @param reason the exception for the caller
   */
  static Decision refuse(RuntimeException reason) {
    return new Refused(reason);
  }

  /**
   * The result of {@link #grant}.
   *
   * @param ops take effect together with the grant. If one of them fails because another client was
   *     faster, the policy decides again
   */
  record Granted(List<Op> ops) implements Decision {
    /**
     * Copies the list.
     *
     * @param ops the operations that take effect together with the grant
     */
    public Granted {
      ops = List.copyOf(ops);
    }
  }

  /**
   * The result of {@link #waitFor}.
   *
   * @param name the znode in the queue that has to change; empty for the queue's own znode
   */
  record Wait(String name) implements Decision {}

  /**
   * The result of {@link #refuse}.
   *
   * @param reason the exception for the caller
   */
  record Refused(RuntimeException reason) implements Decision {}
}
