package io.quorate.server.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.XxHash64;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tree at one moment. Any thread may read it while the pin is open under which it was taken. A
 * {@link ZnodeTree} is a view of itself, which changes.
 *
 * <p>A path that is not valid names no znode.
 */
public class TreeView {
  private static final long PATH_SEED = 0x9D3A_51C7_20E4_B86FL;

  private static final byte[] PROTECTIONS = Protection.ALL.folder(ZnodePath.ROOT).getBytes(UTF_8);

  final ZnodePages pages;
  InnerZnode root;
  long digest;

  TreeView(ZnodePages pages, InnerZnode root, long digest) {
    this.pages = pages;
    this.root = root;
    this.digest = digest;
  }

  /** The sum of the hashes of all znodes. */
  public final long digest() {
    return digest;
  }

  /** Number of all znodes, with the root and the built-in ones. */
  public final long znodeCount() {
    return root.descendants + 1;
  }

  /** Finds the znode at a path; null if there is none. */
  public final @Nullable FoundZnode at(String path) {
    // The tree has only valid names. So only these invalid paths could be mistaken for a valid one.
    byte[] bytes = ByteWriter.utf8OrNull(path);
    if (bytes == null
        || !path.startsWith(ZnodePath.ROOT)
        || (path.endsWith("/") && path.length() > 1)) {
      return null;
    }
    Object slot = find(bytes);
    return slot == null ? null : new FoundZnode(pages, bytes, slot);
  }

  /** The size of a subtree with its root, see {@link ZnodeTree#excessBytes}. */
  public record Size(long znodes, long dataBytes, long excessBytes) {}

  /** Returns the sizes of the existing subtrees from the root down to a valid path. */
  public final List<Size> sizesAlong(String path) {
    byte[] bytes = path.getBytes(UTF_8);
    List<Size> sizes = new ArrayList<>();
    Object slot = root;
    int from = 1;
    while (slot instanceof InnerZnode znode) {
      long excess =
          ZnodeRecord.excessBytes(Math.max(1, from - 1), znode.record) + znode.excessBelow;
      sizes.add(new Size(znode.descendants + 1, znode.subtreeBytes, excess));
      int to = componentEnd(bytes, from, bytes.length);
      slot = from < bytes.length ? pages.find(znode.children, bytes, from, to) : null;
      from = to + 1;
    }
    if (slot instanceof byte[] leaf) {
      sizes.add(new Size(1, ZnodeRecord.dataLength(leaf), ZnodeRecord.excessBytes(from - 1, leaf)));
    }
    return sizes;
  }

  public final @Nullable ZnodeStat stat(String path) {
    FoundZnode found = at(path);
    return found == null ? null : found.stat();
  }

  public final boolean exists(String path) {
    return at(path) != null;
  }

  /** Whether any protection exists. Each write asks, so this allocates nothing. */
  public final boolean hasProtections() {
    return find(PROTECTIONS) != null;
  }

  /** Returns a valid path if it exists, and otherwise its nearest ancestor that exists. */
  public final String nearest(String path) {
    byte[] bytes = path.getBytes(UTF_8);
    int end = 0;
    for (Object slot = root; slot instanceof InnerZnode znode && end + 1 < bytes.length; ) {
      int to = componentEnd(bytes, end + 1, bytes.length);
      slot = pages.find(znode.children, bytes, end + 1, to);
      end = slot == null ? end : to;
    }
    return new String(bytes, 0, Math.max(1, end), UTF_8);
  }

  /** A cursor before the root. After a change of the tree, its cursors are invalid. */
  public final ZnodeCursor cursor() {
    return new ZnodeCursor(pages, root);
  }

  /** Whether the znode at a valid path, in UTF-8, has exactly this object as its record. */
  public final boolean hasRecord(byte[] path, Object record) {
    Object slot = find(path);
    return slot != null && ZnodePages.record(slot) == record;
  }

  /** The slot at a valid path; null if there is none. */
  final @Nullable Object find(byte[] path) {
    Object slot = root;
    int from = 1;
    while (slot != null && from < path.length) {
      int to = componentEnd(path, from, path.length);
      slot = slot instanceof InnerZnode znode ? pages.find(znode.children, path, from, to) : null;
      from = to + 1;
    }
    return slot;
  }

  /** Hash of the first {@code end} bytes of a path, for the digest. 0 stands for the root. */
  static long pathHash(byte[] path, int end) {
    return XxHash64.hash(path, 0, Math.max(1, end), PATH_SEED);
  }

  /** Index of the next {@code /}, or {@code end}. */
  static int componentEnd(byte[] path, int from, int end) {
    int to = from;
    while (to < end && path[to] != '/') {
      to++;
    }
    return to;
  }
}
