package io.quorate.server.blackbox;

import io.quorate.client.session.SessionOutput.Reason;
import io.quorate.data.OpResult;
import io.quorate.data.WatchEvent;

/** What a client hears; its history is a list of these, in that order. */
sealed interface Heard {
  /** A call is answered. */
  record Answered(Call call, long session, OpResult result, long zxid) implements Heard {}

  /** A call ended without an answer. */
  record Unanswered(Call call, Reason reason) implements Heard {}

  /** A watch is told of a change; {@code last} for the last one of its entry. */
  record Told(Watch watch, WatchEvent event) implements Heard {}

  /** A watch is told that changes may have been missed. */
  record Resynced(Watch watch) implements Heard {}

  /** A session is over for the client. */
  record SessionEnded(long session, String reason) implements Heard {}
}
