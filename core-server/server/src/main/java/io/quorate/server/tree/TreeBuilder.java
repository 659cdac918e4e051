package io.quorate.server.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.ZnodeStat;
import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.Generations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a whole tree from znodes in the order of a {@link ZnodeCursor}. This order allows it to
 * append each znode without a search, and to compute each part of the digest once.
 *
 * <p>The methods throw {@link IllegalArgumentException} for an impossible tree, because it comes
 * from a file. After that, the builder cannot be used again.
 *
 * <pre>
 *   znode: | depth int | 0 byte, or 1 and: pzxid long, creations, deletions: int each | record |
 * </pre>
 *
 * The 1 marks a znode that has or had children. The record is that of {@link ZnodeRecord}.
 */
public final class TreeBuilder {
  private static final byte[] SYSTEM = "/zookeeper/".getBytes(UTF_8);

  private final ZnodePages pages;
  private final Generations generations;

  /** The znodes above the next one that can have children, beginning with the root. */
  private final List<Level> above = new ArrayList<>();

  /** Contains the path of the newest znode, and all paths above it. */
  private byte[] path = new byte[256];

  private int pathLength;
  private final List<Listed> listed = new ArrayList<>();

  // Of the tree, complete after finish(). The fields are those of ZnodeTree.
  private @Nullable InnerZnode root;
  long digest;
  long recordBytes;
  long objects;

  /** A znode whose children are being added. */
  private static final class Level {
    final InnerZnode znode;
    final int pathLength;
    byte @Nullable [] newestChild;

    Level(InnerZnode znode, int pathLength) {
      this.znode = znode;
      this.pathLength = pathLength;
    }
  }

  private record Listed(String path, Object slot) {}

  TreeBuilder(ZnodePages pages, Generations generations) {
    this.pages = pages;
    this.generations = generations;
  }

  /** Writes the current znode of a cursor for {@link #read}. */
  public static void write(ZnodeCursor cursor, ByteWriter out) {
    out.putInt(cursor.depth());
    InnerZnode parent = cursor.parent();
    out.putBoolean(parent != null);
    if (parent != null) {
      out.putLong(parent.pzxid).putInt(parent.created).putInt(parent.deleted);
    }
    out.putRaw(cursor.record());
  }

  /** Adds a znode, which takes all remaining bytes. */
  public void read(ByteReader in) {
    int depth = in.readInt();
    if (in.readBoolean()) {
      long pzxid = in.readLong();
      int created = in.readInt();
      int deleted = in.readInt();
      addParent(depth, in.readRaw(in.left()), pzxid, created, deleted);
    } else {
      addLeaf(depth, in.readRaw(in.left()));
    }
  }

  /**
   * Adds a znode.
   *
   * @param stat the fields that follow from the other arguments and znodes are ignored
   * @param creations number of created children, as a signed int
   * @param deletions number of deleted children, as a signed int
   */
  public void add(
      String znodePath,
      ZnodeStat stat,
      ZnodeTerms terms,
      int creations,
      int deletions,
      byte @Nullable [] data) {
    check(!znodePath.isEmpty(), "a path is empty");
    byte[] bytes = znodePath.getBytes(UTF_8);
    int depth = 0;
    int name = 1;
    for (int at = 0; bytes.length > 1 && at < bytes.length; at++) {
      if (bytes[at] == '/') {
        depth++;
        name = at + 1;
      }
    }
    byte[] record =
        ZnodeRecord.pack(Arrays.copyOfRange(bytes, name, bytes.length), stat, terms, data);
    boolean parent = creations != 0 || deletions != 0 || stat.pzxid() != stat.czxid();
    if (parent || SystemPaths.builtInChildren(znodePath) > 0) {
      addParent(depth, record, stat.pzxid(), creations, deletions);
    } else {
      addLeaf(depth, record);
    }
    check(
        Arrays.equals(path, 0, pathLength, bytes, 0, bytes.length),
        "%s has no parent before it",
        znodePath);
  }

  private void addParent(int depth, byte[] record, long pzxid, int created, int deleted) {
    ZnodeRecord.check(record);
    InnerZnode znode = new InnerZnode(generations.current(), record);
    znode.pzxid = pzxid;
    znode.created = created;
    znode.deleted = deleted;
    add(depth, record, znode);
    check(ZnodeRecord.owner(record) == 0, "%s is ephemeral, but had children", this);
    above.add(new Level(znode, pathLength));
    objects += depth == 0 ? 0 : 1;
  }

  private void addLeaf(int depth, byte[] record) {
    ZnodeRecord.check(record);
    add(depth, record, record);
    Level parent = above.get(above.size() - 1);
    parent.znode.descendants++;
    parent.znode.subtreeBytes += ZnodeRecord.dataLength(record);
    parent.znode.excessBelow += ZnodeRecord.excessBytes(pathLength, record);
  }

  /** Adds a slot to the children of its parent. */
  private void add(int depth, byte[] record, Object slot) {
    while (above.size() > Math.max(0, depth)) {
      endParent();
    }
    if (above.size() != depth || (depth == 0) != (root == null)) {
      throw new IllegalArgumentException("a znode at depth " + depth + " follows " + this);
    }
    if (depth == 0) {
      check(ZnodeRecord.nameLength(record) == 0, "the root has a name");
      check(slot instanceof InnerZnode, "the root has no children");
      root = (InnerZnode) slot;
      enter(0, record);
    } else {
      Level parent = above.get(depth - 1);
      enter(depth == 1 ? 0 : parent.pathLength, record);
      if (!follows(parent.newestChild, record)) {
        throw new IllegalArgumentException(this + " is out of order");
      }
      parent.newestChild = record;
      parent.znode.children = pages.append(parent.znode.children, slot);
      parent.znode.childCount++;
    }
    digest += ZnodeRecord.digestPart(record, TreeView.pathHash(path, pathLength));
    recordBytes += ZnodeRecord.heapBytes(record);
    if (ZnodeRecord.owner(record) != 0
        || ZnodeRecord.hasLifetime(record)
        || (pathLength > SYSTEM.length
            && Arrays.equals(path, 0, SYSTEM.length, SYSTEM, 0, SYSTEM.length))) {
      listed.add(new Listed(toString(), slot));
    }
  }

  private static boolean follows(byte @Nullable [] before, byte[] record) {
    int from = ZnodeRecord.nameFrom(record);
    int to = from + ZnodeRecord.nameLength(record);
    return before == null ? to > from : ZnodeRecord.compareName(before, record, from, to) < 0;
  }

  /** Makes the path of a znode the newest one. */
  private void enter(int parentLength, byte[] record) {
    int nameLength = ZnodeRecord.nameLength(record);
    pathLength = parentLength + 1 + nameLength;
    if (pathLength > path.length) {
      path = Arrays.copyOf(path, pathLength * 2);
    }
    path[parentLength] = '/';
    System.arraycopy(record, ZnodeRecord.nameFrom(record), path, parentLength + 1, nameLength);
    if (above.size() > TreeLimits.DEPTH_MAX
        || (pathLength > TreeLimits.PATH_CHARS_MAX && !TreeLimits.isPathPossible(toString()))) {
      throw new IllegalArgumentException("a path of " + pathLength + " bytes is too long");
    }
  }

  /** Completes the newest parent, because the next znode is not below it. */
  private void endParent() {
    Level level = above.remove(above.size() - 1);
    InnerZnode znode = level.znode;
    int builtIn =
        above.size() <= 1
            ? SystemPaths.builtInChildren(new String(path, 0, level.pathLength, UTF_8))
            : 0;
    check(
        znode.created - znode.deleted + builtIn == znode.childCount && !znode.isPristine(),
        "a znode has %d children after %d creations and %d deletions",
        znode.childCount,
        znode.created,
        znode.deleted);
    digest += znode.digestPart(TreeView.pathHash(path, level.pathLength));
    if (!above.isEmpty()) {
      InnerZnode parent = above.get(above.size() - 1).znode;
      parent.descendants += znode.descendants + 1;
      parent.subtreeBytes += znode.subtreeBytes;
      parent.excessBelow +=
          znode.excessBelow + ZnodeRecord.excessBytes(level.pathLength, znode.record);
    }
  }

  /** Completes the tree and returns its root. */
  InnerZnode finish() {
    while (!above.isEmpty()) {
      endParent();
    }
    if (root == null) {
      throw new IllegalArgumentException("a tree without a root");
    }
    return root;
  }

  /**
   * Visits the znodes that have an owner or a lifetime, and those below {@code /zookeeper}. Their
   * fields are complete after the tree was finished.
   */
  public void forEachListed(BiConsumer<String, FoundZnode> visitor) {
    listed.forEach(
        each ->
            visitor.accept(each.path, new FoundZnode(pages, each.path.getBytes(UTF_8), each.slot)));
  }

  /** The path of the newest znode. */
  @Override
  public String toString() {
    return new String(path, 0, pathLength, UTF_8);
  }

  private static void check(boolean condition, String format, Object... args) {
    if (!condition) {
      throw new IllegalArgumentException(String.format(Locale.ROOT, format, args));
    }
  }
}
