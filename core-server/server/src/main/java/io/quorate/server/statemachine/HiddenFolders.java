package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import java.util.List;

/** The children that ZooKeeper's clients do not see, see {@link ZnodePath#HIDDEN_PREFIX}. */
final class HiddenFolders {
  /** A znode with more hidden children is not empty. */
  private static final int FOLDERS_MAX = 2;

  /** The work to delete a znode, without its data and its path. See {@link WriteCost}. */
  private static final int DELETION_WORK = 1 << 10;

  private HiddenFolders() {}

  /** Returns the names of the hidden children. */
  static List<String> of(FoundZnode parent) {
    return parent.children(ZnodePath.HIDDEN_PREFIX, FOLDERS_MAX).names().stream()
        .filter(ZnodePath::isHidden)
        .toList();
  }

  /**
   * Deletes the hidden folders of a znode that has no other children, or refuses the operation.
   * Such a znode looks empty to ZooKeeper's clients, so they must be able to delete it.
   */
  static void deleteBelow(ApplyContext context, String path, FoundZnode parent) {
    // A transaction could empty large folders and undo that, at no cost to its client.
    unless(!context.isMulti() || parent.descendants() <= FOLDERS_MAX, ErrorCode.NOT_EMPTY);
    unless(parent.childCount() <= FOLDERS_MAX, ErrorCode.NOT_EMPTY);
    List<String> folders = of(parent).stream().map(name -> ZnodePath.child(path, name)).toList();
    long work = parent.descendants() * (DELETION_WORK + path.length()) + parent.subtreeBytes();
    unless(
        folders.size() == parent.childCount()
            && work <= WriteCost.WORK_MAX
            && !SystemPaths.isSystem(path)
            && context.may(Acl.DELETE, parent.acl()),
        ErrorCode.NOT_EMPTY);
    for (String folder : folders) {
      FoundZnode found = context.existing(folder);
      unless(
          found.descendants() == found.childCount() && context.may(Acl.DELETE, found.acl()),
          ErrorCode.NOT_EMPTY);
    }
    for (String folder : folders) {
      while (context.existing(folder).childCount() > 0) {
        String first = context.existing(folder).children("", 1).names().get(0);
        context.deleteExpired(ZnodePath.child(folder, first));
      }
      context.deleteExpired(folder);
    }
  }

  /**
   * Refuses a change of a hidden znode unless the client may write the visible znode above it. The
   * tools of ZooKeeper cannot take a permission away from a folder that they do not see.
   */
  static void requireWriteAbove(ApplyContext context, String path) {
    int end = path.indexOf("/" + ZnodePath.HIDDEN_PREFIX);
    FoundZnode above = end < 0 ? null : context.tree().at(path.substring(0, Math.max(1, end)));
    unless(above == null || context.may(Acl.WRITE, above.acl()), ErrorCode.NO_AUTH);
  }
}
