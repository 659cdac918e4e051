package io.quorate.server.request;

import io.quorate.server.codec.CommandCodec;
import io.quorate.server.statemachine.Command;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands for the log. The request path adds them during a turn, and the node takes them at its
 * end. They are lost if the leader changes before they are committed; see {@link LeaderLoss}.
 */
public final class Proposals {
  private List<byte[]> payloads = new ArrayList<>();
  private List<Long> heardSessions = new ArrayList<>();
  private IntSummaryStatistics loggedBytes = new IntSummaryStatistics();
  private int lastLoggedBytes;

  /** Returns the payload of a command in the log; null if it is too large for an entry. */
  byte @Nullable [] encode(Command command) {
    byte[] payload = CommandCodec.encode(command);
    return payload.length <= CommandCodec.BYTES_MAX ? payload : null;
  }

  /** Adds a command of the server itself. */
  public void add(Command command) {
    payloads.add(CommandCodec.encode(command));
  }

  /**
   * Adds a command of a client.
   *
   * @param sessionId the session that shows by it that it is alive; 0 for none
   */
  void add(byte[] payload, long sessionId) {
    payloads.add(payload);
    int heard = heardSessions.size();
    boolean again = heard > 0 && heardSessions.get(heard - 1) == sessionId;
    if (sessionId != 0 && !again) { // a client often has many writes in a row
      heardSessions.add(sessionId);
    }
  }

  /** The payloads in their order; empty afterwards. */
  public List<byte[]> take() {
    List<byte[]> taken = payloads;
    payloads = new ArrayList<>();
    return taken;
  }

  /** The sessions whose clients have sent these commands; empty afterwards. */
  public List<Long> takeHeardSessions() {
    List<Long> taken = heardSessions;
    heardSessions = new ArrayList<>();
    return taken;
  }

  /** Counts an entry of so many bytes that is given to the log. */
  public void logged(int bytes) {
    loggedBytes.accept(bytes);
    lastLoggedBytes = bytes;
  }

  /** Sizes of the entries that this server gave to the log. */
  IntSummaryStatistics loggedBytes() {
    return loggedBytes;
  }

  int lastLoggedBytes() {
    return lastLoggedBytes;
  }

  void resetStatistics() {
    loggedBytes = new IntSummaryStatistics();
  }
}
