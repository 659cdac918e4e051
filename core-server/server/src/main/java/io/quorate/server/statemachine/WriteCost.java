package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.access.AclRules;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.PackedAcl;
import io.quorate.server.tree.TreeLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits for writes that cost much more than their size, see ADR 0024. A small write can copy a
 * large znode, check a large access control list, inherit one, or store a large answer.
 *
 * <p>The unit of work is the time to copy one byte of a znode. The limits decide whether a write
 * succeeds, so they belong to the version of the state machine.
 */
public final class WriteCost {
  /** The work of one transaction. */
  public static final int WORK_MAX = 16 << 20;

  /** Up to this worst case, an estimate relies on the present size of the znodes. */
  private static final int SMALL_WORK_MAX = 4 << 20;

  private static final int USUAL_COPY_BYTES = 64 << 10;

  private static final int SMALL_RECORD_BYTES = 1 << 10;

  /**
   * Large copies keep the garbage collector busy, so each further byte is expected to cost more.
   */
  private static final int LARGE_COPY_SURCHARGE = 4;

  private static final long EXPECTED_WORK_MAX = (long) LARGE_COPY_SURCHARGE * WORK_MAX;

  /** Decoding a byte of an access control list takes as long as copying so many bytes. */
  private static final int ACL_WORK_PER_BYTE = 8;

  /** Lists up to this size cost no more than the rest of an operation. */
  private static final int USUAL_ACL_BYTES = 256;

  private static final int USUAL_PATH_CHARS = 2 << 10;

  /** The work for each character of a path, assuming the deepest path of that length. */
  private static final int PATH_WORK_PER_CHAR = 256;

  private static final int USUAL_ACL_ENTRIES = 64;

  /** The work to decode, validate and store one entry of a list in a request. */
  private static final int ACL_WORK_PER_ENTRY = 1 << 10;

  private static final int USUAL_IDENTITIES = 8;
  private static final int USUAL_IDENTITY_BYTES = 2 << 10;

  /** An identity costs as much as so many further characters of its id. */
  private static final int IDENTITY_FIXED_BYTES = 32;

  private static final int IDENTITY_WORK_PER_BYTE = 16;

  /** A write may always add twice its size to the state, and so many bytes. */
  private static final int USUAL_GROWTH_BYTES = 1 << 10;

  /** The work to create a missing parent, without the walks along its path. */
  private static final int PARENT_WORK = 4 << 10;

  /** The work to look at a znode of a subtree, without its path and its list. */
  private static final int VISIT_WORK = 1 << 9;

  /** The work to check the permissions in a subtree, which is enough for about 10,000 znodes. */
  static final int WALK_WORK_MAX = WORK_MAX / 2;

  /** The work to delete and create a znode, without its record and its paths. */
  private static final int MOVE_WORK = 1 << 10;

  /**
   * The moves of a write are expensive beyond this work, which suffices for 256 small znodes. Their
   * data is limited by {@link #USUAL_MOVED_BYTES}.
   */
  private static final int USUAL_MOVES_WORK = 1 << 20;

  private static final int USUAL_MOVED_BYTES = 128 << 10;

  private WriteCost() {}

  /** Returns the work to move one znode. */
  static long ofMove(String oldPath, String newPath, int recordBytes) {
    int depths = TreeLimits.depth(oldPath) + TreeLimits.depth(newPath);
    return MOVE_WORK
        + recordBytes
        + 2L * (oldPath.length() + newPath.length())
        + 2L * HistoryRecorder.STEP_WORK * depths;
  }

  /** Returns the work to check one znode of a subtree. */
  static long ofVisit(int pathBytes, int aclBytes) {
    return VISIT_WORK + 4L * pathBytes + ofAcl(aclBytes);
  }

  /** Whether an operation may check a whole subtree, see {@link ApplyContext#mayBelow}. */
  private static boolean walksSubtree(WriteOp op) {
    return (op.data() != null && QuotaIndex.limitedBy(op.path()) != null)
        || op instanceof WriteOp.StartHistory
        || (op instanceof WriteOp.Create
            && Attachments.Permission.of(op.path()) == Attachments.Permission.ADMIN);
  }

  /** Returns the work to create a missing parent, which has no operation in the request. */
  static long ofParent(String path) {
    return PARENT_WORK + (long) PATH_WORK_PER_CHAR * path.length();
  }

  /** Returns the work to create or delete a folder of attachments. */
  static long ofAttachmentFolder(String path) {
    return PARENT_WORK + (long) PATH_WORK_PER_CHAR * TreeLimits.depth(path);
  }

  /** Returns the work to decode or encode an access control list of this packed size. */
  static long ofAcl(int bytes) {
    return (long) ACL_WORK_PER_BYTE * Math.max(0, bytes - USUAL_ACL_BYTES);
  }

  /** Returns the work for the entries that take the place of {@code auth} in a list. */
  static long ofExpansion(int entries) {
    return (long) ACL_WORK_PER_ENTRY * Math.max(0, entries - USUAL_IDENTITIES);
  }

  /**
   * Each write carries the identities of its client through the log, the checks and the journal.
   */
  private static long ofIdentities(List<Identity> identities) {
    long bytes = 0;
    for (Identity identity : identities) {
      bytes += IDENTITY_FIXED_BYTES + identity.id().length();
    }
    return IDENTITY_WORK_PER_BYTE * Math.max(0, bytes - USUAL_IDENTITY_BYTES);
  }

  /**
   * Estimates the work that a write causes if its znodes are as large as possible. It is 0 for the
   * usual single operations, whose number is limited for each session.
   */
  public static long workAtWorst(WriteOp op) {
    long perParent = ofParent(op.path()) + AclRules.BYTES_MAX;
    return Math.min(WORK_MAX, ownWorkAtWorst(op) + op.parents() * perParent);
  }

  private static long ownWorkAtWorst(WriteOp op) {
    if (op instanceof WriteOp.Multi multi) {
      long work = 0;
      for (WriteOp each : multi.ops()) {
        work += Math.max(AclRules.BYTES_MAX, workAtWorst(each));
      }
      return Math.min(work, WORK_MAX);
    }
    if (walksSubtree(op)) {
      return WORK_MAX;
    }
    long pathChars =
        op instanceof WriteOp.Move move
            ? (long) move.path().length() + move.to().length() + move.markerPath().length()
            : op.path().length();
    if (pathChars > USUAL_PATH_CHARS) {
      return Math.min(WORK_MAX, DataLimits.DATA_BYTES_MAX + PATH_WORK_PER_CHAR * pathChars);
    }
    if (op.acl().size() > USUAL_ACL_ENTRIES) {
      return DataLimits.DATA_BYTES_MAX + (long) ACL_WORK_PER_ENTRY * op.acl().size();
    }
    return switch (op.kind()) {
      case SET_ACL, SET_EXPIRY, PURGE_HISTORY -> DataLimits.DATA_BYTES_MAX;
      case READ ->
          ((WriteOp.Read) op).op() instanceof ReadOp.Exists ? 0 : DataLimits.DATA_BYTES_MAX;
      case MOVE -> MovableChildren.BYTES_MAX;
      case CREATE, DELETE, SET_DATA, CHECK_VERSION, CHECK_CZXID, MULTI -> 0;
      case KEEP_HISTORY, START_HISTORY, LABEL, CREATE_STAMPED, CHECK_SIZE -> 0;
    };
  }

  /**
   * Estimates the work of a write. Earlier writes in the log may still enlarge its znodes, so only
   * a write with a small worst case is judged by the present tree.
   */
  public static long workExpected(StateMachine state, WriteOp op, List<Identity> identities) {
    long worst = workAtWorst(op);
    boolean isSmall = worst <= SMALL_WORK_MAX || isSmallWithSmallZnodes(state, op);
    long work = isSmall ? movedNow(state, op) : worst;
    work += ofIdentities(identities);
    long writtenBytes = 0;
    for (WriteOp each : op.ops()) {
      long eachWorst = ownWorkAtWorst(each);
      if (each instanceof WriteOp.Multi || eachWorst > DataLimits.DATA_BYTES_MAX) {
        work += isSmall ? eachWorst : 0; // the request itself is unusual
      } else {
        long copied = copiedNow(state, each, writtenBytes);
        work += isSmall ? copied + checkedNow(state, each, identities) : 0;
        work += LARGE_COPY_SURCHARGE * Math.max(0, copied - USUAL_COPY_BYTES);
      }
      if (work >= EXPECTED_WORK_MAX) {
        return EXPECTED_WORK_MAX;
      }
      writtenBytes = Math.max(writtenBytes, each instanceof WriteOp.Move ? 0 : each.bytes());
    }
    return work;
  }

  /** Whether a write has a small worst case, apart from moves and the expiries of small znodes. */
  private static boolean isSmallWithSmallZnodes(StateMachine state, WriteOp op) {
    long work = 0;
    for (WriteOp each : op.ops()) {
      long worst = workAtWorst(each);
      boolean onlyCopies =
          worst <= DataLimits.DATA_BYTES_MAX
              && (each instanceof WriteOp.Move
                  || (each instanceof WriteOp.SetExpiry
                      && copiedNow(state, each, 0) <= SMALL_RECORD_BYTES));
      work += Math.max(AclRules.BYTES_MAX, onlyCopies ? 0 : worst);
      if (work > SMALL_WORK_MAX) {
        return false;
      }
    }
    return true;
  }

  /**
   * Estimates the unusual work of all moves of a write from the present children. A move may also
   * take the children that the earlier ones have brought.
   */
  private static long movedNow(StateMachine state, WriteOp op) {
    long work = 0;
    long bytes = 0;
    Map<String, MovableChildren.Preview> brought = new TreeMap<>();
    for (WriteOp each : op.ops()) {
      if (each instanceof WriteOp.Move move) {
        MovableChildren.Preview taken = MovableChildren.preview(state, move);
        if (taken.searchWork() > MovableChildren.PREVIEW_WORK_MAX || work > SMALL_WORK_MAX) {
          return WORK_MAX;
        }
        MovableChildren.Preview earlier = brought.get(move.path());
        taken = earlier == null ? taken : taken.plus(earlier).atMost(move.limit());
        brought.merge(move.to(), taken, MovableChildren.Preview::plus);
        work += taken.searchWork() + taken.children() * ofMove(move.path(), move.to(), 0);
        bytes += taken.bytes();
      }
    }
    return Math.max(0, work - USUAL_MOVES_WORK)
        + (1 + LARGE_COPY_SURCHARGE) * Math.max(0, bytes - USUAL_MOVED_BYTES);
  }

  /**
   * @param writtenBytes the largest earlier operation of the multi, which may have made the znode
   */
  private static long copiedNow(StateMachine state, WriteOp op, long writtenBytes) {
    if (op instanceof WriteOp.Read read) {
      return Math.max(writtenBytes, state.answerBytes(read.op()));
    }
    if (op instanceof WriteOp.SetAcl || op instanceof WriteOp.SetExpiry) {
      FoundZnode found = state.tree.at(op.path());
      return Math.max(writtenBytes, found == null ? 0 : found.recordBytes());
    }
    return op instanceof WriteOp.PurgeHistory ? DataLimits.DATA_BYTES_MAX : 0;
  }

  /** Estimates the work of a single operation with the access control lists of the present tree. */
  private static long checkedNow(StateMachine state, WriteOp op, List<Identity> identities) {
    if (op instanceof WriteOp.Move move) {
      return aclWork(state.tree.at(move.path()))
          + aclWork(state.tree.at(move.to()))
          + aclWork(state.tree.at(above(move.markerPath())));
    }
    boolean checksParent = (op.kind().permission() & (Acl.CREATE | Acl.DELETE)) != 0;
    String path = checksParent ? above(op.path()) : op.path();
    FoundZnode checked = state.tree.at(path);
    long work = namesCreator(op) ? (long) ACL_WORK_PER_ENTRY * identities.size() : 0;
    if (Attachments.contains(op.path()) && ZnodePath.isValid(op.path())) {
      boolean changesFolders = checksParent && (checked == null || checked.childCount() == 1);
      work += changesFolders ? TreeLimits.depth(path) * ofAttachmentFolder(path) : 0;
      checked = HistoryReads.nearest(state.tree, Attachments.subjectOf(path));
    }
    int missing = 0;
    while (checked == null && missing < op.parents()) {
      missing++;
      work += ofParent(path);
      path = above(path);
      checked = state.tree.at(path);
    }
    return checked != null && checked.acl() instanceof PackedAcl acl
        ? work + ofAcl(acl.bytes()) + (long) missing * acl.bytes()
        : work;
  }

  private static long aclWork(@Nullable FoundZnode znode) {
    return znode == null ? 0 : ofAcl(ApplyContext.bytes(znode.acl()));
  }

  /** Returns the parent of a path that may be invalid. */
  private static String above(String path) {
    return path.substring(0, Math.max(Math.min(1, path.length()), path.lastIndexOf('/')));
  }

  /** Whether a write may add much more than its size to the state. It needs a memory ceiling. */
  public static boolean mayAmplify(WriteOp op) {
    return switch (op.kind()) {
      case MULTI -> ((WriteOp.Multi) op).ops().stream().anyMatch(WriteCost::mayAmplify);
      case READ, KEEP_HISTORY, START_HISTORY, LABEL, CREATE_STAMPED, MOVE -> true;
      case CREATE -> ((WriteOp.Create) op).inheritsAcl() || op.parents() > 0 || namesCreator(op);
      case SET_ACL -> namesCreator(op);
      case DELETE, SET_DATA, CHECK_VERSION, CHECK_CZXID, CHECK_SIZE, SET_EXPIRY, PURGE_HISTORY ->
          false;
    };
  }

  private static boolean namesCreator(WriteOp op) {
    return op.acl().stream().anyMatch(entry -> entry.identity().scheme().equals(Identity.AUTH));
  }

  /** Returns by how many bytes a write may grow the state above its ceiling. */
  static long usualGrowth(WriteOp op) {
    return 2 * op.bytes() + USUAL_GROWTH_BYTES;
  }
}
