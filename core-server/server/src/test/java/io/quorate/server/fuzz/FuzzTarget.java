package io.quorate.server.fuzz;

import java.util.List;

/** A reader of untrusted input that the fuzzer can test. Confined to one thread. */
public interface FuzzTarget {
  /**
   * The allocation limit for one case of a codec. It is far more than any of these inputs needs.
   */
  long SMALL_BYTES = 16 << 20;

  /** Returns the inputs from which the fuzzer starts. At least one of them must be accepted. */
  List<byte[]> seeds() throws Exception;

  /**
   * Returns the number of bytes that one case may allocate, including the creation of its input.
   */
  default long allocatedBytesMax() {
    return SMALL_BYTES;
  }

  /**
   * Runs one case, and throws on any undocumented behaviour.
   *
   * @return true if the input was accepted, false if it was rejected in the documented way
   */
  boolean run(FuzzInput input) throws Exception;
}
