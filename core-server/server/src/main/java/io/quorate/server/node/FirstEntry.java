package io.quorate.server.node;

import io.quorate.server.base.NodeClock;
import io.quorate.server.divergence.DigestExchange;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.Recovered;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a new ensemble: it begins with the newest version of the state machine, and closes its
 * root if it requires authentication. The leader holds the commands of clients back until it has
 * proposed this entry.
 */
final class FirstEntry {
  /** Clients wait at most this long for a voter that does not say which versions it knows. */
  private static final long ANSWERS_NANOS_MAX = 5_000_000_000L;

  private final ServerState server;
  private final AppliedState applied;
  private final DigestExchange digests;
  private final NodeClock clock;
  private final boolean closesRoot;
  private final List<Input> held = new ArrayList<>();

  /** Whether this server has started without an ensemble. Otherwise it may just be upgraded. */
  private boolean isFounder;

  /** Whether this server leads, and has not yet proposed the entry or found it unnecessary. */
  private boolean open;

  private long openedNanos;

  FirstEntry(ServerState server, DigestExchange digests, NodeClock clock, boolean closesRoot) {
    this.closesRoot = closesRoot;
    this.server = server;
    this.digests = digests;
    this.clock = clock;
    applied = server.applied();
  }

  void started(Recovered recovered) {
    HardState found = recovered.hardState();
    isFounder = found == null || found.clusterId() == 0;
  }

  /** The followers forward their commands again after a change of the leader. */
  void roleChanged(boolean leads) {
    if (!leads) {
      held.clear();
    }
    open = leads;
    openedNanos = clock.monotonicNanos();
  }

  /** Whether other commands must wait. */
  boolean isAwaited() {
    return open && !applied.isLoading() && applied.machine().isNew() && (closesRoot || raises());
  }

  private boolean raises() {
    StateMachine state = applied.machine();
    return isFounder && state.version() < state.supportedVersion();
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
    List<Command> commands = new ArrayList<>();
    if (isAwaited() && raises()) {
      OptionalInt common = digests.commonVersion();
      if (common.isEmpty() && clock.monotonicNanos() - openedNanos < ANSWERS_NANOS_MAX) {
        return null;
      }
      if (common.orElse(0) > applied.machine().version()) {
        commands.add(new Command.RaiseVersion(common.getAsInt()));
      }
    }
    if (isAwaited() && closesRoot) {
      commands.add(new Command.CloseRoot());
    }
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
