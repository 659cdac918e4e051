package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.access.AclRules;
import io.quorate.server.session.Refusal;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeTerms;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies operations, with one method for each. A method makes all its checks before it changes
 * anything, and the first check that fails determines the answer. Clients can observe the order of
 * the checks, and create, delete, set and setAcl have the same order as in ZooKeeper.
 */
final class Operations {
  /**
   * Size of the whole answer to a native client: the largest data of a znode and its stat. A frame
   * has room for 32 KiB more. The operation that exceeds it fails the multi.
   */
  static final int ANSWER_BYTES_MAX = DataLimits.DATA_BYTES_MAX + 32 * 1024;

  /** UTF-8 bytes of one character, at most. */
  private static final int CHAR_BYTES_MAX = 3;

  private Operations() {}

  /** How many bytes the answer to an operation takes, at most. */
  static long answerBytesMax(WriteOp op) {
    return switch (op.kind()) {
      case CREATE, CREATE_STAMPED ->
          OpResult.FIXED_BYTES + (long) CHAR_BYTES_MAX * op.path().length();
      case KEEP_HISTORY -> OpResult.FIXED_BYTES + (long) CHAR_BYTES_MAX * Identity.AUTHOR_CHARS_MAX;
      case READ, MOVE -> ANSWER_BYTES_MAX;
      case MULTI -> {
        long bytes = OpResult.FIXED_BYTES;
        for (WriteOp each : ((WriteOp.Multi) op).ops()) {
          bytes += answerBytesMax(each);
        }
        yield Math.min(bytes, ANSWER_BYTES_MAX);
      }
      default -> OpResult.FIXED_BYTES;
    };
  }

  /**
   * Applies the write of a client.
   *
   * @param stateBytesMax see {@link Command.Write#memoryCeiling}
   */
  static OpResult write(ApplyContext context, WriteOp op, long stateBytesMax) {
    if (op instanceof WriteOp.Multi multi) {
      return multi(context, multi, stateBytesMax);
    }
    boolean hasRoom = context.stateBytes() < stateBytesMax - AclRules.BYTES_MAX;
    boolean isOneStep = op.parents() == 0 && !(op instanceof WriteOp.Move);
    if (op instanceof WriteOp.Read || (hasRoom && isOneStep)) {
      return apply(context, op);
    }
    // Near the ceiling, or after its first change, the operation may have to be undone.
    OpResult result = multi(context, new WriteOp.Multi(List.of(op)), stateBytesMax);
    return result instanceof OpResult.MultiDone done ? done.results().get(0) : result;
  }

  static OpResult apply(ApplyContext context, WriteOp op) {
    try {
      return switch (op.kind()) {
        case CREATE -> create(context, (WriteOp.Create) op, op);
        case DELETE -> delete(context, (WriteOp.Delete) op, op);
        case SET_DATA -> setData(context, (WriteOp.SetData) op);
        case CHECK_VERSION -> checkVersion(context, (WriteOp.CheckVersion) op);
        case CHECK_CZXID -> checkCzxid(context, (WriteOp.CheckCzxid) op);
        case SET_ACL -> setAcl(context, (WriteOp.SetAcl) op);
        case SET_EXPIRY -> setExpiry(context, (WriteOp.SetExpiry) op);
        case MULTI -> multi(context, (WriteOp.Multi) op, Long.MAX_VALUE);
        case PURGE_HISTORY -> context.recorder().purge((WriteOp.PurgeHistory) op);
        case START_HISTORY -> context.recorder().start((WriteOp.StartHistory) op);
        case KEEP_HISTORY -> context.recorder().begin((WriteOp.KeepHistory) op);
        case LABEL -> context.setLabel((WriteOp.Label) op);
        case CREATE_STAMPED -> createStamped(context, (WriteOp.CreateStamped) op);
        case CHECK_SIZE -> checkSize(context, (WriteOp.CheckSize) op);
        case MOVE -> Moves.apply(context, (WriteOp.Move) op);
        case READ -> OpResult.Failure.of(ErrorCode.BAD_ARGUMENTS); // legal in a multi only
      };
    } catch (Refusal refusal) {
      return refusal.answer();
    }
  }

  /**
   * Each operation sees the changes of those before it. At the first failure the state returns to a
   * savepoint, and the answer is that failure with the index of its operation.
   *
   * <p>The savepoint costs a copy of each changed path. An undo log would save the copies, but
   * every operation would need an inverse.
   */
  private static OpResult multi(ApplyContext context, WriteOp.Multi multi, long stateBytesMax) {
    long bytesBefore = context.stateBytes();
    List<WriteOp> ops = multi.ops();
    // Only ZooKeeper's clients send more operations, and the size of their answers is not limited.
    long bytesMax = ops.size() > DataLimits.MULTI_OPS_MAX ? Integer.MAX_VALUE : ANSWER_BYTES_MAX;
    context.begin(stateBytesMax);

    List<OpResult> results = new ArrayList<>(ops.size());
    long bytes = 0;
    for (int i = 0; i < ops.size(); i++) {
      context.beginOperation(i, bytes);
      OpResult result =
          ops.get(i) instanceof WriteOp.Read read
              ? context.read(read.op())
              : apply(context, ops.get(i));
      bytes += result.bytes();
      if (bytes > bytesMax) {
        result = new OpResult.Failure(ErrorCode.RESULT_TOO_LARGE, i, bytesMax, bytes);
      } else if (context.work() > WriteCost.WORK_MAX && !(result instanceof OpResult.Failure)) {
        result =
            new OpResult.Failure(
                ErrorCode.REQUEST_TOO_LARGE, i, WriteCost.WORK_MAX, context.work());
      }
      if (result instanceof OpResult.Failure failure) {
        context.takeBack();
        return new OpResult.Failure(failure.code(), i, failure.expected(), failure.found());
      }
      results.add(result);
    }
    long bytesAfter = context.stateBytes() + bytes;
    if (bytesAfter > stateBytesMax
        && bytesAfter - bytesBefore - context.movedBytes() > WriteCost.usualGrowth(multi)) {
      context.takeBack();
      return new OpResult.Failure(ErrorCode.OVERLOADED, 0, stateBytesMax, bytesAfter);
    }
    context.keep();
    results.replaceAll(
        each -> each instanceof OpResult.Recorded ? context.recorder().result() : each);
    return new OpResult.MultiDone(results);
  }

  /**
   * Refuses a change of data that a protection does not accept, or that a history cannot record. A
   * deletion needs no record, or else a value that is older than its history could stay for ever.
   */
  static void checkChange(ApplyContext context, String path) {
    Protections.check(context, path);
    unless(
        !context.recorder().isOn(path) || HistoryReads.isPossible(path), ErrorCode.BAD_ARGUMENTS);
  }

  /**
   * The number in a sequential name is the parent's count of creations so far. If the given path
   * ends in {@code /}, the name is the number alone.
   *
   * <p>A missing parent is a create of its own, with the same checks.
   *
   * @param cause the client's operation, which differs from {@code op} for a parent
   */
  static OpResult create(ApplyContext context, WriteOp.Create op, WriteOp cause) {
    String given = op.path();
    int slash = given.lastIndexOf('/');
    unless(
        isDataValid(op.data()) && isLifetimeValid(op) && slash >= 0 && given.indexOf('\0') < 0,
        ErrorCode.BAD_ARGUMENTS);
    if (Attachments.contains(given)) {
      return AttachmentRules.create(context, op);
    }
    List<Acl> own = op.inheritsAcl() ? null : aclToStore(context, op.acl());
    String parent = slash == 0 ? ZnodePath.ROOT : given.substring(0, slash);
    unless(!isAlreadyOwn(context, op), ErrorCode.NODE_EXISTS);
    if (op.parents() > 0 && context.tree().at(parent) == null) {
      createParent(context, parent, op.parents() - 1, cause);
    }
    FoundZnode parentFound = context.require(parent, op);
    String path = op.mode().isSequential() ? given + sequence(parentFound.creations()) : given;
    unless(TreeLimits.isPathPossible(path), ErrorCode.BAD_ARGUMENTS);
    unless(
        op.mode().isEphemeral() || !MissingZnodes.isOne(parent, op.ttlMillis()),
        ErrorCode.BAD_ARGUMENTS);
    boolean exists = path.equals(ZnodePath.ROOT) || parentFound.hasChild(path.substring(slash + 1));
    unless(!exists, ErrorCode.NODE_EXISTS);
    unless(parentFound.owner() == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
    unless(context.mayLimit(path, op.data()), ErrorCode.NO_AUTH);
    // A sequential ephemeral znode can neither take the name of a value nor outlast its session.
    if (op.data() != null && op.mode() != CreateMode.EPHEMERAL_SEQUENTIAL) {
      checkChange(context, path);
    }
    List<Acl> acl = own == null ? parentFound.acl() : own;
    acl = context.recorder().aclFor(op, path, acl);
    boolean canBeMissed = op.mode() == CreateMode.EPHEMERAL_TTL;
    FoundZnode replaced = canBeMissed ? MissingZnodes.find(context, path) : null;
    long bytes = length(op.data()) + context.excessBytes(path, acl);
    if (replaced == null) {
      context.requireQuota(path, 1, bytes);
    } else {
      long freed = replaced.stat().dataLength() + context.excessBytes(path, replaced.acl());
      context.requireQuota(path, 0, bytes - freed);
    }
    ZnodeStat stat =
        context.create(
            cause, path, op.data(), op.mode().isEphemeral(), parentFound, terms(context, op, acl));
    if (canBeMissed) {
      MissingZnodes.arrived(context, path);
    }
    return new OpResult.Created(path, stat);
  }

  /** The znodes below {@code /zookeeper} have rules that depend on their exact names. */
  private static OpResult createStamped(ApplyContext context, WriteOp.CreateStamped op) {
    unless(
        op.afterMillis() >= 0
            && op.notBeforeMillis() >= 0
            && op.path().length() <= TreeLimits.PATH_CHARS_MAX
            && !SystemPaths.isSystem(op.path()),
        ErrorCode.BAD_ARGUMENTS);
    long time = NameStamps.timeAfter(context.timeMillis(), op.afterMillis(), op.notBeforeMillis());
    String path = NameStamps.fill(op.path(), time, context.zxid(), context.operationIndex());
    return create(context, new WriteOp.Create(path, op.data(), CreateMode.PERSISTENT), op);
  }

  /** If the parent is refused, the answer says how far it is above the client's path. */
  private static void createParent(ApplyContext context, String path, int parents, WriteOp cause) {
    WriteOp.Create container = new WriteOp.Create(path, null, CreateMode.CONTAINER);
    try {
      create(context, container.withParents(parents), cause);
    } catch (Refusal refusal) {
      OpResult.Failure why = refusal.answer().forChild();
      throw new Refusal(why.code(), why.expected(), why.found());
    }
    context.addWork(WriteCost.ofParent(path));
  }

  /**
   * Whether a create without a list names an existing znode on which the client has a permission.
   * The client then needs none on the parent, so that "create it unless it exists" works for the
   * top of its subtree. A create with a list keeps ZooKeeper's order of checks.
   */
  private static boolean isAlreadyOwn(ApplyContext context, WriteOp.Create op) {
    if (!op.inheritsAcl() || op.mode().isSequential()) {
      return false;
    }
    FoundZnode found = context.tree().at(op.path());
    return found != null && context.requester().may(Acl.ALL, found.acl());
  }

  /** Formats the number in a sequential name as ZooKeeper does. */
  private static String sequence(int number) {
    // The same as the format "%010d", which would take as long as the rest of a create.
    String sign = number < 0 ? "-" : "";
    String digits = Long.toString(Math.abs((long) number));
    return sign + "0".repeat(Math.max(0, 10 - sign.length() - digits.length())) + digits;
  }

  /** A mode with a time to live needs one, and any other mode allows none. */
  private static boolean isLifetimeValid(WriteOp.Create op) {
    boolean ttlValid =
        op.mode().hasTtl()
            ? op.ttlMillis() >= 1 && op.ttlMillis() <= TreeLimits.LIFETIME_MILLIS_MAX
            : op.ttlMillis() == 0;
    return ttlValid && isExpiryValid(op.expireAfterMillis());
  }

  private static ZnodeTerms terms(ApplyContext context, WriteOp.Create op, List<Acl> acl) {
    boolean container = op.mode().isContainer();
    if (acl.equals(Acl.OPEN) && op.ttlMillis() == 0 && op.expireAfterMillis() == 0 && !container) {
      return ZnodeTerms.USUAL;
    }
    long expiresAt = expiresAt(context, op.expireAfterMillis());
    return new ZnodeTerms(acl, 0, op.ttlMillis(), expiresAt, op.expireAfterMillis(), container);
  }

  /**
   * @param cause the client's operation, which differs from {@code op} for the marker of a move
   */
  static OpResult delete(ApplyContext context, WriteOp.Delete op, WriteOp cause) {
    String path = op.path();
    int slash = path.lastIndexOf('/');
    unless(
        slash >= 0 && path.indexOf('\0') < 0 && !SystemPaths.isBuiltIn(path),
        ErrorCode.BAD_ARGUMENTS);
    String parent = slash == 0 ? ZnodePath.ROOT : path.substring(0, slash);
    context.require(Attachments.contains(path) ? path : parent, op);
    FoundZnode found = context.require(path);
    unless(context.mayLimit(path, null), ErrorCode.NO_AUTH);
    requireVersion(op.expectedVersion(), found.stat().version());
    checkDeletion(context, path, found);
    if (found.childCount() > 0) {
      HiddenFolders.deleteBelow(context, path, found);
      found = context.existing(path);
    }
    MissingZnodes.leave(context, cause, path, found);
    return new OpResult.Deleted();
  }

  /** Refuses a deletion that a protection does not accept. */
  static void checkDeletion(ApplyContext context, String path, FoundZnode found) {
    // A folder would take hidden data or a history along.
    if (HistoryReads.isValue(found)
        || found.childCount() > 0
        || context.recorder().beginsAt(path)) {
      Protections.check(context, path);
    }
  }

  private static OpResult setData(ApplyContext context, WriteOp.SetData op) {
    unless(isDataValid(op.data()) && ZnodePath.isValid(op.path()), ErrorCode.BAD_ARGUMENTS);
    FoundZnode found = context.require(op.path(), op);
    unless(context.mayLimit(op.path(), op.data()), ErrorCode.NO_AUTH);
    ZnodeStat stat = found.stat();
    context.requireQuota(op.path(), 0, length(op.data()) - stat.dataLength());
    requireVersion(op.expectedVersion(), stat.version());
    byte[] data = op.data();
    if (Attachments.contains(op.path())) {
      data = AttachmentRules.sign(context, op, found, found.acl());
    } else if (found.owner() == 0 || (!found.hasData() && data != null)) {
      checkChange(context, op.path());
    }
    context.recorder().aclFor(op, op.path(), found.acl());
    int version = nextVersion(stat.version());
    return new OpResult.Changed(context.setData(op, data, version, found));
  }

  private static OpResult checkVersion(ApplyContext context, WriteOp.CheckVersion op) {
    unless(ZnodePath.isValid(op.path()), ErrorCode.BAD_ARGUMENTS);
    requireVersion(op.expectedVersion(), context.require(op.path(), op).stat().version());
    return new OpResult.Checked();
  }

  private static OpResult checkCzxid(ApplyContext context, WriteOp.CheckCzxid op) {
    unless(ZnodePath.isValid(op.path()), ErrorCode.BAD_ARGUMENTS);
    long czxid = context.require(op.path(), op).stat().czxid();
    unless(czxid == op.expectedCzxid(), ErrorCode.CZXID_MISMATCH, op.expectedCzxid(), czxid);
    return new OpResult.Checked();
  }

  private static OpResult checkSize(ApplyContext context, WriteOp.CheckSize op) {
    unless(
        ZnodePath.isValid(op.path()) && !Attachments.contains(op.path()), ErrorCode.BAD_ARGUMENTS);
    FoundZnode found = context.require(op.path(), op);
    TreeView.Size attachments = AttachmentRules.sizeBelow(context.tree(), op.path());
    long znodes = found.descendants() - attachments.znodes();
    long bytes = found.subtreeBytes() - attachments.dataBytes();
    unless(znodes <= op.descendantsMax(), ErrorCode.QUOTA_EXCEEDED, op.descendantsMax(), znodes);
    unless(bytes <= op.bytesMax(), ErrorCode.QUOTA_EXCEEDED, op.bytesMax(), bytes);
    return new OpResult.Checked();
  }

  private static OpResult setAcl(ApplyContext context, WriteOp.SetAcl op) {
    unless(ZnodePath.isValid(op.path()), ErrorCode.BAD_ARGUMENTS);
    List<Acl> acl = aclToStore(context, op.acl());
    ZnodeTerms terms = context.require(op.path(), op).terms();
    requireVersion(op.expectedAversion(), terms.aversion());
    long more = context.excessBytes(op.path(), acl) - context.excessBytes(op.path(), terms.acl());
    context.requireQuota(op.path(), 0, more);
    return new OpResult.Changed(
        context.setTerms(op, terms.withAcl(acl, nextVersion(terms.aversion()))));
  }

  private static OpResult setExpiry(ApplyContext context, WriteOp.SetExpiry op) {
    unless(
        ZnodePath.isValid(op.path())
            && !SystemPaths.isBuiltIn(op.path())
            && isExpiryValid(op.expireAfterMillis()),
        ErrorCode.BAD_ARGUMENTS);
    ZnodeTerms terms = context.require(op.path(), op).terms();
    unless(context.mayLimit(op.path(), null), ErrorCode.NO_AUTH);
    long expiresAt = expiresAt(context, op.expireAfterMillis());
    long before = terms.expiresAtMillis();
    boolean deletesEarlier = expiresAt != 0 && (before == 0 || expiresAt < before);
    if (deletesEarlier) {
      context.require(
          ZnodePath.parent(op.path()), new WriteOp.Delete(op.path(), WriteOp.ANY_VERSION));
      if (HistoryReads.isValue(context.existing(op.path()))) {
        checkChange(context, op.path());
      }
    }
    return new OpResult.Changed(
        context.setTerms(op, terms.withExpiry(expiresAt, op.expireAfterMillis())));
  }

  /**
   * Deletes znodes that the leader found to be at their end. The leader may have been deposed
   * since, and a client may have changed the znode. So a znode stays unless it still is what the
   * leader saw, has no children, and is a container or due at the time of the entry.
   */
  static void sweep(ApplyContext context, List<Command.Sweep.Target> targets) {
    for (Command.Sweep.Target target : targets) {
      FoundZnode found = context.tree().at(target.path());
      if (found == null || !found.hasLifetime() || found.childCount() > 0) {
        continue;
      }
      if (!context.recorder().hasRoomFor(target.path(), found)) {
        continue; // It stays due for the next sweep.
      }
      ZnodeStat stat = found.stat();
      long due = stat.expiresAtMillis();
      if (stat.czxid() == target.czxid()
          && stat.mzxid() == target.mzxid()
          && stat.cversion() == target.cversion()
          && due == target.dueMillis()
          && (found.isContainer() || (due != 0 && due <= context.timeMillis()))) {
        expire(context, target.path(), found);
      }
    }
  }

  /** A sweep has no label. If a protection refuses its deletion, the znode stays for good. */
  private static void expire(ApplyContext context, String path, FoundZnode found) {
    boolean hasContent = HistoryReads.isValue(found) || context.recorder().beginsAt(path);
    boolean isMissing = MissingZnodes.isOne(ZnodePath.parent(path), found.terms().ttlMillis());
    if (hasContent && !isMissing && Protections.refuse(context, path)) {
      ZnodeTerms lasting = new ZnodeTerms(found.acl(), found.terms().aversion(), 0, 0, 0, false);
      context.setTerms(new WriteOp.SetExpiry(path, 0), lasting);
    } else {
      context.deleteExpired(path);
    }
  }

  /** Takes all permissions on the root away. */
  static void closeRoot(ApplyContext context) {
    apply(context, new WriteOp.SetAcl(ZnodePath.ROOT, Acl.CLOSED, 0));
  }

  private static void requireVersion(int expected, int found) {
    unless(
        expected == WriteOp.ANY_VERSION || expected == found,
        ErrorCode.BAD_VERSION,
        expected,
        found);
  }

  /** Wraps after 2^31-1, and skips -1, which means "any" in conditions. */
  private static int nextVersion(int version) {
    int next = version + 1;
    return next == WriteOp.ANY_VERSION ? 0 : next;
  }

  /** If a single entry is at fault, the answer names its position, starting at 1. */
  private static List<Acl> aclToStore(ApplyContext context, List<Acl> given) {
    List<Identity> identities = context.requester().identities();
    List<Acl> acl = AclRules.toStore(given, identities);
    if (acl == null) {
      throw new Refusal(ErrorCode.INVALID_ACL, 0, AclRules.firstNotValid(given, identities));
    }
    context.addWork(WriteCost.ofExpansion(acl.size() - given.size()));
    return acl;
  }

  private static boolean isDataValid(byte @Nullable [] data) {
    return length(data) <= DataLimits.DATA_BYTES_MAX;
  }

  static int length(byte @Nullable [] data) {
    return data == null ? 0 : data.length;
  }

  private static boolean isExpiryValid(long afterMillis) {
    return afterMillis >= 0 && afterMillis <= TreeLimits.LIFETIME_MILLIS_MAX;
  }

  /** Returns the log time of an expiry; 0 for never. */
  private static long expiresAt(ApplyContext context, long afterMillis) {
    return afterMillis == 0 ? 0 : Math.max(1, context.timeMillis()) + afterMillis;
  }
}
