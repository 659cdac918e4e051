package io.quorate.server.storage.file;

/**
 * What the server does with an entry, depending on the damage.
 *
 * <p>The identifier of an entry is written after the sync of the entry, and before the entry is
 * acknowledged. So if its slot, or a later one, contains anything but zeros, the entry was durable.
 *
 * <pre>
 *   slot                       entry intact        entry damaged     nothing there
 *   intact                     KEEP (1)            HOLE              HOLE
 *   damaged, or zeros with
 *     a later slot in use      REBUILD             LOST              LOST
 *   zeros, and all after it    REBUILD             CUT               END
 * </pre>
 *
 * (1) {@link #LOST} if they name different entries.
 */
enum DamageVerdict {
  /** Identifier and entry are intact and agree. */
  KEEP,
  /** The entry is intact. Its identifier is written again. */
  REBUILD,
  /** The entry is damaged, but its identifier is intact. Another server has the entry. */
  HOLE,
  /** A crash interrupted the write of this entry. The log is cut here. */
  CUT,
  /** The log ends here. */
  END,
  /** A durable entry is lost, and it is unknown which one. The log can't be used. */
  LOST;

  /** The bytes of a slot, or at the place of an entry. */
  enum Content {
    INTACT,
    DAMAGED,
    BLANK
  }

  /**
   * Looks up the table above.
   *
   * @param laterSlotUsed whether a later slot is not blank, or the mark of the segment counts this
   *     one
   * @param agree whether identifier and entry have the same zxid and hash
   */
  static DamageVerdict of(Content slot, boolean laterSlotUsed, Content entry, boolean agree) {
    if (slot == Content.INTACT) {
      return entry != Content.INTACT ? HOLE : agree ? KEEP : LOST;
    }
    if (entry == Content.INTACT) {
      return REBUILD;
    }
    if (slot == Content.DAMAGED || laterSlotUsed) {
      return LOST;
    }
    return entry == Content.BLANK ? END : CUT;
  }
}
