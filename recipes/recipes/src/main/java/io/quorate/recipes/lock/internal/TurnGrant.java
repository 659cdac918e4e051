package io.quorate.recipes.lock.internal;

import io.quorate.client.Deadline;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import java.util.concurrent.CompletableFuture;

/** One of the grants of a {@link Turn}. It has its own token, its own listeners and its own end. */
final class TurnGrant extends AbstractGrant {
  private final Turn turn;
  private final ZnodeGrant znode;

  TurnGrant(QuorateClient owner, Turn turn, ZnodeGrant znode, long token) {
    super(owner, znode.path(), znode.node, token, znode.meters);
    this.turn = turn;
    this.znode = znode;
    // A loss can come before track, and must keep the session for the work all the same.
    metered = true;
  }

  @Override
  Deadline deadline() {
    return znode.safeUntil();
  }

  @Override
  CompletableFuture<Void> giveBack() {
    return turn.takeBack(this);
  }

  /** The servers check only the znode, so it must be gone before the next grant begins. */
  @Override
  public Op guard() {
    turn.endWith(this);
    return super.guard();
  }
}
