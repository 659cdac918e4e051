package io.quorate.server.zookeeper.protocol;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The first frame in each direction, which has no header.
 *
 * <p>The last byte is about read-only servers. Some clients neither send nor expect it, so the
 * server sends it only to a client that has sent it (ZOOKEEPER-4814).
 */
public final class Handshake {
  /** The length of a password, in bytes. The C client cannot read any other length. */
  public static final int PASSWORD_BYTES = 16;

  private Handshake() {}

  /**
   * The request of a client for a session.
   *
   * @param lastZxid the highest zxid that the client has seen
   * @param timeoutMillis the requested session timeout
   * @param sessionId the id of an existing session; 0 for a new one
   * @param password the password of the session; zeros for a new one
   * @param readOnly whether the client accepts a server without a majority; null if the client does
   *     not send this byte
   */
  public record Hello(
      long lastZxid,
      int timeoutMillis,
      long sessionId,
      byte[] password,
      @Nullable Boolean readOnly) {}

  /**
   * The answer of the server.
   *
   * @param timeoutMillis the granted session timeout; 0 if the session is over
   * @param sessionId the id of the session; 0 if it is over
   * @param readOnly whether the server only serves reads; null for a client that does not expect
   *     this byte
   */
  public record Welcome(
      int timeoutMillis, long sessionId, byte[] password, @Nullable Boolean readOnly) {
    /** Returns the answer if the session is unknown or the password is wrong. */
    public static Welcome expired(@Nullable Boolean readOnly) {
      return new Welcome(0, 0, new byte[PASSWORD_BYTES], readOnly);
    }
  }

  /**
   * Reads the first frame of a client, without its length.
   *
   * @throws IllegalArgumentException if the frame is invalid
   */
  public static Hello readHello(ByteBuffer body) {
    RecordReader in = new RecordReader(body);
    in.int32(); // the version of the protocol, which is always 0
    long lastZxid = in.int64();
    int timeoutMillis = in.int32();
    long sessionId = in.int64();
    byte[] password = in.buffer();
    Boolean readOnly = in.hasMore() ? in.bool() : null;
    return new Hello(
        lastZxid, timeoutMillis, sessionId, password == null ? new byte[0] : password, readOnly);
  }

  /** Returns the first frame of a server. */
  public static byte[] write(Welcome welcome) {
    RecordWriter out = new RecordWriter().int32(0).int32(welcome.timeoutMillis());
    out.int64(welcome.sessionId()).buffer(welcome.password());
    Boolean readOnly = welcome.readOnly();
    return readOnly == null ? out.frame() : out.bool(readOnly).frame();
  }
}
