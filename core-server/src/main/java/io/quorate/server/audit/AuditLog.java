package io.quorate.server.audit;

import io.quorate.data.Acl;
import io.quorate.data.ErrorCode;
import io.quorate.data.Identity;
import io.quorate.data.OpResult;
import io.quorate.data.WatchEvent;
import io.quorate.data.WriteOp;
import io.quorate.data.ZnodePath;
import io.quorate.protocol.LogLimit;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.AuditConfig;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Caller;
import io.quorate.server.statemachine.Command;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.tree.ZnodeChange;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Turns what a server does into lines of the audit log.
 *
 * <p>Writes are logged when they are applied, so every server logs the writes of all clients. A
 * client cannot hide a write by closing its connection before the answer. Reads and logins appear
 * only at the client's own server.
 */
public final class AuditLog implements NodeObserver, AutoCloseable {
  private static final String OK = "ok";

  private final AuditConfig config;
  private final AuthConfig auth;

  /** Strangers must not rotate the history away by connecting again and again. */
  private final LogLimit strangerLimit = new LogLimit(100, TimeUnit.MINUTES.toNanos(1));

  private final NodeClock clock;
  private final @Nullable AuditFile file;

  /** The newest command that was audited. Written by the node thread. */
  private volatile AuditLine.Position position;

  /**
   * Does nothing unless the configuration names a file.
   *
   * @throws java.io.UncheckedIOException if the file cannot be written
   */
  public AuditLog(ServerConfig server, NodeClock clock) {
    this.config = server.audit();
    this.auth = server.auth();
    this.clock = clock;
    Path path = config.file();
    file =
        path == null
            ? null
            : new AuditFile(path, config, "quorate-" + server.serverId() + "-audit");
    position = file == null ? AuditLine.Position.START : file.last();
  }

  /** Returns the number of lines that were lost since the start. Thread-safe. */
  public long lostLines() {
    return file == null ? 0 : file.lostLines();
  }

  // ---- from the replicated log

  @Override
  public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
    // Skip commands replayed after a restart. The time counts too, as a new ensemble reuses zxids.
    if (file == null || (zxid <= position.zxid() && timeMillis <= position.timeMillis())) {
      return;
    }
    position = new AuditLine.Position(timeMillis, zxid);
    if (command instanceof Command.Write write) {
      if (result.answerZxid() == zxid) { // otherwise the client has repeated it
        logWrite(new Caller(write.sessionId(), write.identities()), write.op(), result.answer());
      }
    } else if (command instanceof Command.RefusedWrite refused) {
      logReplicated(
          session(refused.sessionId()),
          "write",
          "",
          List.of(),
          name(refused.code()),
          "refused before the log");
    } else if (command instanceof Command.CloseSession close) {
      logSessionEnd(close.sessionId(), "closeSession", result);
    } else if (command instanceof Command.ExpireSession expire) {
      logSessionEnd(expire.sessionId(), "expireSession", result);
    } else if (command instanceof Command.Sweep) {
      logDeletions(session(0), result, "expired, or an empty container");
    }
  }

  private void logWrite(Caller caller, WriteOp whole, OpResult answer) {
    List<WriteOp> ops = whole instanceof WriteOp.Multi multi ? multi.ops() : List.of(whole);
    for (int i = 0; i < ops.size(); i++) {
      WriteOp op = ops.get(i);
      OpResult result = answer instanceof OpResult.MultiDone done ? done.results().get(i) : answer;
      boolean aborted =
          result instanceof OpResult.Failure failure && ops.size() > 1 && failure.opIndex() != i;
      boolean reads = op instanceof WriteOp.Read || op.kind().permission() == Acl.READ;
      if (!reads || config.reads()) {
        String path = result instanceof OpResult.Created created ? created.path() : op.path();
        logReplicated(
            caller,
            op.title(),
            path,
            op.acl(),
            aborted ? name(ErrorCode.MULTI_ABORTED) : name(result),
            "");
      }
    }
  }

  private void logSessionEnd(long sessionId, String operation, ApplyResult result) {
    if (result.answer() instanceof OpResult.Done) {
      logReplicated(session(sessionId), operation, "", List.of(), OK, "");
      logDeletions(session(sessionId), result, "its session ended");
    }
  }

  private void logDeletions(Caller caller, ApplyResult result, String why) {
    for (ZnodeChange change : result.changes()) {
      if (change.type() == WatchEvent.Type.NODE_DELETED) {
        logReplicated(caller, "delete", change.path(), List.of(), OK, why);
      }
    }
  }

  private void logReplicated(
      Caller caller, String operation, String path, List<Acl> acl, String result, String detail) {
    add(
        new AuditLine(
            position.timeMillis(), position.zxid(), caller, operation, path, acl, result, detail));
  }

  @Override
  public void stateLoaded(long zxid, long digest) {
    if (file != null && zxid > position.zxid()) {
      String detail =
          "a snapshot replaced the writes after 0x%x; the other servers have their lines"
              .formatted(position.zxid());
      position = new AuditLine.Position(clock.wallMillis(), zxid);
      file.add(AuditLine.gap(position.timeMillis(), zxid, detail));
    }
  }

  // ---- from the clients of this server

  @Override
  public void connected(Caller caller) {
    logLocal(caller, "connect", "", OK, "");
  }

  @Override
  public void answered(Caller caller, ClientMessage request, OpResult result, long arrivedNanos) {
    if (request instanceof ClientMessage.Auth) {
      logLocal(caller, "login", "", name(result), "");
    } else if (!config.reads()) {
      return;
    } else if (request instanceof ClientMessage.Read read) {
      logLocal(caller, read.op().title(), read.op().path(), name(result), "");
    } else if (request instanceof ClientMessage.AddWatch add) {
      logLocal(caller, "addWatch", add.path(), name(result), "");
    } else if (request instanceof ClientMessage.ResumeWatches resume) {
      resume
          .watches()
          .forEach(watch -> logLocal(caller, "addWatch", watch.path(), name(result), "resumed"));
    }
  }

  @Override
  public void refused(Caller caller, ErrorCode code, String reason, String remoteAddress) {
    if (code == ErrorCode.AUTH_FAILED
        || code == ErrorCode.NO_AUTH
        || code == ErrorCode.SESSION_SECRET_MISMATCH) {
      logLocal(caller, "connect", "", name(code), reason);
    }
  }

  /** A client has failed to prove these identities. Thread-safe. */
  public void loginFailed(List<Identity> claimed, String reason) {
    logLocal(new Caller(0, claimed), "login", "", name(ErrorCode.AUTH_FAILED), reason);
  }

  /** The server begins to send a backup of this zxid. Thread-safe. */
  public void backupBegun(List<Identity> client, long zxid) {
    logLocal(new Caller(0, client), "backup", "", OK, "the state at 0x" + Long.toHexString(zxid));
  }

  /** A client without the role operator has asked for a backup. Thread-safe. */
  public void backupDenied(List<Identity> client) {
    logLocal(new Caller(0, client), "backup", "", name(ErrorCode.NO_AUTH), "");
  }

  private void logLocal(
      Caller caller, String operation, String path, String result, String detail) {
    if (file == null) {
      return;
    }
    boolean isStranger = auth.lacksIdentity(caller.identities());
    if (!isStranger || strangerLimit.permits(clock.monotonicNanos())) {
      String text = isStranger ? (detail + strangerLimit.suppressed()).strip() : detail;
      add(
          new AuditLine(
              clock.wallMillis(),
              position.zxid(),
              caller,
              operation,
              path,
              List.of(),
              result,
              text));
    }
  }

  // ---- filters

  private void add(AuditLine line) {
    if (file != null && includes(line.path()) && !excludes(line)) {
      file.add(line);
    }
  }

  /** Lines without a valid path pass the filters for paths. */
  private boolean includes(String path) {
    return !path.startsWith(ZnodePath.ROOT)
        || (isIn(config.paths(), path) && !isIn(config.excludedPaths(), path));
  }

  private static boolean isIn(List<String> subtrees, String path) {
    for (String root : subtrees) {
      if (root.equals(ZnodePath.ROOT) || root.equals(path) || path.startsWith(root + "/")) {
        return true;
      }
    }
    return false;
  }

  /** Logins are never excluded, because a failed one can claim an excluded identity. */
  private boolean excludes(AuditLine line) {
    return !line.operation().equals("login")
        && !Collections.disjoint(config.excludedIdentities(), line.caller().identities());
  }

  private static Caller session(long sessionId) {
    return new Caller(sessionId, List.of());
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
