package io.quorate.server.members;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.tree.SystemPaths;

/**
 * An operator's request to raise the version of the state machine, which ends the way back to
 * earlier builds. The leader carries it out if all members know that version.
 *
 * <p>The request is an ordinary znode with the version as its text, so every build can apply it. It
 * is ephemeral, so a request that could not be carried out ends with its command.
 */
public final class FinalizeRequest {
  public static final String PATH = SystemPaths.ROOT + "/" + ZnodePath.HIDDEN_PREFIX + "finalize";

  private FinalizeRequest() {}

  /** Returns the write that asks for a version. */
  public static WriteOp.Create of(int version) {
    return new WriteOp.Create(
        PATH, Integer.toString(version).getBytes(US_ASCII), CreateMode.EPHEMERAL);
  }

  /** Returns the version that an operator asks for; 0 if there is no request. */
  public static int versionIn(StateMachine state) {
    if (state.read(new ReadOp.Get(PATH)) instanceof OpResult.Data request
        && request.stat().ephemeralOwner() != 0) {
      byte[] data = request.data();
      String text = data == null ? "" : new String(data, US_ASCII);
      return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    }
    return 0;
  }
}
