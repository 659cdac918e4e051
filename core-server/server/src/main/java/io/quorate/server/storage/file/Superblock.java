package io.quorate.server.storage.file;

import io.quorate.server.base.ByteReader;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Membership;
import io.quorate.server.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of the superblock: the current history, the owner of the directory, and the hard
 * state.
 *
 * <pre>
 *   0       8         12       16         24          32               40       44         48
 *   | magic | version | length | sequence | historyId | newest segment | nodeId | present | hard state ... | crc |
 *
 *   hard state: clusterId 8 | incarnation 8 | epoch 8 | votedFor 4 | earlier count 4 | earlier 8 ...
 *              | membership length 4 | membership
 * </pre>
 *
 * <p>{@code length} is the number of bytes before the CRC32C, which covers them. The file has two
 * slots, which are written one after the other. So one of them is valid at any moment.
 *
 * @param sequence increases with each change; the valid slot with the greater one counts
 * @param newestSegment the log must have a segment after this position, or a later one
 * @param nodeId {@link #NOBODY} after an import, until a server starts with the directory
 * @param hardState null until the first one is saved
 */
record Superblock(
    long sequence, long historyId, long newestSegment, int nodeId, @Nullable HardState hardState) {
  static final int SLOT_BYTES = 128 << 10;
  static final int SLOTS = 2;
  static final int NOBODY = EnsembleMember.NOBODY;
  private static final long MAGIC = 0x5152_5355_5045_5242L; // "QRSUPERB"
  private static final int HEADER_BYTES = 48;
  private static final int VERSION_OFFSET = 8;
  private static final int LENGTH_OFFSET = 12;
  private static final int CRC_BYTES = 4;

  /** A copy with another hard state. */
  Superblock with(@Nullable HardState newHardState) {
    return new Superblock(sequence + 1, historyId, newestSegment, nodeId, newHardState);
  }

  /** A copy with another history or newest segment. */
  Superblock with(long newHistoryId, long newNewestSegment) {
    return new Superblock(sequence + 1, newHistoryId, newNewestSegment, nodeId, hardState);
  }

  /** A copy with another owner. */
  Superblock of(int owner) {
    return new Superblock(sequence + 1, historyId, newestSegment, owner, hardState);
  }

  ByteBuffer encode() {
    ByteBuffer out = ByteBuffer.allocate(SLOT_BYTES);
    out.putLong(MAGIC).putInt(FormatVersion.CURRENT).putInt(0).putLong(sequence);
    out.putLong(historyId).putLong(newestSegment).putInt(nodeId).putInt(hardState == null ? 0 : 1);
    if (hardState != null) {
      out.putLong(hardState.clusterId()).putLong(hardState.incarnation());
      out.putLong(hardState.epoch()).putInt(hardState.votedFor());
      out.putInt(hardState.earlier().size());
      hardState.earlier().forEach(out::putLong);
      Membership membership = hardState.membership();
      byte[] members = membership == null ? new byte[0] : membership.encode();
      out.putInt(members.length).put(members);
    }
    int length = out.position();
    out.putInt(LENGTH_OFFSET, length);
    return out.putInt(Crc32c.of(out, 0, length)).flip();
  }

  /**
   * Reads a slot.
   *
   * @throws IllegalArgumentException if it is damaged
   * @throws StorageException if another version of Quorate wrote it
   */
  static Superblock decode(byte[] slot) {
    ByteBuffer bytes = ByteBuffer.wrap(slot);
    long magic = bytes.getLong(0);
    Expect.that(magic == MAGIC, "magic 0x%x expected, found 0x%x", MAGIC, magic);
    int length = bytes.getInt(LENGTH_OFFSET);
    int lengthMax = slot.length - CRC_BYTES;
    Expect.that(
        length >= HEADER_BYTES && length <= lengthMax,
        "length in [%d, %d] expected, found %d",
        HEADER_BYTES,
        lengthMax,
        length);
    Expect.crc(bytes.getInt(length), Crc32c.of(bytes, 0, length));
    try {
      FormatVersion.require(bytes.getInt(VERSION_OFFSET));
      return decode(new ByteReader(slot, LENGTH_OFFSET + 4, length));
    } catch (IllegalArgumentException e) {
      // The checksum is right, so the slot is not damaged and must not be replaced.
      throw FormatVersion.refusal(Layout.SUPERBLOCK, e);
    }
  }

  private static Superblock decode(ByteReader in) {
    long sequence = in.readLong();
    long historyId = in.readLong();
    Expect.that(historyId > 0, "positive history id expected, found %d", historyId);
    long newestSegment = in.readLong();
    int nodeId = in.readInt();
    HardState hardState = in.readInt() == 0 ? null : decodeHardState(in);
    in.expectEnd();
    return new Superblock(sequence, historyId, newestSegment, nodeId, hardState);
  }

  private static HardState decodeHardState(ByteReader in) {
    long clusterId = in.readLong();
    long incarnation = in.readLong();
    long epoch = in.readLong();
    int votedFor = in.readInt();
    List<Long> earlier = in.readList(Long.BYTES, ByteReader::readLong);
    byte[] members = in.readBytes();
    Membership membership =
        members.length == 0 ? null : Membership.decode(ByteBuffer.wrap(members));
    return new HardState(clusterId, incarnation, earlier, epoch, votedFor, membership);
  }
}
