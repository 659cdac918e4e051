package io.quorate.server.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.Generations;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.OrderedPages.Page;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current tree. Each znode has an ordered map of its children; there is no map of all paths. A
 * change copies the objects between the root and the znode that an open view can see. It changes
 * the others in place.
 *
 * <p>{@code cversion} is the number of creations and deletions of direct children. The number in a
 * sequential name is the number of creations. Built-in znodes do not count. So a new {@code /} has
 * {@code cversion} 0, where ZooKeeper shows -1, and its first sequential child has number 0, as in
 * ZooKeeper.
 *
 * <p>Only the node thread may change the tree or call {@link #view}.
 */
public final class ZnodeTree extends TreeView {
  /** Approximate memory of an {@link InnerZnode} and its first page. */
  private static final long OBJECT_BYTES = 224;

  private static final ZnodeStat ZERO = new ZnodeStat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
  private static final byte[] EMPTY = {};

  private final Generations generations;
  private long recordBytes;

  /** Number of znodes below the root that are an {@link InnerZnode}. */
  private long objects;

  /** Creates a tree with only the built-in znodes. Their zxids and times are 0. */
  public ZnodeTree(Generations generations) {
    super(
        new ZnodePages(generations),
        new InnerZnode(
            generations.current(), ZnodeRecord.pack(EMPTY, ZERO, ZnodeTerms.USUAL, EMPTY)),
        0);
    this.generations = generations;
    TreeBuilder builtIn = builder();
    ZnodeTerms readOnly = new ZnodeTerms(Acl.READ_ONLY, 0, 0, 0, 0, false);
    builtIn.add(ZnodePath.ROOT, ZERO, ZnodeTerms.USUAL, 0, 0, EMPTY);
    builtIn.add(SystemPaths.ROOT, ZERO, ZnodeTerms.USUAL, 0, 0, EMPTY);
    builtIn.add(SystemPaths.CONFIG, ZERO, readOnly, 0, 0, EMPTY);
    builtIn.add(SystemPaths.QUOTAS, ZERO, ZnodeTerms.USUAL, 0, 0, EMPTY);
    become(builtIn);
  }

  /** Returns a builder for {@link #become}. */
  public TreeBuilder builder() {
    return new TreeBuilder(pages, generations);
  }

  /**
   * Replaces all znodes by those of a builder. There must be no view.
   *
   * @throws IllegalArgumentException if the new tree is impossible
   */
  public void become(TreeBuilder built) {
    root = built.finish();
    digest = built.digest;
    recordBytes = built.recordBytes;
    objects = built.objects;
    if (!exists(SystemPaths.CONFIG) || !exists(SystemPaths.QUOTAS)) {
      throw new IllegalArgumentException("a built-in znode is missing");
    }
  }

  /** Approximate memory of the tree. Equal trees have equal values. */
  public long bytes() {
    return recordBytes + objects * OBJECT_BYTES;
  }

  /** Bytes of a znode's path and list beyond {@link TreeLimits#UNCOUNTED_BYTES}. */
  public static int excessBytes(String path, List<Acl> acl) {
    return ZnodeRecord.excessBytes(path.getBytes(UTF_8).length, acl);
  }

  /** A view of the current tree, which costs O(1). It is valid as long as an open pin. */
  public TreeView view() {
    return new TreeView(pages, root, digest);
  }

  /** A state for {@link #rollBack}. Close the pin to keep the changes. Savepoints do not nest. */
  public record Savepoint(Generations.Pin pin, TreeView tree, long recordBytes, long objects) {}

  public Savepoint savepoint() {
    return new Savepoint(generations.pin(), view(), recordBytes, objects);
  }

  /** Reverts all changes since a savepoint, and closes its pin. */
  public void rollBack(Savepoint savepoint) {
    Invariant.check(!savepoint.pin.isClosed(), "the savepoint was released");
    root = savepoint.tree.root;
    digest = savepoint.tree.digest;
    recordBytes = savepoint.recordBytes;
    objects = savepoint.objects;
    generations.views().rollBack();
    savepoint.pin.close();
  }

  /**
   * Adds a znode and returns its stat. The path must be valid and new. Its parent must exist and
   * must not be ephemeral.
   *
   * @param owner session id of an ephemeral znode, otherwise 0
   */
  public ZnodeStat create(
      String path,
      byte @Nullable [] data,
      long owner,
      ZnodeTerms terms,
      long zxid,
      long timeMillis) {
    return create(path, data, owner, terms, zxid, timeMillis, timeMillis);
  }

  /** As above, for a znode that keeps an earlier creation time. */
  public ZnodeStat create(
      String path,
      byte @Nullable [] data,
      long owner,
      ZnodeTerms terms,
      long zxid,
      long ctimeMillis,
      long timeMillis) {
    byte[] bytes = path.getBytes(UTF_8);
    ZnodeStat stat =
        new ZnodeStat(zxid, zxid, zxid, ctimeMillis, timeMillis, 0, 0, 0, owner, 0, 0, 0);
    byte[] record = ZnodeRecord.pack(name(bytes), stat, terms, data);
    int slash = lastSlash(bytes);
    long parentHash = pathHash(bytes, slash);
    InnerZnode parent =
        ownedPath(bytes, slash, 1, length(data), ZnodeRecord.excessBytes(bytes.length, record));
    digest -= parent.digestPart(parentHash);
    parent.children = pages.insert(parent.children, bytes, slash + 1, bytes.length, record);
    parent.childCount++;
    parent.created++;
    parent.pzxid = zxid;
    digest += parent.digestPart(parentHash);
    count(pathHash(bytes, bytes.length), record, 1);
    return ZnodeRecord.stat(record);
  }

  /**
   * Removes a znode, which must exist and have no children, and must not be built in.
   *
   * @return its parent after the change
   */
  public FoundZnode delete(FoundZnode found, long zxid) {
    byte[] bytes = found.path;
    int slash = lastSlash(bytes);
    long hash = pathHash(bytes, bytes.length);
    InnerZnode znode = found.inner;
    if (znode != null) {
      Invariant.check(
          znode.childCount == 0, "the znode to delete has %d children", znode.childCount);
      digest -= znode.digestPart(hash);
      objects--;
      generations.views().retire(znode.stamp, OBJECT_BYTES);
    }
    retire(found, hash);
    long parentHash = pathHash(bytes, slash);
    int excess = ZnodeRecord.excessBytes(bytes.length, found.record);
    InnerZnode parent = ownedPath(bytes, slash, -1, -found.stat().dataLength(), -excess);
    digest -= parent.digestPart(parentHash);
    parent.children = pages.remove(childrenOf(parent), bytes, slash + 1, bytes.length);
    parent.childCount--;
    parent.deleted++;
    parent.pzxid = zxid;
    digest += parent.digestPart(parentHash);
    return new FoundZnode(pages, Arrays.copyOf(bytes, Math.max(1, slash)), parent);
  }

  /** Replaces the data of a znode. Returns its new stat. */
  public ZnodeStat setData(
      FoundZnode znode, byte @Nullable [] data, int version, long zxid, long timeMillis) {
    byte[] changed = ZnodeRecord.changed(znode.record, data, version, zxid, timeMillis);
    return replace(znode, changed, length(data) - znode.stat().dataLength());
  }

  /** Replaces access and lifetime of a znode. Returns its new stat. */
  public ZnodeStat setTerms(FoundZnode znode, ZnodeTerms terms) {
    return replace(znode, ZnodeRecord.withTerms(znode.record, terms), 0);
  }

  private ZnodeStat replace(FoundZnode found, byte[] changed, int moreData) {
    byte[] path = found.path;
    long hash = pathHash(path, path.length);
    retire(found, hash);
    count(hash, changed, 1);
    int moreExcess =
        ZnodeRecord.excessBytes(path.length, changed)
            - ZnodeRecord.excessBytes(path.length, found.record);
    if (found.inner != null) {
      InnerZnode znode = ownedPath(path, path.length, 0, moreData, moreExcess);
      znode.excessBelow -= moreExcess; // it is not below itself
      znode.record = changed;
      return znode.stat();
    }
    int slash = lastSlash(path);
    InnerZnode parent = ownedPath(path, slash, 0, moreData, moreExcess);
    parent.children = pages.replace(childrenOf(parent), path, slash + 1, path.length, changed);
    return ZnodeRecord.stat(changed);
  }

  /** Removes the record of a znode from the sums. Open views may keep it. */
  private void retire(FoundZnode found, long pathHash) {
    count(pathHash, found.record, -1);
    generations.views().retire(found.path, found.record, ZnodeRecord.heapBytes(found.record));
  }

  /** Adds a record to the sums, or removes it with {@code times} -1. */
  private void count(long pathHash, byte[] record, int times) {
    digest += times * ZnodeRecord.digestPart(record, pathHash);
    recordBytes += times * ZnodeRecord.heapBytes(record);
  }

  /**
   * Finds the znode at the first {@code end} bytes of a path, and makes it and all znodes above it
   * objects that no view can see. Adds {@code more} to their numbers of descendants, and {@code
   * moreData} and {@code moreExcess} to the sizes of their subtrees.
   */
  private InnerZnode ownedPath(byte[] path, int end, int more, int moreData, int moreExcess) {
    root = owned(root);
    InnerZnode at = root;
    at.descendants += more;
    at.subtreeBytes += moreData;
    at.excessBelow += moreExcess;
    int from = 1;
    while (from < end) {
      int to = componentEnd(path, from, end);
      Page<Object> children = childrenOf(at);
      Object slot =
          Invariant.present(
              pages.find(children, path, from, to), "a znode above the changed one is missing");
      InnerZnode next =
          slot instanceof InnerZnode znode
              ? owned(znode)
              : new InnerZnode(generations.current(), (byte[]) slot);
      if (next != slot) {
        at.children = pages.replace(children, path, from, to, next);
        objects += slot instanceof InnerZnode ? 0 : 1;
      }
      next.descendants += more;
      next.subtreeBytes += moreData;
      next.excessBelow += moreExcess;
      at = next;
      from = to + 1;
    }
    return at;
  }

  private InnerZnode owned(InnerZnode znode) {
    if (!generations.isShared(znode.stamp)) {
      return znode;
    }
    generations.views().retire(znode.stamp, OBJECT_BYTES);
    return znode.copy(generations.current());
  }

  private static Page<Object> childrenOf(InnerZnode znode) {
    return Invariant.present(znode.children, "a znode above the changed one has no children");
  }

  private static int length(byte @Nullable [] data) {
    return data == null ? 0 : data.length;
  }

  private static byte[] name(byte[] path) {
    return Arrays.copyOfRange(path, lastSlash(path) + 1, path.length);
  }

  private static int lastSlash(byte[] path) {
    int at = path.length - 1;
    while (path[at] != '/') {
      at--;
    }
    return at;
  }
}
