package io.quorate.server.statemachine;

import io.quorate.data.internal.OpResult;
import io.quorate.server.tree.AppliedChange;
import java.util.List;

/**
 * The result of a command.
 *
 * @param answer for the client: {@code Done} for session commands, the result of the operation for
 *     writes. A repeated write has its first answer
 * @param answerZxid zxid of this entry or, for a repeated write, of the entry that was answered
 *     first
 * @param changes of the tree, in their order
 */
public record ApplyResult(OpResult answer, long answerZxid, List<AppliedChange> changes) {
  public ApplyResult {
    changes = List.copyOf(changes);
  }
}
