package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.access.Access;
import io.quorate.server.base.Invariant;
import io.quorate.server.session.Refusal;
import io.quorate.server.session.SessionTable;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.PackedAcl;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeTerms;
import io.quorate.server.tree.ZnodeTree;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state as the operations of one entry see and change it. The indexes follow the tree at once,
 * so that a read inside a multi sees them. If the multi fails, its changes of the indexes are
 * undone step by step.
 */
final class ApplyContext {
  private static final ByteBuffer NO_DATA = ByteBuffer.allocate(0).asReadOnlyBuffer();

  /** The old data in the changes of one transaction keeps at most so many bytes alive. */
  private static final int OLD_BYTES_MAX = 1 << 20;

  /** Comparing so many bytes takes as long as copying one byte of a znode. */
  private static final int COMPARED_PER_COPIED = 16;

  private final ZnodeTree tree;
  private final SessionTable sessions;
  private final LifetimeIndex lifetimes;
  private final QuotaIndex quotas;
  private final HistoryStore history;
  private final HistoryRecorder recorder;
  private final Rooms rooms;
  private final long zxid;
  private final long timeMillis;
  private final Requester requester;
  private final List<AppliedChange> changes = new ArrayList<>(2);
  private int oldBytesLeft = OLD_BYTES_MAX;

  /** The access control lists that a multi has met, each held and checked once. */
  private final Map<PackedAcl, KnownAcl> lists = new TreeMap<>(PackedAcl::compare);

  /** The last argument and result of {@link #known}. */
  private @Nullable PackedAcl lastSeen;

  private @Nullable KnownAcl lastKnown;

  /** See {@link WriteCost}. */
  private long work;

  private record KnownAcl(PackedAcl acl, Map<Integer, Boolean> allows) {}

  private final List<String> warnings = new ArrayList<>(0);

  /** While a multi may still fail: the steps that undo its changes of the indexes. */
  private final ArrayList<Runnable> undo = new ArrayList<>(0);

  private ZnodeTree.@Nullable Savepoint savepoint;

  private WriteOp.@Nullable Label label;

  /** See {@link Command.Write#memoryCeiling}. */
  private long stateBytesMax = Long.MAX_VALUE;

  private int operationIndex;
  private long answerBytes;
  private long movedBytes;

  ApplyContext(StateMachine state, long zxid, long timeMillis, Requester requester) {
    tree = state.tree;
    sessions = state.sessions;
    lifetimes = state.lifetimes;
    quotas = state.quotas;
    rooms = state.rooms;
    history = state.history;
    this.zxid = zxid;
    this.timeMillis = timeMillis;
    this.requester = requester;
    recorder = new HistoryRecorder(this, history);
  }

  HistoryRecorder recorder() {
    return recorder;
  }

  Rooms rooms() {
    return rooms;
  }

  OpResult setLabel(WriteOp.Label op) {
    Refusal.unless(label == null && changes.isEmpty() && op.isValid(), ErrorCode.BAD_ARGUMENTS);
    label = op;
    return new OpResult.Checked();
  }

  /** Returns the label that applies to a write; null if there is none. */
  WriteOp.@Nullable Label labelOf(String path) {
    return label != null && ZnodePath.isInSubtree(path, label.path()) ? label : null;
  }

  TreeView tree() {
    return tree;
  }

  Requester requester() {
    return requester;
  }

  long zxid() {
    return zxid;
  }

  /** Log time of the entry. */
  long timeMillis() {
    return timeMillis;
  }

  List<AppliedChange> changes() {
    return changes;
  }

  /** The soft limits that the entry exceeded, one line of text each. */
  List<String> warnings() {
    return warnings;
  }

  /** The work of the operations so far, as far as it does not follow from their size. */
  long work() {
    return work;
  }

  void addWork(long more) {
    work += more;
  }

  /** See {@link StateMachine#stateBytes}. */
  long stateBytes() {
    return StateMachine.bytesOf(tree, sessions, lifetimes, quotas)
        + history.bytes()
        + recorder.extraBytes();
  }

  OpResult read(ReadOp op) {
    return Reads.answer(
        tree, history.tree, sessions, sessions.ephemerals(), op, requester, this::may);
  }

  // --- checks ------------------------------------------------------------------------------------

  /** Returns the znode at a path, or refuses the operation. */
  FoundZnode require(String path) {
    FoundZnode found = tree.at(path);
    if (found == null) {
      throw new Refusal(ErrorCode.NO_NODE, 0, 0);
    }
    return found;
  }

  /** As above, and requires that the client has the permission that the operation needs there. */
  FoundZnode require(String path, WriteOp op) {
    FoundZnode found = require(path);
    if (Attachments.contains(path)) {
      AttachmentRules.requirePermission(this, op, found);
      return found;
    }
    Refusal.unless(may(op.kind().permission(), found.acl()), ErrorCode.NO_AUTH);
    if (op.kind().permission() != Acl.READ) {
      HiddenFolders.requireWriteAbove(this, op.path());
    }
    return found;
  }

  /** Whether the client has a permission. A multi checks each list only once. */
  boolean may(int permission, List<Acl> acl) {
    if (savepoint == null || !(acl instanceof PackedAcl packed)) {
      return requester.may(permission, acl);
    }
    return known(packed)
        .allows()
        .computeIfAbsent(
            permission,
            wanted -> {
              work += WriteCost.ofAcl(packed.bytes());
              return requester.may(wanted, packed);
            });
  }

  /** Refuses the operation if the growth at a path would exceed the limit of a subtree. */
  void requireQuota(String path, int moreZnodes, long moreBytes) {
    if (hasQuotas() && (moreZnodes > 0 || moreBytes > 0)) {
      QuotaIndex.More more = new QuotaIndex.More(moreZnodes, moreBytes);
      requireQuota(path, depth -> more);
    }
  }

  /** As above, for a growth that depends on the depth of the subtree's root. */
  void requireQuota(String path, IntFunction<QuotaIndex.More> growthAtDepth) {
    quotas.check(tree, path, growthAtDepth, requester.isLimited(), warnings);
  }

  boolean hasQuotas() {
    return !quotas.isEmpty();
  }

  /** What the path and the list of a znode count for a quota of bytes. */
  long excessBytes(String path, List<Acl> acl) {
    return quotas.isEmpty() ? 0 : ZnodeTree.excessBytes(path, acl);
  }

  /**
   * Whether the client may give this data to a znode, as far as it holds the limits of a subtree.
   *
   * <p>That takes ADMIN on the root of the subtree, or on the nearest znode above it. A hard limit
   * binds all other clients too, so the subtree must exist and the client must {@linkplain
   * #mayBelow administer all of it}. It takes an operator for {@code /}, and for a znode right
   * below it on which everybody has ADMIN, because later applications will share these.
   *
   * <p>Every client may remove the limits of a subtree that no longer exists. Otherwise a client
   * that deletes its subtree first could not remove its own limits.
   *
   * @param data null if the limits are removed
   */
  boolean mayLimit(String path, byte @Nullable [] data) {
    String subtree = QuotaIndex.limitedBy(path);
    if (subtree == null
        || !requester.isLimited()
        || requester.identities().contains(Requester.OPERATOR)) {
      return true;
    }
    String root = tree.nearest(subtree);
    if (data == null && !root.equals(subtree)) {
      return true;
    }
    List<Acl> acl = existing(root).acl();
    work += WriteCost.ofAcl(bytes(acl));
    boolean isShared =
        root.equals(ZnodePath.ROOT)
            || (root.lastIndexOf('/') == 0 && Access.allows(acl, Acl.ADMIN, List.of()));
    boolean becomesHard = QuotaLimits.parse(data).isHard();
    if (isShared && (becomesHard || quotas.isHard(subtree))) {
      return requester.may(Acl.ADMIN, List.of());
    }
    return requester.may(Acl.ADMIN, acl)
        && (!becomesHard
            || (root.equals(subtree)
                ? mayBelow(Acl.ADMIN, subtree)
                : requester.may(Acl.ADMIN, List.of())));
  }

  /**
   * Whether the client has a permission on each znode below a path. A rule for a subtree needs
   * that, or the owner of an open ancestor could stop the owner of a closed znode. The check gives
   * up in a large subtree, which then needs an admin.
   */
  boolean mayBelow(int permission, String path) {
    FoundZnode top = tree.at(path);
    if (top == null || requester.may(Acl.ADMIN, List.of())) {
      return true;
    }
    long workMax = work + WriteCost.WALK_WORK_MAX;
    ArrayDeque<Iterator<FoundZnode>> levels = new ArrayDeque<>(List.of(top.childrenAfter("")));
    while (!levels.isEmpty()) {
      if (!levels.element().hasNext()) {
        levels.pop();
        continue;
      }
      FoundZnode next = levels.element().next();
      work += WriteCost.ofVisit(next.pathBytes(), bytes(next.acl()));
      if (work > workMax || !requester.may(permission, next.acl())) {
        return false;
      }
      if (next.childCount() > 0) {
        levels.push(next.childrenAfter(""));
      }
    }
    return true;
  }

  // --- changes -----------------------------------------------------------------------------------

  /** Creates a znode that no client has asked for. Its parent must exist. */
  void createUnasked(String path, byte @Nullable [] data, ZnodeTerms terms) {
    create(null, path, data, false, existing(ZnodePath.parent(path)), terms);
  }

  /**
   * Creates a znode, and returns its stat.
   *
   * @param cause the client's operation, which can also create missing parents; null for none
   */
  ZnodeStat create(
      @Nullable WriteOp cause,
      String path,
      byte @Nullable [] data,
      boolean isEphemeral,
      FoundZnode parentFound,
      ZnodeTerms terms) {
    long owner = isEphemeral ? requester.sessionId() : 0;
    return create(cause, path, data, owner, parentFound, terms, timeMillis);
  }

  /** As above, with an owner and a creation time. */
  ZnodeStat create(
      @Nullable WriteOp cause,
      String path,
      byte @Nullable [] data,
      long owner,
      FoundZnode parentFound,
      ZnodeTerms terms,
      long ctimeMillis) {
    if (owner == 0 && cause != null) {
      recorder.creating(path, data == null);
    }
    String parent = ZnodePath.parent(path);
    List<Acl> parentAcl = aclOfEvent(parent, parentFound.acl());
    leaveLifetimes(parent, parentFound);
    ZnodeTerms packed = packed(terms);
    List<Acl> acl = aclOfEvent(path, packed.acl());
    ZnodeStat stat = tree.create(path, data, owner, packed, zxid, ctimeMillis, timeMillis);
    if (owner != 0) {
      sessions.ephemerals().add(owner, path);
      undoWith(() -> sessions.ephemerals().remove(owner, path));
    }
    if (terms.hasLifetime()) {
      enterLifetimes(path, existing(path), null);
    }
    updateQuota(path);
    charge(path, 1);
    changes.add(
        new AppliedChange(
            WatchEvent.Type.NODE_CREATED, path, zxid, acl, cause, cause == null ? null : NO_DATA));
    childrenChanged(parent, parentAcl, path);
    return stat;
  }

  /** Deletes a znode whose lifetime or session has ended. It must exist and have no children. */
  void deleteExpired(String path) {
    delete(null, path, existing(path));
  }

  /**
   * Deletes a znode.
   *
   * @param op null unless a client deletes it
   */
  void delete(@Nullable WriteOp op, String path, FoundZnode found) {
    Invariant.check(!SystemPaths.isBuiltIn(path), "a built-in znode can't be deleted");
    String parent = ZnodePath.parent(path);
    List<Acl> acl = found.acl(); // keeps the record alive, but needs no new memory
    // Every client that could read an attachment must hear of its end.
    if (Attachments.contains(path) && !AttachmentRules.keepsAcl(path, found.owner() != 0)) {
      acl = aclOfEvent(path, acl);
    }
    ByteBuffer oldData = op == null ? null : oldData(path, found);
    long owner = found.owner();
    if (owner == 0) {
      recorder.changing(path, found, true);
    }
    leaveLifetimes(path, found);
    charge(path, -1);
    FoundZnode parentFound = tree.delete(found, zxid);
    if (owner != 0) {
      sessions.ephemerals().remove(owner, path);
      undoWith(() -> sessions.ephemerals().add(owner, path));
    }
    updateQuota(path);
    enterLifetimes(parent, parentFound, null);
    List<Acl> parentAcl = aclOfEvent(parent, parentFound.acl());
    changes.add(new AppliedChange(WatchEvent.Type.NODE_DELETED, path, zxid, acl, op, oldData));
    childrenChanged(parent, parentAcl, path);
    if (parentFound.childCount() == 0 && Attachments.contains(parent)) {
      work += WriteCost.ofAttachmentFolder(parent);
      deleteExpired(parent);
    }
  }

  private void childrenChanged(String parent, List<Acl> acl, String child) {
    if (!child.equals(Attachments.AREA)) {
      changes.add(new AppliedChange(WatchEvent.Type.NODE_CHILDREN_CHANGED, parent, zxid, acl));
    }
  }

  private List<Acl> aclOfEvent(String path, List<Acl> own) {
    return list(Attachments.contains(path) ? AttachmentRules.aclOf(tree, path) : own);
  }

  /** Returns the stat after the change. */
  ZnodeStat setData(WriteOp op, byte @Nullable [] data, int dataVersion, FoundZnode found) {
    String path = op.path();
    List<Acl> acl = aclOfEvent(path, found.acl());
    ByteBuffer oldData = oldData(path, found);
    if (found.owner() == 0) {
      recorder.changing(path, found, false);
    }
    work += bytes(acl);
    LifetimeIndex.Entry former = leaveLifetimes(path, found);
    charge(path, -1);
    ZnodeStat stat = tree.setData(found, data, dataVersion, zxid, timeMillis);
    charge(path, 1);
    if (former != null) {
      enterLifetimes(path, existing(path), former);
    }
    updateQuota(path);
    changes.add(new AppliedChange(WatchEvent.Type.NODE_DATA_CHANGED, path, zxid, acl, op, oldData));
    return stat;
  }

  /** Returns the stat after the change. Fires no watch. */
  ZnodeStat setTerms(WriteOp op, ZnodeTerms terms) {
    String path = op.path();
    FoundZnode found = existing(path);
    changes.add(new AppliedChange(null, path, zxid, list(found.acl()), op, null));
    LifetimeIndex.Entry former = leaveLifetimes(path, found);
    work += found.stat().dataLength();
    ZnodeStat stat = tree.setTerms(found, packed(terms));
    if (terms.hasLifetime()) {
      enterLifetimes(path, existing(path), former);
    }
    return stat;
  }

  /** Records are immutable, so a change can refer to the old data. Its reader makes the copy. */
  private @Nullable ByteBuffer oldData(String path, FoundZnode znode) {
    int length = znode.stat().dataLength();
    if (length == 0) {
      return NO_DATA;
    }
    if (length > AppliedChange.DATA_BYTES_MAX || znode.recordBytes() > oldBytesLeft) {
      return null;
    }
    oldBytesLeft -= znode.recordBytes();
    ByteBuffer data = znode.dataView();
    if (Attachments.contains(path)) {
      var unused = Attachments.Signed.readAuthor(data); // the new data is also without its author
    }
    return data;
  }

  /** Packs the list of terms that are about to be stored, and counts the work. */
  private ZnodeTerms packed(ZnodeTerms terms) {
    if (terms.acl().equals(Acl.OPEN)) {
      return terms;
    }
    PackedAcl acl = PackedAcl.of(terms.acl());
    work += acl.bytes() + (terms.acl() instanceof PackedAcl ? 0 : WriteCost.ofAcl(acl.bytes()));
    return terms.withAcl(acl, terms.aversion());
  }

  static int bytes(List<Acl> acl) {
    return acl instanceof PackedAcl packed ? packed.bytes() : 0;
  }

  /**
   * Returns a list to keep until the events are sent. A multi can replace a record thousands of
   * times, so it must not keep the records alive.
   */
  private List<Acl> list(List<Acl> acl) {
    return savepoint != null && acl instanceof PackedAcl packed ? known(packed).acl() : acl;
  }

  private KnownAcl known(PackedAcl acl) {
    KnownAcl known = lastSeen != null && lastSeen.isSame(acl) ? lastKnown : null;
    if (known == null) {
      work += acl.bytes() / COMPARED_PER_COPIED;
      known = lists.get(acl);
    }
    if (known == null) {
      known = new KnownAcl(acl.copy(), new HashMap<>());
      lists.put(known.acl(), known);
    }
    lastSeen = acl;
    lastKnown = known;
    return known;
  }

  FoundZnode existing(String path) {
    return Invariant.present(tree.at(path), "a znode that was just there is gone");
  }

  // --- the indexes -------------------------------------------------------------------------------

  /**
   * The index has those znodes with a lifetime that have no children.
   *
   * @param former the result of {@link #leaveLifetimes}. Its timer goes on if the due time is equal
   */
  private void enterLifetimes(String path, FoundZnode found, LifetimeIndex.@Nullable Entry former) {
    if (found.hasLifetime() && found.childCount() == 0) {
      long dueMillis = found.dueMillis();
      boolean container = found.isContainer();
      lifetimes.add(
          former != null && former.millis() == dueMillis
              ? former
              : lifetimes.start(new LifetimeIndex.Entry(path, dueMillis, container, timeMillis)));
      undoWith(() -> lifetimes.remove(path, dueMillis, container));
    }
  }

  private LifetimeIndex.@Nullable Entry leaveLifetimes(String path, FoundZnode found) {
    if (!found.hasLifetime() || found.childCount() > 0) {
      return null;
    }
    LifetimeIndex.Entry entry = lifetimes.remove(path, found.dueMillis(), found.isContainer());
    undoWith(() -> lifetimes.add(entry));
    return entry;
  }

  /** Charges a znode to its author if it is an attachment, or refunds it if {@code times} is -1. */
  private void charge(String path, int times) {
    if (Attachments.isEntry(path)) {
      FoundZnode entry = existing(path); // the record of a leaf never changes
      rooms.charge(path, entry, times);
      undoWith(() -> rooms.charge(path, entry, -times));
    }
  }

  /** Follows a change of a znode that may hold the limits of a subtree. */
  private void updateQuota(String path) {
    String subtree = QuotaIndex.limitedBy(path);
    if (subtree != null) {
      FoundZnode found = tree.at(path);
      QuotaLimits now = found == null ? null : QuotaLimits.parse(found.data().data());
      QuotaLimits before = quotas.put(subtree, now);
      undoWith(() -> quotas.put(subtree, before));
    }
  }

  // --- multi -------------------------------------------------------------------------------------

  boolean isMulti() {
    return savepoint != null;
  }

  /** Begins a multi: all further changes can be undone. */
  void begin(long memoryCeiling) {
    Invariant.check(savepoint == null, "multis do not nest");
    savepoint = tree.savepoint();
    stateBytesMax = memoryCeiling;
  }

  /** Begins an operation of a multi, after results of so many bytes. */
  void beginOperation(int index, long answerBytesSoFar) {
    operationIndex = index;
    answerBytes = answerBytesSoFar;
  }

  /** The position of the present operation in its multi; 0 for a single one. */
  int operationIndex() {
    return operationIndex;
  }

  /** The size of the results of the earlier operations. */
  long answerBytes() {
    return answerBytes;
  }

  /** Refuses the operation if the state is above the memory ceiling of its multi. */
  void requireMemory() {
    long bytes = stateBytes();
    Refusal.unless(bytes <= stateBytesMax, ErrorCode.OVERLOADED, stateBytesMax, bytes);
  }

  /** The growth by moved children and their results, which the memory ceiling does not limit. */
  long movedBytes() {
    return movedBytes;
  }

  void addMovedBytes(long more) {
    movedBytes += more;
  }

  /** Keeps the changes since {@link #begin}. */
  void keep() {
    Invariant.present(savepoint, "nothing was begun").pin().close();
    savepoint = null;
    undo.clear();
  }

  /** Restores the state as it was at {@link #begin}. */
  void takeBack() {
    tree.rollBack(Invariant.present(savepoint, "nothing was begun"));
    savepoint = null;
    for (int i = undo.size() - 1; i >= 0; i--) {
      undo.get(i).run();
    }
    undo.clear();
    changes.clear();
    warnings.clear();
  }

  private void undoWith(Runnable step) {
    if (savepoint != null) {
      undo.add(step);
    }
  }
}
