package io.quorate.server.sim;

import io.quorate.server.replication.ReplicaStatus;

/**
 * R22, C7: a leader that hears no majority steps down. Counted in ticks of its process, so that one
 * that stood still, or whose clock leapt, is not blamed.
 */
final class LeadersHearAQuorum extends Checker {
  /** Twice the longest silence that a leader bears. */
  private static final int TICKS_MAX = 150;

  private final Operator operator;

  /** In the run so far, because a deposed leader counts by an old membership. */
  private int fewestVoters = Integer.MAX_VALUE;

  /** By server and peer: ticks since it was heard. */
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
