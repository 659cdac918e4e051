package io.quorate.server.sim;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import org.jspecify.annotations.Nullable;

/**
 * R16: a write is undone if it needs much more memory than its size and ends above its ceiling, see
 * ADR 0024. The check of an undone write relies on an upper bound of its growth.
 *
 * <p>The sizes of the state come from the state machine, because the rules do not say how much
 * memory a znode takes.
 */
final class MemoryCeilingHolds extends Checker {
  /**
   * The most that an operation of the workload or a missing parent adds to the state besides its
   * answer.
   */
  private static final long OPERATION_BYTES_MAX = 1 << 10;

  /** The first recorded change of a value also creates its folders in the history. */
  private static final long HIDDEN_OPERATIONS = 3;

  private final Simulation simulation;
  private long stateBytes;

  MemoryCeilingHolds(Simulation simulation) {
    super("R16");
    this.simulation = simulation;
  }

  /** Returns the answer if the state machine has just undone a write for memory; otherwise null. */
  static OpResult.@Nullable Failure refusal(long zxid, Command command, ApplyResult result) {
    return command instanceof Command.Write
            && result.answerZxid() == zxid
            && result.answer() instanceof OpResult.Failure failure
            && failure.code() == ErrorCode.OVERLOADED
        ? failure
        : null;
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    Oracle oracle = simulation.oracle();
    long before = stateBytes;
    stateBytes = oracle.shadow().stateBytes();
    if (!(command instanceof Command.Write write)) {
      return;
    }
    long ceiling = write.memoryCeiling();
    require(
        ceiling == Command.Write.NO_CEILING || ceiling <= simulation.memoryBudgetBytes(),
        leader,
        "%s has a ceiling above the budget",
        write);
    long usualGrowth = 2 * write.op().bytes() + 1024;
    OpResult.Failure refusal = refusal(zxid, command, result);
    if (refusal == null) {
      require(
          stateBytes <= ceiling
              || stateBytes - before <= usualGrowth + movedBytesMax(result.answer()),
          leader,
          "%s has grown the state from %d to %d bytes",
          write,
          before,
          stateBytes);
      return;
    }
    simulation.scheduler().coverage().hit(CoveragePoint.CEILING_REACHED);
    long operations =
        write.op().ops().stream()
            .mapToLong(
                op ->
                    op instanceof WriteOp.KeepHistory || Attachments.contains(op.path())
                        ? HIDDEN_OPERATIONS
                        : 1L
                            + op.parents()
                            + (oracle.model().hasHistory(op.path()) ? HIDDEN_OPERATIONS : 0))
            .sum();
    long growthMax =
        oracle.model().withheld().bytes()
            + OPERATION_BYTES_MAX * operations
            + movedBytesMax(oracle.model().withheld());
    require(
        refusal.expected() == ceiling
            && refusal.found() > ceiling
            && refusal.found() <= before + growthMax
            && growthMax > usualGrowth,
        leader,
        "%s was answered %s, although it adds at most %d to %d bytes",
        write,
        refusal,
        growthMax,
        before);
  }

  /** A move may always store its answer, its new names and the history of both paths. */
  private static long movedBytesMax(OpResult result) {
    if (result instanceof OpResult.MultiDone done) {
      return done.results().stream().mapToLong(MemoryCeilingHolds::movedBytesMax).sum();
    }
    return result instanceof OpResult.Moved moved
        ? moved.bytes() + moved.children().size() * 2 * HIDDEN_OPERATIONS * OPERATION_BYTES_MAX
        : 0;
  }
}
