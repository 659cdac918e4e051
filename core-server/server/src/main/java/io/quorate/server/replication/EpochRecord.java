package io.quorate.server.replication;

import io.quorate.server.base.ByteWriter;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Payload of an {@link EntryKind#EPOCH} entry.
 *
 * <pre>
 *   0           8        12         13
 *   | cluster   | leader | founding | membership if founding |
 * </pre>
 *
 * @param founding the membership of the founding, with all incarnations, in the first entry of a
 *     history; null in every other
 */
public record EpochRecord(long clusterId, int leaderId, @Nullable Membership founding) {
  byte[] encode() {
    ByteWriter out = new ByteWriter(64);
    out.putLong(clusterId).putInt(leaderId).putBoolean(founding != null);
    return (founding == null ? out : out.putRaw(founding.encode())).toBytes();
  }

  /** Reads what a leader wrote; {@link IllegalArgumentException} for anything else. */
  public static EpochRecord decode(byte[] payload) {
    try {
      ByteBuffer in = ByteBuffer.wrap(payload);
      long clusterId = in.getLong();
      int leaderId = in.getInt();
      boolean founding = in.get() != 0;
      return new EpochRecord(clusterId, leaderId, founding ? Membership.decode(in) : null);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("epoch record ends too early", e);
    }
  }
}
