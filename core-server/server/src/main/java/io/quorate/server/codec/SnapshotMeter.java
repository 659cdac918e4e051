package io.quorate.server.codec;

import io.quorate.server.base.Progress;
import java.nio.ByteBuffer;

/**
 * Reports how many znodes of a snapshot have passed, without decoding them. The length of a
 * snapshot is not known in advance, but its header has the number of znodes. It checks nothing.
 */
public final class SnapshotMeter {
  /** The layout, the version, the zxid, the time and the digest come before that number. */
  private static final int TOTAL_OFFSET =
      SnapshotCodec.PREFIX_BYTES + 1 + Integer.BYTES + 3 * Long.BYTES;

  private final Progress.Meter meter;

  /** The kind and the length of a record, which can be split between two blocks. */
  private final ByteBuffer prefix = ByteBuffer.allocate(SnapshotCodec.PREFIX_BYTES);

  private long bodyLeft;
  private long znodes;
  private long total = Progress.UNKNOWN;

  /** Begins a phase. */
  public SnapshotMeter(Progress progress, String phase) {
    meter = progress.begin(phase, "znodes");
  }

  /** Counts the next block, and returns it unchanged. */
  public ByteBuffer count(ByteBuffer block) {
    ByteBuffer rest = block.slice();
    if (total == Progress.UNKNOWN && rest.remaining() >= TOTAL_OFFSET + Long.BYTES) {
      total = rest.getLong(TOTAL_OFFSET);
    }
    while (rest.hasRemaining()) {
      if (bodyLeft > 0) {
        int skipped = (int) Math.min(bodyLeft, rest.remaining());
        rest.position(rest.position() + skipped);
        bodyLeft -= skipped;
      } else if (!prefix.put(rest.get()).hasRemaining()) {
        znodes += prefix.get(0) == SnapshotCodec.ZNODE ? 1 : 0;
        bodyLeft = prefix.getInt(1);
        prefix.clear();
      }
    }
    meter.update(znodes, total);
    return block;
  }
}
