package io.quorate.client.session;

import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a client by their id. The caller chooses the ids and never reuses one.
 *
 * <p>A one-shot watch belongs to a session. It is <i>expected</i> until its read has a result,
 * <i>held</i> while the server has it, and removed when it fires. A persistent watch belongs to the
 * client. Each session registers it again, until it is removed.
 *
 * <p>If a watch has missed events, its listener gets a resync when a server holds the watch again.
 */
final class WatchTable {
  private final TreeMap<Long, Entry> entries = new TreeMap<>();

  private static final class Entry {
    final long id;
    final String path;
    final Object listener;

    /** Null for an expected watch. */
    @Nullable WatchKind kind;

    /** Whether the server has this watch in the current session. */
    boolean held;

    /** Whether the listener needs a resync. */
    boolean missedEvents;

    Entry(long id, String path, Object listener, @Nullable WatchKind kind) {
      this.id = id;
      this.path = path;
      this.listener = listener;
      this.kind = kind;
    }

    boolean isPersistent() {
      return kind != null && !kind.isOneShot();
    }

    /** Whether the current session has yet to register this watch. */
    boolean isUnregistered() {
      return isPersistent() && !held;
    }
  }

  /** Adds the one-shot watch of a read that is being sent. */
  void addOneShot(long id, String path, Object listener) {
    put(new Entry(id, path, listener, null));
  }

  /** Adds a persistent watch. */
  void addPersistent(long id, String path, WatchKind kind, Object listener) {
    put(new Entry(id, path, listener, kind));
  }

  private void put(Entry entry) {
    if (entry.id < 1 || entries.putIfAbsent(entry.id, entry) != null) {
      throw new IllegalArgumentException("expected a new and positive watch id, found " + entry.id);
    }
  }

  /** Notes that the server has set a one-shot watch. Does nothing if it has already fired. */
  void oneShotRegistered(long id, WatchKind kind) {
    Entry entry = entries.get(id);
    if (entry != null) {
      entry.kind = kind;
      entry.held = true;
    }
  }

  /**
   * Notes that the server has registered a persistent watch.
   *
   * @return a resync if events were missed since an earlier session; otherwise null
   */
  @Nullable WatchNotice registered(long id) {
    Entry entry = entries.get(id);
    if (entry == null) {
      return null;
    }
    entry.held = true;
    boolean missed = entry.missedEvents;
    entry.missedEvents = false;
    return missed ? WatchNotice.resync(entry.listener) : null;
  }

  boolean contains(long id) {
    return entries.containsKey(id);
  }

  /** Removes a watch. Returns false if it does not exist. */
  boolean remove(long id) {
    return entries.remove(id) != null;
  }

  /**
   * Removes a watch that no server accepts, and returns its last notice. For a one-shot watch this
   * is a resync, because the next read returns the reason.
   *
   * @return null if the watch does not exist
   */
  @Nullable WatchNotice refused(long id, OpResult.Failure refusal) {
    Entry entry = entries.remove(id);
    if (entry == null) {
      return null;
    }
    return entry.isPersistent()
        ? WatchNotice.refused(entry.listener, refusal)
        : WatchNotice.resync(entry.listener);
  }

  /** Returns the notices for events, in order. Ignores watches that no longer exist. */
  List<WatchNotice> fire(ServerMessage.Events events) {
    List<WatchNotice> notices = new ArrayList<>(events.fired().size());
    for (ServerMessage.Fired fired : events.fired()) {
      Entry entry = entries.get(fired.watchId());
      if (entry == null) {
        continue;
      }
      if (!entry.isPersistent()) {
        entries.remove(entry.id);
      }
      notices.add(WatchNotice.changed(entry.listener, fired.at(events.zxid())));
    }
    return notices;
  }

  /** Returns the watches that the next connection has to resume, in the order of their ids. */
  List<ClientMessage.Registration> held() {
    List<ClientMessage.Registration> held = new ArrayList<>();
    for (Entry entry : entries.values()) {
      WatchKind kind = entry.kind;
      if (entry.held && kind != null) {
        held.add(new ClientMessage.Registration(entry.id, entry.path, kind));
      }
    }
    return held;
  }

  // ---- missed events ----------------------------------------------------------------------------

  /** Notes that a watch has missed events. */
  void missedEvents(long id) {
    Entry entry = entries.get(id);
    if (entry != null) {
      entry.missedEvents = true;
    }
  }

  /** Whether the watch exists and needs its events, because no resync is due. */
  boolean needsEvents(long id) {
    Entry entry = entries.get(id);
    return entry != null && !entry.missedEvents;
  }

  /**
   * Returns resyncs for the watches that have missed events, in the order of their ids. One-shot
   * watches are removed, because they have fired.
   */
  List<WatchNotice> resumed() {
    List<WatchNotice> notices = new ArrayList<>();
    Iterator<Entry> iterator = entries.values().iterator();
    while (iterator.hasNext()) {
      Entry entry = iterator.next();
      if (entry.missedEvents && !entry.isUnregistered()) {
        entry.missedEvents = false;
        notices.add(WatchNotice.resync(entry.listener));
        if (!entry.isPersistent()) {
          iterator.remove();
        }
      }
    }
    return notices;
  }

  /** Forgets the events that were missed on this connection, because the next one repeats them. */
  void connectionLost() {
    for (Entry entry : entries.values()) {
      entry.missedEvents &= entry.isUnregistered();
    }
  }

  /**
   * Removes the one-shot watches of a session that has ended, and returns their resyncs. Persistent
   * watches wait for the next session.
   */
  List<WatchNotice> sessionEnded() {
    List<WatchNotice> notices = new ArrayList<>();
    Iterator<Entry> iterator = entries.values().iterator();
    while (iterator.hasNext()) {
      Entry entry = iterator.next();
      if (entry.isPersistent()) {
        entry.missedEvents |= entry.held;
        entry.held = false;
      } else {
        iterator.remove();
        if (entry.held) {
          notices.add(WatchNotice.resync(entry.listener));
        }
      }
    }
    return notices;
  }

  /** Returns the requests that register the persistent watches in a new session. */
  List<SessionRequest.AddWatch> persistent() {
    List<SessionRequest.AddWatch> persistent = new ArrayList<>();
    for (Entry entry : entries.values()) {
      WatchKind kind = entry.kind;
      if (kind != null && entry.isPersistent()) {
        persistent.add(new SessionRequest.AddWatch(entry.id, entry.path, kind, entry.listener));
      }
    }
    return persistent;
  }
}
