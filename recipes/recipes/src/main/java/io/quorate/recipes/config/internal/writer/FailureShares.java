package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.RequestCounts;
import io.quorate.recipes.config.internal.protocol.RequestTotals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Compares the failed requests of a stage with those of the unchanged processes of one group. Pure.
 *
 * @param unchanged the requests with the stored values during this rollout. If there were too few,
 *     it includes those before the rollout
 */
record FailureShares(ReaderGroup group, RequestCounts changed, RequestCounts unchanged) {
  /** Fewer requests say nothing either way. */
  private static final int REQUESTS_MIN = 20;

  /** One or two failures happen in the best process. */
  private static final int FAILURES_MIN = 3;

  /** The share of failures may rise by two percentage points, and by what chance explains. */
  private static final double MARGIN = 0.02;

  private static final int STANDARD_ERRORS = 3;

  /** Returns a comparison for each group whose processes in the stage count their requests. */
  static List<FailureShares> of(ReaderProcesses members) {
    Map<ReaderGroup, List<ReaderProcess>> all = ReaderProcesses.byGroup(members.counted());
    List<FailureShares> found = new ArrayList<>();
    ReaderProcesses.byGroup(members.observed())
        .forEach(
            (group, canaries) -> {
              List<ReaderProcess> peers = all.getOrDefault(group, canaries);
              RequestCounts during = sum(peers, RequestTotals::unchanged);
              RequestCounts earlier = sum(peers, RequestTotals::earlier);
              if (canaries.stream().anyMatch(it -> it.traffic().isPresent())) {
                found.add(
                    new FailureShares(
                        group,
                        sum(canaries, RequestTotals::changed),
                        during.served() >= REQUESTS_MIN ? during : plus(during, earlier)));
              }
            });
    return found;
  }

  private static RequestCounts sum(
      List<ReaderProcess> members, Function<RequestTotals, RequestTotals.Counts> part) {
    return members.stream()
        .flatMap(it -> it.traffic().map(part).stream())
        .map(RequestTotals.Counts::toRequestCounts)
        .reduce(new RequestCounts(0, 0), FailureShares::plus);
  }

  private static RequestCounts plus(RequestCounts one, RequestCounts other) {
    return new RequestCounts(one.served() + other.served(), one.failed() + other.failed());
  }

  /** A test of two proportions. Without enough other requests, it expects no failures. */
  boolean isWorse() {
    if (changed.served() < REQUESTS_MIN || changed.failed() < FAILURES_MIN) {
      return false;
    }
    RequestCounts base =
        unchanged.served() < REQUESTS_MIN ? new RequestCounts(changed.served(), 0) : unchanged;
    double pooled = share(plus(changed, base));
    double error =
        Math.sqrt(pooled * (1 - pooled) * (1.0 / changed.served() + 1.0 / base.served()));
    return share(changed) > share(base) + MARGIN + STANDARD_ERRORS * error;
  }

  private static double share(RequestCounts counts) {
    return (double) counts.failed() / counts.served();
  }

  @Override
  public String toString() {
    return "%s failed %d of %d requests with the new values, and %d of %d with the stored ones%s"
        .formatted(
            group,
            changed.failed(),
            changed.served(),
            unchanged.failed(),
            unchanged.served(),
            changed.served() < REQUESTS_MIN ? ". These are too few to judge" : "");
  }
}
