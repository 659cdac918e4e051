package io.quorate.server.sim;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A transition of an {@link ExploredEnsemble} between two quiescent states. It consists of an
 * action on one server and an optional fault during that action.
 *
 * @param first the server with the shortest timeouts from now on, which stands for election first
 * @param blow the fault, or null
 */
record Transition(Kind kind, int server, int first, @Nullable Blow blow) {
  /** The action of a move. */
  enum Kind {
    /** Only time passes. */
    WAIT,
    /** A proposal at this server. */
    WRITE,
    /** The server's messages are held back in both directions. */
    ISOLATE,
    /** The held-back messages are delivered. */
    REJOIN,
    /** The server's disk hangs. */
    HANG,
    /** The server's disk resumes. */
    RESUME,
    /** The server's process starts. */
    START,
    /** The server's process starts with an empty disk. */
    START_EMPTY
  }

  /** The kinds of points at which a fault can hit a server. */
  enum Point {
    DISK_OPERATION,
    EFFECT
  }

  /**
   * A crash or an isolation at one point of a move.
   *
   * @param at the affected server
   * @param number the index of the point, counted from 0 at the start of the move
   * @param with another server that crashes at the same time, or 0
   * @param unsynced what the crash does to unsynced data; null if the server is isolated instead
   */
  record Blow(int at, Point point, int number, int with, @Nullable UnsyncedData unsynced) {
    int deaths() {
      return unsynced == null ? 0 : with == 0 ? 1 : 2;
    }

    Blow leaving(String word) {
      return new Blow(at, point, number, with, new UnsyncedData(word));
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

  Transition with(@Nullable Blow other) {
    return new Transition(kind, server, first, other);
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
