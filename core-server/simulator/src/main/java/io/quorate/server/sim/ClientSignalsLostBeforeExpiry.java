package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;

/**
 * D11: when the expiry of a session is committed, the client's safe deadline has passed on its own
 * clock. A running client has signalled LOST by then.
 */
final class ClientSignalsLostBeforeExpiry extends Checker {
  private final Simulation simulation;

  ClientSignalsLostBeforeExpiry(Simulation simulation) {
    super("D11");
    this.simulation = simulation;
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    if (!(result.answer() instanceof OpResult.Done)
        || !(command instanceof Command.ExpireSession expire)) {
      return;
    }
    for (SimClient client : simulation.clients()) {
      if (client.liveSession() == expire.sessionId()) {
        require(
            !client.isSafe(),
            client.id(),
            "session 0x%x expires at 0x%x while its client counts itself safe",
            expire.sessionId(),
            zxid);
        require(
            client.isPaused() || client.isTickDue(),
            client.id(),
            "session 0x%x expires at 0x%x before its client signalled LOST",
            expire.sessionId(),
            zxid);
      }
    }
  }
}
