package io.quorate.server.sim;

import io.quorate.server.replication.HardState;

/**
 * S4: the promised epoch on a disk never decreases, and a server never votes for two servers in one
 * epoch.
 */
final class EpochsNeverDecrease extends Checker {
  EpochsNeverDecrease() {
    super("S4");
  }

  @Override
  void promised(Machine machine, HardState hardState) {
    HardState earlier = machine.record().hardState();
    if (earlier == null) {
      return;
    }
    require(
        hardState.epoch() >= earlier.epoch(),
        machine.id(),
        "promises epoch " + hardState.epoch() + " after " + earlier.epoch());
    require(
        hardState.epoch() > earlier.epoch()
            || earlier.votedFor() == 0
            || hardState.votedFor() == earlier.votedFor(),
        machine.id(),
        "votes for n"
            + hardState.votedFor()
            + " in epoch "
            + hardState.epoch()
            + " after it voted for n"
            + earlier.votedFor());
  }
}
