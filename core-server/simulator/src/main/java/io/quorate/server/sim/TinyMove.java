package io.quorate.server.sim;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What happens to a {@link TinyWorld} between two states of rest: something is done to a server,
 * and something may befall servers on the way.
 *
 * @param first whose time-outs are the shortest from now on: who stands for election first
 * @param blow null if nothing befalls anybody
 */
record TinyMove(Kind kind, int server, int first, @Nullable Blow blow) {
  /** What is done. */
  enum Kind {
    /** Nothing but time passes. */
    WAIT,
    /** A proposal at this server. */
    WRITE,
    /** Its messages, in both directions, are held back. */
    ISOLATE,
    /** Whatever was held back arrives. */
    REJOIN,
    /** Its disk does nothing. */
    HANG,
    /** Its disk goes on. */
    RESUME,
    /** Its process starts. */
    START,
    /** It lost its disk, and its process starts. */
    START_EMPTY
  }

  /** Where something can befall a server. */
  enum Point {
    DISK_OPERATION,
    EFFECT
  }

  /**
   * A death or an isolation at one point.
   *
   * @param at the server whose point it is, and to whom it happens
   * @param number of the point, 0 being the first after the beginning of the move
   * @param with another server that dies at the same time; 0 for none
   * @param unsynced what a death leaves; null if the server does not die but is cut off
   */
  record Blow(int at, Point point, int number, int with, @Nullable Unsynced unsynced) {
    int deaths() {
      return unsynced == null ? 0 : with == 0 ? 1 : 2;
    }

    Blow leaving(String word) {
      return new Blow(at, point, number, with, new Unsynced(word));
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "n%d%s %s at its %s %d%s",
          at,
          with == 0 ? "" : " with n" + with,
          unsynced == null ? "is cut off" : "dies",
          point.name().toLowerCase(Locale.ROOT).replace('_', ' '),
          number,
          unsynced == null ? "" : ", unsynced=" + unsynced.word());
    }
  }

  TinyMove with(@Nullable Blow other) {
    return new TinyMove(kind, server, first, other);
  }

  @Override
  public String toString() {
    String text = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    if (kind != Kind.WAIT) {
      text += " n" + server;
    }
    text += ", n" + first + " is the first to stand";
    return blow == null ? text : text + "; " + blow;
  }
}
