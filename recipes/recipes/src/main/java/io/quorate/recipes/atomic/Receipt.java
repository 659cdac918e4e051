package io.quorate.recipes.atomic;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.client.Znode;
import org.jspecify.annotations.Nullable;

/**
 * The proof that a write was applied. A session stores the receipt of its last write in the same
 * transaction as the value.
 *
 * <p>The receipt outlives the session. So a client that lost the session before the answer can
 * still find out whether its write was applied.
 *
 * @param replaced the version of the value before the write; {@link #CREATED} if there was none
 * @param nonce distinguishes this write from others that tried to replace the same version
 */
record Receipt(int replaced, long nonce) {
  /** Stands for {@link #replaced} in a write that creates the znode. */
  static final int CREATED = -1;

  /** The outcome of a write without an answer. */
  enum Fate {
    APPLIED,
    /** Not applied so far. A write that replaces the present version rules it out for good. */
    NOT_APPLIED,
    /** The proof is gone: the znode was deleted, or a later receipt has replaced this one. */
    UNKNOWN
  }

  /** Returns null if {@code data} is not a receipt. */
  static @Nullable Receipt parse(byte @Nullable [] data) {
    String[] parts = (data == null ? "" : new String(data, US_ASCII)).split(" ", -1);
    try {
      return parts.length != 2
          ? null
          : new Receipt(Integer.parseInt(parts[0]), Long.parseUnsignedLong(parts[1], 16));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  byte[] bytes() {
    return (replaced + " " + Long.toHexString(nonce)).getBytes(US_ASCII);
  }

  /**
   * Returns the outcome of the write that this receipt was sent with.
   *
   * @param czxid of the znode whose value the write replaces; 0 for none
   * @param now the znode, read after the session of the write ended
   * @param found the receipt of that session, read after the znode
   */
  Fate fate(long czxid, @Nullable Znode now, @Nullable Receipt found) {
    if (replaced != CREATED && (now == null || now.stat().czxid() != czxid)) {
      return Fate.UNKNOWN;
    }
    if (now == null || found == null) {
      return Fate.NOT_APPLIED;
    }
    if (found.equals(this)) {
      return Fate.APPLIED;
    }
    // Versions wrap around, so only their difference shows which one is later.
    return found.replaced - replaced > 0 ? Fate.UNKNOWN : Fate.NOT_APPLIED;
  }
}
