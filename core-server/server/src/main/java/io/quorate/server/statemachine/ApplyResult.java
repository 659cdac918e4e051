package io.quorate.server.statemachine;

import io.quorate.data.OpResult;
import io.quorate.server.tree.ZnodeChange;
import java.util.List;

/**
 * The result of a command.
 *
 * @param answer for the client: {@code Done} for session commands, the result of the operation for
 *     writes. A repeated write has its first answer
 * @param answerZxid zxid of this entry or, for a repeated write, of the entry that was answered
 *     first
 * @param changes of the tree, in their order, for watches
 * @param oldZnodes for the journal: one for each operation of a write that changed a znode
 */
public record ApplyResult(
    OpResult answer, long answerZxid, List<ZnodeChange> changes, List<OldZnode> oldZnodes) {
  public ApplyResult {
    changes = List.copyOf(changes);
    oldZnodes = List.copyOf(oldZnodes);
  }

  ApplyResult(OpResult answer, long answerZxid, List<ZnodeChange> changes) {
    this(answer, answerZxid, changes, List.of());
  }
}
