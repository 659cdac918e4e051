package io.quorate.server.statemachine;

import io.quorate.data.internal.WriteOp;
import java.util.function.ToIntFunction;

/**
 * The versions of the state machine that a build knows. Tests of upgrades invent later builds.
 *
 * @param newest the build knows all versions from {@link StateMachine#FIRST_VERSION} to this one
 * @param needed the version that must be in force before an operation may enter the log. Builds
 *     that do not know this version would stop at the operation
 */
public record StateVersions(int newest, ToIntFunction<WriteOp> needed) {
  public static final StateVersions OF_THIS_BUILD =
      new StateVersions(StateMachine.VERSION, WriteOp::stateVersion);
}
