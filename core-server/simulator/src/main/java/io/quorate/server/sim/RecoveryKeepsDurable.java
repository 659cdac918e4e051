package io.quorate.server.sim;

import io.quorate.server.replication.Recovered;

/** S9, S6: after any crash, recovery finds all data that the disk had synced, without a gap. */
final class RecoveryKeepsDurable extends Checker {
  private final Oracle oracle;

  RecoveryKeepsDurable(Oracle oracle) {
    super("S9");
    this.oracle = oracle;
  }

  @Override
  void recovered(Machine machine, Recovered found) {
    if (machine.hasRot()) {
      return;
    }
    DurableLog expected = machine.log();
    if (machine.record().isSwitching()) {
      DurableLog either = new DurableLog();
      either.recovered(found.log());
      require(
          oracle.commonWith(either) >= oracle.mustKeep(machine),
          machine.id(),
          "died while it exchanged its history and lost committed entries");
      return;
    }
    boolean kept =
        found.log().baseZxid() > expected.lastZxid()
            || found.log().contains(expected.lastZxid(), expected.lastHash());
    require(
        kept,
        machine.id(),
        "had 0x%x synced; found after the start: 0x%x..0x%x",
        expected.lastZxid(),
        found.log().baseZxid(),
        found.log().lastZxid());
  }
}
