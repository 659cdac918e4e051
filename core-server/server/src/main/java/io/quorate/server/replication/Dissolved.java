package io.quorate.server.replication;

/**
 * Belongs to an ensemble that has stopped for good; see {@link Rivals}. The server still greets its
 * peers, so that both ensembles learn of the stop. It does nothing else.
 */
final class Dissolved implements Role {
  static final String REASON =
      "this ensemble has stopped for good, because it was founded beside another ensemble that"
          + " uses the same servers. Both may have granted the same locks. See \"Two ensembles\" in"
          + " docs/operations/runbook.md";

  private final NodeState node;

  Dissolved(NodeState node) {
    this.node = node;
  }

  @Override
  public ReplicaStatus.Role name() {
    return ReplicaStatus.Role.LOOKING;
  }

  @Override
  public long epoch() {
    return node.hardState.durable().epoch();
  }

  @Override
  public void begin() {
    node.notice(REASON);
  }
}
