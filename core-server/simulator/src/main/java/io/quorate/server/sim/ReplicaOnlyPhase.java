package io.quorate.server.sim;

import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A part of a run with servers of its own, which consist of the replica and the storage. It covers
 * faults that the other checkers exclude, because they assume one history and a majority of intact
 * disks.
 */
abstract class ReplicaOnlyPhase {
  static final long MILLI = SimConfig.MILLI;
  static final long SECOND = SimConfig.SECOND;
  private static final int SERVERS = 7;
  private static final long TIMEOUT_NANOS = 60 * SECOND;

  final Scheduler outer;
  final Scheduler scheduler;
  final Xoshiro256 random;
  final List<ReplicaOnlyServer> servers = new ArrayList<>();

  /** Servers that cannot reach the others. */
  final Set<ReplicaOnlyServer> cutOff = new HashSet<>();

  private final String name;

  ReplicaOnlyPhase(Scheduler outer, String name) {
    this.outer = outer;
    this.name = name;
    scheduler = new Scheduler(outer.seed(), null);
    random = scheduler.random(name);
    for (int id = 1; id <= SERVERS; id++) {
      servers.add(new ReplicaOnlyServer(this, scheduler, id));
    }
  }

  /** Returns the payload of the next entry. */
  byte[] command() {
    return new byte[1];
  }

  /** A server applies a command. */
  abstract void applied(ReplicaOnlyServer server, long clusterId, LogEntry entry);

  /** A server has stopped itself. */
  void halted(ReplicaOnlyServer server, String reason) {
    throw new Violation("L5 NoNeedlessHalt", server.id(), reason);
  }

  final void startAll(List<ReplicaOnlyServer> starting, List<ReplicaOnlyServer> listed) {
    for (ReplicaOnlyServer server : starting) {
      pass(random.between(0, 200) * MILLI);
      outer.note("n" + server.id() + " starts with the list " + listed);
      server.start(listOf(listed));
    }
  }

  static Membership listOf(List<ReplicaOnlyServer> listed) {
    return new Membership(
        0,
        listed.stream()
            .map(one -> new EnsembleMember(one.id(), true, 0, "host", one.id()))
            .toList());
  }

  /** Returns some of the servers, in the order of their ids. */
  final List<ReplicaOnlyServer> draw(int count, List<ReplicaOnlyServer> among) {
    List<ReplicaOnlyServer> drawn = new ArrayList<>(among);
    while (drawn.size() > count) {
      drawn.remove(random.below(drawn.size()));
    }
    return drawn;
  }

  static List<ReplicaOnlyServer> without(
      List<ReplicaOnlyServer> some, List<ReplicaOnlyServer> others) {
    return some.stream().filter(server -> !others.contains(server)).toList();
  }

  // --- time and network --------------------------------------------------------------------------

  final void connectAndPropose() {
    for (ReplicaOnlyServer one : servers) {
      for (ReplicaOnlyServer other : servers.subList(one.id(), SERVERS)) {
        if (cutOff.contains(one) != cutOff.contains(other)) {
          one.disconnect(other);
        } else if (random.chance(3, 4)) {
          one.connect(other, random.between(1, 5) * MILLI);
        }
      }
    }
    ReplicaOnlyServer asked = servers.get(random.below(SERVERS));
    if (asked.serves()) {
      asked.step(new Input.Propose(1, command(), List.of()));
    }
    scheduler.after(random.between(20, 60) * MILLI, this::connectAndPropose);
  }

  final void pass(long nanos) {
    long end = scheduler.now() + nanos;
    while (scheduler.now() < end) {
      scheduler.step();
    }
  }

  final void await(String rule, BooleanSupplier condition) {
    long end = scheduler.now() + TIMEOUT_NANOS;
    while (!condition.getAsBoolean()) {
      if (scheduler.now() > end) {
        List<String> reasons = servers.stream().map(ReplicaOnlyServer::describe).toList();
        throw new Violation(rule, 0, "the servers are stuck: " + reasons);
      }
      pass(20 * MILLI);
    }
  }

  final void note(ReplicaOnlyServer server, String text) {
    outer.note("%s at %d ms: %s %s".formatted(name, scheduler.now() / MILLI, server, text));
  }
}
