package io.quorate.server.sim;

import io.quorate.client.session.SessionState;
import java.util.TreeMap;

/**
 * L7: slow and hanging disks cost no session. If they slow down every majority, no client changes
 * its server either, because no other server would be better.
 */
final class SlowDisksCostNoSession extends Checker {
  private final Simulation simulation;

  /** When each client last got a connection. */
  private final TreeMap<Integer, Long> connectedNanos = new TreeMap<>();

  SlowDisksCostNoSession(Simulation simulation) {
    super("L7");
    this.simulation = simulation;
  }

  @Override
  void stateChanged(SimClient client, SessionState to, String cause) {
    if (to == SessionState.CONNECTED) {
      connectedNanos.put(client.id(), simulation.scheduler().now());
      return;
    }
    Long since = connectedNanos.remove(client.id());
    SickDisks.Episode episode = simulation.sickDisks().current();
    if (episode == null || episode.leaderDies() || client.isClosing()) {
      return;
    }
    if (episode.majorityIsHealthy()) {
      require(to != SessionState.LOST, client.id(), "has lost its session: %s", cause);
    } else {
      // A session that slow disks have opened can have almost no safe time left.
      require(
          since == null || since > episode.startNanos(),
          client.id(),
          "is %s, although only disks are slow: %s",
          to,
          cause);
    }
  }
}
