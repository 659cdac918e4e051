package io.quorate.server.tree;

import io.quorate.data.ZnodeStat;
import io.quorate.server.base.OrderedPages.Page;
import io.quorate.server.base.XxHash64;
import org.jspecify.annotations.Nullable;

/**
 * A znode that has or had children. All others are only a {@link ZnodeRecord}. The tree changes it
 * in place if no view can see it.
 */
final class InnerZnode {
  /** Generation in which this object was made. */
  final long stamp;

  byte[] record;

  /** Zxid of the creation, or of the last creation or deletion of a direct child. */
  long pzxid;

  /** Creations of direct children, modulo 2^32: the next sequence number. */
  int created;

  /** Deletions of direct children, modulo 2^32. */
  int deleted;

  /** Number of direct children. It includes the built-in ones, which are in neither counter. */
  int childCount;

  /** Number of znodes below this one. */
  long descendants;

  /** Bytes of the data of this znode and of all znodes below it. */
  long subtreeBytes;

  /** Sum of {@link ZnodeRecord#excessBytes} over the znodes below this one. */
  long excessBelow;

  @Nullable Page<Object> children;

  InnerZnode(long stamp, byte[] record) {
    this.stamp = stamp;
    this.record = record;
    this.pzxid = ZnodeRecord.czxid(record);
    this.subtreeBytes = ZnodeRecord.dataLength(record);
  }

  /** A copy for a new generation; shares the pages of children. */
  InnerZnode copy(long newStamp) {
    InnerZnode copy = new InnerZnode(newStamp, record);
    copy.pzxid = pzxid;
    copy.created = created;
    copy.deleted = deleted;
    copy.childCount = childCount;
    copy.descendants = descendants;
    copy.subtreeBytes = subtreeBytes;
    copy.excessBelow = excessBelow;
    copy.children = children;
    return copy;
  }

  /** Whether it never had children, so that the record contains everything. */
  boolean isPristine() {
    return created == 0 && deleted == 0 && childCount == 0 && pzxid == ZnodeRecord.czxid(record);
  }

  ZnodeStat stat() {
    return ZnodeRecord.stat(record, pzxid, created + deleted, childCount);
  }

  /** What this znode adds to the digest for its children; 0 if it never had any. */
  long digestPart(long pathHash) {
    if (isPristine()) {
      return 0;
    }
    long hash = XxHash64.mix(pzxid, ~pathHash); // another one than that of the record
    hash = XxHash64.mix((long) created << 32 | (deleted & 0xFFFF_FFFFL), hash);
    return XxHash64.mix(childCount, hash);
  }
}
