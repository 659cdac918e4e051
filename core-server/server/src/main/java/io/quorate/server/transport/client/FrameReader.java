package io.quorate.server.transport.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.quorate.protocol.Framing;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the bytes of a client into frames. A frame that arrived in one piece is not copied. The
 * memory for any other grows with the bytes that arrive, and never depends on the announced length.
 */
final class FrameReader {
  private static final int FIRST_BYTES = 4 << 10;

  private final ClientSocket socket;

  /** Input that is not cut into frames yet, because messages take much more memory than bytes. */
  private final ArrayDeque<ByteBuf> unparsed = new ArrayDeque<>();

  private int unparsedBytes;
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

  /** Queues input for {@link #read}, which releases the buffer. */
  void add(ByteBuf in) {
    unparsed.add(in);
    unparsedBytes += in.capacity();
  }

  boolean hasUnparsed() {
    return !unparsed.isEmpty();
  }

  /** Passes frames on as long as the socket takes them. Discards the input if it is closing. */
  void read(ByteBufAllocator allocator) {
    while (!unparsed.isEmpty() && (!socket.isListening() || socket.takesFrames())) {
      ByteBuf in = unparsed.remove();
      unparsedBytes -= in.capacity();
      try {
        readBuffer(allocator, in);
        if (in.isReadable() && socket.isListening()) {
          unparsed.addFirst(in.retain());
          unparsedBytes += in.capacity();
        }
      } finally {
        in.release();
      }
    }
  }

  private void readBuffer(ByteBufAllocator allocator, ByteBuf in) {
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
      socket.takeFrame(body);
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
        socket.takeFrame(whole.nioBuffer());
      } finally {
        whole.release();
      }
    }
  }

  /** The whole length of an unfinished frame; -1 if it is not known yet. */
  int announcedBytes() {
    return length;
  }

  /** Memory of the queued input and of an unfinished frame. */
  int heldBytes() {
    return unparsedBytes + (partial == null ? 0 : partial.capacity());
  }

  /** Frees the queued input and an unfinished frame. */
  void release() {
    unparsed.forEach(ByteBuf::release);
    unparsed.clear();
    unparsedBytes = 0;
    if (partial != null) {
      partial.release();
      partial = null;
    }
  }
}
