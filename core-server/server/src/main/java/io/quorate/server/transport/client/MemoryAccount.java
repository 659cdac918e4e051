package io.quorate.server.transport.client;

import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;

/**
 * Counts the memory that one connection uses, and reports each change to {@link ClientMemory}.
 * Confined to the event loop.
 */
final class MemoryAccount {
  /** Memory of a waiting message in addition to its bytes. */
  static final int MESSAGE_BYTES = 256;

  /** Memory of a decoded operation, watch or ACL entry in addition to its bytes. */
  private static final int PART_BYTES = 128;

  private final ClientMemory memory;

  /** Output that the client has not read, before and after the flush. */
  private long unreadBytes;

  /** Memory of unfinished frames and requests. */
  private int heldBytes;

  /** The {@link ClientMemory#age} at which this connection last freed memory or had none. */
  private long stalledSince;

  MemoryAccount(ClientMemory memory) {
    this.memory = memory;
  }

  /** Counts more output, or less if negative. Can close a connection, including this one. */
  void addUnread(long difference) {
    noteProgress(difference);
    unreadBytes += difference;
    memory.addToSockets(difference);
  }

  /** Sets the memory of unfinished input. Can close a connection, including this one. */
  void setHeld(int bytes) {
    int difference = bytes - heldBytes;
    noteProgress(difference);
    heldBytes = bytes;
    memory.addToSockets(difference);
  }

  private void noteProgress(long difference) {
    if (difference < 0 || usedBytes() == 0) {
      stalledSince = memory.age();
    }
  }

  long unreadBytes() {
    return unreadBytes;
  }

  long usedBytes() {
    return unreadBytes + heldBytes;
  }

  /** Returns the used bytes, multiplied by the time since the connection last freed some. */
  double burden() {
    return (double) usedBytes() * (memory.age() - stalledSince + 1);
  }

  /** Returns the memory of the elements in the lists of a message, in addition to their bytes. */
  static int partBytes(ClientMessage message) {
    return PART_BYTES * parts(message);
  }

  private static int parts(ClientMessage message) {
    if (message instanceof ClientMessage.ResumeWatches resume) {
      return resume.watches().size();
    }
    if (!(message instanceof ClientMessage.Write write)) {
      return 0;
    }
    return write.op() instanceof WriteOp.Multi multi
        ? multi.ops().stream().mapToInt(op -> Math.max(1, parts(op))).sum()
        : parts(write.op());
  }

  private static int parts(WriteOp op) {
    return op instanceof WriteOp.Move move ? move.ranges().size() : op.acl().size();
  }
}
