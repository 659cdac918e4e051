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
public record RequestTotals(RequestCounts earlier, RequestCounts unchanged, RequestCounts changed) {
  public RequestTotals {
    Objects.requireNonNull(earlier, "earlier");
    Objects.requireNonNull(unchanged, "unchanged");
    Objects.requireNonNull(changed, "changed");
  }

  public boolean serves() {
    return earlier.served() > 0 || unchanged.served() > 0 || changed.served() > 0;
  }
}
