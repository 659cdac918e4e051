package io.quorate.recipes;

import io.quorate.client.Op;
import java.util.List;

/** What a policy decides about a request in a queue. */
public sealed interface Decision {
  /** The request gets the lock as soon as nobody holds it. */
  static Decision grant() {
    return new Granted(List.of());
  }

  /** The policy decides again when this contender has left. */
  static Decision waitFor(Contender contender) {
    return new Wait(contender.name());
  }

  /** The request fails with this exception. */
  static Decision refuse(RuntimeException reason) {
    return new Refused(reason);
  }

  /**
   * @param ops take effect together with the grant. If one of them fails because another client was
   *     faster, the policy decides again
   */
  record Granted(List<Op> ops) implements Decision {
    public Granted {
      ops = List.copyOf(ops);
    }
  }

  /**
   * @param name of the znode in the queue that has to change; empty for the queue's own znode
   */
  record Wait(String name) implements Decision {}

  /** See {@link #refuse}. */
  record Refused(RuntimeException reason) implements Decision {}
}
