package io.quorate.server.watch;

import io.quorate.data.Acl;
import io.quorate.data.WatchEvent;
import io.quorate.data.WatchKind;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.tree.PackedAcl;
import io.quorate.server.tree.PathTrie;
import io.quorate.server.tree.TreeLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The watches of the connections of this server, by path and by connection. The cost of a change
 * depends on the depth of its path and on the watches that fire, not on the number of watches.
 * Confined to the node thread.
 */
public final class WatchRegistry {
  /** Approximate memory of an event that waits to be sent. */
  public static final int FIRING_BYTES = 64;

  /** Approximate memory of a watch without its path, with its part in the transport. */
  private static final int WATCH_BYTES = 600;

  /** If a connection has more watches, they are removed from the indexes in slices. */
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
  private final Map<Long, Holder> holders = new LinkedHashMap<>();

  /** The watches of each path, without the recursive ones. */
  private final Map<String, WatchList> byPath = new LinkedHashMap<>();

  private final Map<String, WatchList> recursiveByPath = new LinkedHashMap<>();

  /** The values of {@link #recursiveByPath}, except for paths that no znode can have. */
  private final PathTrie<WatchList> recursive = new PathTrie<>();

  /** The steps of all entries so far, and the value at which the newest entry has too many. */
  private long overhead;

  private long overheadMax;

  private int count;
  private long bytes;

  /** Number of registrations so far. */
  private long lastOrder;

  /** The progress with the newest entry; null if all its watches were looked at. */
  private @Nullable Cursor firing;

  /** Connections with events of this entry, in the order of their first events. */
  private final ArrayDeque<Holder> told = new ArrayDeque<>();

  /** The {@link #weight} of the events in {@link Holder#heard} of all connections. */
  private long kept;

  /** Watches of closed connections that are still in the indexes. */
  private final ArrayDeque<Iterator<Watch>> dropped = new ArrayDeque<>();

  private static final class Watch {
    private final Holder holder;
    private final long id;
    private final String path;
    private final WatchKind kind;

    /** Number of the registration. */
    private final long order;

    private final long bytes;

    /** Its neighbours in a {@link WatchList}. */
    private @Nullable Watch previous;

    private @Nullable Watch next;
    private boolean isRemoved;

    private Watch(Holder holder, long id, String path, WatchKind kind, long order) {
      this.holder = holder;
      this.id = id;
      this.path = path;
      this.kind = kind;
      this.order = order;
      bytes = bytesOf(path, kind);
    }
  }

  /**
   * The watches of one path in the order of their registration. A removed watch keeps its
   * successor, so that a {@link Cursor} can continue from it.
   */
  private static final class WatchList {
    private @Nullable Watch first;
    private @Nullable Watch last;

    void add(Watch watch) {
      watch.previous = last;
      if (last == null) {
        first = watch;
      } else {
        last.next = watch;
      }
      last = watch;
    }

    void remove(Watch watch) {
      Invariant.check(!watch.isRemoved, "a watch is removed twice");
      watch.isRemoved = true;
      if (watch.previous == null) {
        first = watch.next;
      } else {
        watch.previous.next = watch.next;
      }
      if (watch.next == null) {
        last = watch.previous;
      } else {
        watch.next.previous = watch.previous;
      }
      watch.previous = null;
    }

    boolean isEmpty() {
      return first == null;
    }

    Stream<Watch> stream() {
      return Stream.iterate(first, Objects::nonNull, watch -> watch.next);
    }
  }

  /** A connection that has watches. */
  private static final class Holder {
    private final long connectionId;
    private final LinkedHashMap<Long, Watch> watches = new LinkedHashMap<>();
    private long bytes;

    /** Its events of the newest entry; null if there are none. */
    private @Nullable List<ServerMessage.Fired> heard;

    /** Whether its events were dropped because there were too many. */
    private boolean cut;

    private boolean gone;

    private Holder(long connectionId) {
      this.connectionId = connectionId;
    }
  }

  /**
   * The events of one entry for one connection.
   *
   * @param cut whether there were too many events, so that {@code fired} is empty. The caller must
   *     close the connection. Its client connects again and resumes its watches from before this
   *     entry.
   */
  public record Firing(long connectionId, List<ServerMessage.Fired> fired, boolean cut) {
    public Firing {
      fired = List.copyOf(fired);
    }

    /** Creates a complete list of events. */
    public Firing(long connectionId, List<ServerMessage.Fired> fired) {
      this(connectionId, fired, false);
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
    Holder holder = holders.computeIfAbsent(connectionId, Holder::new);
    Watch watch = new Watch(holder, watchId, path, kind, ++lastOrder);
    holder.watches.put(watchId, watch);
    WatchList ofPath = index(kind).computeIfAbsent(path, key -> new WatchList());
    if (ofPath.isEmpty() && isInTrie(watch.path, watch.kind)) {
      recursive.put(path, ofPath);
    }
    ofPath.add(watch);
    count++;
    holder.bytes += watch.bytes;
    bytes += watch.bytes;
  }

  /** Approximate memory of one watch. */
  public static long bytesOf(String path, WatchKind kind) {
    long own = WATCH_BYTES + (long) Character.BYTES * path.length();
    return isInTrie(path, kind) ? own + PathTrie.bytesMax(path) : own;
  }

  /** Approximate memory of the watches of all connections. */
  public long bytes() {
    return bytes;
  }

  /** Approximate memory of the watches of a connection. */
  public long bytesOf(long connectionId) {
    Holder holder = holders.get(connectionId);
    return holder == null ? 0 : holder.bytes;
  }

  /** Removes a watch with its waiting events; false if there was none. */
  public boolean remove(long connectionId, long watchId) {
    Holder holder = holders.get(connectionId);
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
    removeFromIndex(watch);
    return true;
  }

  /**
   * Removes all watches of a connection, with its waiting events. If there are many, {@link
   * #dropSome} removes them from the indexes later.
   */
  public void dropConnection(long connectionId) {
    Holder holder = holders.remove(connectionId);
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

  /** Removes watches of closed connections from the indexes. Returns whether there are more. */
  public boolean dropSome(int work) {
    int left = work;
    while (!dropped.isEmpty()) {
      Iterator<Watch> watches = dropped.element();
      while (watches.hasNext()) {
        if (left-- <= 0) {
          return true;
        }
        removeFromIndex(watches.next());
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
      Holder holder = told.poll();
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
    Holder holder = watch.holder;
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
      removeFromIndex(watch);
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

  private static boolean isInTrie(String path, WatchKind kind) {
    return kind == WatchKind.PERSISTENT_RECURSIVE && TreeLimits.isPathPossible(path);
  }

  private void forgetHeard(Holder holder) {
    if (holder.heard != null) {
      kept -= weight(holder.heard);
      holder.heard = null;
    }
  }

  /** The next watch to look at, for the changes of an entry. */
  private final class Cursor {
    private final List<AppliedChange> changes;

    /** Later registrations do not hear of these changes. */
    private final long lastOrder;

    private int change;

    /** The recursive watches at and above the path of the change that are still to look at. */
    private List<@Nullable WatchList> above = List.of();

    /** The first watch of the present path that was not looked at. It may have been removed. */
    private @Nullable Watch unseen;

    /** The last check of a permission. The watches of a connection often follow each other. */
    private @Nullable Holder checkedHolder;

    private List<Acl> checkedAcl = List.of();
    private boolean mayRead;

    Cursor(List<AppliedChange> changes, long lastOrder) {
      this.changes = changes;
      this.lastOrder = lastOrder;
      beginChange();
    }

    private void beginChange() {
      moveTo(byPath.get(change().path()));
      if (!recursive.isEmpty() && change().type() != WatchEvent.Type.NODE_CHILDREN_CHANGED) {
        above = recursive.along(change().path());
      }
    }

    private void moveTo(@Nullable WatchList watches) {
      unseen = watches == null ? null : watches.first;
    }

    boolean mayRead(Holder holder) {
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
        unseen = watch.next;
        if (!watch.isRemoved && !watch.holder.gone) {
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
    Holder holder = holders.get(connectionId);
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
    return byPath.size() + recursiveByPath.size();
  }

  /** Returns the paths of up to {@code max} watches of a connection, the oldest first. */
  public List<String> pathsOf(long connectionId, int max) {
    Holder holder = holders.get(connectionId);
    return holder == null
        ? List.of()
        : holder.watches.values().stream().limit(max).map(watch -> watch.path).toList();
  }

  /** Returns up to {@code max} connections that watch a path, directly or from an ancestor. */
  public List<Long> watchersOf(String path, int max) {
    List<@Nullable WatchList> found = new ArrayList<>();
    found.add(byPath.get(path));
    List<@Nullable WatchList> above = recursive.along(path);
    Collections.reverse(above);
    found.addAll(above);
    return found.stream()
        .filter(Objects::nonNull)
        .flatMap(WatchList::stream)
        .limit(max)
        .map(watch -> watch.holder.connectionId)
        .distinct()
        .toList();
  }

  /** Returns the number of watches of a connection. */
  public int countOf(long connectionId) {
    Holder holder = holders.get(connectionId);
    return holder == null ? 0 : holder.watches.size();
  }

  /**
   * Returns the connections that watch each path.
   *
   * @param max approximate maximum number of connections in the result
   */
  public Map<String, Set<Long>> watchers(int max) {
    Map<String, Set<Long>> watchers = new LinkedHashMap<>();
    Stream.concat(byPath.values().stream(), recursiveByPath.values().stream())
        .flatMap(WatchList::stream)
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

  /** Number of paths and connections in the indexes, for tests that look for leaks. */
  int indexSize() {
    return byPath.size() + recursiveByPath.size() + holders.size();
  }

  private Map<String, WatchList> index(WatchKind kind) {
    return kind == WatchKind.PERSISTENT_RECURSIVE ? recursiveByPath : byPath;
  }

  private void removeFromHolder(Watch watch) {
    Holder holder = watch.holder;
    if (holder.watches.remove(watch.id) != null) {
      count--;
      holder.bytes -= watch.bytes;
      forgetIfIdle(holder);
    }
  }

  private void forgetIfIdle(Holder holder) {
    if (holder.watches.isEmpty() && holder.heard == null) {
      holders.remove(holder.connectionId, holder);
    }
  }

  private void removeFromIndex(Watch watch) {
    bytes -= watch.bytes;
    index(watch.kind)
        .computeIfPresent(
            watch.path,
            (path, watches) -> {
              watches.remove(watch);
              if (watches.isEmpty() && isInTrie(watch.path, watch.kind)) {
                recursive.put(path, null);
              }
              return watches.isEmpty() ? null : watches;
            });
  }
}
