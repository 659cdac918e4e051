package io.quorate.recipes.job.internal;

import java.util.List;

/** The order of an operator, for the periods from the first to the last time. */
public record JobOrder(Action action, long firstMillis, long lastMillis) {
  /** The most orders that can wait for a runner, and the most that can wait for their runs. */
  public static final int WAITING_MAX = 32;

  /** The kinds of orders. */
  public enum Action {
    /** Runs each period that is known to be unfinished. */
    RUN,
    /** Also runs the periods with an unknown outcome. */
    FORCE,
    /** Makes one attempt for exactly this time, whatever the schedule says. For tests. */
    TRY,
    /** Ends the alert for failed periods. */
    DISMISS,
    /** Ends the open run with this planned time, and the orders that wait for their runs. */
    CANCEL
  }

  /** The content of the znode with the orders, the oldest first. */
  public record Waiting(List<JobOrder> orders) {}

  /** Returns the rest of this order. */
  public JobOrder from(long millis) {
    return new JobOrder(action, millis, lastMillis);
  }

  public boolean cancels(long plannedMillis) {
    return action == Action.CANCEL && covers(plannedMillis);
  }

  boolean covers(long plannedMillis) {
    return firstMillis <= plannedMillis && plannedMillis <= lastMillis;
  }
}
