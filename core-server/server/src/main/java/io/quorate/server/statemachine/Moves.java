package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Utf8Size;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.WriteOp.Move.Marker;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.ZnodeTerms;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link WriteOp.Move}. It can fail after its first change, so it always runs in a multi.
 *
 * <p>A move must work when the memory or a quota is used up, because it can be the only way to free
 * them. So a longer path counts as growth only if it exceeds {@link #USUAL_PATH_BYTES}.
 */
final class Moves {
  private static final int USUAL_PATH_BYTES = 768;
  private static final byte[] EMPTY = {};

  private Moves() {}

  static OpResult apply(ApplyContext context, WriteOp.Move op) {
    unless(isValid(op), ErrorCode.BAD_ARGUMENTS);
    FoundZnode from = context.require(op.path(), op);
    unless(context.may(Acl.READ, from.acl()), ErrorCode.NO_AUTH);
    FoundZnode to = context.require(op.to());
    unless(context.may(Acl.CREATE, to.acl()), ErrorCode.NO_AUTH);
    HiddenFolders.requireWriteAbove(context, op.to());
    unless(to.owner() == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
    String address = op.marker() == Marker.ADDRESSED ? address(context, op) : "";
    if (address == null || isBlocked(context, op)) {
      return new OpResult.Moved(context.timeMillis(), true, List.of(), List.of());
    }

    long bytesBefore = context.stateBytes();
    MovableChildren search = search(context, from, op);
    List<FoundZnode> chosen =
        search.choose(context.timeMillis(), DataLimits.DATA_BYTES_MAX - context.answerBytes());
    addWork(context, search.work());
    List<OpResult.Moved.Child> children = new ArrayList<>(chosen.size());
    for (FoundZnode child : chosen) {
      children.add(move(context, op, address, child));
    }
    context.addMovedBytes(context.stateBytes() - bytesBefore);
    updateMarker(context, op, !chosen.isEmpty());

    // The marker can be the old parent itself.
    FoundZnode left = context.tree().at(op.path());
    List<String> remaining = List.of();
    if (left != null && left.childCount() > 0) {
      search = search(context, left, op);
      remaining = search.firstNames();
      addWork(context, search.work());
    }
    OpResult result = new OpResult.Moved(context.timeMillis(), false, children, remaining);
    context.addMovedBytes(result.bytes());
    return result;
  }

  private static boolean isValid(WriteOp.Move op) {
    for (WriteOp.Move.Range range : op.ranges()) {
      if (!range.isValid()) {
        return false;
      }
    }
    return isOrdinary(op.path())
        && isOrdinary(op.to())
        && !op.path().equals(op.to())
        && (op.marker() == Marker.NONE ? op.markerPath().isEmpty() : isOrdinary(op.markerPath()))
        && op.limit() >= 0
        && op.limit() <= WriteOp.Move.LIMIT_MAX
        && !op.ranges().isEmpty()
        && op.ranges().size() <= WriteOp.Move.RANGES_MAX
        && op.dropChars() >= 0
        && op.prefix().length() <= WriteOp.Move.PREFIX_CHARS_MAX
        && op.prefix().indexOf('/') < 0
        && op.dueAfterMillis() >= WriteOp.Move.KEEPS_TIME;
  }

  private static boolean isOrdinary(String path) {
    return ZnodePath.isValid(path) && !SystemPaths.isSystem(path);
  }

  private static boolean isBlocked(ApplyContext context, WriteOp.Move op) {
    boolean canBlock = op.marker() == Marker.UNLESS || op.marker() == Marker.CLAIMING;
    FoundZnode marker = canBlock ? context.tree().at(op.markerPath()) : null;
    unless(marker == null || context.may(Acl.READ, marker.acl()), ErrorCode.NO_AUTH);
    return marker != null;
  }

  /** Returns null unless the marker has a valid address. */
  private static @Nullable String address(ApplyContext context, WriteOp.Move op) {
    FoundZnode marker = context.tree().at(op.markerPath());
    if (marker == null) {
      return null;
    }
    unless(context.may(Acl.READ, marker.acl()), ErrorCode.NO_AUTH);
    if (marker.stat().dataLength() > WriteOp.Move.ADDRESS_BYTES_MAX) {
      return null;
    }
    String text = StandardCharsets.ISO_8859_1.decode(marker.dataView()).toString();
    return text.chars().allMatch(c -> c > ' ' && c <= '~' && c != '/') ? text : null;
  }

  private static void updateMarker(ApplyContext context, WriteOp.Move op, boolean hasMoved) {
    String path = op.markerPath();
    if (op.marker() == Marker.CLAIMING && hasMoved) {
      Operations.create(context, new WriteOp.Create(path, EMPTY, CreateMode.PERSISTENT), op);
    } else if (op.marker() == (hasMoved ? Marker.ADDRESSED : Marker.PASSING)
        && context.tree().exists(path)) {
      Operations.delete(context, new WriteOp.Delete(path, WriteOp.ANY_VERSION), op);
    }
  }

  private static MovableChildren search(ApplyContext context, FoundZnode parent, WriteOp.Move op) {
    return new MovableChildren(parent, op, WriteCost.WORK_MAX - context.work());
  }

  /** Refuses at once, because the search may have ended early. */
  private static void addWork(ApplyContext context, long work) {
    context.addWork(work);
    long all = context.work();
    unless(all <= WriteCost.WORK_MAX, ErrorCode.REQUEST_TOO_LARGE, WriteCost.WORK_MAX, all);
  }

  private static OpResult.Moved.Child move(
      ApplyContext context, WriteOp.Move op, String address, FoundZnode child) {
    String oldName = child.name();
    String name = address.concat(newName(op, oldName, context.timeMillis()));
    String oldPath = ZnodePath.child(op.path(), oldName);
    String path = ZnodePath.child(op.to(), name);
    List<Acl> acl = child.acl();
    unless(!op.withData() || context.may(Acl.READ, acl), ErrorCode.NO_AUTH);
    Operations.checkDeletion(context, oldPath, child);
    unless(!name.isEmpty() && TreeLimits.isPathPossible(path), ErrorCode.BAD_ARGUMENTS);
    if (name.startsWith(ZnodePath.HIDDEN_PREFIX)) {
      HiddenFolders.requireWriteAbove(context, path);
    }
    FoundZnode to = context.existing(op.to());
    unless(!to.hasChild(name), ErrorCode.NODE_EXISTS);
    if (child.hasData()) {
      Operations.checkChange(context, path);
    }
    long pathBytes = Utf8Size.of(path);
    boolean grows = pathBytes > USUAL_PATH_BYTES && pathBytes > child.pathBytes();
    if (grows) {
      context.requireMemory();
    }
    if (context.hasQuotas()) {
      requireQuota(context, child, oldPath, path, grows);
    }
    addWork(context, WriteCost.ofMove(oldPath, path, child.recordBytes()));

    byte[] data = child.data().data();
    long ctimeMillis = child.stat().ctimeMillis();
    ZnodeTerms terms = acl.equals(Acl.OPEN) ? ZnodeTerms.USUAL : ZnodeTerms.USUAL.withAcl(acl, 0);
    context.delete(op, oldPath, child);
    // The deletion has changed the new parent if that is above the old one.
    boolean isStale = ZnodePath.isInSubtree(op.path(), op.to());
    context.create(op, path, data, 0, isStale ? context.existing(op.to()) : to, terms, ctimeMillis);
    return new OpResult.Moved.Child(
        name, ctimeMillis, op.withData() && data != null ? data : EMPTY);
  }

  private static String newName(WriteOp.Move op, String old, long nowMillis) {
    String name = op.prefix().concat(old.substring(Math.min(op.dropChars(), old.length())));
    return op.dueAfterMillis() == WriteOp.Move.KEEPS_TIME
        ? name
        : NameStamps.notBefore(name, NameStamps.timeAfter(nowMillis, op.dueAfterMillis(), 0));
  }

  /** A subtree that contains both paths keeps its size, unless the path grows. */
  private static void requireQuota(
      ApplyContext context, FoundZnode child, String oldPath, String path, boolean grows) {
    long excess = context.excessBytes(path, child.acl());
    QuotaIndex.More entering = new QuotaIndex.More(1, child.stat().dataLength() + excess);
    QuotaIndex.More staying =
        new QuotaIndex.More(0, grows ? excess - context.excessBytes(oldPath, child.acl()) : 0);
    int sharedDepth = sharedDepth(oldPath, path);
    context.requireQuota(path, depth -> depth <= sharedDepth ? staying : entering);
  }

  /** Returns the depth of the lowest znode that is above both paths. */
  private static int sharedDepth(String one, String other) {
    int depth = 0;
    int end = Math.min(one.length(), other.length());
    for (int at = 1; at < end && one.charAt(at) == other.charAt(at); at++) {
      depth += one.charAt(at) == '/' ? 1 : 0;
    }
    return depth;
  }
}
