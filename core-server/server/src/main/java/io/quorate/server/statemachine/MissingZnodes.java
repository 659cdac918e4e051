package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.ZnodeTerms;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@link CreateMode#EPHEMERAL_TTL}, which tell a znode that its owner has removed from
 * one whose owner has lost contact. See ADR 0041.
 *
 * <p>When its session expires, {@code /a/b} moves to {@code /a/.quorate-missing/b}. It is forgotten
 * after its time to live, or when {@code /a/b} is created again.
 *
 * <p>Repeated expiries must not fill the tree, so each new znode replaces a missing one. A deletion
 * also forgets one if at least as many present ones remain. These steps belong to the transaction
 * that causes them, because a client may not delete the znodes of another.
 */
final class MissingZnodes {
  /** Limits the search for a predecessor. */
  private static final int SEARCHED_MAX = 16;

  private MissingZnodes() {}

  /**
   * Returns whether a znode without an owner is a missing one. Only the servers create those, so no
   * protection has to keep them.
   */
  static boolean isOne(String parent, long ttlMillis) {
    return ttlMillis != 0 && parent.endsWith("/" + ZnodePath.MISSING);
  }

  /** Removes an ephemeral znode whose session has expired or was closed. */
  static void endWithSession(ApplyContext context, String path, boolean hasExpired) {
    FoundZnode found = context.existing(path);
    if (!hasExpired || !canBeMissed(found)) {
      leave(context, null, path, found);
      return;
    }
    byte[] data = found.data().data();
    ZnodeTerms terms = found.terms();
    context.delete(null, path, found);
    String moved = movedPath(path);
    if (!TreeLimits.isPathPossible(moved)
        || SystemPaths.isSystem(path)
        || context.tree().exists(moved)) {
      return;
    }
    String folder = ZnodePath.parent(moved);
    if (!context.tree().exists(folder)) {
      List<Acl> acl = context.existing(ZnodePath.parent(path)).acl();
      context.createUnasked(folder, null, new ZnodeTerms(acl, 0, 0, 0, 0, true));
    }
    if (context.existing(folder).owner() == 0) { // a client can have taken the name
      context.createUnasked(moved, data, terms);
    }
  }

  /** Prefers the newest one, because in a crash loop that is the previous run. */
  private static @Nullable String predecessor(
      ApplyContext context, String parent, FoundZnode folder) {
    String newest = null;
    long newestZxid = 0;
    for (String name : folder.children("", SEARCHED_MAX).names()) {
      String path = ZnodePath.child(parent, name);
      context.addWork(WriteCost.ofParent(path));
      FoundZnode missing = find(context, path);
      if (missing != null && missing.stat().czxid() > newestZxid) {
        newest = movedPath(path);
        newestZxid = missing.stat().czxid();
      }
    }
    return newest;
  }

  /**
   * Deletes a znode without keeping it as missing.
   *
   * @param op null unless a client deletes it
   */
  static void leave(ApplyContext context, @Nullable WriteOp op, String path, FoundZnode found) {
    String spare = canBeMissed(found) ? spareBeside(context, path, true) : null;
    context.delete(op, path, found);
    if (spare != null) {
      forget(context, spare);
    }
  }

  /** Follows the creation of a znode that can be missed. */
  static void arrived(ApplyContext context, String path) {
    String spare =
        find(context, path) != null ? movedPath(path) : spareBeside(context, path, false);
    if (spare != null) {
      forget(context, spare);
    }
  }

  /** Returns the missing znode that once had this path; null if there is none. */
  static @Nullable FoundZnode find(ApplyContext context, String path) {
    FoundZnode found = context.tree().at(movedPath(path));
    // A client can have put other znodes into the folder.
    return found != null
            && found.owner() == 0
            && found.childCount() == 0
            && found.terms().ttlMillis() != 0
        ? found
        : null;
  }

  /** Returns the missing sibling that a creation or deletion replaces; null if there is none. */
  private static @Nullable String spareBeside(ApplyContext context, String path, boolean leaves) {
    FoundZnode folder = context.tree().at(ZnodePath.parent(movedPath(path)));
    if (folder == null || folder.childCount() == 0) {
      return null;
    }
    FoundZnode parent = context.existing(ZnodePath.parent(path));
    int present = parent.childCount() - HiddenFolders.of(parent).size();
    int missing = folder.childCount();
    // The last missing znode stays until two present ones exist, or its time to live ends.
    boolean isSpare = leaves ? present > missing : present + missing > 2;
    return isSpare ? predecessor(context, ZnodePath.parent(path), folder) : null;
  }

  private static void forget(ApplyContext context, String path) {
    context.addWork(context.existing(path).recordBytes());
    context.deleteExpired(path);
  }

  private static boolean canBeMissed(FoundZnode znode) {
    return znode.hasLifetime() && znode.owner() != 0 && znode.terms().ttlMillis() != 0;
  }

  private static String movedPath(String path) {
    String folder = ZnodePath.child(ZnodePath.parent(path), ZnodePath.MISSING);
    return ZnodePath.child(folder, ZnodePath.name(path));
  }
}
