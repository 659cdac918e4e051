package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.access.Access;
import io.quorate.server.session.EphemeralIndex;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.session.SessionsView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeTerms;
import java.util.List;

/**
 * Answers the reads of connections and of transactions. The first check that fails determines the
 * error: first whether the znode exists (NO_NODE), then whether the client may READ it (NO_AUTH).
 *
 * <p>As in ZooKeeper, an invalid path is a znode that does not exist; only exists refuses a NUL.
 * The access control list needs READ or ADMIN, and shows the hashes of digest identities only to
 * clients with ADMIN. A client may always read its own ephemeral znodes and identities.
 */
final class Reads {
  private Reads() {}

  /** Decides whether the client has a permission. */
  interface Permissions {
    boolean may(int permission, List<Acl> acl);
  }

  static OpResult answer(
      TreeView tree,
      TreeView history,
      SessionsView sessions,
      EphemeralIndex ephemerals,
      ReadOp op,
      Requester requester,
      Permissions permissions) {
    if (op instanceof ReadOp.History || op instanceof ReadOp.ValueAt) {
      return new HistoryReads(tree, history, permissions).answer(op);
    }
    if (op instanceof ReadOp.WhoAmI) {
      return new OpResult.Identities(
          requester.identities().stream().map(Identity::masked).toList());
    }
    if (op instanceof ReadOp.Ephemerals own) {
      return ephemerals.page(requester.sessionId(), own.path(), own.afterPath(), own.limit());
    }
    boolean exists = op instanceof ReadOp.Exists;
    if (exists && op.path().indexOf('\0') >= 0) {
      return OpResult.Failure.of(ErrorCode.BAD_ARGUMENTS);
    }
    FoundZnode found = tree.at(op.path());
    if (found == null) {
      return exists ? new OpResult.Existence(null) : OpResult.Failure.of(ErrorCode.NO_NODE);
    }
    boolean readsOwnList = op instanceof ReadOp.GetAcl && !Attachments.contains(op.path());
    boolean may =
        readsOwnList
            ? permissions.may(Acl.READ | Acl.ADMIN, found.acl())
            : AttachmentRules.mayRead(tree, op.path(), found, requester.sessionId(), permissions);
    if (!may) {
      return OpResult.Failure.of(ErrorCode.NO_AUTH);
    }
    if (op instanceof ReadOp.ChildrenData page) {
      return DataPages.read(tree, found, page, requester);
    }
    if (op instanceof ReadOp.GetLifetime) {
      ZnodeTerms terms = found.terms();
      SessionInfo owner = found.owner() == 0 ? null : sessions.info(found.owner());
      return new OpResult.Lifetime(
          terms.container(),
          terms.ttlMillis(),
          terms.expiresAtMillis(),
          owner == null ? 0 : owner.timeoutMillis());
    }
    return answer(tree, op, found, permissions);
  }

  /** Lists {@code /zookeeper} without the attachments. */
  private static OpResult systemChildren(FoundZnode found, ReadOp.Children op, ZnodeStat stat) {
    String area = ZnodePath.name(Attachments.AREA);
    OpResult.ChildNames page = found.children(op.afterName(), op.limit());
    if (page.more() && page.names().equals(List.of(area))) {
      page = found.children(area, op.limit());
    }
    return new OpResult.ChildNames(
        page.names().stream().filter(name -> !name.equals(area)).toList(), page.more(), stat);
  }

  private static OpResult answer(
      TreeView tree, ReadOp op, FoundZnode found, Permissions requester) {
    QuotaFigures figures = QuotaFigures.shownBy(op.path(), tree);
    ZnodeStat stat = figures == null ? found.stat() : figures.in(found.stat());
    boolean hidesChild = op.path().equals(SystemPaths.ROOT) && tree.exists(Attachments.AREA);
    if (hidesChild) {
      stat = ShownStat.of(stat, stat.version(), stat.dataLength(), stat.numChildren() - 1);
    }
    if (op instanceof ReadOp.Get) {
      if (figures == null) {
        return hidesChild ? new OpResult.Data(found.data().data(), stat) : found.data();
      }
      return requester.may(Acl.READ, figures.acl())
          ? new OpResult.Data(figures.text(), stat)
          : OpResult.Failure.of(ErrorCode.NO_AUTH);
    }
    if (op instanceof ReadOp.Exists) {
      return new OpResult.Existence(stat);
    }
    if (op instanceof ReadOp.Children children) {
      if (hidesChild) {
        return systemChildren(found, children, stat);
      }
      OpResult.ChildNames page = found.children(children.afterName(), children.limit());
      return new OpResult.ChildNames(page.names(), page.more(), stat);
    }
    if (op instanceof ReadOp.SubtreeCount) {
      long below = found.descendants() - AttachmentRules.sizeBelow(tree, op.path()).znodes();
      return new OpResult.Count(below);
    }
    List<Acl> acl = found.acl();
    return new OpResult.AclRead(
        requester.may(Acl.ADMIN, acl) ? List.copyOf(acl) : Access.masked(acl), stat);
  }

  /** Returns 0 for the operations whose result is always small. */
  static long answerBytes(TreeView tree, TreeView history, ReadOp op) {
    if (op instanceof ReadOp.History || op instanceof ReadOp.ValueAt) {
      long old = HistoryStore.weight(history.at(HistoryStore.TOP + op.path()));
      long present =
          op instanceof ReadOp.ValueAt ? answerBytes(tree, history, new ReadOp.Get(op.path())) : 0;
      return Math.max(present, Math.min(DataLimits.DATA_BYTES_MAX, old));
    }
    if (op instanceof ReadOp.Ephemerals) {
      return TreeLimits.PAGE_BYTES_MAX / 16; // rare, and it depends on the requester
    }
    boolean mayBeLarge =
        op instanceof ReadOp.Get
            || op instanceof ReadOp.GetAcl
            || op instanceof ReadOp.Children
            || op instanceof ReadOp.ChildrenData;
    FoundZnode found = mayBeLarge ? tree.at(op.path()) : null;
    if (found == null) {
      return 0;
    }
    if (op instanceof ReadOp.ChildrenData page) {
      return DataPages.answerBytes(found, page);
    }
    return op instanceof ReadOp.Children children
        ? found.childrenBytes(children.afterName(), children.limit())
        : found.recordBytes();
  }
}
