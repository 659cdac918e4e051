package io.quorate.samples.tour.app;

/** What one process does in one act of the tour. */
@FunctionalInterface
interface Part {
  /** Works until it is interrupted, and has given back by its end what it held. */
  void play(App app) throws InterruptedException;
}
