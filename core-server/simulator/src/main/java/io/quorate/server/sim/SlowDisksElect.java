package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;
import org.jspecify.annotations.Nullable;

/** L8: servers elect a leader even if one write takes longer than the timeout of an election. */
final class SlowDisksElect extends Checker {
  /** An election needs four writes in a row. This leaves room for a second attempt. */
  private static final int WRITES_MAX = 7;

  private static final long OTHER_NANOS_MAX = 3 * SimConfig.SECOND;

  private final Simulation simulation;
  private SickDisks.@Nullable Episode elected;

  SlowDisksElect(Simulation simulation) {
    super("L8");
    this.simulation = simulation;
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    if (machine.leads()) {
      elected = simulation.sickDisks().current();
    }
  }

  @Override
  void ticked(Machine machine) {
    SickDisks.Episode episode = simulation.sickDisks().current();
    if (episode != null && episode.leaderDies() && !episode.equals(elected)) {
      long nanos = simulation.scheduler().now() - episode.startNanos();
      require(
          nanos <= WRITES_MAX * episode.syncNanos() + OTHER_NANOS_MAX,
          machine.id(),
          "has no leader after %d ms, with writes of up to %d ms",
          nanos / SimConfig.MILLI,
          episode.syncNanos() / SimConfig.MILLI);
    }
  }
}
