package io.quorate.server.sim;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import java.util.TreeMap;

/**
 * C1, C5, C9, C10, M1, M3, E8: every answer equals that of the reference model at the answer's
 * zxid. The answer to a write carries the zxid of that write's entry.
 */
final class RepliesMatchModel extends Checker {
  private final Scheduler scheduler;
  private final Oracle oracle;
  private final TreeMap<Long, OpResult> answers = new TreeMap<>();
  private long raisedZxid = Long.MAX_VALUE;

  RepliesMatchModel(Scheduler scheduler, Oracle oracle) {
    super("C1");
    this.scheduler = scheduler;
    this.oracle = oracle;
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    if (result.answerZxid() == zxid) {
      answers.put(zxid, result.answer());
    }
    if (command instanceof Command.RaiseVersion) {
      raisedZxid = Math.min(raisedZxid, zxid);
    }
    if (result.answer() instanceof OpResult.Moved moved) {
      if (moved.blocked()) {
        scheduler.coverage().hit(CoveragePoint.MOVE_BLOCKED);
      }
      moved.children().forEach(child -> scheduler.coverage().hit(CoveragePoint.CHILD_MOVED));
    }
    if (command instanceof Command.Sweep sweep) {
      long deleted =
          result.changes().stream()
              .filter(change -> change.type() == WatchEvent.Type.NODE_DELETED)
              .count();
      for (int i = 0; i < sweep.targets().size(); i++) {
        scheduler.coverage().hit(i < deleted ? CoveragePoint.SWEPT : CoveragePoint.SWEEP_SPARED);
      }
    }
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    if (call.outcome != ClientCall.Outcome.ANSWERED || call.result == null) {
      return;
    }
    if (call.result instanceof OpResult.Failure failure) {
      mark(failure.code());
    }
    if (isAboutSession(call.result)) {
      ReferenceModel.Session session = oracle.model().session(call.session);
      require(
          session != null && (!session.isOpen() || !isExpiry(call.result)),
          client.id(),
          "%s is told %s though its session is open",
          call,
          call.result);
      return;
    }
    if (call.read != null) {
      require(
          call.zxid <= oracle.lastZxid(),
          client.id(),
          "%s was answered at 0x%x, which is not committed",
          call,
          call.zxid);
      if (call.zxid < oracle.lastZxid()) {
        scheduler.coverage().hit(CoveragePoint.STALE_READ);
      }
      if (!(call.result instanceof OpResult.Failure failure
          && ClientCall.isForMemory(failure))) { // else R16 judges it
        expect(client, call, oracle.model().read(call.read, client.asker(call), call.zxid));
      }
    } else if (call.result instanceof OpResult.Failure failure
        && failure.code() == ErrorCode.UNIMPLEMENTED) {
      // A crash can prevent the first entry of an ensemble, which then stays at version 1.
      require(
          raisedZxid > call.acknowledgedBefore,
          client.id(),
          "%s was answered %s, although the version was raised at 0x%x",
          call,
          failure,
          raisedZxid);
    } else if (call.write != null && !isBeforeLog(call.result)) {
      Command command = oracle.command(call.zxid);
      boolean own =
          command instanceof Command.Write write
              && write.sessionId() == call.session
              && WriteText.of(call.write).equals(WriteText.of(write.op()));
      require(
          own,
          client.id(),
          "%s was answered %s at 0x%x: %s",
          call,
          call.result,
          call.zxid,
          command);
      expect(client, call, answers.get(call.zxid));
    }
  }

  private void mark(ErrorCode code) {
    switch (code) {
      case NO_AUTH -> scheduler.coverage().hit(CoveragePoint.NO_AUTH);
      case INVALID_ACL -> scheduler.coverage().hit(CoveragePoint.INVALID_ACL);
      case INSUFFICIENT_SPACE -> scheduler.coverage().hit(CoveragePoint.INSUFFICIENT_SPACE);
      case OVERLOADED, SHARE_EXCEEDED -> scheduler.coverage().hit(CoveragePoint.OVERLOADED);
      case QUOTA_EXCEEDED -> scheduler.coverage().hit(CoveragePoint.QUOTA_EXCEEDED);
      case PROTECTED -> scheduler.coverage().hit(CoveragePoint.PROTECTED);
      default -> {}
    }
  }

  private void expect(SimClient client, ClientCall call, OpResult expected) {
    require(
        expected != null && ReferenceModel.same(expected, call.result),
        client.id(),
        "%s was answered %s at 0x%x, expected %s",
        call,
        call.result,
        call.zxid,
        expected);
  }

  private static boolean isExpiry(OpResult result) {
    return result instanceof OpResult.Failure failure
        && failure.code() == ErrorCode.SESSION_EXPIRED;
  }

  private static boolean isAboutSession(OpResult result) {
    return result instanceof OpResult.Failure failure
        && (failure.code() == ErrorCode.SESSION_EXPIRED
            || failure.code() == ErrorCode.SESSION_MOVED);
  }

  /** Whether a server refused the write before the log, so that a no-op took its request number. */
  private static boolean isBeforeLog(OpResult result) {
    return result instanceof OpResult.Failure failure
        && (ClientCall.isForMemory(failure)
            || failure.code() == ErrorCode.INSUFFICIENT_SPACE
            || failure.code() == ErrorCode.REQUEST_TOO_LARGE
            || failure.code() == ErrorCode.TOO_MANY_IN_FLIGHT
            || failure.code() == ErrorCode.NOT_SERVING);
  }
}
