package io.quorate.server.sim;

import io.quorate.server.replication.Recovered;

/**
 * Z10: no truncation and no installed history makes a server drop an entry that was committed in
 * its epoch or before.
 *
 * <p>A server that has missed the committing epoch may still follow a deposed leader and drop its
 * copy. That copy was not part of the majority, because only servers that have promised an epoch
 * acknowledge in it. The script {@code deposed-leader-cuts.txt} shows the case.
 */
final class TruncateNeverBelowCommitted extends Checker {
  private final Oracle oracle;

  TruncateNeverBelowCommitted(Oracle oracle) {
    super("Z10");
    this.oracle = oracle;
  }

  @Override
  void truncating(Machine machine, long afterZxid) {
    long kept = oracle.mustKeep(machine);
    require(
        afterZxid >= kept,
        machine.id(),
        "cuts its log after 0x%x though 0x%x is committed",
        afterZxid,
        kept);
  }

  @Override
  void replacing(Machine machine, Recovered installed) {
    long kept = oracle.mustKeep(machine);
    DurableLog next = new DurableLog();
    next.replaced(installed.log());
    require(
        oracle.commonWith(next) >= kept,
        machine.id(),
        "installs a history that ends at 0x%x though it held committed 0x%x",
        installed.log().lastZxid(),
        kept);
  }
}
