package io.quorate.server.sim;

import java.util.Arrays;
import java.util.Locale;

/** How often each {@link CoveragePoint} was reached. */
@SuppressWarnings("EnumOrdinal") // the index never leaves this class
final class Coverage {
  private final long[] counts = new long[CoveragePoint.values().length];

  void hit(CoveragePoint mark) {
    counts[mark.ordinal()]++;
  }

  void add(Coverage other) {
    Arrays.setAll(counts, i -> counts[i] + other.counts[i]);
  }

  long count(CoveragePoint mark) {
    return counts[mark.ordinal()];
  }

  /** The number of distinct marks that were reached. */
  int reached() {
    return (int) Arrays.stream(counts).filter(count -> count > 0).count();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (CoveragePoint mark : CoveragePoint.values()) {
      text.append(text.length() == 0 ? "" : " ")
          .append(mark.name().toLowerCase(Locale.ROOT))
          .append('=')
          .append(count(mark));
    }
    return text.toString();
  }
}
