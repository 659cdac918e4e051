package io.quorate.server.blackbox;

import io.quorate.client.session.SessionOutput.Reason;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;

/** An event that a client receives. The client's history is a list of these events. */
sealed interface Heard {
  /** A call is answered. */
  record Answered(Call call, long session, OpResult result, long zxid) implements Heard {}

  /** A call ended without an answer. */
  record Unanswered(Call call, Reason reason) implements Heard {}

  /** A watch received an event. */
  record Told(Watch watch, WatchEvent event) implements Heard {}

  /** A watch received a RESYNC, so it may have missed changes. */
  record Resynced(Watch watch) implements Heard {}

  /** The client learned that its session has ended. */
  record SessionEnded(long session, String reason) implements Heard {}
}
