package io.quorate.server.node;

import io.quorate.server.divergence.DigestExchange;
import io.quorate.server.replication.Input;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sets the version of a new ensemble, and closes its root, before any command of a client. The
 * leader holds those commands back until the voters have said which versions of the state machine
 * they know.
 */
final class FirstEntry {
  /** How long the leader waits for the answer of a connected voter. */
  private static final long PATIENCE_NANOS = 3_000_000_000L;

  private final ServerState server;
  private final AppliedState applied;
  private final DigestExchange digests;
  private final boolean closesRoot;
  private final List<Input> held = new ArrayList<>();

  /** Whether this server leads, and has not yet proposed the entry or found it unnecessary. */
  private boolean open;

  private long sinceNanos;

  FirstEntry(ServerState server, DigestExchange digests, boolean closesRoot) {
    this.closesRoot = closesRoot;
    this.server = server;
    applied = server.applied();
    this.digests = digests;
  }

  /** The followers forward their commands again after a change of the leader. */
  void roleChanged(boolean leads, long nowNanos) {
    if (leads && !open) {
      sinceNanos = nowNanos;
    } else if (!leads) {
      held.clear();
    }
    open = leads;
  }

  /** Whether other commands must wait. */
  boolean isAwaited() {
    return open && !applied.isLoading() && applied.machine().isNew();
  }

  /** Keeps the commands of a follower if they must wait, and returns whether it did. */
  boolean holds(Input forward) {
    return (isAwaited() || !held.isEmpty()) && held.add(forward);
  }

  /** Returns the commands of the entry, possibly none. Returns null unless they are due now. */
  @Nullable List<Command> decide(long nowNanos) {
    if (!open || server.replays()) {
      return null;
    }
    if (!isAwaited()) {
      open = false;
      return List.of();
    }
    boolean expectsAnswer =
        server.status().more().peers().stream()
            .anyMatch(peer -> peer.voter() && peer.linkUp() && !digests.knowsVersionOf(peer.id()));
    if (expectsAnswer && nowNanos - sinceNanos < PATIENCE_NANOS) {
      return null;
    }
    open = false;
    int version = digests.chooseFirstVersion(nowNanos);
    if (version == StateMachine.FIRST_VERSION) {
      return List.of();
    }
    Command raise = new Command.RaiseVersion(version);
    return closesRoot ? List.of(raise, new Command.CloseRoot()) : List.of(raise);
  }

  /** Returns the commands that were held back, in their order, and forgets them. */
  List<Input> release() {
    List<Input> released = List.copyOf(held);
    held.clear();
    return released;
  }
}
