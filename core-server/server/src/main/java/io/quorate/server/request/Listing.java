package io.quorate.server.request;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists the children of a znode page by page, all at the time of the first page. So a listing comes
 * to its end even if children are created and deleted quickly, and no step of the node takes longer
 * than a page.
 */
final class Listing {
  private String path = "";

  /** The state for the following pages; null if there are none. */
  private @Nullable StateView view;

  /** Whether the server has taken the view back, so that the next page fails. */
  private boolean revoked;

  /**
   * Returns the next page.
   *
   * @param op continues the listing if it has a name to continue after. With a limit, each page
   *     shows the present children
   * @param caller must have the permission when the listing begins
   */
  OpResult page(StateMachine state, ReadOp.Children op, Requester caller) {
    StateView begun = view;
    boolean goesOn = !op.afterName().isEmpty() && op.path().equals(path);
    boolean hasLostView = goesOn && revoked;
    revoked = false;
    if (hasLostView) {
      return OpResult.Failure.of(ErrorCode.OVERLOADED);
    }
    if (begun != null && goesOn) {
      OpResult page = begun.read(op);
      if (!isMissingMore(page)) {
        end();
      }
      return page;
    }
    end();
    OpResult first = state.read(op, caller);
    if (isMissingMore(first) && op.limit() == Integer.MAX_VALUE) {
      path = op.path();
      view = state.view();
      view.pin().whenRevoked(this::revoke);
    }
    return first;
  }

  /**
   * Leaves out the names that a read does not need, except the one at which its next page begins.
   */
  static OpResult narrowed(ReadOp op, OpResult result) {
    NumberRange numbers = op instanceof ReadOp.Children children ? children.numbers() : null;
    if (numbers == null || !(result instanceof OpResult.ChildNames page)) {
      return result;
    }
    List<String> all = page.names();
    List<String> kept = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      if (!numbers.excludes(all.get(i)) || (page.more() && i == all.size() - 1)) {
        kept.add(all.get(i));
      }
    }
    return new OpResult.ChildNames(kept, page.more(), page.stat());
  }

  private void revoke() {
    end();
    revoked = true;
  }

  private static boolean isMissingMore(OpResult page) {
    return page instanceof OpResult.ChildNames names && names.more();
  }

  /** Ends the listing and releases its state. */
  void end() {
    if (view != null) {
      view.close();
      view = null;
    }
  }
}
