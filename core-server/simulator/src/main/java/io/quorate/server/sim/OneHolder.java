package io.quorate.server.sim;

/** At most one client holds the lock at a time. Each client judges this by its own clock. */
final class OneHolder {
  private OneHolder() {}

  /** Called when {@code taker} acquires the lock. */
  static void check(Simulation simulation, SimClient taker) {
    for (SimClient other : simulation.clients()) {
      if (other != taker && other.lockUser().holds()) {
        throw new Violation(
            "R31 OneHolder",
            taker.id(),
            String.format(
                "takes the lock with token %d while c%d holds it with token %d",
                taker.lockUser().token(), other.id(), other.lockUser().token()));
      }
    }
  }
}
