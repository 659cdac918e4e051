package io.quorate.server.console;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.server.access.Access;
import io.quorate.server.access.AclText;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.QuotaLimits;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The tree: single znodes, and pages of children. */
record TreeBrowser(ReadableTree tree) {
  private static final int PAGE_MAX = 100;

  /**
   * @param znodes in its subtree, with itself
   * @param bytes of data in its subtree
   * @param alias whether it only shows a request for a lock to other libraries
   * @param preview the beginning of its data; null if the user may not read it
   */
  record Row(
      String path,
      int children,
      long znodes,
      long bytes,
      long modifiedMillis,
      boolean ephemeral,
      boolean alias,
      @Nullable String preview) {}

  record Rows(List<Row> rows, boolean more) {}

  /** The limits of the subtree at {@code path}, and what it uses. */
  record Quota(String path, QuotaLimits limits, long znodes, long bytes) {}

  record Stat(
      String czxid,
      String mzxid,
      String pzxid,
      long createdMillis,
      int version,
      int cversion,
      int aversion,
      long expiresAtMillis,
      boolean container) {}

  /**
   * @param owner the session of an ephemeral znode
   */
  record Detail(
      Row row,
      Stat stat,
      Value value,
      List<String> acl,
      List<Quota> quotas,
      @Nullable String owner,
      String ownerName,
      @Nullable RecipeKind recipe) {}

  Detail one(String path) {
    FoundZnode znode = tree.require(path);
    ZnodeStat stat = znode.stat();
    SessionInfo owner = tree.session(znode.owner());
    return new Detail(
        row(path, znode),
        new Stat(
            Zxid.format(stat.czxid()),
            Zxid.format(stat.mzxid()),
            Zxid.format(stat.pzxid()),
            stat.ctimeMillis(),
            stat.version(),
            stat.cversion(),
            stat.aversion(),
            stat.expiresAtMillis(),
            znode.isContainer()),
        Value.of(ReadableTree.dataOf(znode)),
        Access.masked(znode.acl()).stream().map(AclText::of).toList(),
        quotasAbove(path),
        owner == null ? null : Zxid.format(owner.id()),
        owner == null ? "" : owner.clientName(),
        new RecipeFinder(tree).kindAt(path));
  }

  private List<Quota> quotasAbove(String path) {
    List<Quota> quotas = new ArrayList<>();
    for (String root = path; !root.equals(ZnodePath.ROOT); root = ZnodePath.parent(root)) {
      FoundZnode limits = tree.at(SystemPaths.QUOTAS + root + SystemPaths.LIMITS);
      FoundZnode subtree = tree.at(root);
      if (limits != null && subtree != null) {
        QuotaLimits parsed = QuotaLimits.parse(ReadableTree.dataOf(limits));
        quotas.add(new Quota(root, parsed, subtree.descendants() + 1, subtree.subtreeBytes()));
      }
    }
    return quotas;
  }

  /** Returns the children that begin with {@code prefix}, from the name {@code after} on. */
  Rows children(String path, String prefix, String after) {
    FoundZnode parent = tree.require(path);
    List<String> names = new ArrayList<>();
    if (after.isEmpty()
        && !prefix.isEmpty()
        && !prefix.contains("/")
        && tree.state().tree().exists(ZnodePath.child(path, prefix))) {
      names.add(prefix);
    }
    OpResult.ChildNames page = parent.children(after.isEmpty() ? prefix : after, PAGE_MAX);
    List<String> matching = page.names().stream().filter(name -> name.startsWith(prefix)).toList();
    names.addAll(matching);
    return new Rows(
        names.stream().map(name -> child(ZnodePath.child(path, name))).toList(),
        page.more() && matching.size() == page.names().size());
  }

  private Row child(String path) {
    FoundZnode znode = tree.at(path);
    return znode == null ? new Row(path, 0, 0, 0, 0, false, false, null) : row(path, znode);
  }

  Row row(String path, FoundZnode znode) {
    tree.budget().spend(path.length());
    return new Row(
        path,
        znode.childCount(),
        znode.descendants() + 1,
        znode.subtreeBytes(),
        znode.stat().mtimeMillis(),
        znode.owner() != 0,
        RequestNames.isAlias(znode.name()),
        Value.preview(ReadableTree.dataOf(znode)));
  }
}
