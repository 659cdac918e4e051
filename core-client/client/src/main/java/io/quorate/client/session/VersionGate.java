package io.quorate.client.session;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds a write back until its version of the state machine is known to be in force. An older
 * server closes the connection at an unknown operation, and the session would not survive that.
 *
 * <p>It is not enough that the present server knows the operation, because the client may have to
 * repeat the write on another server.
 */
final class VersionGate {
  /** Linearizable, so that it sees an upgrade that was just finalized. */
  private static final SessionRequest QUESTION =
      SessionRequest.Read.plain(new ReadOp.EnsembleInfo(), true);

  private int inForce = 1;

  /** The question in flight; null if there is none. */
  private @Nullable Pending question;

  /** The last answer applies to the requests with a lower xid, which were submitted before. */
  private long answeredXid;

  /** Why the last question has no answer; null if it has one. */
  private OpResult.@Nullable Failure failure;

  boolean admits(Pending pending) {
    return pending.stateVersion <= inForce;
  }

  /** Returns the answer to a write that is not admitted; null if the client has to ask first. */
  OpResult.@Nullable Failure refusalOf(Pending pending) {
    if (pending.xid > answeredXid) {
      return null;
    }
    if (failure != null) {
      return failure;
    }
    List<WriteOp> ops = ((SessionRequest.Write) pending.request).op().ops();
    int index = 0;
    while (ops.get(index).stateVersion() <= inForce) {
      index++;
    }
    return new OpResult.Failure(
        ErrorCode.UNIMPLEMENTED, index, ops.get(index).stateVersion(), inForce);
  }

  /** Returns the question to send; null if one is in flight. */
  @Nullable Pending ask(OutgoingRequests queue) {
    if (question != null) {
      return null;
    }
    question = queue.create(QUESTION);
    return question;
  }

  /** Sees each response, because the question of a caller reveals the version too. */
  void answered(Pending pending, OpResult result) {
    if (result instanceof OpResult.EnsembleInfo info) {
      inForce = Math.max(inForce, info.stateVersion());
    }
    if (pending == question) {
      question = null;
      answeredXid = pending.xid;
      failure = result instanceof OpResult.Failure refused ? refused : null;
    }
  }

  void connectionLost() {
    question = null;
  }

  /** A new session can be with a restored ensemble, which may have an older version. */
  void sessionOpened() {
    inForce = 1;
    question = null;
    answeredXid = 0;
  }
}
