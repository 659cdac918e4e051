package io.quorate.server.process;

/** What connects two parties, and can be cut in either direction. */
public interface Link {
  /** Seen from whoever opens connections. */
  enum Direction {
    /** From the one who opens connections to the one who accepts them. */
    FORTH,
    /** The answers. */
    BACK
  }

  void cut(Direction direction);

  /**
   * Ends the cuts.
   *
   * @param resets whether the connections that there are end instead of going on with what was held
   *     back; only where {@link Links#canReset} says so
   */
  void heal(boolean resets);
}
