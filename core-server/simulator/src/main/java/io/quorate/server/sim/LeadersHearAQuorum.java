package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;

/**
 * R22, C7: a leader that does not hear from a majority steps down. Time is counted in the ticks of
 * its process, so that a pause or a clock jump does not cause a false alarm.
 */
final class LeadersHearAQuorum extends Checker {
  /** Twice the longest silence that a leader tolerates. */
  private static final int TICKS_MAX = 150;

  private final Operator operator;

  /** The minimum over the run so far, because a deposed leader still uses an old membership. */
  private int fewestVoters = Integer.MAX_VALUE;

  /** The number of ticks since each server last heard from each peer. */
  private final int[][] silence;

  LeadersHearAQuorum(int servers, Operator operator) {
    super("R22");
    this.operator = operator;
    silence = new int[servers + 1][servers + 1];
  }

  @Override
  void peerHeard(Machine machine, int peer) {
    silence[machine.id()][peer] = 0;
  }

  @Override
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {
    silence[machine.id()] = new int[silence.length];
  }

  @Override
  void ticked(Machine machine) {
    fewestVoters = Math.min(fewestVoters, operator.fewestVoters());
    int[] mine = silence[machine.id()];
    int heard = 0;
    for (int peer = 1; peer < mine.length; peer++) {
      heard += peer == machine.id() || mine[peer]++ < TICKS_MAX ? 1 : 0;
    }
    ReplicaStatus status = machine.status();
    require(
        heard >= fewestVoters / 2 + 1
            || status == null
            || status.role() != ReplicaStatus.Role.LEADER,
        machine.id(),
        "leads on, although it has heard of %d servers only, itself included",
        heard);
  }
}
