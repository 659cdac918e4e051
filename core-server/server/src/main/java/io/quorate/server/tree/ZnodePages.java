package io.quorate.server.tree;

import io.quorate.server.base.Generations;
import io.quorate.server.base.OrderedPages;

/**
 * Children in name order. A slot is a packed {@link ZnodeRecord} ({@code byte[]}) or an {@link
 * InnerZnode}.
 *
 * <p>The order is that of the UTF-8 bytes, which is that of the code points. For valid names it is
 * also that of {@code String.compareTo}, because valid names have no surrogates.
 */
final class ZnodePages extends OrderedPages<Object> {
  ZnodePages(Generations generations) {
    super(generations);
  }

  /** The packed part of a slot. */
  static byte[] record(Object slot) {
    return slot instanceof InnerZnode znode ? znode.record : (byte[]) slot;
  }

  @Override
  protected byte[] keyArray(Object slot) {
    return record(slot);
  }

  @Override
  protected int keyFrom(byte[] record) {
    return ZnodeRecord.nameFrom(record);
  }

  @Override
  protected int keyTo(byte[] record) {
    return ZnodeRecord.nameFrom(record) + ZnodeRecord.nameLength(record);
  }
}
