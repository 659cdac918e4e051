package io.quorate.samples.traffic;

import java.util.Locale;

/** The cases, in the order of a run. Those whose effects linger in Eureka's caches come last. */
enum Fault {
  CUT,
  KILL,
  SICK,
  ROLLING_RESTART,
  DRAIN,
  OUTAGE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
