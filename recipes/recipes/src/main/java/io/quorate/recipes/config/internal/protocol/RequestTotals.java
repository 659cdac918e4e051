package io.quorate.recipes.config.internal.protocol;

import io.quorate.recipes.RequestCounts;
import java.util.Objects;

/**
 * The requests of one process.
 *
 * @param earlier those before the rollout
 * @param unchanged those during the rollout, with the stored values
 * @param changed those with the candidate
 */
public record RequestTotals(Counts earlier, Counts unchanged, Counts changed) {
  /** The stored form of {@link RequestCounts}. */
  public record Counts(long served, long failed) {
    static Counts of(RequestCounts counts) {
      return new Counts(counts.served(), counts.failed());
    }

    public RequestCounts toRequestCounts() {
      return new RequestCounts(served, failed);
    }
  }

  public RequestTotals {
    Objects.requireNonNull(earlier, "earlier");
    Objects.requireNonNull(unchanged, "unchanged");
    Objects.requireNonNull(changed, "changed");
  }

  public static RequestTotals of(
      RequestCounts earlier, RequestCounts unchanged, RequestCounts changed) {
    return new RequestTotals(Counts.of(earlier), Counts.of(unchanged), Counts.of(changed));
  }

  public boolean serves() {
    return earlier.served() > 0 || unchanged.served() > 0 || changed.served() > 0;
  }
}
