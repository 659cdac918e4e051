package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current size of a subtree with a quota. A special znode shows it instead of its own data.
 *
 * @param text as ZooKeeper writes it
 * @param acl of the root of the subtree, which a client must be allowed to read
 */
record QuotaFigures(byte[] text, List<Acl> acl) {
  /** The size that the znode at a path shows; null for all other znodes. */
  static @Nullable QuotaFigures shownBy(String path, TreeView tree) {
    String subtree = QuotaIndex.shownBy(path);
    if (subtree == null) {
      return null;
    }
    FoundZnode root = tree.at(subtree);
    TreeView.Size attachments = AttachmentRules.sizeBelow(tree, subtree);
    return root == null
        ? new QuotaFigures(QuotaLimits.stats(0, 0), Acl.OPEN)
        : new QuotaFigures(
            QuotaLimits.stats(
                root.descendants() + 1 - attachments.znodes(),
                root.subtreeBytes() - attachments.dataBytes()),
            root.acl());
  }

  /** The stat of the znode that shows this size. */
  ZnodeStat in(ZnodeStat stat) {
    return ShownStat.of(stat, stat.version(), text.length, stat.numChildren());
  }
}
