package io.quorate.server.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import io.quorate.server.base.OrderedPages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A znode of a tree. After a change of the tree it is invalid, unless it is from a view. */
public final class FoundZnode {
  /** The work for a name in addition to its text, in bytes. */
  private static final int NAME_BYTES = 32;

  private final ZnodePages pages;

  /** UTF-8 of its path. */
  final byte[] path;

  final byte[] record;

  /** Null for a znode that never had children. */
  final @Nullable InnerZnode inner;

  /** Null until it is decoded. */
  private @Nullable ZnodeStat stat;

  FoundZnode(ZnodePages pages, byte[] path, Object slot) {
    this.pages = pages;
    this.path = path;
    inner = slot instanceof InnerZnode znode ? znode : null;
    record = ZnodePages.record(slot);
  }

  /** Length of the path in UTF-8. */
  public int pathBytes() {
    return path.length;
  }

  /** Last component of the path; empty for the root. */
  public String name() {
    return ZnodeRecord.name(record);
  }

  public ZnodeStat stat() {
    if (stat == null) {
      stat = inner == null ? ZnodeRecord.stat(record) : inner.stat();
    }
    return stat;
  }

  /** Returns {@link Acl#OPEN} or a {@link PackedAcl}, in constant time. */
  public List<Acl> acl() {
    return ZnodeRecord.acl(record);
  }

  public ZnodeTerms terms() {
    return ZnodeRecord.terms(record);
  }

  /** Session id of an ephemeral znode, otherwise 0. */
  public long owner() {
    return ZnodeRecord.owner(record);
  }

  public OpResult.Data data() {
    return new OpResult.Data(ZnodeRecord.data(record, stat().dataLength()), stat());
  }

  /** Returns the data without a copy. The view stays valid, and keeps the whole record alive. */
  public ByteBuffer dataView() {
    int length = stat().dataLength();
    return ByteBuffer.wrap(record, record.length - length, length).asReadOnlyBuffer();
  }

  /** Whether this znode has a child with the given name, which must be valid. */
  public boolean hasChild(String name) {
    byte[] key = name.getBytes(UTF_8);
    return inner != null && pages.find(inner.children, key, 0, key.length) != null;
  }

  /** Number of created children, as a signed int. This is the next sequence number. */
  public int creations() {
    return inner == null ? 0 : inner.created;
  }

  public int childCount() {
    return inner == null ? 0 : inner.childCount;
  }

  /** Number of znodes below this one. */
  public long descendants() {
    return inner == null ? 0 : inner.descendants;
  }

  /** Bytes of the data of this znode and of all znodes below it. */
  public long subtreeBytes() {
    return inner == null ? ZnodeRecord.dataLength(record) : inner.subtreeBytes;
  }

  /** The sum of {@link ZnodeTree#excessBytes} over all znodes below this one. */
  public long excessBelow() {
    return inner == null ? 0 : inner.excessBelow;
  }

  /** Whether its data is not null. */
  public boolean hasData() {
    return ZnodeRecord.hasData(record);
  }

  /** Whether it has a time to live or an expiry, or is a container. */
  public boolean hasLifetime() {
    return ZnodeRecord.hasLifetime(record);
  }

  public boolean isContainer() {
    return ZnodeRecord.isContainer(record);
  }

  /** Log time from which on it is deleted when it has no children; 0 for never. */
  public long dueMillis() {
    return stat().expiresAtMillis();
  }

  /** Returns the size of its name, data and access control list together. */
  public int recordBytes() {
    return record.length;
  }

  /** Estimates the size of a page of {@link #children} from the lengths of all its names. */
  public long childrenBytes(String afterName, int limit) {
    byte[] after = afterName.getBytes(UTF_8);
    OrderedPages.Cursor<Object> cursor =
        pages.after(inner == null ? null : inner.children, after, 0, after.length);
    int names = Math.min(limit, TreeLimits.PAGE_MAX);
    long bytes = 0;
    for (int i = 0; i < names && bytes < TreeLimits.PAGE_BYTES_MAX && cursor.hasNext(); i++) {
      bytes += NAME_BYTES + ZnodeRecord.nameLength(ZnodePages.record(cursor.next()));
    }
    return Math.min(bytes, TreeLimits.PAGE_BYTES_MAX);
  }

  /**
   * Reads a page of children in name order (by UTF-8 bytes). {@link TreeLimits} may end the page
   * before {@code limit} names; {@code more} is set then.
   *
   * @param afterName only names greater than this; empty for all. An unpaired surrogate in it
   *     counts as a question mark
   */
  public OpResult.ChildNames children(String afterName, int limit) {
    byte[] after = afterName.getBytes(UTF_8);
    OrderedPages.Cursor<Object> cursor =
        pages.after(inner == null ? null : inner.children, after, 0, after.length);
    List<String> names = new ArrayList<>(Math.min(Math.min(limit, childCount()), 64));
    int namesMax = Math.min(limit, TreeLimits.PAGE_MAX);
    long bytes = 0;
    while (names.size() < namesMax && bytes < TreeLimits.PAGE_BYTES_MAX && cursor.hasNext()) {
      byte[] record = ZnodePages.record(cursor.next());
      names.add(ZnodeRecord.name(record));
      bytes += ZnodeRecord.nameLength(record);
    }
    return new OpResult.ChildNames(names, cursor.hasNext(), stat());
  }

  /** Returns the children after a name, in name order. See {@link #children}. */
  public Iterator<FoundZnode> childrenAfter(String afterName) {
    byte[] after = afterName.getBytes(UTF_8);
    return children(pages.after(inner == null ? null : inner.children, after, 0, after.length));
  }

  /** Returns the children whose names are equal to a text or greater, in name order. */
  public Iterator<FoundZnode> childrenFrom(String name) {
    return children(pages.atOrAfter(inner == null ? null : inner.children, name.getBytes(UTF_8)));
  }

  private Iterator<FoundZnode> children(OrderedPages.Cursor<Object> cursor) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return cursor.hasNext();
      }

      @Override
      public FoundZnode next() {
        Object slot = cursor.next();
        return new FoundZnode(
            pages, ZnodeRecord.path(path, path.length, ZnodePages.record(slot)), slot);
      }
    };
  }
}
