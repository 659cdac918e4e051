package io.quorate.recipes.sim;

/** What one process does with one kind of recipe; on its callback thread. */
interface Job {
  void begin();

  /** Begins its last piece of work, which has to come to its end. */
  void settle();

  boolean isSettled();
}
