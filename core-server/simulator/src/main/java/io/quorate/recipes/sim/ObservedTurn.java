package io.quorate.recipes.sim;

import io.quorate.recipes.lock.internal.RequestNames;

/**
 * Checks the consecutive grants that share a znode. See docs/adr/0040-turns-and-tokens.md.
 *
 * <p>A turn begins before its first holder learns of it, and a grant begins after the release of
 * the previous one. So the checks need no allowance for late callbacks or pauses.
 */
final class ObservedTurn {
  private static final long LENGTH_NANOS = 20 * RandomStream.MILLI;

  private final RecipeMonitor monitor;
  private final RecordedGrant first;
  private final long begunNanos;
  private RecordedGrant newest;

  /** Whether the lock is cached and no holder has seen a waiter. */
  private boolean isUnlimited;

  ObservedTurn(RecipeMonitor monitor, RecordedGrant first) {
    this.monitor = monitor;
    this.first = first;
    this.newest = first;
    this.begunNanos = monitor.nowNanos();
    this.isUnlimited = first.hasZnodeNamed(RequestNames.CACHED_LOCK);
  }

  RecordedGrant newest() {
    return newest;
  }

  /** Checks the next exclusive grant of the same subject, and returns its turn. */
  ObservedTurn next(RecordedGrant grant) {
    if (grant.token() <= newest.token()) {
      report("R31 TokensGrow", grant, "after " + newest.token());
    }
    boolean ranOut = newest.wasReleasedAfter(first, LENGTH_NANOS);
    if (!grant.sharesZnodeWith(first)) {
      if (newest != first) {
        monitor.markIf(ranOut, Mark.TURN_RAN_OUT);
        monitor.markIf(grant.token() == newest.token() + 1, Mark.TOKENS_USED_UP);
        monitor.markIf(grant.hasZnodeNamed(RequestNames.PROTECTED), Mark.FOREIGN_HOLDER_AFTER_TURN);
      }
      return new ObservedTurn(monitor, grant);
    }
    boolean cameLate = grant.wishedNanos() > begunNanos;
    isUnlimited &= !newest.hasSeenWaiter();
    if (!isUnlimited && cameLate) {
      report("R31 WaiterIsNotOvertaken", grant, "to a call that came after its turn had begun");
    } else if (!isUnlimited && ranOut) {
      report("R31 TurnEnds", grant, "after the time of its turn");
    }
    monitor.mark(cameLate ? Mark.FROM_THE_CACHE : Mark.PASSED_ON);
    newest = grant;
    return this;
  }

  private void report(String rule, RecordedGrant grant, String how) {
    monitor.report(
        rule,
        grant.program(),
        "%s was granted with token %d %s".formatted(grant.subject(), grant.token(), how));
  }
}
