package io.quorate.server.sim;

/**
 * Programs that use the simulated ensemble alongside the simulator's own clients. Each program has
 * a real client that runs in simulated time. They see the run only through a {@link
 * SimEnvironment}. Confined to the run's thread.
 */
public interface Application {
  /** Called when the ensemble has been founded and the faults begin. */
  void begin();

  /**
   * Tells the application to finish. From now on no new faults occur and a majority serves,
   * although some servers may stay down.
   */
  void settle();

  /** Whether the application has finished and no longer uses the ensemble. */
  boolean isSettled();

  /** Describes what the application is still waiting for. */
  String describe();

  /**
   * Called when the expiry of a session is committed. Throws if a program still relies on the
   * session.
   */
  void expires(long session);

  /** Called after each committed command that has changed the tree. */
  void committed();

  /** Called at the end of the run. Throws if a final check fails. */
  void ended();
}
