package io.quorate.server.request;

import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.NodeClock;
import io.quorate.server.members.MembersZnode;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.status.Shortage;
import io.quorate.server.watch.WatchRegistry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests from the present state, when every earlier request of the connection is
 * answered. A watch is set at the same time as the read, so that no change is missed between them.
 */
final class ReadPath {
  /** A multi fails soon after its results have reached this size. */
  private static final long MULTI_BYTES_MAX = 1 << 20;

  /** Large answers in one turn to reads whose znodes were smaller when they arrived. */
  private static final long GROWN_BYTES_MAX = 64 << 20;

  /** A multi with more moves that return data counts as large, which saves their searches. */
  private static final int MOVES_MAX = 32;

  private final NodeClock clock;
  private final AppliedState applied;
  private final Resources resources;
  private final Connections connections;
  private final WatchRegistry watches;
  private final Resumptions resumptions;
  private final MembersZnode membersZnode;
  private long grownBytes;

  ReadPath(RequestPath path) {
    clock = path.clock;
    applied = path.server.applied();
    resources = path.resources;
    connections = path.connections;
    watches = path.watches;
    resumptions = path.resumptions;
    membersZnode = path.membersZnode;
  }

  /**
   * Answers a request.
   *
   * @param identities of the connection when the request arrived
   */
  ServerMessage.Response answer(
      ClientState connection, ClientMessage request, List<Identity> identities) {
    if (!connection.client().readsOneState()) {
      connection.heldState().end();
    }
    if (request instanceof ClientMessage.Read read) {
      return response(read.xid(), read(connection, read, identities));
    }
    if (request instanceof ClientMessage.Auth auth) {
      return response(
          auth.xid(),
          Authenticator.isAccepted(auth, identities)
              ? new OpResult.Done()
              : OpResult.Failure.of(ErrorCode.AUTH_FAILED));
    }
    if (request instanceof ClientMessage.Sync sync) {
      return response(sync.xid(), new OpResult.Done());
    }
    if (request instanceof ClientMessage.AddWatch add) {
      return response(add.xid(), addWatch(connection, add));
    }
    if (request instanceof ClientMessage.RemoveWatch remove) {
      watches.remove(connection.connectionId(), remove.watchId());
      return response(remove.xid(), new OpResult.Done());
    }
    throw new IllegalArgumentException("not answered from the state: " + request);
  }

  /**
   * Answers a request that has waited for earlier ones. It cannot wait any longer, because it must
   * not see the next write. So it is refused if this turn has too many unexpected large answers.
   */
  ServerMessage.Response answerLate(ClientState connection, PendingRequest pending) {
    if (pending.message() instanceof ClientMessage.Read read && connection.client().isListening()) {
      long grown = answerBytes(read) - pending.largeAnswerBytes();
      if (grown >= RequestQueue.LARGE_BYTES) {
        grownBytes += grown;
        if (grownBytes > GROWN_BYTES_MAX) {
          return response(
              read.xid(),
              new OpResult.Failure(ErrorCode.OVERLOADED, 0, GROWN_BYTES_MAX, grownBytes));
        }
      }
    }
    return answer(connection, pending.message(), pending.identities());
  }

  /** Answers a peek. It shows only znodes of the session, so it needs no permission. */
  ServerMessage.Response peek(ClientState connection, ClientMessage.Peek peek) {
    OpResult found = applied.machine().read(new ReadOp.Exists(peek.path()));
    ZnodeStat stat = found instanceof OpResult.Existence existence ? existence.stat() : null;
    boolean isOwn = stat != null && stat.ephemeralOwner() == connection.sessionId();
    return response(peek.xid(), new OpResult.Existence(isOwn ? stat : null));
  }

  void endTurn() {
    grownBytes = 0;
  }

  /** Estimates the size of the answer to a request from the present state. */
  long answerBytes(ClientMessage request) {
    if (applied.isLoading()) {
      return 0;
    }
    if (request instanceof ClientMessage.Read read) {
      return applied.machine().answerBytes(read.op());
    }
    long bytes = 0;
    if (request instanceof ClientMessage.Write write) {
      int moves = 0;
      for (WriteOp op : write.op().ops()) {
        if (op instanceof WriteOp.Read read && bytes < MULTI_BYTES_MAX) {
          bytes += applied.machine().answerBytes(read.op());
        } else if (op instanceof WriteOp.Move move && move.withData() && bytes < MULTI_BYTES_MAX) {
          bytes += ++moves > MOVES_MAX ? MULTI_BYTES_MAX : applied.machine().answerBytes(move);
        }
      }
    }
    return bytes;
  }

  ServerMessage.Response response(long xid, OpResult result) {
    return new ServerMessage.Response(xid, applied.zxid(), result);
  }

  /** Refuses a request because too many wait. Closes the connection if the request cannot fail. */
  void refuse(ClientState connection, ClientMessage request, Shortage crowded) {
    long xid;
    if (request instanceof ClientMessage.Read read) {
      xid = read.xid();
    } else if (request instanceof ClientMessage.AddWatch add) {
      xid = add.xid();
    } else {
      connections.refuse(
          connection,
          ErrorCode.OVERLOADED,
          "too many requests wait for their answers: " + crowded.describe());
      return;
    }
    // Keeps only the number of the request, to save memory.
    PendingRequest refused =
        PendingRequest.local(new ClientMessage.Sync(xid), connection.identities());
    refused.setAnswer(response(xid, crowded.refusal()));
    connection.add(refused, 0);
  }

  private OpResult read(
      ClientState connection, ClientMessage.Read read, List<Identity> identities) {
    if (!connection.client().isListening()) {
      return OpResult.Failure.of(ErrorCode.CLOSING); // nobody would get the copy of the data
    }
    Requester caller = new Requester(connection.sessionId(), identities);
    if (read.op() instanceof ReadOp.EnsembleInfo) {
      return applied.machine().info(clock.wallMillis());
    }
    OpResult found = Listing.narrowed(read.op(), find(connection, read.op(), caller));
    OpResult result = membersZnode.shown(connection.client().speaksZooKeeper(), read.op(), found);
    WatchKind kind = read.watchId() == 0 ? null : WatchKind.setBy(read.op(), result);
    return kind == null
        ? result
        : leave(connection, read.watchId(), read.op().path(), kind, result);
  }

  private OpResult find(ClientState connection, ReadOp op, Requester caller) {
    if (connection.client().readsOneState()) {
      connection.endListing();
      return connection.heldState().read(applied.machine(), op, caller);
    }
    Listing listing = connection.listing();
    return listing != null && op instanceof ReadOp.Children children
        ? listing.page(applied.machine(), children, caller)
        : applied.machine().read(op, caller);
  }

  private OpResult addWatch(ClientState connection, ClientMessage.AddWatch add) {
    if (!ZnodePath.isValid(add.path())) {
      return OpResult.Failure.of(ErrorCode.BAD_ARGUMENTS);
    }
    return leave(connection, add.watchId(), add.path(), add.kind(), new OpResult.Done());
  }

  /** Sets a watch and returns the result, or a refusal if there is not enough memory. */
  private OpResult leave(
      ClientState connection, long watchId, String path, WatchKind kind, OpResult result) {
    Shortage shortage = resources.shortageForWatches(connection);
    if (shortage != null) {
      return shortage.refusal();
    }
    watches.add(connection.connectionId(), watchId, path, kind);
    return result;
  }

  /**
   * Begins to resume the watches of a client, unless this is under way.
   *
   * @return the answer if the watches cannot be resumed; null if {@link Resumptions} answers later
   */
  ServerMessage.@Nullable Response resume(ClientState connection, PendingRequest pending) {
    if (resumptions.contains(connection)) {
      return null;
    }
    ClientMessage.ResumeWatches resume = (ClientMessage.ResumeWatches) pending.message();
    OpResult problem = problemWith(connection, resume);
    if (problem != null) {
      return response(resume.xid(), problem);
    }
    resumptions.begin(connection, pending, resume);
    return null;
  }

  private @Nullable OpResult problemWith(
      ClientState connection, ClientMessage.ResumeWatches resume) {
    long bytes = 0;
    for (ClientMessage.Registration watch : resume.watches()) {
      bytes += WatchRegistry.bytesOf(watch.path(), watch.kind());
      if (!ZnodePath.isValid(watch.path())) {
        return OpResult.Failure.of(ErrorCode.BAD_ARGUMENTS);
      }
    }
    Shortage shortage = bytes == 0 ? null : resources.shortageForResumption(connection, bytes);
    return shortage == null ? null : shortage.refusal();
  }
}
