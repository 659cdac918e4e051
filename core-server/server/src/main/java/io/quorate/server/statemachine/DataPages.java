package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.PackedAcl;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Answers {@link ReadOp.ChildrenData}. A page lists the same names as a read of the children. It
 * has the data of a child only if a get would return exactly that data.
 */
final class DataPages {
  /** A page ends when it has caused this much work, so that other clients wait only briefly. */
  private static final int PAGE_BYTES_MAX = 128 << 10;

  /** For the name, the data and the access control list of one child. */
  private static final int CHILD_BYTES_MAX = 16 << 10;

  /** The work to check the permission of one identity. A client can have hundreds. */
  private static final int IDENTITY_BYTES = 16;

  private DataPages() {}

  static OpResult read(
      TreeView tree, FoundZnode parent, ReadOp.ChildrenData op, Requester requester) {
    List<OpResult.ChildZnodes.Child> page = new ArrayList<>();
    Iterator<FoundZnode> children = parent.childrenAfter(op.afterName());
    long bytes = 0;
    while (page.size() < op.limit() && bytes < PAGE_BYTES_MAX && children.hasNext()) {
      FoundZnode child = children.next();
      String name = child.name();
      String path = ZnodePath.child(op.path(), name);
      if (path.equals(Attachments.AREA)) {
        continue;
      }
      if (Attachments.contains(path)
          && AttachmentRules.aclOf(tree, path) instanceof PackedAcl acl) {
        bytes += acl.bytes();
      }
      // Clients do not see the built-in znodes as the tree stores them.
      boolean hasData =
          child.recordBytes() <= CHILD_BYTES_MAX
              && !SystemPaths.isOfZooKeeper(path)
              && AttachmentRules.mayRead(tree, path, child, requester.sessionId(), requester::may);
      page.add(new OpResult.ChildZnodes.Child(name, hasData ? child.data() : null));
      bytes += bytesOf(child, op) + (long) IDENTITY_BYTES * requester.identities().size();
    }
    return new OpResult.ChildZnodes(page, children.hasNext());
  }

  /** Estimates the work for a page, which is at least its size. */
  static long answerBytes(FoundZnode parent, ReadOp.ChildrenData op) {
    Iterator<FoundZnode> children = parent.childrenAfter(op.afterName());
    long bytes = 0;
    for (int i = 0; i < op.limit() && bytes < PAGE_BYTES_MAX && children.hasNext(); i++) {
      bytes += bytesOf(children.next(), op);
    }
    return bytes;
  }

  private static long bytesOf(FoundZnode child, ReadOp.ChildrenData op) {
    long content =
        child.recordBytes() <= CHILD_BYTES_MAX
            ? child.recordBytes()
            : child.name().getBytes(UTF_8).length;
    return OpResult.FIXED_BYTES + op.path().length() + content;
  }
}
