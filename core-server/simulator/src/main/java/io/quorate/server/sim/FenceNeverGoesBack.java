package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import java.util.TreeMap;

/**
 * R31: the tokens of guarded writes never decrease. This checker also marks rare events in the
 * history.
 */
final class FenceNeverGoesBack extends Checker {
  private final Scheduler scheduler;
  private final TreeMap<Long, Integer> origins = new TreeMap<>();
  private long fence;

  FenceNeverGoesBack(Scheduler scheduler) {
    super("R31");
    this.scheduler = scheduler;
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    if (command instanceof Command.OpenSession open) {
      origins.put(zxid, open.origin());
    } else if (command instanceof Command.AttachSession attach
        && result.answer() instanceof OpResult.Done) {
      Integer before = origins.put(attach.sessionId(), attach.origin());
      if (before != null && before != attach.origin()) {
        scheduler.coverage().hit(CoveragePoint.SESSION_MOVED);
      }
    } else if (command instanceof Command.Write write) {
      written(leader, zxid, result, write);
    }
  }

  private void written(int leader, long zxid, ApplyResult result, Command.Write write) {
    if (result.answerZxid() != zxid) {
      scheduler.coverage().hit(CoveragePoint.ANSWER_REPEATED);
      return;
    }
    if (!(write.op() instanceof WriteOp.Multi multi)) {
      return;
    }
    if (result.answer() instanceof OpResult.Failure failure) {
      scheduler.coverage().hit(CoveragePoint.MULTI_REFUSED);
      if (multi.ops().get(failure.opIndex()) instanceof WriteOp.CheckCzxid) {
        scheduler.coverage().hit(CoveragePoint.GUARD_REFUSED);
      }
    } else if (multi.ops().get(0) instanceof WriteOp.CheckCzxid guard
        && guard.path().startsWith(Workload.LOCK)) {
      require(
          guard.expectedCzxid() >= fence,
          leader,
          "0x%x writes with token %d after token %d",
          zxid,
          guard.expectedCzxid(),
          fence);
      fence = guard.expectedCzxid();
    }
  }
}
