package io.quorate.server.statemachine;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;

/** An imaginary later build. Its one new operation is the creation of {@link #NEW_PATH}. */
public final class NextBuild {
  public static final int VERSION = StateMachine.VERSION + 1;
  public static final String NEW_PATH = "/only-in-the-next-version";
  public static final WriteOp NEW_OPERATION =
      new WriteOp.Create(NEW_PATH, null, CreateMode.PERSISTENT);
  public static final StateVersions VERSIONS = new StateVersions(VERSION, NextBuild::needed);

  private NextBuild() {}

  private static int needed(WriteOp op) {
    return op instanceof WriteOp.Create && op.path().equals(NEW_PATH)
        ? VERSION
        : StateVersions.OF_THIS_BUILD.needed().applyAsInt(op);
  }
}
