package io.quorate.recipes.torture;

import io.quorate.recipes.history.Entry;
import java.util.List;

/** One of the seven jobs, as one client does it from its construction on. */
interface Job {
  /** Begins nothing new from now on; returns when what was begun is over. */
  void settle() throws InterruptedException;

  /** What it has now, if others can compare that. */
  default List<Entry> report() {
    return List.of();
  }
}
