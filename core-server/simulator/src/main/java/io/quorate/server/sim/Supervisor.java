package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.node.DivergedException;
import io.quorate.server.node.RemovedException;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.ReplicaStatus.Role;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CrashError;
import org.jspecify.annotations.Nullable;

/**
 * Handles the end of a server process. It checks that the process had a reason to end, and restarts
 * it as an operator would.
 */
final class Supervisor {
  private static final long MILLI = SimConfig.MILLI;

  /** Thrown when the process detects that its state has diverged. */
  private static final class SelfRebuild extends Error {
    private static final long serialVersionUID = 1L;

    private final transient Divergence divergence;

    SelfRebuild(Divergence divergence) {
      super(divergence.describe(), null, false, false);
      this.divergence = divergence;
    }
  }

  /** Thrown when the process halts itself with a message for the operator. */
  private static final class SelfEnd extends Error {
    private static final long serialVersionUID = 1L;

    SelfEnd(String reason) {
      super(reason, null, false, false);
    }
  }

  /** The process ends because it is no longer a member. */
  private static final class Removed extends Error {
    private static final long serialVersionUID = 1L;

    Removed() {
      super("removed", null, false, false);
    }
  }

  private final Machine machine;
  private final Simulation simulation;
  private final Scheduler scheduler;
  private final int id;
  private final Xoshiro256 random;

  private @Nullable Divergence toRebuild;

  Supervisor(Machine machine) {
    this.machine = machine;
    simulation = machine.simulation();
    scheduler = machine.scheduler();
    id = machine.id();
    random = machine.random();
  }

  /** The fault handler of the node. It unwinds the current step of the process. */
  static void fatal(String where, Throwable cause) {
    if (cause instanceof DivergedException diverged) {
      throw new SelfRebuild(diverged.divergence());
    }
    if (cause instanceof RemovedException) {
      throw new Removed();
    }
    throw new SelfEnd(where + ": " + cause.getMessage());
  }

  /** Returns the divergence that ended the previous process, once; null if there was none. */
  @Nullable Divergence takeDivergence() {
    Divergence found = toRebuild;
    toRebuild = null;
    return found;
  }

  /** Runs one step of the process, and returns whether the process has survived it. */
  boolean survives(Runnable step) {
    long before = machine.incarnation();
    try {
      step.run();
      return before == machine.incarnation();
    } catch (CrashError e) {
      if (before == machine.incarnation()) {
        machine.crashes().crashed(e);
      }
    } catch (SelfEnd e) {
      ended(e.getMessage());
    } catch (Removed e) {
      removed();
    } catch (SelfRebuild e) {
      rebuild(e.divergence);
    } catch (StorageException e) {
      storageFailed(e);
    } catch (Violation e) {
      throw e;
    } catch (RuntimeException e) {
      throw new Violation("R34 AssertionsHold", id, e.toString(), e);
    }
    return false;
  }

  private void storageFailed(StorageException e) {
    if (machine.disk().hasRefusedWrites()) {
      diskFull(e);
      return;
    }
    if ((!machine.hasRot() || machine.node() != null) && !machine.crashes().hasInjectedIoError()) {
      throw new Violation("L5 StartsAfterAnyCrash", id, "storage fails: " + e.getMessage(), e);
    }
    ended(e.getMessage());
  }

  private void removed() {
    scheduler.trace().add(scheduler.now(), Trace.Kind.FAULT, id, 0, 0, "stops as removed");
    if ((machine.isVoter() && machine.record().isKept())
        || !simulation.operator().wasEverRemoved(id)) {
      throw new Violation("R32 OnlyRemovedServersStop", id, "stops although it is a member");
    }
    ReplicaStatus status = machine.status();
    if (status.role() == Role.LEADER
        && status.epoch() == Zxid.epoch(simulation.oracle().lastZxid())) {
      throw new Violation("R32 LeadersHandOver", id, "has led until its removal");
    }
    scheduler.coverage().hit(CoveragePoint.STOPPED_AS_REMOVED);
    if (machine
        .isMember()) { // its id has been reused, and a lagging server has reported the old removal
      machine.wipe(random.between(200, 2_000) * MILLI);
    } else {
      machine.die(false);
    }
  }

  /** Restarts a process that has detected a divergence, so that it rebuilds its state. */
  private void rebuild(Divergence divergence) {
    scheduler.trace().add(scheduler.now(), Trace.Kind.FAULT, id, 0, 0, "rebuilds: " + divergence);
    if (!machine.corruption().wasAltered()) {
      throw new Violation("R25 NoNeedlessRebuild", id, divergence.describe());
    }
    scheduler.coverage().hit(CoveragePoint.REBUILT);
    machine.die(false);
    toRebuild = divergence;
    machine.restartAfter(random.between(1, 200) * MILLI);
  }

  /** The disk is full. The process ends and is restarted until there is space again. */
  private void diskFull(StorageException e) {
    scheduler
        .trace()
        .add(scheduler.now(), Trace.Kind.FAULT, id, 0, 0, "disk full: " + e.getMessage());
    if (machine.disk().reserveMustHold()) {
      throw new Violation(
          "R16 ReserveKeepsRunning",
          id,
          e.getMessage() + "; files: " + machine.disk().files().listing(),
          e);
    }
    scheduler.coverage().hit(CoveragePoint.DISK_FULL_ENDS);
    machine.die(random.chance(1, 3));
    machine.restartAfter(random.between(50, 2_000) * MILLI);
  }

  /** Handles a process that has halted itself, as an operator would. */
  private void ended(String reason) {
    scheduler.coverage().hit(CoveragePoint.HALT);
    scheduler.trace().add(scheduler.now(), Trace.Kind.FAULT, id, 0, 0, "ends itself: " + reason);
    if (machine.hasRot()) {
      scheduler.coverage().hit(CoveragePoint.ROT_FOUND);
      machine.wipe(random.between(200, 2_000) * MILLI);
    } else if (machine.crashes().hasInjectedIoError()) {
      machine.crashes().forgetIoError();
      machine.die(true);
      machine.restartAfter(random.between(10, 2_000) * MILLI);
    } else {
      throw new Violation("L5 NoNeedlessHalt", id, reason);
    }
  }
}
