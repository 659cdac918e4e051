package io.quorate.server.transport.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes a stream of frames with a corrupted byte through the transport's real reader. So the
 * simulation detects or misses the same errors as the transport.
 */
public final class DamagedStream {
  private final ByteBuf arrived = Unpooled.buffer();
  private boolean ended;

  /** Whether the transport has noticed, and closes the connection. */
  public boolean isEnded() {
    return ended;
  }

  /** Length of the frame of that message. */
  public static int frameBytes(byte[] body) {
    return PeerFrames.HEADER_BYTES + body.length;
  }

  /**
   * Sends one message.
   *
   * @param damagedByte the offset of the corrupted byte in its frame; -1 for none
   * @param flippedBits the bits to flip in that byte
   * @return the messages that the reader delivers
   */
  public List<byte[]> send(byte[] body, int damagedByte, int flippedBits) {
    ByteBuf frame = Unpooled.buffer();
    PeerFrames.write(frame, body);
    if (damagedByte >= 0) {
      frame.setByte(damagedByte, frame.getByte(damagedByte) ^ flippedBits);
    }
    arrived.discardReadBytes().writeBytes(frame);
    List<byte[]> messages = new ArrayList<>();
    try {
      byte[] message = PeerFrames.read(arrived, PeerFrames.BODY_BYTES_MAX);
      while (message != null) {
        messages.add(message);
        message = PeerFrames.read(arrived, PeerFrames.BODY_BYTES_MAX);
      }
    } catch (LinkRefusedException e) {
      ended = true;
    }
    return messages;
  }
}
