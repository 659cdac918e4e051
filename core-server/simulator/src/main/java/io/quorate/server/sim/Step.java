package io.quorate.server.sim;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** One action at a given time. It is one line of a {@link Scenario}. */
record Step(long atNanos, StepKind kind, List<String> values) {
  Step {
    if (values.size() != kind.parameters().size()) {
      throw new IllegalArgumentException(
          kind + " needs " + kind.parameters() + ", found " + values);
    }
  }

  Step(long atNanos, StepKind kind, Object... values) {
    this(atNanos, kind, Arrays.stream(values).map(Step::word).toList());
  }

  private static String word(Object value) {
    return value instanceof UnsyncedData unsynced ? unsynced.word() : value.toString();
  }

  /** For example {@code at 3.25 crash server=2 unsynced=any down-millis=300}. */
  static Step parse(String line) {
    String[] words = line.trim().split("\\s+");
    if (words.length < 3 || !words[0].equals("at")) {
      throw new IllegalArgumentException("a step is: at SECONDS VERB NAME=VALUE..., found " + line);
    }
    StepKind kind = StepKind.valueOf(words[2].toUpperCase(Locale.ROOT).replace('-', '_'));
    List<String> values = new ArrayList<>();
    for (int i = 3; i < words.length; i++) {
      String name = words[i].substring(0, Math.max(0, words[i].indexOf('=')));
      if (i - 3 >= kind.parameters().size() || !name.equals(kind.parameters().get(i - 3))) {
        throw new IllegalArgumentException(
            words[2] + " takes " + kind.parameters() + " in this order, found " + line);
      }
      values.add(words[i].substring(name.length() + 1));
    }
    return new Step(seconds(words[1]), kind, values);
  }

  /** Parses seconds exactly, without floating point. */
  private static long seconds(String text) {
    return new BigDecimal(text).movePointRight(9).longValueExact();
  }

  /** The server or client that this step targets, or 0 if there is none. */
  int target() {
    String first = values.get(0);
    return first.contains(",") ? 0 : Integer.parseInt(first);
  }

  Step at(long nanos) {
    return new Step(nanos, kind, values);
  }

  Step with(int parameter, String value) {
    List<String> changed = new ArrayList<>(values);
    changed.set(parameter, value);
    return new Step(atNanos, kind, changed);
  }

  /** Whether one of the values is only a seed for the step's random choices. */
  boolean hasDraw() {
    return kind.parameters().contains("draw");
  }

  Step withDraw(long draw) {
    return hasDraw() ? with(kind.parameters().indexOf("draw"), String.valueOf(draw)) : this;
  }

  /** Whether this step is possible with the given number of servers. */
  boolean isPossibleWith(int servers) {
    for (int i = 0; i < values.size(); i++) {
      if (kind.namesServers(i)) {
        for (String id : values.get(i).split(",")) {
          if (Integer.parseInt(id) > servers) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /** Redirects this step to the first client if its own client does not exist. */
  Step withClientsUpTo(int clients) {
    boolean beyond =
        kind.parameters().get(0).equals("client") && target() >= SimConfig.CLIENT_ID_BASE + clients;
    return beyond ? with(0, String.valueOf(SimConfig.CLIENT_ID_BASE)) : this;
  }

  @Override
  public String toString() {
    StringBuilder line = new StringBuilder("at ");
    line.append(new BigDecimal(atNanos).movePointLeft(9).stripTrailingZeros().toPlainString());
    line.append(' ').append(kind.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    for (int i = 0; i < values.size(); i++) {
      line.append(' ').append(kind.parameters().get(i)).append('=').append(values.get(i));
    }
    return line.toString();
  }
}
