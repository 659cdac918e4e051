package io.quorate.server.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.XxHash64;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A znode without its children, packed into an immutable byte array. A znode with 100 bytes of data
 * takes about 216 bytes of heap. With an object for each part it would take twice as much.
 * Snapshots contain the same bytes, and the digest of the state covers them. So equal znodes have
 * equal records, and a new layout needs a new version of the state machine.
 *
 * <pre>
 *   | n: varint | name: n bytes of UTF-8 | flags | czxid: 2 varints | ctime: varint |
 *   | owner: 2 varints, if OWNED |
 *   | mzxid: 2 varints, mtime: varint, version: zigzag varint, if CHANGED |
 *   | aversion: zigzag varint, if ACL_CHANGED | ttl: varint, if TTL |
 *   | expires at: varint, expires after: varint, if EXPIRES |
 *   | m: varint | access control list: m bytes, if ACL |
 *   | data: the rest, null unless DATA |
 *
 *   access control list: | entries: varint | then each: permissions: byte, scheme, id |
 *   scheme, id:          | n: varint | n bytes of UTF-8 |
 * </pre>
 *
 * <p>Each znode has its own copy of its access control list; the open list takes no space.
 * ZooKeeper shares the lists and counts references, and these counts have been wrong.
 *
 * <p>A zxid is two varints, upper and lower half. Varints have 7 bits a byte, lowest first.
 */
final class ZnodeRecord {
  /** Approximate size of the array's header, and of the record's share of a page. */
  private static final int RECORD_OVERHEAD_BYTES = 48;

  private static final int DATA = 1;
  private static final int OWNED = 2;
  private static final int CHANGED = 4;
  private static final int ACL = 8;
  private static final int ACL_CHANGED = 16;
  private static final int TTL = 32;
  private static final int EXPIRES = 64;
  private static final int CONTAINER = 128;
  private static final int LIFETIME = TTL | EXPIRES | CONTAINER;
  private static final int TERMS = ACL | ACL_CHANGED | LIFETIME;

  private static final byte[] NONE = {};

  private ZnodeRecord() {}

  /** Packs a znode. Ignores the fields of the stat that follow from the other arguments. */
  static byte[] pack(byte[] name, ZnodeStat stat, ZnodeTerms terms, byte @Nullable [] data) {
    Fields fields = new Fields();
    fields.czxid = stat.czxid();
    fields.ctime = stat.ctimeMillis();
    fields.mzxid = stat.mzxid();
    fields.mtime = stat.mtimeMillis();
    fields.version = stat.version();
    fields.owner = stat.ephemeralOwner();
    fields.set(terms);
    return fields.pack(name, 0, name.length, data);
  }

  /**
   * Checks a record that comes from a file.
   *
   * @throws IllegalArgumentException if no znode can have it
   */
  static void check(byte[] record) {
    boolean possible;
    try {
      possible = hasPossibleName(record) && new Fields(record).arePossible();
    } catch (IndexOutOfBoundsException e) { // a length in it is wrong
      possible = false;
    }
    if (!possible) {
      throw new IllegalArgumentException("invalid znode record of " + record.length + " bytes");
    }
  }

  private static boolean hasPossibleName(byte[] record) {
    int from = nameFrom(record);
    int length = nameLength(record);
    boolean usual = length == 0 || (length > 0 && record[from] != '.');
    for (int at = from; usual && at < from + length; at++) {
      usual = record[at] >= ' ' && record[at] != '/' && record[at] != 0x7F;
    }
    if (usual || length < 0) {
      return usual;
    }
    String name = name(record);
    byte[] again = name.getBytes(UTF_8);
    return name.indexOf('/') < 0
        && ZnodePath.isValid(ZnodePath.ROOT + name)
        && Arrays.equals(record, from, from + length, again, 0, again.length);
  }

  /** The same znode with other data. */
  static byte[] changed(
      byte[] record, byte @Nullable [] data, int version, long zxid, long timeMillis) {
    Fields fields = new Fields(record);
    fields.mzxid = zxid;
    fields.mtime = timeMillis;
    fields.version = version;
    return fields.pack(record, nameFrom(record), nameFrom(record) + nameLength(record), data);
  }

  /** The same znode with other terms. */
  static byte[] withTerms(byte[] record, ZnodeTerms terms) {
    Fields fields = new Fields(record);
    fields.set(terms);
    return fields.pack(
        record, nameFrom(record), nameFrom(record) + nameLength(record), data(record));
  }

  /** Compares the name of a record with {@code name[from, to)}, as unsigned bytes. */
  static int compareName(byte[] record, byte[] name, int from, int to) {
    int nameFrom = nameFrom(record);
    return Arrays.compareUnsigned(record, nameFrom, nameFrom + nameLength(record), name, from, to);
  }

  static int nameFrom(byte[] record) {
    int at = 0;
    while (record[at] < 0) {
      at++;
    }
    return at + 1;
  }

  static int nameLength(byte[] record) {
    int length = record[0] & 0x7F;
    for (int at = 0; record[at] < 0; at++) {
      length |= (record[at + 1] & 0x7F) << (7 * (at + 1));
    }
    return length;
  }

  static String name(byte[] record) {
    return new String(record, nameFrom(record), nameLength(record), UTF_8);
  }

  /** Returns the path of a znode. The first {@code length} bytes are its parent's path. */
  static byte[] path(byte[] bytes, int length, byte[] record) {
    int parentLength = length == 1 ? 0 : length; // the root ends in a slash
    int nameLength = nameLength(record);
    byte[] path = Arrays.copyOf(bytes, parentLength + 1 + nameLength);
    path[parentLength] = '/';
    System.arraycopy(record, nameFrom(record), path, parentLength + 1, nameLength);
    return path;
  }

  static long owner(byte[] record) {
    return (flags(record) & OWNED) == 0 ? 0 : new Fields(record).owner;
  }

  static long czxid(byte[] record) {
    return new Fields(record).czxid;
  }

  static byte @Nullable [] data(byte[] record) {
    return data(record, dataLength(record));
  }

  /** Returns the data without decoding the fields, if its length is known. */
  static byte @Nullable [] data(byte[] record, int length) {
    return (flags(record) & DATA) == 0
        ? null
        : Arrays.copyOfRange(record, record.length - length, record.length);
  }

  static boolean hasData(byte[] record) {
    return (flags(record) & DATA) != 0;
  }

  /** 0 for null data. */
  static int dataLength(byte[] record) {
    return record.length - new Fields(record).dataFrom;
  }

  static List<Acl> acl(byte[] record) {
    return (flags(record) & ACL) == 0 ? Acl.OPEN : new Fields(record).acl();
  }

  static ZnodeTerms terms(byte[] record) {
    return (flags(record) & TERMS) == 0 ? ZnodeTerms.USUAL : new Fields(record).terms();
  }

  static boolean hasLifetime(byte[] record) {
    return (flags(record) & LIFETIME) != 0;
  }

  static boolean isContainer(byte[] record) {
    return (flags(record) & CONTAINER) != 0;
  }

  /** The stat of a znode that never had a child. */
  static ZnodeStat stat(byte[] record) {
    Fields fields = new Fields(record);
    return fields.stat(fields.czxid, 0, 0);
  }

  static ZnodeStat stat(byte[] record, long pzxid, int cversion, int numChildren) {
    return new Fields(record).stat(pzxid, cversion, numChildren);
  }

  /** Approximate memory of a znode: its record, and its share of a page. */
  static long heapBytes(byte[] record) {
    return (long) record.length + RECORD_OVERHEAD_BYTES;
  }

  /** What a znode's path and list take beyond {@link TreeLimits#UNCOUNTED_BYTES}. */
  static int excessBytes(int pathBytes, byte[] record) {
    if ((flags(record) & ACL) == 0) {
      return excess(pathBytes);
    }
    Fields fields = new Fields(record);
    return excess(pathBytes + fields.aclTo - fields.aclFrom);
  }

  /** As above, for a list that is not in a record yet. */
  static int excessBytes(int pathBytes, List<Acl> acl) {
    return excess(pathBytes + (acl.equals(Acl.OPEN) ? 0 : PackedAcl.of(acl).bytes()));
  }

  private static int excess(int bytes) {
    return Math.max(0, bytes - TreeLimits.UNCOUNTED_BYTES);
  }

  /** What this znode adds to the digest, without the part for its children. */
  static long digestPart(byte[] record, long pathHash) {
    return XxHash64.hash(record, 0, record.length, pathHash);
  }

  private static int flags(byte[] record) {
    return record[nameFrom(record) + nameLength(record)];
  }

  /** The fields of a record. */
  private static final class Fields {
    private long czxid;
    private long mzxid;
    private long ctime;
    private long mtime;
    private int version;
    private long owner;
    private int aversion;
    private long ttl;
    private long expiresAt;
    private long expiresAfter;
    private boolean container;

    /** Contains the packed list in {@code [aclFrom, aclTo)}, which is empty for the open list. */
    private byte[] list = NONE;

    private int aclFrom;
    private int aclTo;

    private boolean hasData;

    private int dataFrom;

    /** Index of the next field to read. */
    private int at;

    Fields() {}

    Fields(byte[] record) {
      list = record;
      at = nameFrom(record) + nameLength(record);
      int flags = record[at++];
      hasData = (flags & DATA) != 0;
      czxid = zxid();
      ctime = varint();
      owner = (flags & OWNED) != 0 ? zxid() : 0;
      if ((flags & CHANGED) != 0) {
        mzxid = zxid();
        mtime = varint();
        version = zigzag();
      } else {
        mzxid = czxid;
        mtime = ctime;
      }
      aversion = (flags & ACL_CHANGED) != 0 ? zigzag() : 0;
      ttl = (flags & TTL) != 0 ? varint() : 0;
      expiresAt = (flags & EXPIRES) != 0 ? varint() : 0;
      expiresAfter = (flags & EXPIRES) != 0 ? varint() : 0;
      container = (flags & CONTAINER) != 0;
      int aclLength = (flags & ACL) != 0 ? (int) varint() : 0;
      aclFrom = at;
      aclTo = at + aclLength;
      dataFrom = aclTo;
    }

    /** Whether a znode can have these fields, which come from a record. */
    boolean arePossible() {
      int dataLength = list.length - dataFrom;
      int kinds = (owner != 0 || ttl != 0 ? 1 : 0) + (container ? 1 : 0);
      return aclTo >= aclFrom
          && dataLength >= 0
          && dataLength
              <= (hasData ? DataLimits.DATA_BYTES_MAX + Attachments.SIGNATURE_BYTES_MAX : 0)
          && expiresAt >= 0
          && expiresAfter >= 0
          && expiresAfter <= TreeLimits.LIFETIME_MILLIS_MAX
          && ttl >= 0
          && ttl <= TreeLimits.LIFETIME_MILLIS_MAX
          && kinds <= 1
          && (aclTo == aclFrom
              || Arrays.equals(PackedAcl.pack(acl()), 0, aclTo - aclFrom, list, aclFrom, aclTo));
    }

    void set(ZnodeTerms terms) {
      aversion = terms.aversion();
      ttl = terms.ttlMillis();
      expiresAt = terms.expiresAtMillis();
      expiresAfter = terms.expiryMillis();
      container = terms.container();
      if (!terms.acl().equals(Acl.OPEN)) {
        PackedAcl acl = PackedAcl.of(terms.acl());
        list = acl.bytes;
        aclFrom = acl.from;
        aclTo = acl.to;
      } else {
        aclFrom = aclTo;
      }
    }

    byte[] pack(byte[] name, int nameFrom, int nameTo, byte @Nullable [] data) {
      int nameLength = nameTo - nameFrom;
      int aclLength = aclTo - aclFrom;
      int flags =
          (data != null ? DATA : 0)
              | (owner != 0 ? OWNED : 0)
              | (mzxid != czxid || mtime != ctime || version != 0 ? CHANGED : 0)
              | (aclLength != 0 ? ACL : 0)
              | (aversion != 0 ? ACL_CHANGED : 0)
              | (ttl != 0 ? TTL : 0)
              | (expiresAt != 0 ? EXPIRES : 0)
              | (container ? CONTAINER : 0);
      ByteWriter out =
          new ByteWriter(64 + nameLength + aclLength + (data == null ? 0 : data.length));
      putVarint(out, nameLength);
      out.putRaw(name, nameFrom, nameLength).putByte(flags);
      putZxid(out, czxid);
      putVarint(out, ctime);
      if ((flags & OWNED) != 0) {
        putZxid(out, owner);
      }
      if ((flags & CHANGED) != 0) {
        putZxid(out, mzxid);
        putVarint(out, mtime);
        putZigzag(out, version);
      }
      if ((flags & ACL_CHANGED) != 0) {
        putZigzag(out, aversion);
      }
      if ((flags & TTL) != 0) {
        putVarint(out, ttl);
      }
      if ((flags & EXPIRES) != 0) {
        putVarint(out, expiresAt);
        putVarint(out, expiresAfter);
      }
      if ((flags & ACL) != 0) {
        putVarint(out, aclLength);
        out.putRaw(list, aclFrom, aclLength);
      }
      return (data == null ? out : out.putRaw(data)).toBytes();
    }

    ZnodeStat stat(long pzxid, int cversion, int numChildren) {
      return new ZnodeStat(
          czxid,
          mzxid,
          pzxid,
          ctime,
          mtime,
          version,
          cversion,
          aversion,
          owner,
          list.length - dataFrom,
          numChildren,
          ZnodeTerms.dueMillis(expiresAt, owner == 0 ? ttl : 0, mtime));
    }

    ZnodeTerms terms() {
      return new ZnodeTerms(acl(), aversion, ttl, expiresAt, expiresAfter, container);
    }

    List<Acl> acl() {
      return aclFrom == aclTo ? Acl.OPEN : new PackedAcl(list, aclFrom, aclTo);
    }

    private long zxid() {
      long upper = varint();
      return upper << 32 | varint();
    }

    private int zigzag() {
      int zigzag = (int) varint();
      return zigzag >>> 1 ^ -(zigzag & 1);
    }

    private long varint() {
      long value = 0;
      int shift = 0;
      byte next;
      do {
        next = list[at++];
        value |= (next & 0x7FL) << shift;
        shift += 7;
      } while (next < 0);
      return value;
    }
  }

  private static void putZigzag(ByteWriter out, int value) {
    putVarint(out, (value << 1 ^ value >> 31) & 0xFFFF_FFFFL);
  }

  private static void putZxid(ByteWriter out, long zxid) {
    putVarint(out, zxid >>> 32);
    putVarint(out, zxid & 0xFFFF_FFFFL);
  }

  static void putVarint(ByteWriter out, long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      out.putByte((int) (rest | 0x80));
      rest >>>= 7;
    }
    out.putByte((int) rest);
  }
}
