package io.quorate.server.transport.peer;

import io.netty.buffer.ByteBuf;
import io.quorate.tls.TlsHandshake;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The frames of a peer connection, the same in both directions.
 *
 * <pre>
 *  once                       then, over and over
 * +----+----+----+----+      +--------------------+---------------------+------------- - -
 * | D1 | 'Q'| 'P'| '1'|      | length (uint32 BE) | CRC32C of the body  | body
 * +----+----+----+----+      +--------------------+---------------------+------------- - -
 * </pre>
 *
 * <p>{@code length} is the length of the body. It is never 0, so zero bytes are never a frame.
 */
final class PeerFrames {
  /**
   * Last byte of the preamble. It never changes, because servers agree on a {@link PeerVersion}.
   */
  static final int VERSION = '1';

  /** The first bytes in each direction. */
  static final int PREAMBLE = 0xD1_51_50_00 | VERSION;

  static final int PREAMBLE_BYTES = 4;
  static final int HEADER_BYTES = 8;

  /** Largest frame body. */
  static final int BODY_BYTES_MAX = 4 << 20;

  /** Largest frame body before both sides are authenticated. */
  static final int BODY_BYTES_BEFORE_AUTHENTICATION_MAX = 256;

  /** Body of a frame that only keeps the connection alive. No other message begins with 0. */
  static final byte[] NOTHING = {0};

  private PeerFrames() {}

  /** Appends one frame. */
  static void write(ByteBuf out, byte[] body) {
    out.writeInt(body.length).writeInt(checksumOf(body)).writeBytes(body);
  }

  /**
   * Reads the preamble. Refuses a wrong byte as soon as it has arrived.
   *
   * @return false if the preamble is incomplete; then nothing was read
   */
  static boolean readPreamble(ByteBuf in) {
    int arrived = Math.min(in.readableBytes(), PREAMBLE_BYTES);
    for (int i = 0; i < arrived; i++) {
      int expected = (PREAMBLE >>> (8 * (PREAMBLE_BYTES - 1 - i))) & 0xFF;
      int found = in.getUnsignedByte(in.readerIndex() + i);
      if (found != expected && i == PREAMBLE_BYTES - 1) {
        throw new LinkRefusedException(
            LinkRefusal.VERSION,
            "peer protocol version %c (0x%02x) expected, found 0x%02x. Run the same release of Quorate on both servers"
                .formatted(VERSION, VERSION, found));
      } else if (found == TlsHandshake.FIRST_BYTE && i == 0) {
        throw new LinkRefusedException(
            LinkRefusal.TLS, "plain text expected, because peer.tls is off here, found TLS");
      } else if (found != expected) {
        throw new LinkRefusedException(
            LinkRefusal.NOT_A_PEER,
            "peer protocol expected, found byte 0x%02x at %d".formatted(found, i));
      }
    }
    boolean complete = arrived == PREAMBLE_BYTES;
    in.skipBytes(complete ? PREAMBLE_BYTES : 0);
    return complete;
  }

  /**
   * Reads one frame. Refuses a wrong length as soon as it has arrived.
   *
   * @return the body; null if the frame is incomplete, then nothing was read
   */
  static byte @Nullable [] read(ByteBuf in, int bodyBytesMax) {
    if (in.readableBytes() < HEADER_BYTES) {
      return null;
    }
    long length = in.getUnsignedInt(in.readerIndex());
    if (length == 0 || length > bodyBytesMax) {
      throw new LinkRefusedException(
          LinkRefusal.FRAME_SIZE,
          "frame of 1 to " + bodyBytesMax + " bytes expected, found " + length);
    }
    if (in.readableBytes() < HEADER_BYTES + length) {
      return null;
    }
    byte[] body = new byte[in.readInt()];
    int expected = in.readInt();
    in.readBytes(body);
    int found = checksumOf(body);
    if (found != expected) {
      throw new LinkRefusedException(
          LinkRefusal.CHECKSUM,
          "frame of %d bytes with checksum 0x%08x expected, found 0x%08x"
              .formatted(body.length, expected, found));
    }
    return body;
  }

  /** CRC32C of the whole body. */
  static int checksumOf(byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(body, 0, body.length);
    return (int) crc.getValue();
  }
}
