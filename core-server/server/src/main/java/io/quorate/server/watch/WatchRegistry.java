package io.quorate.server.watch;

import io.quorate.data.Acl;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.tree.PackedAcl;
import io.quorate.server.watch.WatchIndex.Watch;
import io.quorate.server.watch.WatchIndex.WatchList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the watches of each connection of this server, and turns changes into their events. {@link
 * WatchIndex} finds the watches of a path. Confined to the node thread.
 */
public final class WatchRegistry {
  /** Approximate memory of an event that waits to be sent. */
  public static final int FIRING_BYTES = 64;

  /** If a connection has more watches, they are removed from the index in slices. */
  private static final int DROPPED_AT_ONCE_MAX = 128;

  /**
   * Steps that one entry may spend on watches that do not fire and on large access control lists.
   * After that, each connection that causes more of them is cut.
   */
  static final long OVERHEAD_MAX = 1_500_000;

  /** Each change allows so many steps more. */
  private static final int OVERHEAD_PER_CHANGE = 16;

  /** Access control lists up to this size cost no more than their event. */
  private static final int USUAL_ACL_BYTES = 1 << 10;

  private static final int ACL_BYTES_PER_STEP = 8;

  private final long firingsMax;
  private final ReadFilter filter;
  private final Map<Long, WatchHolder> holders = new LinkedHashMap<>();
  private final WatchIndex index = new WatchIndex();

  /** The steps of all entries so far, and the value at which the newest entry has too many. */
  private long overhead;

  private long overheadMax;

  private int count;

  /** Number of registrations so far. */
  private long lastOrder;

  /** The progress with the newest entry; null if all its watches were examined. */
  private @Nullable Cursor firing;

  /** Connections with events of this entry, in the order of their first events. */
  private final ArrayDeque<WatchHolder> told = new ArrayDeque<>();

  /** The {@link #weight} of the events in {@link WatchHolder#heard} of all connections. */
  private long kept;

  /** Watches of closed connections that are still in the index. */
  private final ArrayDeque<Iterator<Watch>> dropped = new ArrayDeque<>();

  /**
   * The events of one entry for one connection.
   *
   * @param cut whether there were too many events, so that {@code fired} is empty. The server must
   *     close the connection. Its client connects again and resumes its watches from before this
   *     entry.
   */
  public record Firing(long connectionId, List<ServerMessage.Fired> fired, boolean cut) {
    public Firing {
      fired = List.copyOf(fired);
    }
  }

  /**
   * @param firingsMax maximum number of events that wait to be sent. A large transaction below a
   *     path that ten thousand connections watch would cause many more
   */
  public WatchRegistry(long firingsMax, ReadFilter filter) {
    this.firingsMax = firingsMax;
    this.filter = filter;
  }

  /** Adds a watch. It replaces a watch of the same connection with the same id. */
  public void add(long connectionId, long watchId, String path, WatchKind kind) {
    remove(connectionId, watchId);
    WatchHolder holder = holders.computeIfAbsent(connectionId, WatchHolder::new);
    Watch watch = new Watch(holder, watchId, path, kind, ++lastOrder);
    holder.watches.put(watchId, watch);
    index.add(watch);
    count++;
    holder.bytes += watch.bytes;
  }

  /** Approximate memory of one watch. */
  public static long bytesOf(String path, WatchKind kind) {
    return WatchIndex.bytesOf(path, kind);
  }

  /** Approximate memory of the watches of all connections. */
  public long bytes() {
    return index.bytes();
  }

  /** Approximate memory of the watches of a connection. */
  public long bytesOf(long connectionId) {
    WatchHolder holder = holders.get(connectionId);
    return holder == null ? 0 : holder.bytes;
  }

  /** Removes a watch with its waiting events; false if there was none. */
  public boolean remove(long connectionId, long watchId) {
    WatchHolder holder = holders.get(connectionId);
    if (holder == null) {
      return false;
    }
    if (holder.heard != null) {
      kept -= weight(holder.heard);
      holder.heard.removeIf(fired -> fired.watchId() == watchId);
      kept += weight(holder.heard);
    }
    Watch watch = holder.watches.get(watchId);
    if (watch == null) {
      return false;
    }
    removeFromHolder(watch);
    index.remove(watch);
    return true;
  }

  /**
   * Removes all watches of a connection, with its waiting events. If there are many, {@link
   * #dropSome} removes them from the index later.
   */
  public void dropConnection(long connectionId) {
    WatchHolder holder = holders.remove(connectionId);
    if (holder == null) {
      return;
    }
    count -= holder.watches.size();
    holder.gone = true;
    forgetHeard(holder);
    dropped.add(holder.watches.values().iterator());
    if (holder.watches.size() <= DROPPED_AT_ONCE_MAX && dropped.size() == 1) {
      dropSome(Integer.MAX_VALUE);
    }
  }

  /** Removes watches of closed connections from the index. Returns whether there are more. */
  public boolean dropSome(int work) {
    int left = work;
    while (!dropped.isEmpty()) {
      Iterator<Watch> watches = dropped.element();
      while (watches.hasNext()) {
        if (left-- <= 0) {
          return true;
        }
        index.remove(watches.next());
      }
      dropped.remove();
    }
    return false;
  }

  /**
   * Begins to match the changes of an entry with the current watches. Call {@link #fireSome} until
   * it returns false, then {@link #takeFiring}. Watches that are added meanwhile do not hear of
   * these changes, and watches that are removed meanwhile do not fire.
   *
   * @return false if there are no watches at all, or no events
   */
  public boolean begin(List<AppliedChange> applied) {
    Invariant.check(
        firing == null && told.isEmpty(), "the events of an earlier entry were not taken");
    List<AppliedChange> changes = pathCount() == 0 ? List.of() : AppliedChange.withEvents(applied);
    if (!changes.isEmpty()) {
      overheadMax = overhead + OVERHEAD_MAX + (long) OVERHEAD_PER_CHANGE * changes.size();
      firing = new Cursor(changes, lastOrder);
    }
    return firing != null;
  }

  /**
   * Matches some watches with the changes. A change that a client may not read does not fire its
   * watches, and does not use up one-shot watches.
   *
   * @param work maximum number of lookups and watches
   * @return whether there are more
   */
  public boolean fireSome(int work) {
    Cursor cursor = firing;
    for (int left = work; cursor != null && left > 0; left--) {
      Watch watch = cursor.next();
      if (watch != null) {
        meet(watch, cursor);
      } else if (!cursor.nextPath()) {
        firing = null;
        return false;
      }
    }
    return cursor != null;
  }

  /** Returns the events for the next connection, after {@link #fireSome}; null after the last. */
  public @Nullable Firing takeFiring() {
    Invariant.check(firing == null, "some watches were not matched yet");
    while (true) {
      WatchHolder holder = told.poll();
      if (holder == null) {
        return null;
      }
      List<ServerMessage.Fired> heard = holder.heard;
      boolean cut = holder.cut;
      forgetHeard(holder);
      holder.cut = false;
      forgetIfIdle(holder);
      if (heard != null && (cut || !heard.isEmpty())) {
        return new Firing(holder.connectionId, heard, cut);
      }
    }
  }

  /** Whether {@link #fireSome} must be called again. */
  boolean isFiring() {
    return firing != null;
  }

  /** Drops the waiting events. */
  public void abandon() {
    firing = null;
    while (takeFiring() != null) {
      // dropped
    }
  }

  private static boolean fires(WatchKind kind, WatchEvent.Type type) {
    return switch (kind) {
      case DATA ->
          type == WatchEvent.Type.NODE_DATA_CHANGED || type == WatchEvent.Type.NODE_DELETED;
      case EXIST, PERSISTENT_RECURSIVE -> type != WatchEvent.Type.NODE_CHILDREN_CHANGED;
      case CHILDREN ->
          type == WatchEvent.Type.NODE_CHILDREN_CHANGED || type == WatchEvent.Type.NODE_DELETED;
      case PERSISTENT -> true;
    };
  }

  /**
   * A connection that reaches a limit is cut: it loses its events, which makes room for the others.
   * When its client comes back, it gets the events from the history, or is told to read again.
   */
  private void meet(Watch watch, Cursor cursor) {
    WatchHolder holder = watch.holder;
    AppliedChange change = cursor.change();
    WatchEvent.Type type = Invariant.present(change.type(), "a change has no event");
    long overheadBefore = overhead;
    boolean fires = !holder.cut && fires(watch.kind, type) && cursor.mayRead(holder);
    overhead += fires ? 0 : 1;
    boolean isTooMuch =
        (fires && kept >= firingsMax) || (overhead > overheadBefore && overhead > overheadMax);
    if (!fires && !isTooMuch && !holder.cut) {
      return;
    }
    if (holder.heard == null) {
      holder.heard = new ArrayList<>(1);
      told.add(holder);
    }
    if (isTooMuch) {
      forgetHeard(holder);
      holder.heard = new ArrayList<>(0);
      holder.cut = true;
    } else if (fires) {
      ServerMessage.Fired fired = new ServerMessage.Fired(watch.id, type, change.path());
      holder.heard.add(fired);
      kept += weight(fired);
    }
    if (holder.cut || watch.kind.isOneShot()) { // later changes need not meet it again
      removeFromHolder(watch);
      index.remove(watch);
    }
  }

  /** An event with a long path counts as several, because each message has its own copy. */
  private static long weight(ServerMessage.Fired fired) {
    return 1L + fired.path().length() / FIRING_BYTES;
  }

  static long weight(List<ServerMessage.Fired> events) {
    long weight = 0;
    for (ServerMessage.Fired fired : events) {
      weight += weight(fired);
    }
    return weight;
  }

  /** The steps that all entries so far have spent without an event, see {@link #OVERHEAD_MAX}. */
  long overhead() {
    return overhead;
  }

  private void forgetHeard(WatchHolder holder) {
    if (holder.heard != null) {
      kept -= weight(holder.heard);
      holder.heard = null;
    }
  }

  /** The next watch to examine, for the changes of an entry. */
  private final class Cursor {
    private final List<AppliedChange> changes;

    /** Later registrations do not hear of these changes. */
    private final long lastOrder;

    private int change;

    /** The recursive watches at and above the path of the change that are still to examine. */
    private List<@Nullable WatchList> above = List.of();

    /** The first watch of the present path that was not examined. It may have been removed. */
    private @Nullable Watch unseen;

    /** The last check of a permission. The watches of a connection often follow each other. */
    private @Nullable WatchHolder checkedHolder;

    private List<Acl> checkedAcl = List.of();
    private boolean mayRead;

    Cursor(List<AppliedChange> changes, long lastOrder) {
      this.changes = changes;
      this.lastOrder = lastOrder;
      beginChange();
    }

    private void beginChange() {
      moveTo(index.at(change().path()));
      if (change().type() != WatchEvent.Type.NODE_CHILDREN_CHANGED) {
        above = index.recursiveAlong(change().path());
      }
    }

    private void moveTo(@Nullable WatchList watches) {
      unseen = watches == null ? null : watches.first();
    }

    boolean mayRead(WatchHolder holder) {
      List<Acl> acl = change().acl();
      if (holder != checkedHolder || acl != checkedAcl) {
        checkedHolder = holder;
        checkedAcl = acl;
        mayRead = filter.mayRead(holder.connectionId, acl);
        overhead +=
            acl instanceof PackedAcl list
                ? Math.max(0, list.bytes() - USUAL_ACL_BYTES) / ACL_BYTES_PER_STEP
                : 0;
      }
      return mayRead;
    }

    AppliedChange change() {
      return changes.get(change);
    }

    /** The next watch of the path; null if there is none. */
    @Nullable Watch next() {
      for (Watch watch = unseen; watch != null && watch.order <= lastOrder; watch = unseen) {
        unseen = watch.next();
        if (!watch.isRemoved() && !watch.holder.gone) {
          return watch;
        }
      }
      return null;
    }

    /** Moves to the next path or the next change; false after the last one. */
    boolean nextPath() {
      if (!above.isEmpty()) {
        moveTo(above.remove(above.size() - 1));
        return true;
      }
      change++;
      if (change == changes.size()) {
        return false;
      }
      beginChange();
      return true;
    }
  }

  /** Returns the watches of a connection in the order of registration. */
  List<ClientMessage.Registration> watchesOf(long connectionId) {
    List<ClientMessage.Registration> watches = new ArrayList<>();
    WatchHolder holder = holders.get(connectionId);
    if (holder != null) {
      for (Watch watch : holder.watches.values()) {
        watches.add(new ClientMessage.Registration(watch.id, watch.path, watch.kind));
      }
    }
    return watches;
  }

  /** Number of connections with watches. */
  public int holderCount() {
    return holders.size();
  }

  /** Number of watched paths. A path with recursive and other watches counts twice. */
  public int pathCount() {
    return index.pathCount();
  }

  /** Returns the paths of the watches of a connection, the oldest first. */
  public List<String> pathsOf(long connectionId) {
    WatchHolder holder = holders.get(connectionId);
    return holder == null
        ? List.of()
        : holder.watches.values().stream().map(watch -> watch.path).toList();
  }

  /** Returns the kind of a watch; null if it is removed or has been used up. */
  public @Nullable WatchKind kindOf(long connectionId, long watchId) {
    WatchHolder holder = holders.get(connectionId);
    Watch watch = holder == null ? null : holder.watches.get(watchId);
    return watch == null ? null : watch.kind;
  }

  /** Returns the number of watches of a connection. */
  public int countOf(long connectionId) {
    WatchHolder holder = holders.get(connectionId);
    return holder == null ? 0 : holder.watches.size();
  }

  /**
   * Returns the connections that watch each path.
   *
   * @param max approximate maximum number of connections in the result
   */
  public Map<String, Set<Long>> watchers(int max) {
    Map<String, Set<Long>> watchers = new LinkedHashMap<>();
    index
        .all()
        .limit(max)
        .forEach(
            watch ->
                watchers
                    .computeIfAbsent(watch.path, path -> new LinkedHashSet<>())
                    .add(watch.holder.connectionId));
    return watchers;
  }

  /** Number of watches. */
  public int count() {
    return count;
  }

  private void removeFromHolder(Watch watch) {
    WatchHolder holder = watch.holder;
    if (holder.watches.remove(watch.id) != null) {
      count--;
      holder.bytes -= watch.bytes;
      forgetIfIdle(holder);
    }
  }

  private void forgetIfIdle(WatchHolder holder) {
    if (holder.watches.isEmpty() && holder.heard == null) {
      holders.remove(holder.connectionId, holder);
    }
  }
}
