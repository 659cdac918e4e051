package io.quorate.server.request;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.watch.ChangeHistory;
import io.quorate.server.watch.ReadFilter;
import io.quorate.server.watch.WatchRegistry;
import io.quorate.server.watch.WatchReplay;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Resumes the watches of clients that have reconnected. In slices, it sends the events that a
 * client missed and registers the other watches. No entry is applied meanwhile.
 */
final class Resumptions {
  private final AppliedState applied;
  private final Connections connections;
  private final WatchRegistry watches;
  private final ChangeHistory history;
  private final ReadFilter filter;

  /** By connection. They are resumed one after the other. */
  private final TreeMap<Long, Resumption> underWay = new TreeMap<>();

  Resumptions(
      AppliedState applied,
      Connections connections,
      WatchRegistry watches,
      ChangeHistory history,
      ReadFilter filter) {
    this.applied = applied;
    this.connections = connections;
    this.watches = watches;
    this.history = history;
    this.filter = filter;
  }

  void begin(ClientState connection, PendingRequest pending, ClientMessage.ResumeWatches request) {
    underWay.put(connection.connectionId(), new Resumption(connection, pending, request));
  }

  boolean contains(ClientState connection) {
    return underWay.containsKey(connection.connectionId());
  }

  boolean isEmpty() {
    return underWay.isEmpty();
  }

  /** Continues the first one. Returns its connection if the client can be answered now, or null. */
  @Nullable ClientState step(int work) {
    Resumption first = underWay.firstEntry().getValue();
    if (first.step(work)) {
      return null;
    }
    underWay.remove(first.connection.connectionId());
    if (!first.connection.isBound()) {
      return null;
    }
    first.pending.setAnswer(
        new ServerMessage.Response(
            first.request.xid(),
            applied.zxid(),
            new OpResult.WatchesResumed(!first.replay.isKnown())));
    return first.connection;
  }

  void abandon() {
    underWay.clear();
  }

  private final class Resumption {
    private final ClientState connection;
    private final PendingRequest pending;
    private final ClientMessage.ResumeWatches request;
    private final long sinceZxid;
    private final WatchReplay replay;
    private boolean replayed;

    /** Watches to register, or to check if the history does not reach back. */
    private List<ClientMessage.Registration> left = List.of();

    private int done;
    private int sent;

    /** Events that the history does not have. */
    private final List<ServerMessage.Fired> fired = new ArrayList<>();

    /** Thousands of watches may have the same path, with a large access control list. */
    private final Map<String, Boolean> readable = new HashMap<>();

    Resumption(
        ClientState connection, PendingRequest pending, ClientMessage.ResumeWatches request) {
      this.connection = connection;
      this.pending = pending;
      this.request = request;
      sinceZxid = request.sinceZxid();
      replay =
          new WatchReplay(history, sinceZxid, connection.connectionId(), request.watches(), filter);
    }

    /** Continues; returns whether there is more to do. */
    boolean step(int work) {
      if (!connection.isBound()) {
        return false; // its connection is closed
      }
      if (!replayed) {
        if (!replay.advance(work)) {
          replayed = true;
          left = replay.isKnown() ? replay.left() : request.watches();
        }
        return true;
      }
      for (int i = 0; i < work; i++) {
        if (!(replay.isKnown() ? sendOrRegister() : readZnode())) {
          return false;
        }
      }
      return true;
    }

    private boolean sendOrRegister() {
      if (sent < replay.missed().size()) {
        connections.send(connection, replay.missed().get(sent++));
      } else if (done < left.size()) {
        register(left.get(done++));
      } else {
        return false;
      }
      return true;
    }

    private void register(ClientMessage.Registration watch) {
      watches.add(connection.connectionId(), watch.watchId(), watch.path(), watch.kind());
    }

    /**
     * Checks a watch if the history does not reach back: the zxids of a znode show which event a
     * one-shot watch missed. A client without read permission is not told, and keeps the watch.
     */
    private boolean readZnode() {
      if (done == left.size()) {
        if (!fired.isEmpty()) {
          connections.send(connection, new ServerMessage.Events(applied.zxid(), fired));
        }
        return false;
      }
      ClientMessage.Registration watch = left.get(done++);
      StateMachine state = applied.machine();
      WatchEvent.Type missed =
          missed(watch.kind(), state.read(new ReadOp.Exists(watch.path())).stat());
      if (missed == null || !mayRead(watch.path())) {
        register(watch);
      } else {
        fired.add(new ServerMessage.Fired(watch.watchId(), missed, watch.path()));
      }
      return true;
    }

    /** Any client may hear that a znode was deleted. */
    private boolean mayRead(String path) {
      return readable.computeIfAbsent(
          path,
          unused ->
              !(applied.machine().read(new ReadOp.Exists(path), connection.caller())
                  instanceof OpResult.Failure));
    }

    private WatchEvent.@Nullable Type missed(WatchKind kind, @Nullable ZnodeStat stat) {
      if (kind == WatchKind.EXIST) {
        return stat == null ? null : WatchEvent.Type.NODE_CREATED;
      }
      if (!kind.isOneShot()) {
        return null; // the client is told to read again
      }
      if (stat == null || stat.czxid() > sinceZxid) {
        return WatchEvent.Type.NODE_DELETED;
      }
      if (kind == WatchKind.DATA) {
        return stat.mzxid() > sinceZxid ? WatchEvent.Type.NODE_DATA_CHANGED : null;
      }
      return stat.pzxid() > sinceZxid ? WatchEvent.Type.NODE_CHILDREN_CHANGED : null;
    }
  }
}
