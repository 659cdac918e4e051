package io.quorate.server.sim;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.server.statemachine.Command;

/**
 * R16: a server refuses only writes that need disk space or memory, and new watches, which need
 * memory. A refused write is a refusal in the log, or is undone at its memory ceiling, so it never
 * happens. Other reads, deletes, moves and checks are never refused. Once all is healed, nothing is
 * refused for lack of disk space.
 *
 * <p>With less than a quarter of the reserve, nothing is logged, and every write is refused; {@link
 * ExactlyOnce} checks that these writes have no effect either.
 */
final class RefusalsOnlyOfGrowth extends Checker {
  /** The fraction of the reserve above which a disk is no longer scarce. */
  private static final double SCARCE_UNTIL = 5 / 16.0;

  private final Simulation simulation;

  RefusalsOnlyOfGrowth(Simulation simulation) {
    super("R16");
    this.simulation = simulation;
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    if (call.outcome != ClientCall.Outcome.ANSWERED
        || !(call.result instanceof OpResult.Failure failure)
        || (failure.code() != ErrorCode.INSUFFICIENT_SPACE && !ClientCall.isForMemory(failure))) {
      return;
    }
    if (call.watch && ClientCall.isForMemory(failure)) {
      requireShortOfMemory(client, call, failure);
      return;
    }
    require(
        !simulation.isHealed() || failure.code() != ErrorCode.INSUFFICIENT_SPACE,
        client.id(),
        "%s was answered %s although there is room",
        call,
        failure);
    boolean scarce =
        failure.code() == ErrorCode.INSUFFICIENT_SPACE
            && failure.found() < failure.expected() * SCARCE_UNTIL;
    boolean onlyReads = Zxid.epoch(call.session) == 0;
    require(
        call.write != null
            && (scarce
                || onlyReads
                || grows(call.write)
                || isUndoneRelease(call, call.write, failure)),
        client.id(),
        "%s was answered %s",
        call,
        failure);
    if (call.zxid == 0 && (scarce || onlyReads)) {
      simulation.scheduler().coverage().hit(CoveragePoint.NOTHING_LOGGED);
      return;
    }
    Command command = simulation.oracle().command(call.zxid);
    require(
        command instanceof Command.RefusedWrite refused
            ? refused.sessionId() == call.session && refused.code() == failure.code()
            : isUndone(call, failure),
        client.id(),
        "%s was answered %s at 0x%x: %s",
        call,
        failure,
        call.zxid,
        command);
  }

  /** A release copies its label into the history of each value, even of one that it deletes. */
  private boolean isUndoneRelease(ClientCall call, WriteOp write, OpResult.Failure failure) {
    return write.ops().stream()
            .anyMatch(op -> op instanceof WriteOp.Label || op instanceof WriteOp.KeepHistory)
        && call.zxid != 0
        && isUndone(call, failure);
  }

  /** Whether the log has the write itself, and the model has undone it at the memory ceiling. */
  private boolean isUndone(ClientCall call, OpResult.Failure failure) {
    Oracle oracle = simulation.oracle();
    return failure.code() == ErrorCode.OVERLOADED
        && oracle.command(call.zxid) instanceof Command.Write write
        && write.sessionId() == call.session
        && ReferenceModel.same(
            oracle.model().session(call.session).answers.get(write.number()).result(), failure);
  }

  /** A new watch is refused when the whole budget is used, or the client's share of an eighth. */
  private void requireShortOfMemory(SimClient client, ClientCall call, OpResult.Failure failure) {
    long budget = simulation.memoryBudgetBytes();
    require(
        failure.found() > failure.expected()
            && (failure.code() == ErrorCode.OVERLOADED
                ? failure.expected() == budget
                : failure.expected() <= budget / 8),
        client.id(),
        "%s was answered %s with a memory budget of %d bytes",
        call,
        failure,
        budget);
  }

  private static boolean grows(WriteOp op) {
    if (op instanceof WriteOp.Multi multi) {
      return multi.ops().stream().anyMatch(RefusalsOnlyOfGrowth::grows);
    }
    return op instanceof WriteOp.Create
        || op instanceof WriteOp.CreateStamped
        || (op instanceof WriteOp.Move move && move.marker() == WriteOp.Move.Marker.CLAIMING)
        || op instanceof WriteOp.SetData
        || op instanceof WriteOp.SetAcl
        || op instanceof WriteOp.StartHistory
        || op instanceof WriteOp.Read
        || op instanceof WriteOp.SetExpiry;
  }
}
