package io.quorate.server.zookeeper;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.ZnodePath;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Handles requests about watches, and events. */
final class WatchRequests {
  private static final int NO_WATCHER = -121;

  /** Approximate memory of a watch that is being restored, without its text. */
  private static final int PATH_BYTES = 256;

  private final ZooKeeperSession session;
  private final HeldWatches held = new HeldWatches();

  WatchRequests(ZooKeeperSession session) {
    this.session = session;
  }

  HeldWatches held() {
    return held;
  }

  void heard(ServerMessage.Events events) {
    for (ServerMessage.Fired fired : held.heard(events.fired())) {
      session.tell(events.zxid(), fired.type(), fired.path());
    }
  }

  void add(Request request, ZooKeeperRequest.AddWatch add) {
    if (add.mode() != 0 && add.mode() != 1) {
      session.refuse(request, ErrorCode.MALFORMED.wireNumber());
      return;
    }
    if (!ZnodePath.isValid(add.path())) {
      // ZooKeeper accepts it too, and it never fires.
      session.takePlace(request, session.answer(request));
      return;
    }
    WatchKind kind = add.mode() == 0 ? WatchKind.PERSISTENT : WatchKind.PERSISTENT_RECURSIVE;
    long watch = held.ask(kind, add.path());
    session.ask(
        request,
        new ClientMessage.AddWatch(session.nextXid(), watch, add.path(), kind),
        response -> {
          held.answered(watch, !(response.result() instanceof OpResult.Failure));
          session.answer(request, response.zxid(), response.result());
        });
  }

  /** Checks whether the client has such watches, or removes them. */
  void find(Request request, ZooKeeperRequest.Watches named) {
    List<WatchKind> kinds = kinds(named.type());
    if (kinds.isEmpty()) {
      session.refuse(request, ErrorCode.MALFORMED.wireNumber());
      return;
    }
    List<Long> found = new ArrayList<>();
    for (WatchKind kind : kinds) {
      long watch = held.held(kind, named.path());
      if (watch != ZooKeeperSession.NO_WATCH) {
        found.add(watch);
      }
    }
    if (found.isEmpty()) {
      session.refuse(request, NO_WATCHER);
      return;
    }
    for (int i = 0; i < found.size() - 1 && named.remove(); i++) {
      session.ask(
          request, new ClientMessage.RemoveWatch(session.nextXid(), found.get(i)), response -> {});
    }
    long last = named.remove() ? found.get(found.size() - 1) : ZooKeeperSession.NO_WATCH;
    session.ask(
        request, new ClientMessage.RemoveWatch(session.nextXid(), last), session.answer(request));
    if (named.remove()) {
      found.forEach(held::removed);
    }
  }

  private static List<WatchKind> kinds(int type) {
    return switch (type) {
      case 1 -> List.of(WatchKind.CHILDREN);
      case 2 -> List.of(WatchKind.DATA);
      case 3 ->
          List.of(
              WatchKind.DATA,
              WatchKind.CHILDREN,
              WatchKind.PERSISTENT,
              WatchKind.PERSISTENT_RECURSIVE);
      case 4 -> List.of(WatchKind.PERSISTENT);
      case 5 -> List.of(WatchKind.PERSISTENT_RECURSIVE);
      default -> List.of();
    };
  }

  void resume(Request request, ZooKeeperRequest.SetWatches set) {
    new Resumption(request, set).begin();
  }

  /**
   * Restores the watches of a client that has reconnected. It first reads the stats of the znodes.
   * Like ZooKeeper, it sends an event for each znode that has changed since the last connection. It
   * then sets the remaining watches as of the first read, so that no change is missed.
   */
  private final class Resumption {
    private final Request request;
    private final ZooKeeperRequest.SetWatches set;
    private final List<ClientMessage.Registration> kept = new ArrayList<>();
    private long firstReadZxid;

    /** The number of one-shot watches, and of the reads for them that were sent and answered. */
    private final int reads;

    private int asked;
    private int answered;

    Resumption(Request request, ZooKeeperRequest.SetWatches set) {
      this.request = request;
      this.set = set;
      reads = set.data().size() + set.exist().size() + set.child().size();
    }

    void begin() {
      session.setBusy(true);
      session.gather(
          (long) PATH_BYTES * (reads + set.persistent().size() + set.recursive().size()));
      if (reads == 0) {
        session.takePlace(request, this::setWatches);
      }
      while (asked < Math.min(reads, ZooKeeperSession.PARTS_IN_FLIGHT_MAX)) {
        readNext();
      }
    }

    private void readNext() {
      int index = asked++;
      int data = set.data().size();
      int exist = set.exist().size();
      if (index < data) {
        read(set.data().get(index), WatchKind.DATA);
      } else if (index < data + exist) {
        read(set.exist().get(index - data), WatchKind.EXIST);
      } else {
        read(set.child().get(index - data - exist), WatchKind.CHILDREN);
      }
    }

    private void read(String path, WatchKind kind) {
      session.ask(
          request.partOf(reads),
          new ClientMessage.Read(
              session.nextXid(), new ReadOp.Exists(path), ZooKeeperSession.NO_WATCH, false),
          response -> take(path, kind, response));
    }

    private void take(String path, WatchKind kind, ServerMessage.Response response) {
      if (firstReadZxid == 0) {
        firstReadZxid = response.zxid();
      }
      // Without permission to read, the watch stays. The node checks each event.
      WatchEvent.Type missed =
          response.result() instanceof OpResult.Existence existence
              ? missed(kind, existence.stat())
              : null;
      if (missed == null) {
        keep(path, kind);
      } else {
        session.tell(ZooKeeperSession.NO_ZXID, missed, path);
      }
      if (++answered == reads) {
        setWatches(response);
      } else if (asked < reads) {
        readNext();
      }
    }

    private WatchEvent.@Nullable Type missed(WatchKind kind, @Nullable ZnodeStat stat) {
      if (kind == WatchKind.EXIST) {
        return stat == null ? null : WatchEvent.Type.NODE_CREATED;
      }
      if (stat == null) {
        return WatchEvent.Type.NODE_DELETED;
      }
      if (kind == WatchKind.DATA) {
        return stat.mzxid() > set.sinceZxid() ? WatchEvent.Type.NODE_DATA_CHANGED : null;
      }
      return stat.pzxid() > set.sinceZxid() ? WatchEvent.Type.NODE_CHILDREN_CHANGED : null;
    }

    /** Ignores invalid paths, which never change. */
    private void keep(String path, WatchKind kind) {
      if (ZnodePath.isValid(path)) {
        kept.add(new ClientMessage.Registration(held.ask(kind, path), path, kind));
      }
    }

    private void setWatches(ServerMessage.Response last) {
      set.persistent().forEach(path -> keep(path, WatchKind.PERSISTENT));
      set.recursive().forEach(path -> keep(path, WatchKind.PERSISTENT_RECURSIVE));
      long sinceZxid = firstReadZxid == 0 ? last.zxid() : firstReadZxid;
      session.ask(
          request,
          new ClientMessage.ResumeWatches(session.nextXid(), sinceZxid, kept),
          response -> {
            boolean done = !(response.result() instanceof OpResult.Failure);
            kept.forEach(watch -> held.answered(watch.watchId(), done));
            session.setBusy(false);
            session.reply(request.xid(), response.zxid(), Results.error(response.result()));
          });
    }
  }
}
