package io.quorate.server.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.base.Invariant;
import io.quorate.server.base.OrderedPages;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Visits all znodes depth-first: a znode before its children, and children in name order. It does
 * not recurse, because a path can have thousands of components.
 */
public final class ZnodeCursor {
  private final ZnodePages pages;
  private final InnerZnode root;

  /** The znodes above the current one, the nearest first. */
  private final ArrayDeque<Level> above = new ArrayDeque<>();

  private byte[] path = {'/'};
  private @Nullable Object slot;

  /** A znode whose children are being visited. Its path is a prefix of the current path. */
  private record Level(int pathLength, OrderedPages.Cursor<Object> children) {}

  ZnodeCursor(ZnodePages pages, InnerZnode root) {
    this.pages = pages;
    this.root = root;
  }

  /** Moves to the next znode; false after the last one. */
  public boolean next() {
    if (slot == null) {
      slot = root;
      return true;
    }
    if (slot instanceof InnerZnode parent) {
      above.push(new Level(path.length, pages.all(parent.children)));
    }
    return skipSubtree();
  }

  /** Moves to the next znode that is not below the current one; false if there is none. */
  public boolean skipSubtree() {
    while (!above.isEmpty()) {
      Level level = above.element();
      if (level.children.hasNext()) {
        slot = level.children.next();
        path = ZnodeRecord.path(path, level.pathLength, ZnodePages.record(slot));
        return true;
      }
      above.remove();
    }
    return false;
  }

  /** Number of components in the path; 0 for the root. */
  public int depth() {
    return above.size();
  }

  public String path() {
    return new String(path, UTF_8);
  }

  /** The current znode. */
  public FoundZnode znode() {
    return new FoundZnode(pages, path, current());
  }

  /** What this znode adds to {@link TreeView#digest}. */
  public long digestPart() {
    long pathHash = TreeView.pathHash(path, path.length);
    long ofChildren = slot instanceof InnerZnode znode ? znode.digestPart(pathHash) : 0;
    return ZnodeRecord.digestPart(ZnodePages.record(current()), pathHash) + ofChildren;
  }

  /** The packed part of the current znode. */
  byte[] record() {
    return ZnodePages.record(current());
  }

  /** The current znode if it has or had children; otherwise null. */
  @Nullable InnerZnode parent() {
    return slot instanceof InnerZnode znode && !znode.isPristine() ? znode : null;
  }

  private Object current() {
    return Invariant.present(slot, "the cursor is before the first znode");
  }
}
