package io.quorate.server.node;

import io.quorate.server.replication.Input;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.statemachine.Command;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Closes the root of a new ensemble that requires authentication. The leader holds the commands of
 * clients back until it has proposed this entry.
 */
final class FirstEntry {

  private final ServerState server;
  private final AppliedState applied;
  private final boolean closesRoot;
  private final List<Input> held = new ArrayList<>();

  /** Whether this server leads, and has not yet proposed the entry or found it unnecessary. */
  private boolean open;

  FirstEntry(ServerState server, boolean closesRoot) {
    this.closesRoot = closesRoot;
    this.server = server;
    applied = server.applied();
  }

  /** The followers forward their commands again after a change of the leader. */
  void roleChanged(boolean leads) {
    if (!leads) {
      held.clear();
    }
    open = leads && closesRoot;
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
  @Nullable List<Command> decide() {
    if (!open || server.replays()) {
      return null;
    }
    List<Command> commands = isAwaited() ? List.of(new Command.CloseRoot()) : List.of();
    open = false;
    return commands;
  }

  /** Returns the commands that were held back, in their order, and forgets them. */
  List<Input> release() {
    List<Input> released = List.copyOf(held);
    held.clear();
    return released;
  }
}
