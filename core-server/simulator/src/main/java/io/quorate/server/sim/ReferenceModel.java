package io.quorate.server.sim;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.WriteOp.Move.Marker;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.ReferenceNames;
import io.quorate.server.tree.AppliedChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A model of the state machine that is written to be obviously correct rather than fast. It is one
 * sorted map of full paths, copied for each multi. It keeps every version of every znode, so it can
 * answer any read at any zxid.
 *
 * <p>It is written from the rules, not from the state machine, so that the two do not share a bug.
 */
final class ReferenceModel {

  /** An immutable version of a znode. */
  record Znode(
      byte @Nullable [] data,
      long czxid,
      long mzxid,
      long pzxid,
      long ctime,
      long mtime,
      int version,
      int created,
      int deleted,
      long owner,
      Terms terms) {
    int children() {
      return created - deleted;
    }

    ZnodeStat stat() {
      return new ZnodeStat(
          czxid,
          mzxid,
          pzxid,
          ctime,
          mtime,
          version,
          created + deleted,
          terms.aversion(),
          owner,
          data == null ? 0 : data.length,
          children(),
          due());
    }

    /**
     * The expiry time or the end of the time to live, whichever is earlier. Returns 0 if there is
     * neither.
     */
    long due() {
      long end = terms.ttl() == 0 || owner != 0 ? Long.MAX_VALUE : mtime + terms.ttl();
      long expiry = terms.expiresAt() == 0 ? Long.MAX_VALUE : terms.expiresAt();
      long earlier = Math.min(end, expiry);
      return earlier == Long.MAX_VALUE ? 0 : earlier;
    }

    Znode withTerms(Terms next) {
      return new Znode(
          data, czxid, mzxid, pzxid, ctime, mtime, version, created, deleted, owner, next);
    }

    Znode withData(byte @Nullable [] newData, long zxid, long time) {
      int next = version + 1 == -1 ? 0 : version + 1;
      return new Znode(
          newData, czxid, zxid, pzxid, ctime, time, next, created, deleted, owner, terms);
    }

    Znode withChildren(int newCreated, int newDeleted, long zxid) {
      return new Znode(
          data, czxid, mzxid, zxid, ctime, mtime, version, newCreated, newDeleted, owner, terms);
    }
  }

  /** The access control list and the lifetime of a znode. */
  record Terms(List<Acl> acl, int aversion, long ttl, long expiresAt, boolean container) {
    static final Terms USUAL = new Terms(Acl.OPEN, 0, 0, 0, false);
  }

  /** A session, dead or alive. */
  static final class Session {
    final long id;
    final byte[] secretHash;
    final long timeoutMillis;
    final String clientName;
    long attachZxid;
    long lastNumber;
    long closeZxid;
    boolean expired;
    final Map<Long, Answer> answers = new TreeMap<>();

    Session(long id, Command.OpenSession open) {
      this.id = id;
      this.secretHash = open.secretHash();
      this.timeoutMillis = open.timeoutMillis();
      this.clientName = open.clientName();
      this.attachZxid = id;
    }

    boolean isOpen() {
      return closeZxid == 0;
    }
  }

  /** An answer and the entry that gave it. */
  record Answer(OpResult result, long zxid) {}

  /** A znode from {@code zxid} on; null when it does not exist from there. */
  private record Version(long zxid, @Nullable Znode znode) {}

  /** Thrown inside one operation to refuse it. */
  private static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final ErrorCode code;

    Refusal(ErrorCode code) {
      super(null, null, false, false);
      this.code = code;
    }
  }

  private static final String QUOTAS = "/zookeeper/quota";
  private static final String LIMITS = "/zookeeper_limits";

  private TreeMap<String, Znode> tree = new TreeMap<>();
  private final Map<String, List<Version>> history = new TreeMap<>();
  private final Map<String, List<AppliedChange>> eventsByPath = new TreeMap<>();
  private final Map<Long, Session> sessions = new TreeMap<>();
  private final TreeMap<Long, List<AppliedChange>> allChanges = new TreeMap<>();
  private List<AppliedChange> changes = new ArrayList<>();

  /** The number of the newest recorded change of each value. The model drops no history. */
  private final Map<String, Long> newest = new TreeMap<>();

  /** The paths whose history is on, and whether it includes their subtrees. */
  private Map<String, Boolean> marks = new TreeMap<>();

  /** The last lists of the deleted values in {@link #newest}. */
  private final Map<String, List<Acl>> deletedAcls = new TreeMap<>();

  private WriteOp.@Nullable Label label;
  private WriteOp.@Nullable KeepHistory keep;

  /** The changes of the transaction that happened while their history was on. */
  private final Set<String> recorded = new TreeSet<>();

  private OpResult withheld = new OpResult.Done();
  private long zxid;
  private long time;

  ReferenceModel() {
    for (String builtIn :
        List.of(ZnodePath.ROOT, "/zookeeper", "/zookeeper/config", "/zookeeper/quota")) {
      Terms terms =
          builtIn.endsWith("config") ? new Terms(Acl.READ_ONLY, 0, 0, 0, false) : Terms.USUAL;
      tree.put(builtIn, new Znode(null, 0, 0, 0, 0, 0, 0, 0, 0, 0, terms));
    }
    remember(new TreeMap<>());
  }

  /** Applies the next committed command to a state that is below its memory ceiling. */
  Answer apply(long commandZxid, long timeMillis, Command command) {
    return apply(commandZxid, timeMillis, command, false);
  }

  /**
   * Applies the next committed command.
   *
   * @param lacksMemory whether a write that would succeed ends above its ceiling. The model does
   *     not count bytes, so {@link MemoryCeilingHolds} checks this claim.
   */
  Answer apply(long commandZxid, long timeMillis, Command command, boolean lacksMemory) {
    zxid = commandZxid;
    time = timeMillis;
    changes = new ArrayList<>();
    TreeMap<String, Znode> before = new TreeMap<>(tree);
    Answer answer = dispatch(command, lacksMemory);
    remember(before);
    for (AppliedChange event : changes) {
      allChanges.computeIfAbsent(zxid, key -> new ArrayList<>()).add(event);
      eventsByPath.computeIfAbsent(event.path(), path -> new ArrayList<>()).add(event);
    }
    return answer;
  }

  /** What the last command changed, in the order made. */
  List<AppliedChange> lastChanges() {
    return changes;
  }

  /** Whether watches would see the same in these changes as in {@link #lastChanges}. */
  boolean hasSameEvents(List<AppliedChange> found) {
    return AppliedChange.withEvents(found).stream()
        .map(each -> new AppliedChange(each.type(), each.path(), each.zxid(), each.acl()))
        .toList()
        .equals(changes);
  }

  private Answer dispatch(Command command, boolean lacksMemory) {
    switch (command.kind()) {
      case OPEN_SESSION -> {
        sessions.put(zxid, new Session(zxid, (Command.OpenSession) command));
        return new Answer(new OpResult.Done(), zxid);
      }
      case ATTACH_SESSION -> {
        return new Answer(attach((Command.AttachSession) command), zxid);
      }
      case CLOSE_SESSION -> {
        Command.CloseSession close = (Command.CloseSession) command;
        return new Answer(close(close.sessionId(), close.attachZxid(), false), zxid);
      }
      case EXPIRE_SESSION -> {
        Command.ExpireSession expire = (Command.ExpireSession) command;
        return new Answer(close(expire.sessionId(), expire.attachZxid(), true), zxid);
      }
      case WRITE -> {
        Command.Write write = (Command.Write) command;
        return numbered(
            write.sessionId(),
            write.attachZxid(),
            write.number(),
            write.confirmedUpTo(),
            session -> write(session, write, lacksMemory));
      }
      case REFUSED_WRITE -> {
        Command.RefusedWrite refused = (Command.RefusedWrite) command;
        return numbered(
            refused.sessionId(),
            refused.attachZxid(),
            refused.number(),
            refused.confirmedUpTo(),
            session ->
                new OpResult.Failure(
                    refused.code(), refused.opIndex(), refused.expected(), refused.found()));
      }
      case SWEEP -> {
        return new Answer(sweep((Command.Sweep) command), zxid);
      }
      case CLOSE_ROOT -> throw new AssertionError("no simulated server requires an identity");
      case RAISE_VERSION -> {
        return new Answer(new OpResult.Done(), zxid);
      }
    }
    throw new AssertionError("unknown kind " + command.kind());
  }

  /**
   * Deletes each listed znode that is unchanged since the leader saw it, has no children, and is a
   * container or has expired.
   */
  private OpResult sweep(Command.Sweep sweep) {
    for (Command.Sweep.Target target : sweep.targets()) {
      Znode znode = tree.get(target.path());
      if (znode != null
          && znode.czxid() == target.czxid()
          && znode.mzxid() == target.mzxid()
          && znode.created() + znode.deleted() == target.cversion()
          && znode.due() == target.dueMillis()
          && znode.children() == 0
          && (znode.terms().container() || (znode.due() != 0 && znode.due() <= time))) {
        expire(target.path(), znode);
      }
    }
    return new OpResult.Done();
  }

  /** A protected value, or a protected folder with a history, loses its lifetime instead. */
  private void expire(String path, Znode znode) {
    boolean wasEphemeral = path.matches(".*/\\.quorate-missing/[^/]+") && isMissing(path);
    if ((isValue(znode) || marks.getOrDefault(path, false))
        && !wasEphemeral
        && isProtected(path, null)) {
      Terms terms = znode.terms();
      tree.put(path, znode.withTerms(new Terms(terms.acl(), terms.aversion(), 0, 0, false)));
    } else {
      remove(path);
    }
  }

  private OpResult attach(Command.AttachSession attach) {
    Session session = sessions.get(attach.sessionId());
    if (session == null || !session.isOpen()) {
      return OpResult.Failure.of(ErrorCode.SESSION_EXPIRED);
    }
    if (!Arrays.equals(session.secretHash, attach.secretHash())) {
      return OpResult.Failure.of(ErrorCode.SESSION_SECRET_MISMATCH);
    }
    if (session.attachZxid != attach.attachZxid()) {
      return OpResult.Failure.of(ErrorCode.SESSION_MOVED);
    }
    session.attachZxid = zxid;
    return new OpResult.Done();
  }

  private OpResult close(long sessionId, long attachZxid, boolean expired) {
    Session session = sessions.get(sessionId);
    if (session == null || !session.isOpen()) {
      return OpResult.Failure.of(ErrorCode.SESSION_EXPIRED);
    }
    if (session.attachZxid != attachZxid) {
      return OpResult.Failure.of(ErrorCode.SESSION_MOVED);
    }
    session.closeZxid = zxid;
    session.expired = expired;
    List<String> owned = new ArrayList<>();
    for (Map.Entry<String, Znode> entry : tree.entrySet()) {
      if (entry.getValue().owner() == sessionId) {
        owned.add(entry.getKey());
      }
    }
    for (String path : owned) {
      if (expired && tree.get(path).terms().ttl() != 0) {
        keepAsMissing(path);
      } else {
        leave(path);
      }
    }
    return new OpResult.Done();
  }

  private static String missingFolder(String path) {
    return ZnodePath.parent(path) + "/.quorate-missing";
  }

  private void keepAsMissing(String path) {
    Znode was = tree.get(path);
    remove(path);
    String folder = missingFolder(path);
    if (!tree.containsKey(folder)) {
      add(
          folder,
          null,
          0,
          new Terms(tree.get(ZnodePath.parent(path)).terms().acl(), 0, 0, 0, true));
    }
    String moved = folder + "/" + ZnodePath.name(path);
    if (!tree.containsKey(moved)) { // a client can have taken the name, or added a child
      add(moved, was.data(), 0, was.terms());
    }
  }

  private void leave(String path) {
    Znode was = tree.get(path);
    List<String> spare =
        was.owner() != 0 && was.terms().ttl() != 0 ? spareBeside(path, true) : List.of();
    remove(path);
    spare.forEach(this::remove);
  }

  /** Returns the newest missing znode beside a path, if others can replace it. */
  private List<String> spareBeside(String path, boolean leaves) {
    List<String> missing =
        tree.keySet().stream()
            .filter(each -> !each.equals("/") && ZnodePath.parent(each).equals(missingFolder(path)))
            .toList();
    int present = tree.get(ZnodePath.parent(path)).children() - 1;
    boolean isNeeded = leaves ? present - 1 < missing.size() : present == 1 && missing.size() == 1;
    return isNeeded
        ? List.of()
        : missing.stream()
            .filter(this::isMissing)
            .max(Comparator.comparingLong(each -> tree.get(each).czxid()))
            .stream()
            .toList();
  }

  /** A client can create other znodes in the folder, and below a missing znode. */
  private boolean isMissing(String path) {
    Znode znode = tree.get(path);
    return znode != null && znode.owner() == 0 && znode.children() == 0 && znode.terms().ttl() != 0;
  }

  private interface Body {
    OpResult run(Session session);
  }

  private Answer numbered(
      long sessionId, long attachZxid, long number, long confirmedUpTo, Body body) {
    Session session = sessions.get(sessionId);
    if (session == null || !session.isOpen()) {
      return new Answer(OpResult.Failure.of(ErrorCode.SESSION_EXPIRED), zxid);
    }
    if (session.attachZxid != attachZxid) {
      return new Answer(OpResult.Failure.of(ErrorCode.SESSION_MOVED), zxid);
    }
    Answer stored = session.answers.get(number);
    if (stored != null) {
      return stored;
    }
    if (number != Math.max(session.lastNumber, confirmedUpTo) + 1) {
      return new Answer(OpResult.Failure.of(ErrorCode.WRITE_GAP), zxid);
    }
    Answer answer = new Answer(body.run(session), zxid);
    session.lastNumber = number;
    session.answers.put(number, answer);
    return answer;
  }

  private OpResult write(Session session, Command.Write write, boolean lacksMemory) {
    Asker asker = new Asker(session.id, write.identities());
    TreeMap<String, Znode> before = new TreeMap<>(tree);
    Map<String, Boolean> marksBefore = new TreeMap<>(marks);
    recorded.clear();
    OpResult result = operations(asker, write.op());
    if (lacksMemory && !(result instanceof OpResult.Failure)) {
      withheld = result;
      result = OpResult.Failure.of(ErrorCode.OVERLOADED);
    }
    if (result instanceof OpResult.Failure) {
      tree = before;
      marks = marksBefore;
      changes.clear();
    } else {
      recordHistory(before);
    }
    label = null;
    keep = null;
    return result;
  }

  private void recordHistory(Map<String, Znode> before) {
    Map<String, Long> numbers = new TreeMap<>();
    for (AppliedChange change : changes) {
      String path = change.path();
      if (change.type() != WatchEvent.Type.NODE_CHILDREN_CHANGED
          && (isValue(before.get(path)) || isValue(tree.get(path)))
          && recorded.contains(path)) {
        numbers.put(path, nextNumber(path));
        deletedAcls.compute(path, (key, old) -> tree.containsKey(path) ? null : change.acl());
        if (keep != null && isWithin(path, keep.path())) {
          marks.putIfAbsent(path, false);
        }
      }
    }
    newest.putAll(numbers);
    marks.keySet().removeIf(path -> !tree.containsKey(path) && newestNumber(path) == 0);
  }

  private static boolean isValue(@Nullable Znode znode) {
    return znode != null && znode.owner() == 0 && znode.data() != null;
  }

  boolean hasHistory(String path) {
    return (keep != null && isWithin(path, keep.path()))
        || marks.containsKey(path)
        || marks.entrySet().stream().anyMatch(it -> it.getValue() && isWithin(path, it.getKey()));
  }

  private long newestNumber(String root) {
    return newest.entrySet().stream()
        .filter(each -> isWithin(each.getKey(), root))
        .mapToLong(Map.Entry::getValue)
        .max()
        .orElse(0);
  }

  private long nextNumber(String path) {
    return newestNumber(path.substring(0, (path + "/").indexOf('/', 1))) + 1;
  }

  /** Each protection at or above the path must accept the label. */
  private void requireKind(String path, boolean changesData) {
    String kind = label != null && isWithin(path, label.path()) ? label.name() : null;
    refuseUnless(!changesData || !isProtected(path, kind), ErrorCode.PROTECTED);
  }

  private boolean isProtected(String path, @Nullable String kind) {
    for (String at = path; !at.equals(ZnodePath.ROOT); at = ZnodePath.parent(at)) {
      Znode rule = tree.get(Protection.pathOf(at));
      if (rule != null) {
        List<String> words =
            List.of(
                new String(rule.data(), StandardCharsets.UTF_8).split("\n", -1)[1].split(" ", -1));
        if (words.lastIndexOf(String.valueOf(kind)) <= 0
            && (!words.get(0).equals("recorded") || hasHistory(path))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the data of an attachment with its author. The simulated clients have no logins. */
  private static byte[] signed(Asker asker, WriteOp op) {
    String author =
        asker.identities().stream()
            .filter(it -> it.scheme().equals("ip"))
            .findFirst()
            .orElse(Identity.ANYONE)
            .text();
    String rest =
        op.data() == null ? "" : "\n" + new String(op.data(), StandardCharsets.ISO_8859_1);
    return (author + rest).getBytes(StandardCharsets.ISO_8859_1);
  }

  private boolean mayInSubtree(Asker asker, int permissions, String root) {
    return tree.entrySet().stream()
        .filter(it -> isWithin(it.getKey(), root))
        .allMatch(it -> may(asker, permissions, it.getValue()));
  }

  /** Returns the znode whose permissions apply to an attachment or its folder. */
  private static Znode subjectOf(String path, Map<String, Znode> in) {
    String at = Attachments.subjectOf(path);
    while (!in.containsKey(at)) {
      at = ZnodePath.parent(at);
    }
    return in.get(at);
  }

  private static boolean mayRead(Asker asker, String path, Map<String, Znode> in) {
    Znode znode = in.get(path);
    if (!Attachments.contains(path)) {
      return may(asker, Acl.READ, znode);
    }
    return (Attachments.isEntry(path) && (needs("admin", path) || znode.owner() == asker.session()))
        || (may(asker, Acl.READ, znode) && may(asker, Acl.READ, subjectOf(path, in)));
  }

  private static boolean needs(String permission, String path) {
    return isWithin(path, Attachments.AREA + "/" + permission);
  }

  private boolean mayWrite(Asker asker, WriteOp op) {
    String path = Attachments.subjectOf(op.path());
    Znode subject = subjectOf(path, tree);
    if (!tree.containsKey(path)) {
      boolean setsOwn = op instanceof WriteOp.SetData && tree.get(op.path()).owner() != 0;
      return may(asker, Acl.CREATE | (setsOwn ? Acl.DELETE : 0), subject);
    }
    return may(asker, Acl.WRITE, subject)
        || (subject.children() == 0
            && may(asker, Acl.CREATE, tree.get(ZnodePath.parent(path)))
            && may(asker, Acl.DELETE, tree.get(ZnodePath.parent(path))));
  }

  /** Whether a client may create, set or delete an entry. The model has no limits of size. */
  private boolean mayChangeEntry(Asker asker, WriteOp op) {
    boolean creates = op instanceof WriteOp.Create;
    refuseUnless(creates || tree.containsKey(op.path()), ErrorCode.NO_NODE);
    boolean owns = !creates && tree.get(op.path()).owner() == asker.session();
    Znode subject = subjectOf(op.path(), tree);
    if (needs("read", op.path())) {
      return creates ? may(asker, Acl.READ, subject) : owns;
    }
    boolean hasPermission =
        needs("write", op.path())
            ? mayWrite(asker, op)
            : may(asker, Acl.ADMIN, subject)
                && (!creates || mayInSubtree(asker, Acl.ADMIN, Attachments.subjectOf(op.path())));
    if (op instanceof WriteOp.SetData) {
      return hasPermission && (owns || tree.get(op.path()).owner() == 0);
    }
    return owns || hasPermission;
  }

  private OpResult createEntry(Asker asker, WriteOp.Create create) {
    String path = create.path();
    refuseUnless(mayChangeEntry(asker, create), ErrorCode.NO_AUTH);
    refuseUnless(!tree.containsKey(path), ErrorCode.NODE_EXISTS);
    missingParents(path).forEach(folder -> add(folder, null, 0, Terms.USUAL));
    List<Acl> acl =
        needs("write", path) && create.mode().isEphemeral()
            ? deletedAcls.getOrDefault(
                Attachments.subjectOf(path), subjectOf(path, tree).terms().acl())
            : Acl.OPEN;
    long owner = create.mode().isEphemeral() ? asker.session() : 0;
    return new OpResult.Created(
        path, add(path, signed(asker, create), owner, new Terms(acl, 0, 0, 0, false)).stat());
  }

  private OpResult operations(Asker asker, WriteOp op) {
    List<OpResult> results = new ArrayList<>();
    try {
      for (WriteOp each : op.ops()) {
        results.add(single(asker, each, results.size()));
      }
    } catch (Refusal refusal) {
      return new OpResult.Failure(refusal.code, results.size(), 0, 0);
    }
    return op instanceof WriteOp.Multi ? new OpResult.MultiDone(results) : results.get(0);
  }

  /** The result that the last write would have had if memory had not been short. */
  OpResult withheld() {
    return withheld;
  }

  /** The session and the identities that make a request. */
  record Asker(long session, List<Identity> identities) {}

  private static boolean may(Asker asker, int permissions, Znode znode) {
    return may(asker.identities(), permissions, znode.terms().acl());
  }

  /** Whether these identities have at least one of the permissions. */
  static boolean may(List<Identity> identities, int permissions, List<Acl> acl) {
    if (identities.contains(new Identity(Identity.SUPER, ""))) {
      return true;
    }
    for (Acl entry : acl) {
      boolean named =
          entry.identity().equals(Identity.ANYONE) || identities.contains(entry.identity());
      if (named && (entry.permissions() & permissions) != 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the list as it is stored: {@code auth} is replaced by the caller's digest identities.
   */
  private static List<Acl> kept(Asker asker, List<Acl> given) {
    List<Acl> kept = new ArrayList<>();
    for (Acl entry : given) {
      if (entry.identity().scheme().equals("auth")) {
        for (Identity identity : asker.identities()) {
          if (identity.scheme().equals("digest")) {
            addOnce(kept, new Acl(entry.permissions(), identity));
          }
        }
        refuseUnless(!kept.isEmpty(), ErrorCode.INVALID_ACL);
      } else {
        refuseUnless(Workload.IDENTITIES.contains(entry.identity()), ErrorCode.INVALID_ACL);
        addOnce(kept, entry);
      }
    }
    refuseUnless(!kept.isEmpty(), ErrorCode.INVALID_ACL);
    return kept;
  }

  private static void addOnce(List<Acl> list, Acl entry) {
    if (!list.contains(entry)) {
      list.add(entry);
    }
  }

  private OpResult single(Asker session, WriteOp op, int index) {
    switch (op.kind()) {
      case CREATE -> {
        return Attachments.contains(op.path())
            ? createEntry(session, (WriteOp.Create) op)
            : createWithParents(session, (WriteOp.Create) op);
      }
      case DELETE -> {
        WriteOp.Delete delete = (WriteOp.Delete) op;
        String parent = ZnodePath.parent(delete.path());
        refuseUnless(tree.containsKey(parent), ErrorCode.NO_NODE);
        refuseUnless(
            Attachments.contains(op.path())
                ? mayChangeEntry(session, op)
                : may(session, Acl.DELETE, tree.get(parent)),
            ErrorCode.NO_AUTH);
        refuseUnless(tree.containsKey(delete.path()), ErrorCode.NO_NODE);
        Znode znode = tree.get(delete.path());
        checkVersion(znode, delete.expectedVersion());
        requireKind(
            op.path(),
            isValue(znode) || znode.children() > 0 || marks.getOrDefault(op.path(), false));
        refuseUnless(znode.children() == 0, ErrorCode.NOT_EMPTY);
        leave(delete.path());
        return new OpResult.Deleted();
      }
      case SET_DATA -> {
        WriteOp.SetData set = (WriteOp.SetData) op;
        refuseUnless(tree.containsKey(set.path()), ErrorCode.NO_NODE);
        Znode znode = tree.get(set.path());
        refuseUnless(
            Attachments.contains(op.path())
                ? mayChangeEntry(session, op)
                : may(session, Acl.WRITE, znode),
            ErrorCode.NO_AUTH);
        int more = length(set.data()) - length(znode.data());
        refuseUnless(isWithinQuotas(set.path(), 0, more), ErrorCode.QUOTA_EXCEEDED);
        checkVersion(znode, set.expectedVersion());
        requireKind(op.path(), znode.owner() == 0 || (znode.data() == null && set.data() != null));
        Znode changed =
            znode.withData(
                Attachments.contains(op.path()) ? signed(session, op) : set.data(), zxid, time);
        tree.put(set.path(), changed);
        changed(WatchEvent.Type.NODE_DATA_CHANGED, set.path(), changed);
        return new OpResult.Changed(changed.stat());
      }
      case CHECK_VERSION -> {
        WriteOp.CheckVersion check = (WriteOp.CheckVersion) op;
        refuseUnless(tree.containsKey(check.path()), ErrorCode.NO_NODE);
        refuseUnless(mayRead(session, check.path(), tree), ErrorCode.NO_AUTH);
        checkVersion(tree.get(check.path()), check.expectedVersion());
        return new OpResult.Checked();
      }
      case CHECK_CZXID -> {
        WriteOp.CheckCzxid check = (WriteOp.CheckCzxid) op;
        refuseUnless(tree.containsKey(check.path()), ErrorCode.NO_NODE);
        refuseUnless(mayRead(session, check.path(), tree), ErrorCode.NO_AUTH);
        refuseUnless(
            tree.get(check.path()).czxid() == check.expectedCzxid(), ErrorCode.CZXID_MISMATCH);
        return new OpResult.Checked();
      }
      case SET_ACL -> {
        WriteOp.SetAcl set = (WriteOp.SetAcl) op;
        List<Acl> acl = kept(session, set.acl());
        refuseUnless(tree.containsKey(set.path()), ErrorCode.NO_NODE);
        Znode znode = tree.get(set.path());
        Terms terms = znode.terms();
        refuseUnless(may(session, Acl.ADMIN, znode), ErrorCode.NO_AUTH);
        refuseUnless(
            set.expectedAversion() == WriteOp.ANY_VERSION
                || set.expectedAversion() == terms.aversion(),
            ErrorCode.BAD_VERSION);
        Terms next =
            new Terms(acl, terms.aversion() + 1, terms.ttl(), terms.expiresAt(), terms.container());
        tree.put(set.path(), znode.withTerms(next));
        return new OpResult.Changed(tree.get(set.path()).stat());
      }
      case SET_EXPIRY -> {
        WriteOp.SetExpiry set = (WriteOp.SetExpiry) op;
        refuseUnless(tree.containsKey(set.path()), ErrorCode.NO_NODE);
        Znode znode = tree.get(set.path());
        Terms terms = znode.terms();
        refuseUnless(may(session, Acl.WRITE, znode), ErrorCode.NO_AUTH);
        long end = set.expireAfterMillis() == 0 ? 0 : time + set.expireAfterMillis();
        boolean postpones = end == 0 || (terms.expiresAt() != 0 && end >= terms.expiresAt());
        Znode parent = tree.get(ZnodePath.parent(set.path()));
        refuseUnless(postpones || may(session, Acl.DELETE, parent), ErrorCode.NO_AUTH);
        Terms next = new Terms(terms.acl(), terms.aversion(), terms.ttl(), end, terms.container());
        tree.put(set.path(), znode.withTerms(next));
        return new OpResult.Changed(tree.get(set.path()).stat());
      }
      case READ -> {
        OpResult read = answer(((WriteOp.Read) op).op(), session, tree);
        if (read instanceof OpResult.Failure failure) {
          throw new Refusal(failure.code());
        }
        return read;
      }
      case LABEL -> {
        label = (WriteOp.Label) op;
        return new OpResult.Checked();
      }
      case START_HISTORY -> {
        refuseUnless(tree.containsKey(op.path()), ErrorCode.NO_NODE);
        refuseUnless(mayInSubtree(session, Acl.WRITE | Acl.ADMIN, op.path()), ErrorCode.NO_AUTH);
        marks.put(op.path(), true);
        return new OpResult.Checked();
      }
      case KEEP_HISTORY -> {
        keep = (WriteOp.KeepHistory) op;
        refuseUnless(
            keep.after() < 0 || newestNumber(op.path()) <= keep.after(), ErrorCode.BAD_VERSION);
        String names =
            String.join(", ", session.identities().stream().map(Identity::toString).toList());
        return new OpResult.Recorded(nextNumber(op.path()), time, "unauthenticated " + names);
      }
      case PURGE_HISTORY -> {
        refuseUnless(newest.containsKey(op.path()), ErrorCode.NO_NODE);
        return new OpResult.Deleted();
      }
      case CREATE_STAMPED -> {
        String path = ReferenceNames.stamped((WriteOp.CreateStamped) op, zxid, index, time);
        return create(session, new WriteOp.Create(path, op.data(), CreateMode.PERSISTENT));
      }
      case CHECK_SIZE -> {
        return checkSize(session, (WriteOp.CheckSize) op);
      }
      case MOVE -> {
        return move(session, (WriteOp.Move) op);
      }
      case MULTI -> throw new AssertionError("a multi inside a multi");
    }
    throw new AssertionError("unknown kind " + op.kind());
  }

  private void require(Asker session, int permission, String path) {
    refuseUnless(tree.containsKey(path), ErrorCode.NO_NODE);
    refuseUnless(may(session, permission, tree.get(path)), ErrorCode.NO_AUTH);
  }

  private OpResult checkSize(Asker session, WriteOp.CheckSize check) {
    require(session, Acl.READ, check.path());
    List<String> all = paths().stream().filter(path -> isWithin(path, check.path())).toList();
    long bytes = all.stream().mapToLong(path -> length(tree.get(path).data())).sum();
    refuseUnless(
        all.size() - 1 <= check.descendantsMax() && bytes <= check.bytesMax(),
        ErrorCode.QUOTA_EXCEEDED);
    return new OpResult.Checked();
  }

  private OpResult move(Asker session, WriteOp.Move move) {
    refuseUnless(!move.path().equals(move.to()), ErrorCode.BAD_ARGUMENTS);
    require(session, Acl.DELETE, move.path());
    require(session, Acl.READ, move.path());
    require(session, Acl.CREATE, move.to());
    refuseUnless(tree.get(move.to()).owner() == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
    String marker = move.markerPath();
    Znode found = move.marker() == Marker.PASSING ? null : tree.get(marker);
    if (found != null) {
      require(session, Acl.READ, marker);
    }
    String address = found == null ? null : ReferenceNames.address(found.data());
    if (move.marker() == Marker.ADDRESSED ? address == null : found != null) {
      return new OpResult.Moved(time, true, List.of(), List.of());
    }
    List<OpResult.Moved.Child> moved = new ArrayList<>();
    for (String name : ReferenceNames.chosen(move, movable(move), time)) {
      moved.add(moveOne(session, move, address == null ? "" : address, name));
    }
    if (move.marker() == Marker.CLAIMING && !moved.isEmpty()) {
      create(session, new WriteOp.Create(marker, new byte[0], CreateMode.PERSISTENT));
    } else if (move.marker() == (moved.isEmpty() ? Marker.PASSING : Marker.ADDRESSED)
        && tree.containsKey(marker)) {
      single(session, new WriteOp.Delete(marker, WriteOp.ANY_VERSION), 0);
    }
    return new OpResult.Moved(time, false, moved, ReferenceNames.remaining(move, movable(move)));
  }

  private List<String> movable(WriteOp.Move move) {
    List<String> names = new ArrayList<>();
    tree.forEach(
        (path, znode) -> {
          if (!path.equals(ZnodePath.ROOT)
              && ZnodePath.parent(path).equals(move.path())
              && !path.equals(move.to())
              && !ZnodePath.isHidden(path)
              && znode.owner() == 0
              && znode.children() == 0
              && znode.due() == 0
              && !znode.terms().container()) {
            names.add(ZnodePath.name(path));
          }
        });
    return names;
  }

  private OpResult.Moved.Child moveOne(
      Asker session, WriteOp.Move move, String address, String oldName) {
    String oldPath = move.path() + "/" + oldName;
    String name = address + ReferenceNames.moved(move, oldName, time);
    String path = move.to() + "/" + name;
    Znode was = tree.get(oldPath);
    refuseUnless(!move.withData() || may(session, Acl.READ, was), ErrorCode.NO_AUTH);
    requireKind(oldPath, isValue(was) || marks.getOrDefault(oldPath, false));
    refuseUnless(!name.isEmpty(), ErrorCode.BAD_ARGUMENTS);
    refuseUnless(!tree.containsKey(path), ErrorCode.NODE_EXISTS);
    requireKind(path, isValue(was));
    refuseUnless(
        isWithin(oldPath, Workload.RATIONED) || isWithinQuotas(path, 1, length(was.data())),
        ErrorCode.QUOTA_EXCEEDED);
    remove(oldPath);
    add(path, was.data(), 0, new Terms(was.terms().acl(), 0, 0, 0, false), was.ctime());
    byte[] data = move.withData() && was.data() != null ? was.data() : new byte[0];
    return new OpResult.Moved.Child(name, was.ctime(), data);
  }

  private OpResult createWithParents(Asker session, WriteOp.Create create) {
    refuseUnless(create.mode().hasTtl() == create.ttlMillis() > 0, ErrorCode.BAD_ARGUMENTS);
    if (!create.inheritsAcl()) {
      kept(session, create.acl());
    }
    List<String> missing = missingParents(create.path());
    refuseUnless(missing.size() <= create.parents(), ErrorCode.NO_NODE);
    for (String parent : missing) {
      create(session, new WriteOp.Create(parent, null, CreateMode.CONTAINER));
    }
    return create(session, create);
  }

  private List<String> missingParents(String path) {
    List<String> missing = new ArrayList<>();
    for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
      if (!tree.containsKey(path.substring(0, end))) {
        missing.add(path.substring(0, end));
      }
    }
    return missing;
  }

  private OpResult create(Asker session, WriteOp.Create create) {
    List<Acl> acl = create.inheritsAcl() ? null : kept(session, create.acl());
    Znode existing = create.mode().isSequential() ? null : tree.get(create.path());
    refuseUnless(
        acl != null || existing == null || !may(session, Acl.ALL, existing), ErrorCode.NODE_EXISTS);
    String parentPath =
        create.path().lastIndexOf('/') == 0
            ? ZnodePath.ROOT
            : create.path().substring(0, create.path().lastIndexOf('/'));
    refuseUnless(tree.containsKey(parentPath), ErrorCode.NO_NODE);
    Znode parent = tree.get(parentPath);
    refuseUnless(may(session, Acl.CREATE, parent), ErrorCode.NO_AUTH);
    CreateMode mode = create.mode();
    String path =
        mode.isSequential()
            ? create.path() + String.format(Locale.ROOT, "%010d", parent.created())
            : create.path();
    refuseUnless(
        mode.isEphemeral() || !mode.hasTtl() || !parentPath.endsWith("/.quorate-missing"),
        ErrorCode.BAD_ARGUMENTS);
    refuseUnless(!tree.containsKey(path), ErrorCode.NODE_EXISTS);
    refuseUnless(parent.owner() == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
    requireKind(path, create.data() != null && !(mode.isEphemeral() && mode.isSequential()));
    refuseUnless(isWithinQuotas(path, 1, length(create.data())), ErrorCode.QUOTA_EXCEEDED);
    Terms terms =
        new Terms(
            acl == null ? parent.terms().acl() : acl,
            0,
            create.ttlMillis(),
            create.expireAfterMillis() == 0 ? 0 : time + create.expireAfterMillis(),
            mode == CreateMode.CONTAINER);
    Znode znode = add(path, create.data(), mode.isEphemeral() ? session.session() : 0, terms);
    if (keep != null
        && znode.owner() == 0
        && create.data() == null
        && isWithin(path, keep.path())
        && (keep.levels() > 0 || !path.equals(keep.path()))) {
      marks.put(path, true); // the workload has no level above the path
    }
    if (mode == CreateMode.EPHEMERAL_TTL) {
      String earlier = missingFolder(path) + "/" + ZnodePath.name(path);
      (isMissing(earlier) ? List.of(earlier) : spareBeside(path, false)).forEach(this::remove);
    }
    return new OpResult.Created(path, znode.stat());
  }

  private Znode add(String path, byte @Nullable [] data, long owner, Terms terms) {
    return add(path, data, owner, terms, time);
  }

  private Znode add(String path, byte @Nullable [] data, long owner, Terms terms, long ctime) {
    String parentPath = ZnodePath.parent(path);
    Znode parent = tree.get(parentPath);
    Znode znode = new Znode(data, zxid, zxid, zxid, ctime, time, 0, 0, 0, owner, terms);
    if (tree.put(path, znode) != null) {
      throw new AssertionError("the model has overwritten " + path);
    }
    tree.put(parentPath, parent.withChildren(parent.created() + 1, parent.deleted(), zxid));
    changed(WatchEvent.Type.NODE_CREATED, path, znode);
    if (!path.equals(Attachments.AREA)) {
      changed(WatchEvent.Type.NODE_CHILDREN_CHANGED, parentPath, parent);
    }
    return znode;
  }

  private void remove(String path) {
    Znode znode = tree.remove(path);
    String parentPath = ZnodePath.parent(path);
    Znode parent = tree.get(parentPath);
    tree.put(parentPath, parent.withChildren(parent.created(), parent.deleted() + 1, zxid));
    changed(WatchEvent.Type.NODE_DELETED, path, znode);
    if (!path.equals(Attachments.AREA)) {
      changed(WatchEvent.Type.NODE_CHILDREN_CHANGED, parentPath, parent);
    }
    if (Attachments.contains(parentPath) && parent.children() == 1) {
      remove(parentPath);
    }
  }

  private void changed(WatchEvent.Type type, String path, Znode znode) {
    boolean keepsList =
        type == WatchEvent.Type.NODE_DELETED && znode.owner() != 0 && needs("write", path);
    Znode guard = Attachments.contains(path) && !keepsList ? subjectOf(path, tree) : znode;
    if (type != WatchEvent.Type.NODE_CHILDREN_CHANGED && hasHistory(path)) {
      recorded.add(path);
    }
    changes.add(new AppliedChange(type, path, zxid, guard.terms().acl()));
  }

  private static int length(byte @Nullable [] data) {
    return data == null ? 0 : data.length;
  }

  /** Whether the growth stays within all hard quotas above the path. Shrinking is never refused. */
  private boolean isWithinQuotas(String path, int moreZnodes, int moreBytes) {
    for (Map.Entry<String, Znode> limits : tree.entrySet()) {
      String name = limits.getKey();
      if (!name.startsWith(QUOTAS) || !name.endsWith(LIMITS)) {
        continue;
      }
      String root = name.substring(QUOTAS.length(), name.length() - LIMITS.length());
      if (!isWithin(path, root)) {
        continue;
      }
      long count = moreZnodes;
      long bytes = moreBytes;
      for (Map.Entry<String, Znode> entry : tree.entrySet()) {
        if (isWithin(entry.getKey(), root)) {
          count++;
          bytes += length(entry.getValue().data());
        }
      }
      String text = new String(limits.getValue().data(), StandardCharsets.US_ASCII);
      if ((moreZnodes > 0 && count > limit(text, "countHardLimit"))
          || (moreBytes > 0 && bytes > limit(text, "byteHardLimit"))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isWithin(String path, String root) {
    return path.equals(root) || path.startsWith(root + "/");
  }

  private static long limit(String text, String key) {
    for (String pair : text.split(",")) {
      if (pair.startsWith(key + "=")) {
        return Long.parseLong(pair.substring(key.length() + 1));
      }
    }
    return Long.MAX_VALUE;
  }

  private static void checkVersion(Znode znode, int expected) {
    refuseUnless(
        expected == WriteOp.ANY_VERSION || expected == znode.version(), ErrorCode.BAD_VERSION);
  }

  private static void refuseUnless(boolean condition, ErrorCode code) {
    if (!condition) {
      throw new Refusal(code);
    }
  }

  private void remember(TreeMap<String, Znode> before) {
    TreeSet<String> paths = new TreeSet<>(before.keySet());
    paths.addAll(tree.keySet());
    for (String path : paths) {
      Znode now = tree.get(path);
      if (!Objects.equals(now, before.get(path))) {
        history.computeIfAbsent(path, key -> new ArrayList<>()).add(new Version(zxid, now));
      }
    }
  }

  /** The znode as it was after {@code atZxid}; null if it did not exist then. */
  @Nullable Znode znodeAt(String path, long atZxid) {
    List<Version> versions = history.get(path);
    if (versions == null) {
      return null;
    }
    for (int i = versions.size() - 1; i >= 0; i--) {
      if (versions.get(i).zxid() <= atZxid) {
        return versions.get(i).znode();
      }
    }
    return null;
  }

  /** What a read answers in the state after {@code atZxid}. */
  OpResult read(ReadOp op, Asker asker, long atZxid) {
    boolean ofOneZnode =
        op instanceof ReadOp.Get || op instanceof ReadOp.Exists || op instanceof ReadOp.GetAcl;
    if (!ofOneZnode || Attachments.contains(op.path())) {
      return answer(op, asker, treeAt(atZxid));
    }
    TreeMap<String, Znode> one = new TreeMap<>();
    Znode znode = znodeAt(op.path(), atZxid);
    if (znode != null) {
      one.put(op.path(), znode);
    }
    return answer(op, asker, one);
  }

  /** Answers a read in the current state. */
  OpResult readNow(ReadOp op, Asker asker) {
    return answer(op, asker, tree);
  }

  /** All znodes as they were after {@code atZxid}. */
  private TreeMap<String, Znode> treeAt(long atZxid) {
    TreeMap<String, Znode> found = new TreeMap<>();
    for (String path : history.keySet()) {
      Znode znode = znodeAt(path, atZxid);
      if (znode != null) {
        found.put(path, znode);
      }
    }
    return found;
  }

  private static OpResult answer(ReadOp op, Asker asker, TreeMap<String, Znode> in) {
    if (op instanceof ReadOp.Ephemerals own) {
      List<String> paths = new ArrayList<>();
      for (Map.Entry<String, Znode> entry : in.entrySet()) {
        if (entry.getValue().owner() == asker.session()
            && entry.getKey().startsWith(own.path())
            && entry.getKey().compareTo(own.afterPath()) > 0) {
          paths.add(entry.getKey());
        }
      }
      boolean more = paths.size() > own.limit();
      return new OpResult.Paths(more ? paths.subList(0, own.limit()) : paths, more);
    }
    if (op instanceof ReadOp.WhoAmI) {
      return new OpResult.Identities(masked(asker.identities()));
    }
    Znode znode = in.get(op.path());
    if (znode == null) {
      return op instanceof ReadOp.Exists
          ? new OpResult.Existence(null)
          : OpResult.Failure.of(ErrorCode.NO_NODE);
    }
    boolean aclAsked = op instanceof ReadOp.GetAcl;
    if (!mayRead(asker, op.path(), in) && !(aclAsked && may(asker, Acl.ADMIN, znode))) {
      return OpResult.Failure.of(ErrorCode.NO_AUTH);
    }
    if (op instanceof ReadOp.Exists) {
      return new OpResult.Existence(znode.stat());
    } else if (op instanceof ReadOp.Get) {
      return new OpResult.Data(znode.data(), znode.stat());
    } else if (op instanceof ReadOp.GetAcl) {
      return new OpResult.AclRead(shown(znode.terms().acl(), asker, znode), znode.stat());
    } else if (op instanceof ReadOp.SubtreeCount) {
      long below = 0;
      for (String path : in.keySet()) {
        below += path.startsWith(op.path() + "/") ? 1 : 0;
      }
      return new OpResult.Count(below);
    }
    ReadOp.Children children = (ReadOp.Children) op;
    List<String> names = new ArrayList<>();
    for (String path : in.keySet()) {
      if (!path.equals(ZnodePath.ROOT)
          && ZnodePath.parent(path).equals(op.path())
          && ZnodePath.name(path).compareTo(children.afterName()) > 0) {
        names.add(ZnodePath.name(path));
      }
    }
    boolean more = names.size() > children.limit();
    return new OpResult.ChildNames(
        more ? names.subList(0, children.limit()) : names, more, znode.stat());
  }

  private static List<Acl> shown(List<Acl> acl, Asker asker, Znode znode) {
    List<Acl> shown = new ArrayList<>();
    for (Acl entry : acl) {
      Identity identity =
          may(asker, Acl.ADMIN, znode)
              ? entry.identity()
              : masked(List.of(entry.identity())).get(0);
      shown.add(new Acl(entry.permissions(), identity));
    }
    return shown;
  }

  private static List<Identity> masked(List<Identity> identities) {
    List<Identity> masked = new ArrayList<>();
    for (Identity identity : identities) {
      String id = identity.id();
      masked.add(
          identity.scheme().equals("digest")
              ? new Identity("digest", id.substring(0, id.indexOf(':')) + ":x")
              : identity);
    }
    return masked;
  }

  /** The paths of the childless znodes that are due for deletion at the given log time. */
  List<String> leavable(long logTime) {
    List<String> paths = new ArrayList<>();
    for (Map.Entry<String, Znode> entry : tree.entrySet()) {
      Znode znode = entry.getValue();
      boolean emptied = znode.terms().container() && znode.deleted() > 0;
      if (znode.children() == 0 && ((znode.due() != 0 && znode.due() <= logTime) || emptied)) {
        paths.add(entry.getKey());
      }
    }
    return paths;
  }

  /** Every change after {@code afterZxid} and up to {@code upTo}, in order. */
  List<AppliedChange> changes(long afterZxid, long upTo) {
    List<AppliedChange> found = new ArrayList<>();
    if (upTo > afterZxid) {
      allChanges.subMap(afterZxid, false, upTo, true).values().forEach(found::addAll);
    }
    return found;
  }

  /** Every change of exactly this path after {@code afterZxid} and up to {@code upTo}. */
  List<AppliedChange> eventsOf(String path, long afterZxid, long upTo) {
    List<AppliedChange> found = new ArrayList<>();
    for (AppliedChange event : eventsByPath.getOrDefault(path, List.of())) {
      if (event.zxid() > afterZxid && event.zxid() <= upTo) {
        found.add(event);
      }
    }
    return found;
  }

  /** Paths of all znodes now, sorted. */
  List<String> paths() {
    return new ArrayList<>(tree.keySet());
  }

  /** All sessions, including the ended ones, sorted by id. */
  List<Session> sessions() {
    return new ArrayList<>(sessions.values());
  }

  @Nullable Session session(long id) {
    return sessions.get(id);
  }

  /** Whether {@code found} equals {@code expected}, ignoring the details of refusals. */
  static boolean same(OpResult expected, OpResult found) {
    if (expected instanceof OpResult.Failure a && found instanceof OpResult.Failure b) {
      return a.code() == b.code() && a.opIndex() == b.opIndex();
    }
    if (expected instanceof OpResult.Data a && found instanceof OpResult.Data b) {
      return Arrays.equals(a.data(), b.data()) && a.stat().equals(b.stat());
    }
    if (expected instanceof OpResult.Moved a && found instanceof OpResult.Moved b) {
      return ReferenceNames.text(a).equals(ReferenceNames.text(b));
    }
    if (expected instanceof OpResult.MultiDone a && found instanceof OpResult.MultiDone b) {
      boolean same = a.results().size() == b.results().size();
      for (int i = 0; same && i < a.results().size(); i++) {
        same = same(a.results().get(i), b.results().get(i));
      }
      return same;
    }
    return expected.equals(found);
  }
}
