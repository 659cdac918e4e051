package io.quorate.server.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * An immutable access control list in the bytes of a {@link ZnodeRecord}. It decodes its entries
 * during iteration, because the objects would take fifteen times as much memory. Avoid {@link
 * #get}, which decodes all earlier entries.
 *
 * <p>The list of a znode keeps the whole record alive, including the data. Use {@link #copy} for a
 * list that must outlive its record.
 */
public final class PackedAcl extends AbstractList<Acl> {
  final byte[] bytes;
  final int from;
  final int to;

  PackedAcl(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.from = from;
    this.to = to;
  }

  /** Returns a packed list with the same entries. */
  public static PackedAcl of(List<Acl> acl) {
    if (acl instanceof PackedAcl packed) {
      return packed;
    }
    byte[] bytes = pack(acl);
    return new PackedAcl(bytes, 0, bytes.length);
  }

  static byte[] pack(List<Acl> acl) {
    ByteWriter out = new ByteWriter(64);
    ZnodeRecord.putVarint(out, acl.size());
    for (Acl entry : acl) {
      ZnodeRecord.putVarint(out, Integer.toUnsignedLong(entry.permissions()));
      putText(out, entry.identity().scheme());
      putText(out, entry.identity().id());
    }
    return out.toBytes();
  }

  private static void putText(ByteWriter out, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    ZnodeRecord.putVarint(out, bytes.length);
    out.putRaw(bytes);
  }

  /** Writes a list for {@link #read}. */
  public static void write(List<Acl> acl, ByteWriter out) {
    if (acl.equals(Acl.OPEN)) {
      out.putBytes(null);
    } else {
      PackedAcl packed = of(acl);
      out.putInt(packed.bytes()).putRaw(packed.bytes, packed.from, packed.bytes());
    }
  }

  /** Reads a list that this server has written to its memory. The bytes are not validated. */
  public static List<Acl> read(ByteReader in) {
    byte[] bytes = in.readBytesOrNull();
    return bytes == null ? Acl.OPEN : new PackedAcl(bytes, 0, bytes.length);
  }

  /** Returns the size of the packed entries. */
  public int bytes() {
    return to - from;
  }

  /** Returns an equal list that keeps no other bytes alive. */
  public PackedAcl copy() {
    return bytes() == bytes.length
        ? this
        : new PackedAcl(Arrays.copyOfRange(bytes, from, to), 0, bytes());
  }

  /** Whether both lists are in the same record. This takes constant time. */
  public boolean isSame(PackedAcl other) {
    return bytes == other.bytes && from == other.from;
  }

  /** Orders lists by their bytes. */
  public static int compare(PackedAcl a, PackedAcl b) {
    return a.isSame(b) ? 0 : Arrays.compare(a.bytes, a.from, a.to, b.bytes, b.from, b.to);
  }

  @Override
  public int size() {
    return new Entries().left;
  }

  @Override
  public Acl get(int index) {
    Entries entries = new Entries();
    for (int i = Objects.checkIndex(index, entries.left); i > 0; i--) {
      entries.next();
    }
    return entries.next();
  }

  @Override
  public Iterator<Acl> iterator() {
    return new Entries();
  }

  @Override
  public boolean equals(Object other) {
    if (other instanceof PackedAcl packed) {
      return compare(this, packed) == 0;
    }
    return other instanceof List<?> list && list.size() == size() && List.copyOf(this).equals(list);
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }

  private final class Entries implements Iterator<Acl> {
    private int at = from;
    private int left = varint();

    @Override
    public boolean hasNext() {
      return left > 0;
    }

    @Override
    public Acl next() {
      if (left <= 0) {
        throw new NoSuchElementException();
      }
      left--;
      return new Acl(varint(), new Identity(text(), text()));
    }

    private String text() {
      int length = varint();
      String text = new String(bytes, at, length, UTF_8);
      at += length;
      return text;
    }

    private int varint() {
      int value = 0;
      for (int shift = 0; ; shift += 7) {
        byte next = bytes[at++];
        value |= (next & 0x7F) << shift;
        if (next >= 0) {
          return value;
        }
      }
    }
  }
}
