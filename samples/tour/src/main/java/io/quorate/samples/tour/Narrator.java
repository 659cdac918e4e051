package io.quorate.samples.tour;

import java.util.Locale;

/** Tells people what happens: one line for each fact, with the time and the act that it begins. */
final class Narrator {
  private final long startNanos = System.nanoTime();
  private String heading = "";
  private boolean silent;

  /** The next line begins with this. */
  synchronized void begin(String newHeading) {
    heading = newHeading;
  }

  synchronized void say(String format, Object... arguments) {
    if (!silent) {
      String text = String.format(Locale.ROOT, format, arguments);
      System.out.printf(Locale.ROOT, "%5.1fs %-11s %s%n", seconds(), heading, text);
      heading = "";
    }
  }

  double seconds() {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /** The tour is being ended from outside: what happens from now on means nothing. */
  synchronized void fallSilent() {
    silent = true;
  }
}
