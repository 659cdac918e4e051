package io.quorate.server.sim;

import io.quorate.client.session.SessionState;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.WatchEvent;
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
 * Checks one property that must hold in every run. A checker receives the events of the run and
 * throws a {@link Violation} if its property is broken. {@code docs/invariants.md} lists the
 * properties.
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

  /**
   * Formats the message only on failure, because this method is called for every event of a run.
   */
  final void require(boolean condition, int node, String format, @Nullable Object... args) {
    if (!condition) {
      String text = args.length == 0 ? format : String.format(Locale.ROOT, format, args);
      throw new Violation(rule, node, text);
    }
  }

  /** A command was committed, with this result. */
  void committed(int leader, long zxid, Command command, ApplyResult result) {}

  /** An event has changed the status of a replica. */
  void statusChanged(Machine machine, ReplicaStatus before, ReplicaStatus after) {}

  /** An event has advanced the applied zxid of a server to {@code zxid}. */
  void applied(Machine machine, long zxid, long digest) {}

  /** A server is about to cut its log. */
  void truncating(Machine machine, long afterZxid) {}

  /**
   * A server has deleted old snapshots and the part of the log that only they needed.
   *
   * @param intactBefore the zxids of its intact snapshots before the deletion, in order
   * @param intact the same after the deletion
   * @param baseZxid the zxid after which its log now begins
   */
  void retained(Machine machine, List<Long> intactBefore, List<Long> intact, long baseZxid) {}

  /** A server is about to replace its history with {@code installed}. */
  void replacing(Machine machine, Recovered installed) {}

  /**
   * A server has recovered its disk after a start. {@link Machine#log} still returns the expected
   * log.
   */
  void recovered(Machine machine, Recovered found) {}

  /** A hard state has become durable. */
  void promised(Machine machine, HardState hardState) {}

  /** A message from this session has reached a serving leader. */
  void heard(Machine leader, long session) {}

  /** The attach of a session has reached a server. */
  void attachArrived(ClientNetwork.Connection connection, long session) {}

  /** A server closes a connection that has had this session. */
  void sentAway(ClientNetwork.Connection connection, long session, ErrorCode why) {}

  /** A client has asked a server to end a session that it has lost. */
  void givenUp(long session) {}

  /** A client that is connected to the leader sent this write. The leader may not propose it. */
  void writeArrived(Machine leader, long session, long number) {}

  /** A server appends entries to its log, either as leader or as follower. */
  void logged(Machine machine, List<LogEntry> entries) {}

  /** A leader appends entries that it has proposed. */
  void proposed(Machine leader, List<LogEntry> entries) {}

  /** A process handles a tick, which happens every 10 ms. */
  void ticked(Machine machine) {}

  /** A process has received a message from another server. */
  void peerHeard(Machine machine, int peer) {}

  /** A server answers a request of that session. */
  void responded(int server, long session, ServerMessage.Response response) {}

  /** The state of a client's session has changed. */
  void stateChanged(SimClient client, SessionState to, String cause) {}

  /** A client makes a call. */
  void called(SimClient client, ClientCall call) {}

  /** A client's call is answered. */
  void answered(SimClient client, ClientCall call) {}

  /** A watch of any kind has received an event. */
  void notified(SimClient client, WatchEvent event) {}

  /** A watch of a client fired. */
  void fired(SimClient client, SimClient.Watch watch, long zxid) {}

  /** A persistent watch has received an event. */
  void told(SimClient client, PersistentWatch watch, WatchEvent event) {}

  /** A persistent watch has received a RESYNC, so it may have missed changes. */
  void resynced(SimClient client, PersistentWatch watch) {}

  /** The run is over and the ensemble is healed, so the whole committed sequence is known. */
  void ended(Simulation simulation) {}
}
