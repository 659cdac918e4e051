package io.quorate.server.request;

import io.quorate.data.internal.ErrorCode;
import io.quorate.server.base.NodeClock;
import io.quorate.server.serving.ServerState;
import io.quorate.server.status.Shortage;

/**
 * Takes care of the clients while writes cannot reach the log, usually because the leader is lost.
 *
 * <p>Requests wait through a short election and are then proposed again. After a longer time, the
 * clients are sent to other servers.
 */
public final class LeaderLoss {
  /**
   * A late tick counts only so long. An overloaded server needs longer for an election, and if it
   * sent its clients away, their return would only add to the load.
   */
  private static final long TICK_NANOS_MAX = 20_000_000L;

  private final ServerState server;
  private final Proposals proposals;
  private final NodeClock clock;
  private final Connections connections;
  private final Resources resources;
  private final Confirmations confirmations;
  private final ReadOnlyMode readOnlyMode;
  private final SessionGate gate;
  private final ExpensiveWrites expensive;
  private final WritePath writes;
  private final Replies replies;
  private final long suspendAfterNanos;

  /** For how long the leader has been lost; meaningful while {@link #lost}. */
  private long lostNanos;

  private long lastTickNanos;

  private boolean lost;

  /** For how long the leader had been silent at the last tick. */
  private long silentNanos;

  LeaderLoss(RequestPath path, Replies replies) {
    server = path.server;
    proposals = path.proposals;
    clock = path.clock;
    connections = path.connections;
    resources = path.resources;
    confirmations = path.confirmations;
    readOnlyMode = path.readOnlyMode;
    gate = path.gate;
    expensive = path.expensive;
    writes = path.writes;
    this.replies = replies;
    suspendAfterNanos = path.config.client().suspendAfterNanos();
    server.onChange(
        (before, now) -> {
          if (now.needsProposalsAgain(before)) {
            proposeAgain();
          }
        });
  }

  /**
   * Proposes all unanswered commands and quorum rounds again, because they may be lost: the leader
   * has changed, or did not accept them. If this server does not serve, they wait.
   */
  private void proposeAgain() {
    proposals.take();
    gate.leaderLost();
    confirmations.askAgain();
    expensive.recount(connections);
    if (server.serves()) {
      lost = false;
      readOnlyMode.end();
      gate.servesAgain();
      writes.proposeAgain();
    } else if (!lost) {
      lost = true;
      // The clients have already waited through the silence, but the election needs time as well.
      lostNanos = Math.min(silentNanos, suspendAfterNanos / 2);
    }
  }

  /** Time has passed. After a while without a leader, sends the clients to other servers. */
  public void tick() {
    long nowNanos = clock.monotonicNanos();
    silentNanos = server.leaderSilentNanos();
    lostNanos += Math.max(0, Math.min(nowNanos - lastTickNanos, TICK_NANOS_MAX));
    lastTickNanos = nowNanos;
    boolean isLostForLong = lost && lostNanos >= suspendAfterNanos;
    boolean isBehind = !server.keepsUp();
    server.setSendsClientsAway(isLostForLong || isBehind);
    if (isLostForLong) {
      readOnlyMode.begin();
      if (connections.count() > 0) {
        sendAway(nowNanos);
      }
    }
    Shortage shortage = lost ? null : resources.shortage();
    if (shortage != null && shortage.logsNothing()) {
      giveUpWrites(nowNanos);
    }
    if (isBehind) {
      connections.refuseSessions(ErrorCode.NOT_SERVING, "this server: " + server.whyNotServing());
    }
  }

  /** Answers writes that full disks have stopped for too long. Their outcome is unknown. */
  private void giveUpWrites(long nowNanos) {
    for (ClientState connection : connections.all()) {
      PendingRequest oldest = connection.isBound() ? connection.oldest() : null;
      while (oldest != null
          && oldest.payload() != null
          && nowNanos - oldest.arrivedNanos() >= suspendAfterNanos) {
        writes.giveUp(oldest);
        replies.drain(connection);
        oldest = connection.oldest();
      }
    }
  }

  private void sendAway(long nowNanos) {
    String reason = "this server has not served for a while: " + server.whyNotServing();
    connections.refuseAll(
        connection -> connection.isSilentReader(nowNanos),
        ErrorCode.SESSION_EXPIRED,
        "the session was silent for its timeout");
    connections.refuseAll(
        connection ->
            connection.hasSession()
                && !(connection.isReadOnly() && readOnlyMode.welcomes(connection)),
        ErrorCode.NOT_SERVING,
        reason);
  }
}
