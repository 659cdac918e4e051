package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.ErrorCode;
import io.quorate.data.ZnodePath;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import java.util.ArrayList;
import java.util.List;

/** The children that ZooKeeper's clients do not see, see {@link ZnodePath#HIDDEN_PREFIX}. */
final class HiddenFolders {
  /** A service has one for missing instances and one for overrides. */
  private static final int FOLDERS_MAX = 2;

  /** Limits the work of one deletion. */
  private static final int DELETED_MAX = 1_000;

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
    List<String> folders = of(parent);
    unless(
        folders.size() == parent.childCount()
            && parent.descendants() <= DELETED_MAX
            && parent.descendants() * WriteCost.ofParent(path) <= WriteCost.WORK_MAX
            && !SystemPaths.isSystem(path)
            && context.may(Acl.DELETE, parent.acl()),
        ErrorCode.NOT_EMPTY);
    List<String> below = new ArrayList<>();
    for (String name : folders) {
      String folder = ZnodePath.child(path, name);
      FoundZnode found = context.existing(folder);
      unless(
          found.descendants() == found.childCount() && context.may(Acl.DELETE, found.acl()),
          ErrorCode.NOT_EMPTY);
      found.children("", DELETED_MAX).names().forEach(it -> below.add(ZnodePath.child(folder, it)));
      below.add(folder);
    }
    unless(below.size() == parent.descendants(), ErrorCode.NOT_EMPTY);
    for (String each : below) {
      context.addWork(WriteCost.ofParent(each));
      context.deleteExpired(each);
    }
  }
}
