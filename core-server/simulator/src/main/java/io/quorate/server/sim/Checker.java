package io.quorate.server.sim;

import io.quorate.data.WatchEvent;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One property that must hold in every run. Told of what happens; throws {@link Violation} in its
 * own name when the property is broken. {@code docs/invariants.md} lists them.
 */
abstract class Checker {
  private final String rule;

  /**
   * @param property identifier of the property in {@code docs/invariants.md}
   */
  Checker(String property) {
    this.rule = property + " " + getClass().getSimpleName();
  }

  final String rule() {
    return rule;
  }

  /** The text is made only if it is needed: this is called for every event of a run. */
  final void require(boolean condition, int node, String format, @Nullable Object... args) {
    if (!condition) {
      String text = args.length == 0 ? format : String.format(Locale.ROOT, format, args);
      throw new Violation(rule, node, text);
    }
  }

  /** A command was committed, with this result. */
  void committed(int leader, long zxid, Command command, ApplyResult result) {}

  /** A replica's status is another one after an event. */
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {}

  /** A server has applied up to {@code zxid}, further than before this event. */
  void applied(Machine machine, long zxid, long digest) {}

  /** A server is about to cut its log. */
  void truncating(Machine machine, long afterZxid) {}

  /**
   * A server deleted old snapshots and what of the log only they needed.
   *
   * @param intactBefore zxids of the snapshots on its disk that verified before, in order
   * @param intact those now
   * @param baseZxid after which its log begins
   */
  void retained(Machine machine, List<Long> intactBefore, List<Long> intact, long baseZxid) {}

  /** A server is about to replace its history by one that ends as {@code installed} says. */
  void replacing(Machine machine, Recovered installed) {}

  /** A server read its disk after a start; {@link Machine#log} still says what it should hold. */
  void recovered(Machine machine, Recovered found) {}

  /** A hard state is durable. */
  void promised(Machine machine, HardState hardState) {}

  /** A message of that session reached this server, which leads and serves. */
  void heard(Machine leader, long session) {}

  /** A client of the leader's own sent that write; whether it is proposed is not known yet. */
  void writeArrived(Machine leader, long session, long number) {}

  /** A server gives entries to its log, its own or those of a leader. */
  void logged(Machine machine, List<LogEntry> entries) {}

  /** A leader gives entries of its own to its log. */
  void proposed(Machine leader, List<LogEntry> entries) {}

  /** A process looks at its clock, as it does every 10 ms. */
  void ticked(Machine machine) {}

  /** A process was given a message of another server. */
  void peerHeard(Machine machine, int peer) {}

  /** A server answers a request of that session. */
  void responded(int server, long session, ServerMessage.Response response) {}

  /** A client makes a call. */
  void called(SimClient client, Call call) {}

  /** A client's call is answered. */
  void answered(SimClient client, Call call) {}

  /** A watch of a client fired. */
  void fired(SimClient client, SimClient.Watch watch, long zxid) {}

  /** A persistent watch of a client is told of a change. */
  void told(SimClient client, LastingWatch watch, WatchEvent event) {}

  /** A persistent watch of a client is told that changes may have been missed. */
  void resynced(SimClient client, LastingWatch watch) {}

  /** The run is over and the ensemble was healed: all of the committed sequence is known. */
  void ended(Simulation simulation) {}
}
