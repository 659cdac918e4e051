package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import java.util.TreeSet;

/**
 * E1, E4, E5: a session ends at most once. The entry that ends it deletes all its ephemeral znodes,
 * and the session creates nothing afterwards.
 */
final class SessionsEndForGood extends Checker {
  private final Oracle oracle;
  private final Scheduler scheduler;
  private final TreeSet<Long> ended = new TreeSet<>();

  SessionsEndForGood(Scheduler scheduler, Oracle oracle) {
    super("E4");
    this.scheduler = scheduler;
    this.oracle = oracle;
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    if (result.answer() instanceof OpResult.Failure) {
      if (command instanceof Command.Write write && ended.contains(write.sessionId())) {
        scheduler.coverage().hit(CoveragePoint.WRITE_AFTER_END);
      }
      return;
    }
    long session = 0;
    if (command instanceof Command.CloseSession close) {
      session = close.sessionId();
    } else if (command instanceof Command.ExpireSession expire) {
      session = expire.sessionId();
      scheduler.coverage().hit(CoveragePoint.EXPIRY);
    } else if (command instanceof Command.Write write) {
      require(
          !ended.contains(write.sessionId()),
          leader,
          "0x%x writes for session 0x%x, which ended",
          zxid,
          write.sessionId());
      return;
    } else if (command instanceof Command.AttachSession attach) {
      require(
          !ended.contains(attach.sessionId()),
          leader,
          "0x%x attaches session 0x%x, which ended",
          zxid,
          attach.sessionId());
      return;
    }
    if (session != 0) {
      require(ended.add(session), leader, "session 0x%x ends twice", session);
      require(
          oracle.shadow().session(session) == null,
          leader,
          "session 0x%x is open after its end",
          session);
      for (String path : oracle.model().paths()) {
        ReferenceModel.Znode znode = oracle.model().znodeAt(path, zxid);
        require(
            znode == null || znode.owner() != session,
            leader,
            "%s outlives its session 0x%x",
            path,
            session);
      }
    }
  }
}
