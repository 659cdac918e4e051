package io.quorate.server.process;

/** A link between two parties that can be cut in either direction. */
public interface Link {
  /** A direction, as seen from the side that opens connections. */
  enum Direction {
    /** From the connecting side to the accepting side. */
    FORTH,
    /** From the accepting side to the connecting side. */
    BACK
  }

  void cut(Direction direction);

  /**
   * Ends the cuts.
   *
   * @param resets whether to reset the existing connections instead of delivering the held-back
   *     data; only if {@link Links#canReset} allows it
   */
  void heal(boolean resets);
}
