package io.quorate.server.statemachine;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.base.Generations;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.OpenViews;
import io.quorate.server.session.Refusal;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.session.SessionLimits;
import io.quorate.server.session.SessionTable;
import io.quorate.server.session.SessionsView;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeTree;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state, which consists of the tree, its history and the sessions. {@link #apply}
 * executes the commands of the log, and {@link #advance} skips all other entries.
 *
 * <p>Confined to the node thread. Other threads read a {@link #view}.
 */
public final class StateMachine {
  /** The version in force before any entry raises it. */
  public static final int FIRST_VERSION = 1;

  /**
   * The newest version that this code knows. Each change of a result needs a new version. The log
   * decides which version applies, see {@link #version()}.
   */
  public static final int VERSION = 2;

  /** What a version adds to the digest. It is odd, so that all versions add different values. */
  private static final long VERSION_FACTOR = 0x9E37_79B9_7F4A_7C15L;

  private final Generations generations = new Generations();
  final ZnodeTree tree = new ZnodeTree(generations);
  final HistoryStore history = new HistoryStore(generations);
  final SessionTable sessions;
  final LifetimeIndex lifetimes = new LifetimeIndex();
  final QuotaIndex quotas = new QuotaIndex();
  final Rooms rooms = new Rooms();
  private final long emptyTreeDigest = tree.digest();
  private final int supportedVersion;
  private int version = FIRST_VERSION;
  private final List<String> quotaWarnings = new ArrayList<>();

  /** The changes that {@link #prepare} has made for the next entry. */
  private final ArrayList<AppliedChange> prepared = new ArrayList<>();

  private long appliedZxid;
  private long logTimeMillis;

  /** The state before the first entry. */
  public StateMachine() {
    this(SessionLimits.STANDARD, VERSION);
  }

  StateMachine(SessionLimits limits, int supportedVersion) {
    this.supportedVersion = supportedVersion;
    sessions = new SessionTable(generations, limits);
  }

  /**
   * Creates the state before the first entry for a server that knows the versions up to this one:
   * in production {@link #VERSION}, in a test of upgrades others.
   */
  public static StateMachine supporting(int version) {
    return new StateMachine(SessionLimits.STANDARD, version);
  }

  /**
   * Whether this code knows the version that applies from a command on. If not, the server must
   * stop before this command. Otherwise its state would differ from that of the other servers.
   */
  public boolean supports(Command command) {
    return !(command instanceof Command.RaiseVersion raise) || raise.version() <= supportedVersion;
  }

  /**
   * Executes a part of the next command, so that {@link #apply} does not take long. If the command
   * ends a session with many ephemeral znodes, this deletes some of them. The result of the command
   * stays the same. Do not read the state until the command is applied.
   *
   * @param znodesMax how many znodes to delete at most
   * @return whether znodes were deleted, so that there may be more
   */
  public boolean prepare(long zxid, long timeMillis, Command command, int znodesMax) {
    if (!(command instanceof Command.EndOfSession end)) {
      return false;
    }
    long sessionId = end.sessionId();
    SessionInfo session = session(sessionId);
    if (session == null
        || session.attachZxid() != end.attachZxid()
        || sessions.ephemerals().count(sessionId) <= znodesMax) {
      return false;
    }
    List<String> paths = sessions.ephemerals().page(sessionId, "", "", znodesMax).paths();
    endEphemerals(zxid, timeMillis, end, paths);
    return true;
  }

  private void endEphemerals(
      long zxid, long timeMillis, Command.EndOfSession end, List<String> paths) {
    ApplyContext context = new ApplyContext(this, zxid, timeMillis, Requester.ENSEMBLE);
    boolean hasExpired = end instanceof Command.ExpireSession;
    paths.forEach(path -> MissingZnodes.endWithSession(context, path, hasExpired));
    prepared.addAll(context.changes());
  }

  /**
   * Applies a command, which must be {@linkplain #supports supported}. It never fails: each command
   * has a result.
   *
   * <p>The answer is {@code Done} for session commands, the result of the operation for writes, or
   * a {@code Failure}. If a write is refused because of its session or number (SESSION_EXPIRED,
   * SESSION_MOVED, WRITE_GAP, TOO_MANY_IN_FLIGHT, MALFORMED), it changes nothing, and its number
   * can be used again. All other answers, including failures, are stored for repeated requests,
   * unless the client never repeats any.
   *
   * @param zxid of the entry, above {@link #appliedZxid}
   * @param timeMillis of the entry
   */
  public ApplyResult apply(long zxid, long timeMillis, Command command) {
    advance(zxid, timeMillis);
    try {
      return applyAdmitted(zxid, timeMillis, command);
    } catch (Refusal refusal) {
      return new ApplyResult(refusal.answer(), zxid, List.of());
    }
  }

  private ApplyResult applyAdmitted(long zxid, long timeMillis, Command command) {
    return switch (command.kind()) {
      case OPEN_SESSION -> {
        Command.OpenSession open = (Command.OpenSession) command;
        sessions.open(zxid, open.timeoutMillis(), open.secretHash(), open.clientName());
        yield done(zxid, List.of());
      }
      case ATTACH_SESSION -> {
        Command.AttachSession attach = (Command.AttachSession) command;
        Command.AttachSession.Promised promised = attach.promised();
        if (promised != null) {
          sessions.open(
              attach.sessionId(),
              promised.timeoutMillis(),
              attach.secretHash(),
              promised.clientName());
        }
        sessions.attach(attach.sessionId(), attach.secretHash(), attach.attachZxid(), zxid);
        yield done(zxid, List.of());
      }
      case CLOSE_SESSION, EXPIRE_SESSION -> end(zxid, timeMillis, (Command.EndOfSession) command);
      case WRITE -> write(zxid, timeMillis, (Command.Write) command);
      case REFUSED_WRITE -> refusedWrite(zxid, (Command.RefusedWrite) command);
      case SWEEP -> {
        ApplyContext context = new ApplyContext(this, zxid, timeMillis, Requester.ENSEMBLE);
        Operations.sweep(context, ((Command.Sweep) command).targets());
        context.recorder().commit(zxid);
        yield done(zxid, context.changes());
      }
      case CLOSE_ROOT -> {
        Operations.closeRoot(new ApplyContext(this, zxid, timeMillis, Requester.ENSEMBLE));
        yield done(zxid, List.of());
      }
      case RAISE_VERSION -> {
        Invariant.check(
            supports(command),
            "%s at 0x%x, but only version %d is known here",
            command,
            zxid,
            supportedVersion);
        version = Math.max(version, ((Command.RaiseVersion) command).version());
        yield done(zxid, List.of());
      }
    };
  }

  /** Skips an entry that does not change this state (epoch, membership). */
  public void advance(long zxid, long timeMillis) {
    Invariant.check(
        zxid > appliedZxid, "an entry after 0x%x expected, found 0x%x", appliedZxid, zxid);
    appliedZxid = zxid;
    logTimeMillis = timeMillis;
  }

  /**
   * Answers a read for a client, without an exception. {@code TreeLimits} may end a page of names
   * or paths before its limit; {@code more} is set then.
   */
  public OpResult read(ReadOp op, Requester requester) {
    if (op instanceof ReadOp.EnsembleInfo) {
      return info(logTimeMillis);
    }
    if (op instanceof ReadOp.Get && op.path().startsWith(Attachments.USAGE)) {
      return rooms.answer(op.path(), requester);
    }
    return Reads.answer(
        tree, history.tree, sessions, sessions.ephemerals(), op, requester, requester::may);
  }

  /** Answers {@link ReadOp.EnsembleInfo} for a server with this clock. */
  public OpResult info(long wallMillis) {
    return new OpResult.EnsembleInfo(version, Math.max(wallMillis, logTimeMillis));
  }

  /** Answers a read of the server itself, which has all permissions. */
  public OpResult read(ReadOp op) {
    return read(op, Requester.ENSEMBLE);
  }

  /** The newest applied or skipped entry; 0 before the first. */
  public long appliedZxid() {
    return appliedZxid;
  }

  /** Time of the newest entry. */
  public long logTimeMillis() {
    return logTimeMillis;
  }

  /**
   * A digest of the tree, the sessions and the version. It depends only on the state, not on how
   * the state was reached.
   */
  public long digest() {
    return digestOf(tree, history.tree, sessions, version);
  }

  static long digestOf(TreeView tree, TreeView history, SessionsView sessions, int version) {
    return tree.digest()
        + history.digest()
        - HistoryStore.EMPTY_DIGEST
        + sessions.digest()
        + digestPart(version);
  }

  static long digestPart(int version) {
    return (version - FIRST_VERSION) * VERSION_FACTOR;
  }

  /** Computes the digest from the contents of the whole state. This takes long. */
  public long digestAnew() {
    try (StateView view = view()) {
      return view.digestAnew();
    }
  }

  /** Whether a session is open and has a secret with this hash. */
  public boolean mayAttach(long sessionId, byte[] secretHash) {
    return sessions.mayAttach(sessionId, secretHash);
  }

  /**
   * Approximate memory of the tree, the sessions and their indexes; O(1). It decides about writes
   * (see {@link Command.Write#memoryCeiling}), so another way to count needs a new version.
   */
  public long stateBytes() {
    return bytesOf(tree, sessions, lifetimes, quotas) + history.bytes();
  }

  /** Whether each change of this znode adds a version to the history. The path must be valid. */
  public boolean keepsHistoryOf(String path) {
    return HistoryStore.isOn(history.tree, path);
  }

  static long bytesOf(
      ZnodeTree tree, SessionTable sessions, LifetimeIndex lifetimes, QuotaIndex quotas) {
    return tree.bytes() + sessions.bytes() + lifetimes.bytes() + quotas.bytes();
  }

  /** The version that applies to the next entry. */
  public int version() {
    return version;
  }

  /** The newest version that this server knows. */
  public int supportedVersion() {
    return supportedVersion;
  }

  /** Whether the state is still that of a new ensemble: no session, no change of the tree. */
  public boolean isNew() {
    return sessions.count() == 0 && tree.digest() == emptyTreeDigest;
  }

  /** Number of all znodes, with the root and the built-in ones. */
  public long znodeCount() {
    return tree.znodeCount();
  }

  /** The session with that id; null if it is not open. */
  public @Nullable SessionInfo session(long id) {
    return sessions.info(id);
  }

  /** Returns the open sessions. They change with each command, so only the node thread may read. */
  public SessionsView sessions() {
    return sessions;
  }

  /** Number of all ephemeral znodes. */
  public long ephemeralCount() {
    return sessions.ephemerals().total();
  }

  /** Number of sessions that own ephemeral znodes. */
  public int ephemeralOwners() {
    return sessions.ephemerals().owners();
  }

  /** Returns a page of the ephemeral znodes of a session with paths above a path, in order. */
  public OpResult.Paths ephemeralsAfter(long sessionId, String path, int max) {
    return sessions.ephemerals().page(sessionId, "", path, max);
  }

  /**
   * Tells the time to the timers that keep {@link #dueAt} from finding a znode early. Until the
   * first call, only log time counts.
   *
   * @param nowMillis the wall clock at the start of this server, plus the monotonic time since
   * @param commandsAreNew false while the server replays commands of unknown age
   */
  public void advanceTimers(long nowMillis, boolean commandsAreNew) {
    lifetimes.advanceTimers(nowMillis, commandsAreNew);
  }

  /**
   * Finds the znodes without children whose time to live or expiry ends at or before a time, the
   * earliest first. They are the targets of a {@link Command.Sweep}. Long paths end the list early.
   */
  public List<Command.Sweep.Target> dueAt(long timeMillis, int max) {
    return lifetimes.dueAt(timeMillis, max).paths().stream().map(this::target).toList();
  }

  /**
   * Finds containers without children, in path order.
   *
   * @param afterPath only containers above this path; empty for all
   * @param scanMax maximum number of containers to examine
   * @param unusedBeforeMillis containers that never had a child count only if they were created
   *     before this time
   */
  public ContainerScan emptyContainers(String afterPath, int scanMax, long unusedBeforeMillis) {
    OpResult.Paths page = lifetimes.containersAfter(afterPath, scanMax);
    List<String> paths = page.paths();
    List<Command.Sweep.Target> found = new ArrayList<>();
    for (String path : paths) {
      ZnodeStat stat = indexed(path);
      if (stat.cversion() != 0 || stat.ctimeMillis() < unusedBeforeMillis) {
        found.add(target(path));
      }
    }
    String next = page.more() ? paths.get(paths.size() - 1) : "";
    return new ContainerScan(found, next);
  }

  /**
   * The result of {@link #emptyContainers}.
   *
   * @param nextAfter the path for the next call; empty after the last container
   */
  public record ContainerScan(List<Command.Sweep.Target> targets, String nextAfter) {
    public ContainerScan {
      targets = List.copyOf(targets);
    }
  }

  private Command.Sweep.Target target(String path) {
    ZnodeStat stat = indexed(path);
    return new Command.Sweep.Target(
        path, stat.czxid(), stat.mzxid(), stat.cversion(), stat.expiresAtMillis());
  }

  private ZnodeStat indexed(String path) {
    return Invariant.present(tree.stat(path), "a znode in the index does not exist");
  }

  /** Returns a line of text for each soft quota that was exceeded since the last call. */
  public List<String> takeQuotaWarnings() {
    List<String> taken = List.copyOf(quotaWarnings);
    quotaWarnings.clear();
    return taken;
  }

  /** Estimates the size of the result of a read in bytes, with much less work than the read. */
  public long answerBytes(ReadOp op) {
    return Reads.answerBytes(tree, history.tree, op);
  }

  /** Estimates the size of the znodes that a move would take now, in bytes. */
  public long answerBytes(WriteOp.Move op) {
    return MovableChildren.preview(this, op).bytes();
  }

  /** A view of the current state, which must be closed. It costs O(1). */
  public StateView view() {
    Generations.Pin pin = generations.pin();
    TreeView znodes = tree.view();
    TreeView old = history.tree.view();
    generations
        .views()
        .add(pin, (path, record) -> znodes.hasRecord(path, record) || old.hasRecord(path, record));
    return new StateView(pin, znodes, old, sessions.view(), appliedZxid, logTimeMillis, version());
  }

  /** Returns the account of all open views. Their memory is not part of {@link #stateBytes}. */
  public OpenViews views() {
    return generations.views();
  }

  /** Ends a session and deletes its ephemeral znodes, in path order. */
  private ApplyResult end(long zxid, long timeMillis, Command.EndOfSession command) {
    long sessionId = command.sessionId();
    sessions.requireAttached(sessionId, command.attachZxid());
    endEphemerals(zxid, timeMillis, command, sessions.ephemerals().paths(sessionId));
    sessions.remove(sessionId);
    List<AppliedChange> changes = new ArrayList<>(prepared);
    prepared.clear();
    prepared.trimToSize();
    return done(zxid, changes);
  }

  private ApplyResult write(long zxid, long timeMillis, Command.Write write) {
    byte[] repeated =
        sessions.admit(
            write.sessionId(),
            write.attachZxid(),
            write.number(),
            write.confirmedUpTo(),
            write.keepsAnswer() ? Operations.answerBytesMax(write.op()) : 0);
    if (repeated != null) {
      return OperationFormat.decodeAnswer(repeated);
    }
    Requester requester =
        new Requester(write.sessionId(), write.identities(), write.enforcesQuotas());
    ApplyContext context = new ApplyContext(this, zxid, timeMillis, requester);
    OpResult result = Operations.write(context, write.op(), write.memoryCeiling());
    if (!(result instanceof OpResult.Failure)) {
      context.recorder().commit(zxid);
    }
    if (quotaWarnings.size() < QuotaIndex.WARNINGS_MAX) {
      quotaWarnings.addAll(context.warnings());
    }
    sessions.settle(
        write.keepsAnswer()
            ? OperationFormat.encodeAnswer(zxid, result)
            : OperationFormat.NO_ANSWER);
    return new ApplyResult(result, zxid, context.changes());
  }

  private ApplyResult refusedWrite(long zxid, Command.RefusedWrite write) {
    byte[] repeated =
        sessions.admit(
            write.sessionId(),
            write.attachZxid(),
            write.number(),
            write.confirmedUpTo(),
            OpResult.FIXED_BYTES);
    if (repeated != null) {
      return OperationFormat.decodeAnswer(repeated);
    }
    OpResult result =
        new OpResult.Failure(write.code(), write.opIndex(), write.expected(), write.found());
    sessions.settle(OperationFormat.encodeAnswer(zxid, result));
    return new ApplyResult(result, zxid, List.of());
  }

  /** Sets what {@link StateBuilder} cannot add. */
  void restore(int savedVersion, long zxid, long timeMillis) {
    if (savedVersion < FIRST_VERSION || savedVersion > supportedVersion) {
      throw new IllegalArgumentException(
          "state machine version from %d to %d expected, found %d"
              .formatted(FIRST_VERSION, supportedVersion, savedVersion));
    }
    version = savedVersion;
    appliedZxid = zxid;
    logTimeMillis = timeMillis;
  }

  private static ApplyResult done(long zxid, List<AppliedChange> changes) {
    return new ApplyResult(new OpResult.Done(), zxid, changes);
  }
}
