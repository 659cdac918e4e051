package io.quorate.server.sim;

import io.quorate.client.session.SessionState;

/** L10: with twice as many clients as the servers admit, a failover costs no session. */
final class FullServersKeepSessions extends Checker {
  private boolean applies;

  FullServersKeepSessions(SimConfig config) {
    super("L10");
    applies = config.preset() == Preset.CROWD;
  }

  /** The end of a run stops and isolates servers. */
  void stop() {
    applies = false;
  }

  @Override
  void stateChanged(SimClient client, SessionState to, String cause) {
    require(
        !applies || to != SessionState.LOST || client.isClosing(),
        client.id(),
        "has lost its session: %s",
        cause);
  }
}
