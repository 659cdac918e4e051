package io.quorate.server.transport.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.quorate.protocol.Framing;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the bytes of a client into frames. A frame that arrived in one piece is not copied. The
 * memory for any other grows with the bytes that arrive, and never depends on the announced length.
 */
final class FrameReader {
  private static final int FIRST_BYTES = 4 << 10;

  private final ClientSocket socket;
  private boolean magicSeen;
  private int headerBytes;
  private int header;
  private int length = -1;
  private @Nullable ByteBuf partial;

  /**
   * @param socket takes the frames
   * @param magic whether the connection begins with four bytes before its first frame
   */
  FrameReader(ClientSocket socket, boolean magic) {
    this.socket = socket;
    magicSeen = !magic;
  }

  /** Takes the bytes of {@code in} as long as the socket takes frames. Does not release it. */
  void read(ByteBufAllocator allocator, ByteBuf in) {
    while (in.isReadable() && socket.takesFrames()) {
      if (length < 0) {
        readHeader(in);
      }
      if (length >= 0 && socket.takesFrames()) {
        readBody(allocator, in);
      }
    }
  }

  private void readHeader(ByteBuf in) {
    while (headerBytes < Framing.LENGTH_BYTES && in.isReadable()) {
      header = header << 8 | in.readUnsignedByte();
      headerBytes++;
    }
    if (headerBytes < Framing.LENGTH_BYTES) {
      return;
    }
    headerBytes = 0;
    if (!magicSeen) {
      magicSeen = true;
      socket.readMagic(header);
      return;
    }
    int max = socket.frameBytesMax();
    if (Integer.compareUnsigned(header, max) > 0) {
      socket.refuseFrame(Integer.toUnsignedLong(header), max);
      return;
    }
    length = header;
  }

  private void readBody(ByteBufAllocator allocator, ByteBuf in) {
    if (partial == null && in.readableBytes() >= length) {
      ByteBuffer body = in.nioBuffer(in.readerIndex(), length);
      in.skipBytes(length);
      length = -1;
      socket.readFrame(body);
      return;
    }
    if (partial == null) {
      partial = allocator.buffer(Math.min(length, FIRST_BYTES), length);
    }
    int arrived = Math.min(in.readableBytes(), length - partial.readableBytes());
    partial.writeBytes(in, arrived);
    if (partial.readableBytes() == length) {
      ByteBuf whole = partial;
      partial = null;
      length = -1;
      try {
        socket.readFrame(whole.nioBuffer());
      } finally {
        whole.release();
      }
    }
  }

  /** The whole length of an unfinished frame; -1 if it is not known yet. */
  int announcedBytes() {
    return length;
  }

  /** Memory of an unfinished frame. */
  int unfinishedBytes() {
    return partial == null ? 0 : partial.capacity();
  }

  /** Frees the memory of an unfinished frame. */
  void release() {
    if (partial != null) {
      partial.release();
      partial = null;
    }
  }
}
