package io.quorate.recipes.discovery;

/** The health that an instance reports. */
public enum Health {
  /** Takes work. */
  UP,
  /** Takes work if fewer than half of the instances are {@link #UP}. */
  DEGRADED,
  /** Takes no work. */
  DOWN
}
