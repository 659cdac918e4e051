package io.quorate.server.request;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import org.jspecify.annotations.Nullable;

/** Answers a series of reads from the state at the first one, while writes go on. */
final class HeldState {
  private boolean hasBegun;

  /** Null outside a series, and after the server has taken the view back. */
  private @Nullable StateView view;

  /** Begins a series or continues it. All reads fail after the series has retained too much. */
  OpResult read(StateMachine state, ReadOp op, Requester caller) {
    if (!hasBegun) {
      hasBegun = true;
      view = state.view();
      view.pin().whenRevoked(this::release);
    }
    return view == null ? OpResult.Failure.of(ErrorCode.OVERLOADED) : view.read(op, caller);
  }

  /** Ends the series, if there is one. */
  void end() {
    release();
    hasBegun = false;
  }

  private void release() {
    if (view != null) {
      view.close();
      view = null;
    }
  }
}
