package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.Mirror;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeTerms;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rule that a znode of a {@link Mirror} has the permissions of its subject. See ADR 0045. */
final class Mirrors {
  private static final int NAME_CHARS_MAX = 128;

  /** An entry can always grow to this size, so that a full mirror does not silence it. */
  private static final int GUARANTEED_BYTES = 1 << 10;

  /** A generous estimate of the weight of an entry without its data. */
  private static final int OVERHEAD_BYTES = 2 << 10;

  private Mirrors() {}

  /** Returns the list that decides about a znode of a mirror. */
  static List<Acl> aclOf(TreeView tree, String path) {
    return HistoryReads.nearest(tree, Mirror.subjectOf(path)).acl();
  }

  /** Whether a caller may read a znode, inside or outside the mirrors. */
  static boolean mayRead(
      TreeView tree, String path, FoundZnode znode, long session, Reads.Permissions caller) {
    if (!Mirror.contains(path)) {
      return caller.may(Acl.READ, znode.acl());
    }
    return (session != 0 && znode.owner() == session)
        || isPolicy(path)
        || (caller.may(Acl.READ, aclOf(tree, path)) && caller.may(Acl.READ, znode.acl()));
  }

  private static boolean isPolicy(String path) {
    return path.equals(Mirror.policyOf(Mirror.subjectOf(path)));
  }

  /** Refuses an operation on a znode of a mirror unless the caller has the permission. */
  static void requirePermission(ApplyContext context, WriteOp op, FoundZnode znode) {
    String path = op.path();
    long session = context.caller().sessionId();
    boolean isOwn = znode.owner() == session;
    boolean isCandidate = Mirror.of(path) == Mirror.CANDIDATES;
    boolean administers = isPolicy(path) && context.may(Acl.ADMIN, aclOf(context.tree(), path));
    boolean may =
        switch (op.kind()) {
          case CHECK_VERSION, CHECK_CZXID ->
              mayRead(context.tree(), path, znode, session, context::may);
          // The same multi may have deleted the value.
          case SET_DATA ->
              administers
                  || (isOwn && (!isCandidate || mayWrite(context, path, Acl.CREATE | Acl.DELETE)));
          case DELETE ->
              administers
                  || isOwn
                  || (isCandidate && mayWrite(context, path, Acl.CREATE))
                  || context.may(Acl.ADMIN, Acl.CLOSED);
          default -> false;
        };
    unless(may, ErrorCode.NO_AUTH);
  }

  /**
   * Whether the caller could give the subject of an entry any data.
   *
   * @param ifMissing the permissions on the ancestor of a missing subject, of which one is enough
   */
  private static boolean mayWrite(ApplyContext context, String entry, int ifMissing) {
    String subject = Mirror.subjectOf(entry);
    FoundZnode value = context.tree().at(subject);
    if (value == null) {
      return context.may(ifMissing, aclOf(context.tree(), entry));
    }
    if (context.may(Acl.WRITE, value.acl())) {
      return true;
    }
    List<Acl> above =
        value.childCount() > 0 ? Acl.CLOSED : context.existing(ZnodePath.parent(subject)).acl();
    return context.may(Acl.CREATE, above) && context.may(Acl.DELETE, above);
  }

  private static boolean ownsCandidateIn(ApplyContext context, String subject) {
    ReadOp own = new ReadOp.Ephemerals(Mirror.CANDIDATES.folder(subject) + "/", "", 1);
    return !((OpResult.Paths) context.read(own)).paths().isEmpty();
  }

  /** Creates an entry with its folders. */
  static OpResult create(ApplyContext context, WriteOp.Create op, int bytes) {
    String path = op.path();
    unless(ZnodePath.isValid(path) && Mirror.isEntry(path), ErrorCode.BAD_ARGUMENTS);
    Mirror mirror = mirrorOf(path);
    String subject = Mirror.subjectOf(path);
    unless(
        op.inheritsAcl()
            && op.expireAfterMillis() == 0
            && Mirror.nameOf(path).length() <= NAME_CHARS_MAX
            && (mirror == Mirror.POLICIES
                ? op.mode() == CreateMode.PERSISTENT && isPolicy(path)
                : op.mode() == CreateMode.EPHEMERAL)
            && (HistoryReads.isPossible(subject)
                || (subject.equals(ZnodePath.ROOT) && mirror != Mirror.POLICIES)),
        ErrorCode.BAD_ARGUMENTS);
    List<Acl> acl = aclOf(context.tree(), path);
    boolean may =
        switch (mirror) {
          case CALLERS, READERS -> context.may(Acl.READ, acl);
          case CANDIDATES -> mayWrite(context, path, Acl.CREATE);
          case ROLLOUTS -> mayWrite(context, path, Acl.CREATE) || ownsCandidateIn(context, subject);
          case POLICIES -> context.may(Acl.ADMIN, acl) && context.administersAll(subject);
        };
    unless(may, ErrorCode.NO_AUTH);
    unless(!context.tree().exists(path), ErrorCode.NODE_EXISTS);
    requireRoom(context.tree(), path, null, bytes);
    // A candidate keeps the list of its value, because a deleted value must not get more readers.
    List<Acl> kept =
        mirror == Mirror.CANDIDATES ? context.recorder().lastAcl(subject, acl) : Acl.OPEN;
    String folder = ZnodePath.parent(path);
    createFolder(context, folder);
    ZnodeTerms terms = ZnodeTerms.USUAL.withAcl(kept, 0);
    return new OpResult.Created(
        path, context.create(op, op, path, folder, context.existing(folder), terms));
  }

  private static void createFolder(ApplyContext context, String path) {
    if (!context.tree().exists(path)) {
      createFolder(context, ZnodePath.parent(path));
      context.addWork(WriteCost.ofMirrorFolder(path));
      context.createUnasked(path, null, ZnodeTerms.USUAL);
    }
  }

  /**
   * Refuses data that does not fit. Each top-level znode has its own room, and a subject can take
   * half of the room that the others leave. Missing subjects count for their ancestor, because a
   * client can invent any number of them.
   *
   * @param old null for a new entry
   */
  static void requireRoom(TreeView tree, String entry, @Nullable ZnodeStat old, int bytes) {
    Mirror mirror = mirrorOf(entry);
    unless(
        bytes <= mirror.entryBytesMax(), ErrorCode.QUOTA_EXCEEDED, mirror.entryBytesMax(), bytes);
    if (old != null && bytes <= Math.max(old.dataLength(), GUARANTEED_BYTES)) {
      return;
    }
    String subject = tree.nearest(Mirror.subjectOf(entry));
    FoundZnode folder = tree.at(mirror.folder(subject));
    long own = HistoryStore.weight(folder);
    if (folder != null && subject.equals(Mirror.subjectOf(entry))) {
      // A flood about one value must not silence the readers of its folder.
      own = Math.min(own, (long) folder.childCount() * (mirror.entryBytesMax() + OVERHEAD_BYTES));
    }
    long used =
        own + HistoryStore.weight(tree.at(mirror.folder(HistoryRecorder.topOf(subject)))) + bytes;
    unless(used <= mirror.bytesMax(), ErrorCode.QUOTA_EXCEEDED, mirror.bytesMax(), used);
  }

  private static Mirror mirrorOf(String entry) {
    return Invariant.present(Mirror.of(entry), "an entry is outside the mirrors");
  }

  /** Returns the size of all mirrors, which the quota and the counts above them leave out. */
  static TreeView.Size sizeBelow(TreeView tree, String path) {
    boolean isAbove = path.equals(ZnodePath.ROOT) || path.equals(SystemPaths.ROOT);
    FoundZnode area = isAbove ? tree.at(Mirror.AREA) : null;
    return area == null
        ? new TreeView.Size(0, 0, 0)
        : new TreeView.Size(area.descendants() + 1, area.subtreeBytes(), area.excessBelow());
  }
}
