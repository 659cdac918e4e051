package io.quorate.samples.tour;

import java.util.Set;

/** One job, with a fault in the middle and a check of the outcome. */
interface Act {
  /** One word; the application's processes know their parts by it. */
  String name();

  /** What this act can't do without: if the whole tour counts none of these, it proves nothing. */
  Set<Count> counts();

  /**
   * Plays it.
   *
   * @throws TourFailure if something did not happen in time
   */
  void play(Stage stage) throws InterruptedException;
}
