package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.tree.AppliedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replays the log of real servers in the reference model, to compute the expected answers and reads
 * after each command. The state machine runs alongside, and both must agree.
 */
public final class HistoryModel {
  private final ReferenceModel model = new ReferenceModel();
  private final StateMachine state = new StateMachine();
  private final TreeMap<Long, List<AppliedChange>> changes = new TreeMap<>();
  private @Nullable Command command;
  private @Nullable OpResult answer;
  private boolean repeated;

  /**
   * One log entry.
   *
   * @param command null if the entry has none
   */
  public record Step(long zxid, long timeMillis, @Nullable Command command) {}

  /** Converts the entries to steps, in order. */
  public static List<Step> steps(List<LogEntry> log) {
    List<Step> steps = new ArrayList<>();
    for (LogEntry entry : log) {
      if (entry.kind() != EntryKind.COMMANDS) {
        steps.add(new Step(entry.zxid(), entry.timeMillis(), null));
        continue;
      }
      List<Command> commands = CommandCodec.decode(entry.payload());
      long before = entry.zxid() - commands.size();
      for (Command each : commands) {
        before++;
        steps.add(new Step(before, entry.timeMillis(), each));
      }
    }
    return steps;
  }

  /**
   * Applies the next step.
   *
   * @return how the state machine differs from the model, or null if they agree
   */
  public @Nullable String apply(Step step) {
    Command next = step.command();
    command = next;
    answer = null;
    if (next == null) {
      state.advance(step.zxid(), step.timeMillis());
      return null;
    }
    ReferenceModel.Answer expected = model.apply(step.zxid(), step.timeMillis(), next);
    ApplyResult found = state.apply(step.zxid(), step.timeMillis(), next);
    answer = expected.result();
    repeated = expected.zxid() != step.zxid();
    if (!model.lastChanges().isEmpty()) {
      changes.put(step.zxid(), List.copyOf(model.lastChanges()));
    }
    boolean same =
        ReferenceModel.same(expected.result(), found.answer())
            && expected.zxid() == found.answerZxid()
            && model.hasSameEvents(found.changes());
    return same
        ? null
        : "%s: %s expected, found %s".formatted(next, expected.result(), found.answer());
  }

  /** The command of the last entry; null if it was of another kind. */
  public @Nullable Command command() {
    return command;
  }

  /** The answer to the last entry. Null if there was none, or if it repeated an earlier answer. */
  public @Nullable OpResult answer() {
    return repeated ? null : answer;
  }

  /** Whether the last entry is that write of that session. */
  public boolean isWrite(long session, WriteOp op) {
    return command instanceof Command.Write write
        && write.sessionId() == session
        && WriteText.of(write.op()).equals(WriteText.of(op));
  }

  /** What a read answers in the state after the last entry. */
  public OpResult read(ReadOp op, long session) {
    return model.readNow(op, new ReferenceModel.Asker(session, List.of()));
  }

  /** The digest of the state after the last entry, as servers report it. */
  public long digest() {
    return state.digest();
  }

  /** Whether a session was opened and not ended. */
  public boolean isOpen(long session) {
    ReferenceModel.Session known = model.session(session);
    return known != null && known.isOpen();
  }

  /** Every change after {@code after} and up to {@code upTo}, in order. */
  public List<AppliedChange> changes(long after, long upTo) {
    List<AppliedChange> found = new ArrayList<>();
    if (upTo > after) {
      changes.subMap(after, false, upTo, true).values().forEach(found::addAll);
    }
    return found;
  }

  /** Whether two results are equal, ignoring the details of refusals. */
  public static boolean same(OpResult expected, OpResult found) {
    return ReferenceModel.same(expected, found);
  }
}
