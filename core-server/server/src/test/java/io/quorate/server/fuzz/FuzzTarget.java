package io.quorate.server.fuzz;

/** Something that reads bytes which somebody else wrote. Used by one thread. */
public interface FuzzTarget {
  /** What a case of a codec may allocate: far more than any input here accounts for. */
  long SMALL_BYTES = 16 << 20;

  /** As the command line has it. */
  String name();

  /** How many cases every build runs: a fraction of a second. */
  default int casesInBuild() {
    return 3_000;
  }

  /** Most bytes that one case may allocate, the making of its input included. */
  default long allocatedBytesMax() {
    return SMALL_BYTES;
  }

  /**
   * One case: takes a valid input, damages it, has it read, and throws if anything comes of it that
   * is not promised.
   *
   * @return whether it was taken; false if it was refused in the documented way
   */
  boolean run(Damage damage) throws Exception;
}
