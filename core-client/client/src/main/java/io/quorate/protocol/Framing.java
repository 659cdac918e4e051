package io.quorate.protocol;

import io.quorate.data.internal.DataLimits;
import java.nio.ByteBuffer;

/**
 * The framing of messages on a connection.
 *
 * <pre>
 *  client only, once          then each message, in both directions
 * +----+----+----+----+      +----+----+----+----+----------------- - -
 * | D1 | 'Q'| 'R'| 01 |      | length (uint32 BE) | body
 * +----+----+----+----+      +----+----+----+----+----------------- - -
 * </pre>
 *
 * <p>{@code length} is that of the body. A receiver checks it against the limit before it allocates
 * memory.
 */
public final class Framing {
  /**
   * The version of the protocol. A server that does not know the version of a client answers {@code
   * Refused(UNIMPLEMENTED)} in the framing of version 1, and closes the connection.
   */
  public static final int VERSION = 1;

  /** The first bytes of a native connection. The last one is {@link #VERSION}. */
  public static final int MAGIC = 0xD1_51_52_00 | VERSION;

  /** The length of the magic, in bytes. */
  public static final int MAGIC_BYTES = 4;

  /** The length of the length field, in bytes. */
  public static final int LENGTH_BYTES = 4;

  /** The largest body in bytes: the largest data of a znode, and space for the other fields. */
  public static final int BODY_BYTES_MAX = DataLimits.DATA_BYTES_MAX + (64 << 10);

  /** The largest body from a client without a session, in bytes. It has room for a token. */
  public static final int BODY_BYTES_BEFORE_SESSION_MAX = 8 << 10;

  /** The length of the secret of a session, in bytes. */
  public static final int SECRET_BYTES = 16;

  /** The longest name of a client, in UTF-16 code units. */
  public static final int CLIENT_NAME_CHARS_MAX = 256;

  /** The largest number of watches in one {@code ResumeWatches} message. */
  public static final int RESUMED_WATCHES_MAX = 4096;

  private Framing() {}

  /** Returns the magic as bytes. */
  public static byte[] magic() {
    return ByteBuffer.allocate(MAGIC_BYTES).putInt(MAGIC).array();
  }
}
