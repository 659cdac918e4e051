package io.quorate.samples.tour;

import java.util.List;

/**
 * One job, with a fault in the middle and a check of the outcome.
 *
 * @param name one word, by which the application's processes know their parts
 * @param counts the events that the act needs. If one of them never occurs, the tour proves nothing
 */
record Act(String name, Script script, List<Count> counts) {
  Act(String name, Script script, Count... counts) {
    this(name, script, List.of(counts));
  }

  /** The steps of an act. They throw a {@link TourFailure} if something does not happen in time. */
  interface Script {
    void play(Stage stage) throws InterruptedException;
  }
}
