package io.quorate.server.sim;

/**
 * Programs that use the ensemble of a run beside the simulator's own clients, each with a real
 * client that lives in simulated time. Made for a {@link Stage}, which is all that they see of the
 * run. Confined to the run's thread.
 */
public interface Application {
  /** The ensemble is founded; faults begin. */
  void begin();

  /**
   * Nothing fails any more, other than servers that stay away: a majority serves. Comes to its end
   * from now on.
   */
  void settle();

  /** Whether it came to its end: nothing of it uses the ensemble any more. */
  boolean isSettled();

  /** What it still waits for, for people. */
  String describe();

  /**
   * The end of a session by expiry is a fact from now on; throws if one of its own relies on it.
   */
  void expires(long session);

  /** The run is over; throws if anything was not as it must be. */
  void ended();
}
