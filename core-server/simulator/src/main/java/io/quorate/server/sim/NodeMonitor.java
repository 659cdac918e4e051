package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.ReplicaStatus.Role;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.status.NodeObserver;
import org.jspecify.annotations.Nullable;

/** Reports a node's commits, applied entries and changes of role to the checkers and the trace. */
final class NodeMonitor implements NodeObserver {

  private final Machine machine;
  private final Simulation simulation;
  private final Scheduler scheduler;
  private final int id;

  private boolean differed;
  private @Nullable ReplicaStatus seen;
  private long declaredZxid;

  NodeMonitor(Machine machine) {
    this.machine = machine;
    simulation = machine.simulation();
    scheduler = machine.scheduler();
    id = machine.id();
  }

  void processStarted() {
    differed = false;
    seen = null;
  }

  @Override
  public void applied(LogEntry entry, long digest) {
    declare();
    appliedUpTo(entry.zxid(), digest);
  }

  @Override
  public void stateLoaded(long zxid, long digest) {
    appliedUpTo(zxid, digest);
  }

  @Override
  public void synced(int peer, SyncPlan plan) {
    simulation.synced(peer, plan.kind());
    scheduler.note("n" + id + " synchronizes n" + peer + " by " + plan);
  }

  @Override
  public void notice(String text, boolean urgent) {
    scheduler.note("n" + id + " says: " + text);
    if (text.startsWith("Cannot write a snapshot")) {
      scheduler.coverage().hit(CoveragePoint.SNAPSHOT_POSTPONED);
    } else if (text.startsWith("ALARM")) {
      alarmed(text);
    } else if (text.startsWith("Resetting the link")) {
      throw new Violation("Z13 OnlyLegalMessages", id, text);
    }
  }

  private void alarmed(String text) {
    scheduler.trace().add(scheduler.now(), Trace.Kind.FAULT, id, 0, 0, "alarm");
    if (simulation.machines().stream().noneMatch(one -> one.corruption().wasAltered())) {
      throw new Violation("R25 NoNeedlessAlarm", id, text);
    }
    scheduler.coverage().hit(CoveragePoint.ALARM);
  }

  private void appliedUpTo(long zxid, long digest) {
    scheduler.trace().add(scheduler.now(), Trace.Kind.APPLY, id, zxid, digest);
    boolean differsNow = digest != simulation.oracle().digestAt(zxid);
    if (differed && !differsNow) {
      scheduler.coverage().hit(CoveragePoint.DIFFERENCE_VANISHED);
    }
    differed = differsNow;
    for (Checker checker : simulation.checkers()) {
      checker.applied(machine, zxid, digest);
    }
  }

  /** Reports the commit point of the server to the {@link Oracle}. */
  void declare() {
    if (machine.isUp() && !machine.hasRot()) {
      declare(machine.status().committedZxid());
    }
  }

  /** Checks each zxid only once, because a committed entry stays committed. */
  private void declare(long zxid) {
    if (zxid != declaredZxid) {
      simulation.oracle().declared(machine, zxid);
      declaredZxid = zxid;
    }
  }

  /** Called after each step of the process. */
  void observe() {
    if (!machine.isUp()) {
      return;
    }
    ReplicaStatus now = machine.status();
    ReplicaStatus before = seen;
    seen = now;
    declare();
    if (before == null || !sameRole(before, now)) {
      scheduler
          .trace()
          .add(
              scheduler.now(),
              Trace.Kind.ROLE,
              id,
              now.epoch(),
              now.leaderId(),
              now.role() + (now.serving() ? " serving" : ""));
      if (before != null) {
        if (now.role() == Role.LEADER
            && before.role() != Role.LEADER
            && Zxid.counter(machine.log().lastZxid()) >= machine.settings().counterMax()) {
          scheduler.coverage().hit(CoveragePoint.EPOCH_ROLLED);
        }
        for (Checker checker : simulation.checkers()) {
          checker.statusChanged(machine, before, now);
        }
      }
    }
  }

  private static boolean sameRole(ReplicaStatus a, ReplicaStatus b) {
    return a.role() == b.role()
        && a.epoch() == b.epoch()
        && a.leaderId() == b.leaderId()
        && a.serving() == b.serving();
  }
}
