package io.quorate.samples.tour.app;

import java.util.Locale;

/**
 * Mistakes that the application of the tour can be made to make. Each has a check of the same name,
 * which must find it. The script {@code samples/bin/dev tour} describes them.
 */
public enum Mistake {
  FENCING("lock"),
  GUARD("leader"),
  FALLBACK("config"),
  HEALTH("rollout"),
  REST("discovery"),
  WATCH("membership");

  private final String act;

  Mistake(String act) {
    this.act = act;
  }

  /** The act that has the check. */
  public String act() {
    return act;
  }

  /** As {@code --break} takes it. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
