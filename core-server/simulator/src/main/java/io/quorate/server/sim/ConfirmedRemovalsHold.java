package io.quorate.server.sim;

import io.quorate.server.config.ServerList;
import io.quorate.server.node.Node;
import io.quorate.server.replication.EnsembleMember;

/**
 * R32: once a server would confirm a change of the members, the servers that the change removes or
 * demotes do not vote. That lasts until the next change.
 */
final class ConfirmedRemovalsHold extends Checker {
  private final Oracle oracle;
  private final Operator operator;
  private long confirmedVersion;
  private int confirmedBy;

  /** Of the membership that the confirming server knew. The oracle may learn it a moment later. */
  private long confirmedZxid;

  ConfirmedRemovalsHold(Oracle oracle, Operator operator) {
    super("R32");
    this.oracle = oracle;
    this.operator = operator;
  }

  @Override
  void applied(Machine machine, long zxid, long digest) {
    if (!operator.hasChanged()) {
      return;
    }
    ServerList list = operator.list();
    Node node = machine.node();
    if (confirmedVersion != list.version()
        && node != null
        && zxid >= list.version()
        && node.view().hasOnlyVotersOf(list)) {
      confirmedVersion = list.version();
      confirmedBy = machine.id();
      confirmedZxid = node.view().membership().zxid();
    }
    if (confirmedVersion == list.version() && oracle.members().zxid() >= confirmedZxid) {
      for (EnsembleMember member : oracle.members().members()) {
        require(
            !member.voter() || operator.wanted().isVoter(member.id()),
            confirmedBy,
            "has confirmed the change 0x%x, but server %d votes",
            list.version(),
            member.id());
      }
    }
  }
}
