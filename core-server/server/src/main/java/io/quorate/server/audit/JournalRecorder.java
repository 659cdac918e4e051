package io.quorate.server.audit;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.LogLimit;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.audit.AuditLine.Position;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.AuditConfig;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.EpochRecord;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.threads.FailureLogger;
import io.quorate.server.tree.AppliedChange;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Turns what a server does into entries of the journal, and selects those for the audit log.
 *
 * <p>Writes are recorded when they are applied, so every server has the writes of all clients. A
 * client cannot hide a write by closing its connection before the answer. Reads and logins appear
 * only at the client's own server.
 *
 * <p>Only the console reads the data of znodes. A server without an admin port has no console, so
 * it records only the entries for its audit log.
 */
public final class JournalRecorder implements NodeObserver, AutoCloseable {
  private static final String OK = "ok";
  private static final byte[] NO_DATA = {};
  private static final int CHECKS_MAX = 1_000;

  private final AuditConfig config;
  private final AuthConfig auth;
  private final NodeClock clock;
  private final Journal journal;
  private final @Nullable AuditFile file;
  private final boolean hasConsole;

  /** Strangers must not rotate the history away by connecting again and again. */
  private final LogLimit strangerLimit = new LogLimit(100, TimeUnit.MINUTES.toNanos(1));

  /**
   * The newest audited command. After a restart, it is ahead of {@link #lastRecorded} for a while.
   */
  private volatile Position lastAudited;

  private volatile @Nullable JournalEntry lastElection;

  private final AtomicLong missedEvents = new AtomicLong();

  /** For the events that do not come through the node. */
  private final FailureLogger failureLogger = new FailureLogger("the audit log");

  // Confined to the node thread.
  private Position lastRecorded = Position.START;
  private String electionCause = "";
  private boolean hadLeader;

  /** The sessions and their successful lone checks in the second {@link #checksSecond}. */
  private final Set<List<?>> checks = new HashSet<>();

  private long checksSecond;

  /**
   * The client of the present command, for the console. It is read early, because the command may
   * end its session.
   */
  private String clientName = "";

  // Most commands have the same client as the previous one, so its description is kept.
  private Actor actor = Actor.ENSEMBLE;
  private List<Identity> identities = List.of();

  /**
   * Also begins the audit log, if the configuration names a file.
   *
   * @throws java.io.UncheckedIOException if the file cannot be written
   */
  public JournalRecorder(ServerConfig server, NodeClock clock) {
    this.config = server.audit();
    this.auth = server.auth();
    this.clock = clock;
    hasConsole = server.admin().isOn();
    journal = new Journal(server.withinBudget(config.journalBytesMax()));
    Path path = config.file();
    file =
        path == null
            ? null
            : new AuditFile(path, config, journal, "quorate-" + server.serverId() + "-audit");
    lastAudited = file == null ? Position.START : file.last();
  }

  public Journal journal() {
    return journal;
  }

  /** Returns the newest election since the start or the last snapshot; null if there is none. */
  public @Nullable JournalEntry lastElection() {
    return lastElection;
  }

  /** Returns the number of lines that the audit log has lost since the start. Thread-safe. */
  public long lostLines() {
    return file == null ? 0 : file.lostLines() + missedEvents.get();
  }

  /** Records a gap, because the event may have had lines. */
  @Override
  public void missedEvent() {
    missedEvents.incrementAndGet();
    Position at = file == null ? lastRecorded : lastAudited;
    String detail = "an operation could not be recorded; the log of the server has the error";
    journal.add(
        JournalEntry.ofEnsemble(at.timeMillis(), at.zxid(), JournalEntry.GAP, detail),
        file != null);
  }

  // ---- from the replicated log

  @Override
  public void commandApplying(Command command, StateMachine state) {
    if (hasConsole && sessionOf(command) == actor.sessionId()) {
      clientName = actor.clientName();
    } else {
      SessionInfo session = hasConsole ? state.session(sessionOf(command)) : null;
      clientName = session == null ? "" : session.clientName();
    }
  }

  @Override
  public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
    Position position = new Position(timeMillis, zxid);
    if (!position.isAfter(lastRecorded)) {
      return; // the server rebuilds its state
    }
    lastRecorded = position;
    if (!hasConsole && file == null) {
      return;
    }
    List<Identity> present =
        command instanceof Command.Write write ? write.identities() : List.of();
    if (sessionOf(command) != actor.sessionId() || !present.equals(identities)) {
      actor = Actor.of(sessionOf(command), clientName, present);
      identities = present;
    }
    Source source =
        new Source(
            actor,
            position,
            file != null && position.isAfter(lastAudited) && !isExcluded(identities));
    if (file != null && position.isAfter(lastAudited)) {
      lastAudited = position;
    }
    if (command instanceof Command.Write write) {
      if (result.answerZxid() == zxid) { // otherwise the client has repeated it

        recordWrite(source, write.op().ops(), result);
      }
    } else if (command instanceof Command.RefusedWrite refused) {
      record(source, "write", "", List.of(), name(refused.code()), "refused before the log", null);
    } else if (command instanceof Command.CloseSession) {
      recordSessionEnd(source, "closeSession", result);
    } else if (command instanceof Command.ExpireSession) {
      recordSessionEnd(source, "expireSession", result);
    } else if (command instanceof Command.Sweep) {
      recordDeletions(source, result, "expired, or an empty container");
    }
  }

  private static long sessionOf(Command command) {
    if (command instanceof Command.Write write) {
      return write.sessionId();
    } else if (command instanceof Command.RefusedWrite refused) {
      return refused.sessionId();
    }
    return command instanceof Command.EndOfSession end ? end.sessionId() : 0;
  }

  /** Whether a write repeats a lone check of the same second. Such checks can flood the log. */
  private boolean repeatsCheck(Source source, List<WriteOp> ops) {
    if (!config.reads() || ops.size() != 1 || !(ops.get(0) instanceof WriteOp.CheckVersion check)) {
      return false;
    }
    long second = TimeUnit.MILLISECONDS.toSeconds(source.position().timeMillis());
    if (second != checksSecond || checks.size() == CHECKS_MAX) {
      checksSecond = second;
      checks.clear();
    }
    return check.path().length() <= JournalEntry.TEXT_CHARS_MAX
        && !checks.add(List.of(source.actor().sessionId(), check));
  }

  private void recordWrite(Source source, List<WriteOp> ops, ApplyResult result) {
    if (result.answer() instanceof OpResult.Failure failure) {
      for (int i = 0; i < ops.size(); i++) {
        boolean isAborted = ops.size() > 1 && failure.opIndex() != i;
        recordUnchanged(
            source, ops.get(i), name(isAborted ? ErrorCode.MULTI_ABORTED : failure.code()));
      }
      return;
    }
    if (repeatsCheck(source, ops)) {
      return;
    }
    // Nobody could read the data under an access control list from the middle of a transaction.
    boolean setsAcl = ops.size() > 1 && ops.stream().anyMatch(WriteOp.SetAcl.class::isInstance);
    LastReaders lastReaders = new LastReaders();
    Iterator<WriteOp> rest = ops.iterator();
    boolean isParent = false;
    AppliedChange previous = null;
    for (AppliedChange applied : result.changes()) {
      WriteOp op = applied.op();
      if (op == null) {
        continue;
      }
      boolean isMove = op instanceof WriteOp.Move;
      AppliedChange ofSameMove =
          isMove && previous != null && previous.op() == op ? previous : null;
      previous = applied;
      if (!isParent && ofSameMove == null) { // otherwise it continues an operation
        recordReadsBefore(op, rest, source);
      }
      isParent = applied.createsParent();
      JournalEntry.Change change = null;
      if (hasConsole && isShown(applied.path())) {
        List<Acl> readers = lastReaders.of(applied.acl());
        boolean isEphemeral =
            !isParent && op instanceof WriteOp.Create create && create.mode().isEphemeral();
        change =
            applied.type() == null || setsAcl
                ? new JournalEntry.Change(applied.type(), readers, null, null, isEphemeral)
                : new JournalEntry.Change(
                    applied.type(),
                    readers,
                    copyOf(applied.oldData()),
                    isMove ? movedData(applied, ofSameMove) : kept(isParent ? null : op.data()),
                    isEphemeral);
      }
      if (isMove) {
        boolean deletes = applied.type() == WatchEvent.Type.NODE_DELETED;
        String title = (deletes ? WriteOp.Kind.DELETE : WriteOp.Kind.CREATE).title();
        record(source, title, applied.path(), List.of(), OK, "part of a move", change);
      } else {
        record(source, op.title(), applied.path(), isParent ? List.of() : op.acl(), OK, "", change);
      }
    }
    recordReadsBefore(null, rest, source);
  }

  /** Returns the data after a change of a move. A moved znode has that of the deletion before. */
  private static byte @Nullable [] movedData(AppliedChange change, @Nullable AppliedChange before) {
    return before != null
            && before.type() == WatchEvent.Type.NODE_DELETED
            && change.type() == WatchEvent.Type.NODE_CREATED
        ? copyOf(before.oldData())
        : new byte[0];
  }

  /**
   * Whether the console shows a change. Attachments would displace all other changes, and no purge
   * could erase them. So it shows only rules.
   */
  private static boolean isShown(String path) {
    return !Attachments.contains(path)
        || (Attachments.isEntry(path)
            && Attachments.Permission.of(path) == Attachments.Permission.ADMIN);
  }

  /** The reads and checks of a transaction have no changes, but keep their places in the log. */
  private void recordReadsBefore(@Nullable WriteOp end, Iterator<WriteOp> rest, Source source) {
    while (rest.hasNext()) {
      WriteOp op = rest.next();
      if (op == end) {
        return;
      }
      recordUnchanged(source, op, OK);
    }
  }

  private void recordUnchanged(Source source, WriteOp op, String result) {
    boolean movedNothing = op instanceof WriteOp.Move && result.equals(OK);
    boolean reads =
        op instanceof WriteOp.Read || op.kind().permission() == Acl.READ || movedNothing;
    if (!reads || config.reads()) {
      String detail = "";
      if (op instanceof WriteOp.Label label) {
        detail = label.name() + (label.text().isBlank() ? "" : ": " + label.text().strip());
      }
      record(source, op.title(), op.path(), op.acl(), result, detail, null);
    }
  }

  private static byte @Nullable [] copyOf(@Nullable ByteBuffer data) {
    if (data == null) {
      return null;
    }
    byte[] copy = new byte[data.remaining()];
    data.get(data.position(), copy);
    return copy;
  }

  private static byte @Nullable [] kept(byte @Nullable [] data) {
    return data == null ? NO_DATA : data.length <= AppliedChange.DATA_BYTES_MAX ? data : null;
  }

  private void recordSessionEnd(Source source, String operation, ApplyResult result) {
    if (result.answer() instanceof OpResult.Done) {
      record(source, operation, "", List.of(), OK, "", null);
      recordDeletions(source, result, "its session ended");
    }
  }

  private void recordDeletions(Source source, ApplyResult result, String why) {
    LastReaders lastReaders = new LastReaders();
    for (AppliedChange change : result.changes()) {
      if (change.type() == WatchEvent.Type.NODE_DELETED) {
        JournalEntry.Change deletion =
            hasConsole && isShown(change.path())
                ? new JournalEntry.Change(
                    change.type(), lastReaders.of(change.acl()), null, NO_DATA, false)
                : null;
        record(source, "delete", change.path(), List.of(), OK, why, deletion);
      }
    }
  }

  /** Decodes a list only once for consecutive changes. One command can have thousands of them. */
  private static final class LastReaders {
    private List<Acl> acl = Acl.OPEN;
    private List<Acl> readers = Acl.OPEN;

    List<Acl> of(List<Acl> next) {
      if (next != acl && !next.equals(acl)) {
        acl = next;
        readers = JournalEntry.Change.readersIn(next);
      }
      return readers;
    }
  }

  @Override
  public void roleChanged(ReplicaStatus status, String cause) {
    if (hadLeader && status.leaderId() == EnsembleMember.NOBODY) {
      electionCause = cause;
    }
    hadLeader = status.leaderId() != EnsembleMember.NOBODY;
  }

  @Override
  public void applied(LogEntry entry, long digest) {
    Position position = new Position(entry.timeMillis(), entry.zxid());
    if (entry.kind() == EntryKind.EPOCH && position.isAfter(lastRecorded)) {
      lastRecorded = position;
      String detail =
          "server %d leads epoch %d%s"
              .formatted(
                  EpochRecord.decode(entry.payload()).leaderId(),
                  Zxid.epoch(entry.zxid()),
                  electionCause.isEmpty() ? "" : " (" + electionCause + ")");
      electionCause = "";
      JournalEntry election =
          JournalEntry.ofEnsemble(entry.timeMillis(), entry.zxid(), JournalEntry.ELECTION, detail);
      lastElection = election;
      journal.add(election, false);
    }
  }

  @Override
  public void stateLoaded(long zxid, long digest) {
    if (zxid > lastRecorded.zxid()) {
      boolean isAudited = file != null && zxid > lastAudited.zxid();
      String detail =
          "a snapshot replaced the writes after 0x%x; the other servers have their lines"
              .formatted(isAudited ? lastAudited.zxid() : lastRecorded.zxid());
      lastRecorded = new Position(clock.wallMillis(), zxid);
      lastAudited = isAudited ? lastRecorded : lastAudited;
      lastElection = null;
      journal.add(
          JournalEntry.ofEnsemble(lastRecorded.timeMillis(), zxid, JournalEntry.GAP, detail),
          isAudited);
    }
  }

  // ---- from the clients of this server

  @Override
  public void connected(Requester requester) {
    recordLocal(requester, "connect", "", OK, "");
  }

  @Override
  public void answered(
      Requester requester, ClientMessage request, OpResult result, long arrivedNanos) {
    if (request instanceof ClientMessage.Auth) {
      recordLocal(requester, "login", "", name(result), "");
    } else if (!config.reads()) {
      return;
    } else if (request instanceof ClientMessage.Read read) {
      recordLocal(requester, read.op().title(), read.op().path(), name(result), "");
    } else if (request instanceof ClientMessage.AddWatch add) {
      recordLocal(requester, "addWatch", add.path(), name(result), "");
    } else if (request instanceof ClientMessage.ResumeWatches resume) {
      resume
          .watches()
          .forEach(
              watch -> recordLocal(requester, "addWatch", watch.path(), name(result), "resumed"));
    }
  }

  @Override
  public void refused(Requester requester, ErrorCode code, String reason, String remoteAddress) {
    if (code == ErrorCode.AUTH_FAILED
        || code == ErrorCode.NO_AUTH
        || code == ErrorCode.SESSION_SECRET_MISMATCH) {
      recordLocal(requester, "connect", "", name(code), reason);
    }
  }

  /** A client has failed to prove these identities. Thread-safe. */
  public void loginFailed(List<Identity> claimed, String reason) {
    recordOrLogFailure(claimed, "login", name(ErrorCode.AUTH_FAILED), reason);
  }

  /** The server begins to send a backup of this zxid. Thread-safe. */
  public void backupBegun(List<Identity> client, long zxid) {
    recordOrLogFailure(client, "backup", OK, "the state at " + Zxid.format(zxid));
  }

  /** A client without the role operator has asked for a backup. Thread-safe. */
  public void backupDenied(List<Identity> client) {
    recordOrLogFailure(client, "backup", name(ErrorCode.NO_AUTH), "");
  }

  private void recordOrLogFailure(
      List<Identity> client, String operation, String result, String detail) {
    if (!failureLogger.run(
        () -> recordLocal(new Requester(0, client), operation, "", result, detail))) {
      failureLogger.run(this::missedEvent);
    }
  }

  private void recordLocal(
      Requester requester, String operation, String path, String result, String detail) {
    if (file == null) {
      return;
    }
    boolean isStranger = auth.lacksIdentity(requester.identities());
    if (!isStranger || strangerLimit.permits(clock.monotonicNanos())) {
      String text = isStranger ? (detail + strangerLimit.suppressed()).strip() : detail;
      // Logins are never excluded, because a failed one can claim an excluded identity.
      Source source =
          new Source(
              Actor.of(requester.sessionId(), "", requester.identities()),
              new Position(clock.wallMillis(), lastAudited.zxid()),
              operation.equals("login") || !isExcluded(requester.identities()));
      record(source, operation, path, List.of(), result, text, null);
    }
  }

  // ---- selection

  /** What the entries of one command have in common. */
  private record Source(Actor actor, Position position, boolean isAudited) {}

  /** Adds an entry if it has a change for the console, or if the audit log needs it. */
  private void record(
      Source source,
      String operation,
      String path,
      List<Acl> acl,
      String result,
      String detail,
      JournalEntry.@Nullable Change change) {
    boolean isAudited = source.isAudited() && includes(Attachments.subjectOf(path));
    if (isAudited || change != null) {
      Position at = source.position();
      journal.add(
          new JournalEntry(
              at.timeMillis(),
              at.zxid(),
              source.actor(),
              operation,
              path,
              acl,
              result,
              detail,
              change),
          isAudited);
    }
  }

  /** Operations without a valid path pass the filters for paths. */
  private boolean includes(String path) {
    return !path.startsWith(ZnodePath.ROOT)
        || (isIn(config.paths(), path) && !isIn(config.excludedPaths(), path));
  }

  private static boolean isIn(List<String> subtrees, String path) {
    for (String root : subtrees) {
      if (ZnodePath.isInSubtree(path, root)) {
        return true;
      }
    }
    return false;
  }

  private boolean isExcluded(List<Identity> identities) {
    return !Collections.disjoint(config.excludedIdentities(), identities);
  }

  private static String name(OpResult result) {
    return result instanceof OpResult.Failure failure ? name(failure.code()) : OK;
  }

  private static String name(ErrorCode code) {
    return code.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}
