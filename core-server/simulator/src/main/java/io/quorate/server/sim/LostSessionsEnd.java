package io.quorate.server.sim;

import io.quorate.client.session.SessionState;
import java.util.TreeMap;

/**
 * E9: a client that has lost its session and finished its work ends that session as soon as it has
 * a new one. Otherwise its locks would stay taken for the whole timeout that a new leader grants.
 */
final class LostSessionsEnd extends Checker {
  private static final long OTHER_NANOS_MAX = 500 * SimConfig.MILLI;

  private final Simulation simulation;

  /** The last session of each client process. */
  private final TreeMap<Integer, Held> held = new TreeMap<>();

  private record Held(long process, long session) {}

  LostSessionsEnd(Simulation simulation) {
    super("E9");
    this.simulation = simulation;
  }

  @Override
  void stateChanged(SimClient client, SessionState to, String cause) {
    if (to != SessionState.CONNECTED) {
      return;
    }
    Held now = new Held(client.incarnation(), client.liveSession());
    Held before = held.put(client.id(), now);
    SickDisks.Episode episode = simulation.sickDisks().current();
    if (episode != null && before != null && before.process == now.process && !before.equals(now)) {
      long nanos = SimClient.WORK_NANOS_MAX + 2 * episode.syncNanos() + OTHER_NANOS_MAX;
      simulation.scheduler().after(nanos, () -> check(client, now, before.session, episode));
    }
  }

  private void check(SimClient client, Held next, long lost, SickDisks.Episode episode) {
    if (episode.equals(simulation.sickDisks().current())
        && client.liveSession() == next.session
        && next.equals(held.get(client.id()))) {
      require(
          !simulation.oracle().model().session(lost).isOpen(),
          client.id(),
          "has the session 0x%x, but its lost session 0x%x is still open",
          next.session,
          lost);
    }
  }
}
