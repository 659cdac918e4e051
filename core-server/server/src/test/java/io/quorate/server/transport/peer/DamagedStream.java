package io.quorate.server.transport.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * What the transport makes of a stream of frames in which a byte was changed on its way: frames go
 * through its own reader, so that it finds or misses what it does.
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
   * @param damagedByte of its frame; -1 for none
   * @param flippedBits what changes in that byte
   * @return messages that come out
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
