package io.quorate.server.base;

/** Random numbers: secure ones in production, reproducible ones in the simulator. */
@FunctionalInterface
public interface RandomSource {
  long nextLong();

  /** A number in [0, boundExclusive), uniform enough for jitter. */
  default long nextBelow(long boundExclusive) {
    Invariant.check(boundExclusive > 0, "bound must be positive, found %d", boundExclusive);
    return Math.floorMod(nextLong(), boundExclusive);
  }
}
