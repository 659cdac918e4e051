package io.quorate.server.sim;

/** L6: while a majority has healthy disks, no call waits longer than for a dead server. */
final class SickServerCostsLittle extends Checker {
  private static final long WAIT_NANOS_MAX = 1_500 * SimConfig.MILLI;

  private final Simulation simulation;

  SickServerCostsLittle(Simulation simulation) {
    super("L6");
    this.simulation = simulation;
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    SickDisks.Episode episode = simulation.sickDisks().current();
    if (episode != null && episode.majorityIsHealthy() && !episode.leaderDies()) {
      long nanos =
          simulation.scheduler().now() - Math.max(call.calledAtNanos, episode.startNanos());
      require(
          nanos <= WAIT_NANOS_MAX,
          client.id(),
          "%s has waited for %d ms, although a majority has healthy disks",
          call,
          nanos / SimConfig.MILLI);
    }
  }
}
