package io.quorate.server.sim;

import java.util.Arrays;
import java.util.Locale;

/** How often each {@link Mark} was reached. */
@SuppressWarnings("EnumOrdinal") // the index never leaves this class
final class Marks {
  private final long[] counts = new long[Mark.values().length];

  void hit(Mark mark) {
    counts[mark.ordinal()]++;
  }

  void add(Marks other) {
    Arrays.setAll(counts, i -> counts[i] + other.counts[i]);
  }

  long count(Mark mark) {
    return counts[mark.ordinal()];
  }

  /** The number of distinct marks that were reached. */
  int reached() {
    return (int) Arrays.stream(counts).filter(count -> count > 0).count();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (Mark mark : Mark.values()) {
      text.append(text.length() == 0 ? "" : " ")
          .append(mark.name().toLowerCase(Locale.ROOT))
          .append('=')
          .append(count(mark));
    }
    return text.toString();
  }
}
