package io.quorate.recipes.sim;

/** The work of one process with one kind of recipe. It runs on the callback thread. */
interface Job {
  void begin();

  /** Starts the last piece of work, which must finish. */
  void settle();

  boolean isSettled();
}
