package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;
import java.util.TreeMap;

/**
 * C8: a linearizable read, a sync, and every later read in the session of the sync are up to date.
 * Their zxid is at least the highest zxid that any client had seen before the read or the sync was
 * called. This includes zxids that clients have seen through reads.
 */
final class LinearizableReads extends Checker {
  private final Simulation simulation;

  /**
   * For each session, the highest zxid that was known when its latest completed sync was called.
   */
  private final TreeMap<Long, Long> synced = new TreeMap<>();

  LinearizableReads(Simulation simulation) {
    super("C8");
    this.simulation = simulation;
  }

  @Override
  void called(SimClient client, ClientCall call) {
    ReplicaStatus asked = call.linearizable ? client.serverStatus() : null;
    if (asked != null && asked.role() == ReplicaStatus.Role.LEADER) {
      Machine leader = simulation.leader();
      if (leader != null && leader.status().epoch() > asked.epoch()) {
        simulation.scheduler().coverage().hit(CoveragePoint.LINEARIZABLE_AT_DEPOSED);
      }
    }
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    if (call.outcome != ClientCall.Outcome.ANSWERED || call.zxid == 0) {
      return;
    }
    if (call.linearizable) {
      mark(client);
      require(
          call.zxid >= call.acknowledgedBefore,
          client.id(),
          "%s is answered at 0x%x though 0x%x was answered before it was called",
          call,
          call.zxid,
          call.acknowledgedBefore);
    }
    if (call.read != null) {
      long known = synced.getOrDefault(call.session, 0L);
      require(
          call.zxid >= known,
          client.id(),
          "%s is answered at 0x%x after a sync that was called when 0x%x was known",
          call,
          call.zxid,
          known);
    }
    if (call.sync) {
      synced.merge(call.session, call.acknowledgedBefore, Math::max);
    }
  }

  private void mark(SimClient client) {
    Coverage coverage = simulation.scheduler().coverage();
    coverage.hit(CoveragePoint.LINEARIZABLE);
    ReplicaStatus server = client.serverStatus();
    if (server != null && server.role() == ReplicaStatus.Role.FOLLOWER) {
      coverage.hit(CoveragePoint.LINEARIZABLE_AT_FOLLOWER);
    } else if (server != null && server.role() == ReplicaStatus.Role.OBSERVER) {
      coverage.hit(CoveragePoint.LINEARIZABLE_AT_OBSERVER);
    }
  }
}
