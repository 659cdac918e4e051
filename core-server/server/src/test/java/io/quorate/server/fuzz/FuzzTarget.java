package io.quorate.server.fuzz;

/** A decoder of untrusted input that the fuzzer can test. Confined to one thread. */
public interface FuzzTarget {
  /**
   * The allocation limit for one case of a codec. It is far more than any of these inputs needs.
   */
  long SMALL_BYTES = 16 << 20;

  /** The name of the target on the command line. */
  String name();

  /** The number of cases in each build. They should take a fraction of a second. */
  default int casesInBuild() {
    return 3_000;
  }

  /**
   * The maximum number of bytes that one case may allocate, including the creation of its input.
   */
  default long allocatedBytesMax() {
    return SMALL_BYTES;
  }

  /**
   * Runs one case: corrupts a valid input and decodes it. Throws on any undocumented behaviour.
   *
   * @return true if the input was accepted, false if it was rejected in the documented way
   */
  boolean run(Damage damage) throws Exception;
}
