package io.quorate.server.request;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.statemachine.StateMachine;

/**
 * Recognizes the policies of build 485b04a6. They are valid znodes of format 1, but protect nothing
 * there. A server therefore does not start with one, and lets no client create one.
 */
public final class EarlyPolicies {
  /** That build deletes this folder with its last policy. */
  public static final String FOLDER = "/zookeeper/.quorate-mirror/policies";

  private EarlyPolicies() {}

  public static boolean areIn(StateMachine state) {
    return state.read(new ReadOp.Exists(FOLDER)) instanceof OpResult.Existence found
        && found.stat() != null;
  }

  /** Whether an operation tries to store such a policy, or its folder. */
  public static boolean isCreatedBy(WriteOp op) {
    return op instanceof WriteOp.Create && ZnodePath.isInSubtree(op.path(), FOLDER);
  }
}
