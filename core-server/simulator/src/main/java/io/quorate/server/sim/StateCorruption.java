package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateDefect;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;

/** Corrupts a server's state in memory, so that the servers must detect a divergence. */
final class StateCorruption implements NodeObserver {

  private final Machine machine;
  private final Simulation simulation;
  private final Scheduler scheduler;
  private final int id;

  /** Whether the state was ever altered. It may then differ until the divergence is detected. */
  private boolean wasAltered;

  private boolean alterNext;
  private boolean altered;

  StateCorruption(Machine machine) {
    this.machine = machine;
    simulation = machine.simulation();
    scheduler = machine.scheduler();
    id = machine.id();
  }

  void processStarted() {
    alterNext = false;
    altered = false;
  }

  @Override
  public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
    if (alterNext
        && command instanceof Command.OpenSession open
        && result.answer() instanceof OpResult.Done) {
      alter(zxid, open);
    }
  }

  /** Corrupts this server's state by changing the name of the next session that is opened. */
  void alterNext() {
    alterNext = true;
  }

  void alterNoMore() {
    alterNext = false;
  }

  /** Whether the state is corrupted or is about to be. */
  boolean isAltered() {
    return alterNext || altered;
  }

  /** Whether the state differs from the reference. */
  boolean differs() {
    NodeStatus status = machine.node().status();
    Oracle oracle = simulation.oracle();
    return oracle.find(status.appliedZxid()) != null
        && status.digest() != oracle.digestAt(status.appliedZxid());
  }

  boolean wasAltered() {
    return wasAltered;
  }

  /** Changes the name of a session, which affects the digest but is invisible to clients. */
  private void alter(long zxid, Command.OpenSession open) {
    alterNext = false;
    altered = true;
    wasAltered = true;
    scheduler.coverage().hit(CoveragePoint.ALTERED);
    scheduler.note("n" + id + " has another name for session 0x" + Long.toHexString(zxid));
    StateDefect.renameSession(machine.node(), zxid, open);
  }
}
