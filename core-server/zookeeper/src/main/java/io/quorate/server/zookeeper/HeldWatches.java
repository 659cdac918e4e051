package io.quorate.server.zookeeper;

import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The watches of one client. The client identifies a watch by its kind and path, the node by an id.
 * A client that sets the same watch several times has one watch and gets one event.
 */
final class HeldWatches {
  private record Key(WatchKind kind, String path) {
    /** A ZooKeeper client has one watch for the existence and the data of a znode. */
    static Key of(WatchKind kind, String path) {
      return new Key(kind == WatchKind.EXIST ? WatchKind.DATA : kind, path);
    }
  }

  private static final class Held {
    private final Key key;
    private final long id;

    /** Number of unanswered requests that may set it. */
    private int requests;

    private boolean set;

    Held(Key key, long id) {
      this.key = key;
      this.id = id;
    }
  }

  private final Map<Key, Held> byKey = new HashMap<>();
  private final Map<Long, Held> byId = new HashMap<>();
  private long lastId;

  /** Returns the id for a request that may set the watch. {@link #answered} must follow. */
  long ask(WatchKind kind, String path) {
    Held held =
        byKey.computeIfAbsent(
            Key.of(kind, path),
            key -> {
              Held fresh = new Held(key, ++lastId);
              byId.put(fresh.id, fresh);
              return fresh;
            });
    held.requests++;
    return held.id;
  }

  /** Records whether the request has set the watch. */
  void answered(long id, boolean set) {
    Held held = byId.get(id);
    if (held != null) {
      held.requests--;
      held.set |= set;
      dropIfGone(held);
    }
  }

  /** Returns the id of a watch; 0 if the client does not have it. */
  long held(WatchKind kind, String path) {
    Held held = byKey.get(Key.of(kind, path));
    return held != null && held.set ? held.id : 0;
  }

  void removed(long id) {
    Held held = byId.get(id);
    if (held != null) {
      held.set = false;
      dropIfGone(held);
    }
  }

  private void dropIfGone(Held held) {
    if (!held.set && held.requests == 0) {
      byKey.remove(held.key);
      byId.remove(held.id);
    }
  }

  /** Returns the events of one entry without repetitions, which several watches can cause. */
  List<ServerMessage.Fired> heard(List<ServerMessage.Fired> fired) {
    if (fired.size() == 1) {
      spend(fired.get(0).watchId());
      return fired;
    }
    List<ServerMessage.Fired> heard = new ArrayList<>();
    Map<String, Integer> told = new HashMap<>();
    Map<String, Integer> seen = new HashMap<>();
    for (ServerMessage.Fired each : fired) {
      String change = each.type().wireNumber() + each.path();
      int times = seen.merge(each.watchId() + " " + change, 1, Integer::sum);
      if (times > told.getOrDefault(change, 0)) {
        told.put(change, times);
        heard.add(each);
      }
      spend(each.watchId());
    }
    return heard;
  }

  private void spend(long id) {
    Held held = byId.get(id);
    if (held != null && held.key.kind.isOneShot()) {
      removed(id);
    }
  }
}
