package io.quorate.server.sim;

import java.util.ArrayList;
import java.util.List;

/**
 * E3: once everything is healed, a silent session expires within its timeout plus a margin. This
 * covers clients that died during the faults, and one client that falls silent afterwards.
 */
final class ExpiryNotTooLate extends Checker {
  /** Allows for a leader clock that is 5 % slow, the tick interval, and a commit on slow disks. */
  private static final long BOUND_NANOS = 3 * SimConfig.SECOND;

  private final Simulation simulation;
  private final List<Long> silent = new ArrayList<>();

  ExpiryNotTooLate(Simulation simulation) {
    super("E3");
    this.simulation = simulation;
  }

  /** Starts the countdown for the sessions that are silent now. No more faults occur. */
  void begin() {
    for (ReferenceModel.Session session : simulation.oracle().model().sessions()) {
      if (session.isOpen() && !isSpokenFor(session.id)) {
        silent.add(session.id);
        simulation.scheduler().coverage().hit(CoveragePoint.SILENT_AT_END);
      }
    }
  }

  private boolean isSpokenFor(long session) {
    return simulation.clients().stream().anyMatch(client -> client.liveSession() == session);
  }

  long nanosMax() {
    long timeout = simulation.timeoutNanos() + simulation.timeoutNanos() / 19;
    // Each new leader restarts the countdown, and the end of an epoch brings a new leader.
    return (simulation.epochsEndSoon() ? 2 : 1) * timeout + BOUND_NANOS;
  }

  boolean noneIsLeft() {
    for (long session : silent) {
      // A session that was just opened may reach its client only now.
      if (simulation.oracle().model().session(session).isOpen() && !isSpokenFor(session)) {
        return false;
      }
    }
    return true;
  }
}
