package io.quorate.client;

/** How current the result of a read is. */
public enum Consistency {
  /**
   * The result includes everything that this session has written or read before. The server answers
   * from its own state, which is fast.
   */
  SESSION,
  /**
   * The result includes every write that was acknowledged to any client before this read was sent.
   * The server asks a majority first. Concurrent reads share this round trip.
   */
  LINEARIZABLE
}
