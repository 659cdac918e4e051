package io.quorate.server.sim;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** One thing done to a run at one time: a line of a {@link Scenario}. */
record Step(long atNanos, Verb verb, List<String> values) {
  Step {
    if (values.size() != verb.parameters().size()) {
      throw new IllegalArgumentException(
          verb + " needs " + verb.parameters() + ", found " + values);
    }
  }

  Step(long atNanos, Verb verb, Object... values) {
    this(atNanos, verb, Arrays.stream(values).map(Step::word).toList());
  }

  private static String word(Object value) {
    return value instanceof Unsynced unsynced ? unsynced.word() : value.toString();
  }

  /** For example {@code at 3.25 crash server=2 unsynced=any down-millis=300}. */
  static Step parse(String line) {
    String[] words = line.trim().split("\\s+");
    if (words.length < 3 || !words[0].equals("at")) {
      throw new IllegalArgumentException("a step is: at SECONDS VERB NAME=VALUE..., found " + line);
    }
    Verb verb = Verb.valueOf(words[2].toUpperCase(Locale.ROOT).replace('-', '_'));
    List<String> values = new ArrayList<>();
    for (int i = 3; i < words.length; i++) {
      String name = words[i].substring(0, Math.max(0, words[i].indexOf('=')));
      if (i - 3 >= verb.parameters().size() || !name.equals(verb.parameters().get(i - 3))) {
        throw new IllegalArgumentException(
            words[2] + " takes " + verb.parameters() + " in this order, found " + line);
      }
      values.add(words[i].substring(name.length() + 1));
    }
    return new Step(seconds(words[1]), verb, values);
  }

  /** Exact: no floating point. */
  private static long seconds(String text) {
    return new BigDecimal(text).movePointRight(9).longValueExact();
  }

  /** The server or client that it is done to; 0 if it is none in particular. */
  int target() {
    String first = values.get(0);
    return first.contains(",") ? 0 : Integer.parseInt(first);
  }

  Step at(long nanos) {
    return new Step(nanos, verb, values);
  }

  Step with(int parameter, String value) {
    List<String> changed = new ArrayList<>(values);
    changed.set(parameter, value);
    return new Step(atNanos, verb, changed);
  }

  /** Whether one of its values is a number that says what becomes of it, and nothing else. */
  boolean hasDraw() {
    return verb.parameters().contains("draw");
  }

  Step withDraw(long draw) {
    return hasDraw() ? with(verb.parameters().indexOf("draw"), String.valueOf(draw)) : this;
  }

  /** Whether all servers that it names are among the first so many. */
  boolean isPossibleWith(int servers) {
    for (int i = 0; i < values.size(); i++) {
      if (verb.namesServers(i)) {
        for (String id : values.get(i).split(",")) {
          if (Integer.parseInt(id) > servers) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /** The same done to the first client, if its own is not among the first so many. */
  Step withClientsUpTo(int clients) {
    boolean beyond =
        verb.parameters().get(0).equals("client") && target() >= SimConfig.CLIENT_ID_BASE + clients;
    return beyond ? with(0, String.valueOf(SimConfig.CLIENT_ID_BASE)) : this;
  }

  @Override
  public String toString() {
    StringBuilder line = new StringBuilder("at ");
    line.append(new BigDecimal(atNanos).movePointLeft(9).stripTrailingZeros().toPlainString());
    line.append(' ').append(verb.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    for (int i = 0; i < values.size(); i++) {
      line.append(' ').append(verb.parameters().get(i)).append('=').append(values.get(i));
    }
    return line.toString();
  }
}
