package io.quorate.recipes.torture;

import io.quorate.recipes.history.Entry;
import java.util.List;

/** One of the jobs of a client. It starts in its constructor. */
interface Job {
  /** Stops starting new work, and waits until the current work has finished. */
  void settle() throws InterruptedException;

  /** Returns the job's current state, if it can be compared with that of other clients. */
  default List<Entry> report() {
    return List.of();
  }
}
