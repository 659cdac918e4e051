package io.quorate.server.console;

import io.quorate.data.WatchEvent;
import io.quorate.data.ZnodePath;
import io.quorate.data.Zxid;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.recipes.internal.lock.QueueEntry;
import io.quorate.server.audit.Actor;
import io.quorate.server.audit.Journal;
import io.quorate.server.audit.JournalEntry;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.tree.FoundZnode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who held which lock and when. It begins with the present requests and undoes the
 * changes in the journal, newest first. So it also knows holders that came before the journal.
 *
 * <p>For example, B holds a lock now, and the newest change is "A's request was deleted at 10:00".
 * Undoing it puts A in front of B. So B's span begins at 10:00, and A's span ends then.
 */
final class Timeline {
  private static final int ROWS_MAX = 30;
  private static final int SPANS_MAX = 300;

  /** Each step looks at all holders of its lock, and a read lock can have thousands. */
  private static final int WORK_MAX = 100_000;

  private static final Owner HIDDEN = new Owner("(hidden)", "", "");

  private final ReadableTree tree;
  private final long fromMillis;
  private final Map<String, History> histories = new HashMap<>();
  private final List<Election> elections = new ArrayList<>();

  /** The paths of the requests that ended in the period, until the replay finds their creation. */
  private final Set<String> unfinished = new HashSet<>();

  private long knownFromMillis;

  /**
   * The client behind a request.
   *
   * @param name what the client has written about itself, or the name of its session
   * @param token the fencing token in decimal; empty if it is unknown
   */
  record Owner(String name, String session, String token) {}

  /**
   * @param mode "read", "write", a number of permits, or empty
   * @param fromMillis 0 if it began before the journal
   * @param toMillis 0 if it lasts
   */
  record Span(Owner owner, String mode, long fromMillis, long toMillis) {}

  /**
   * @param knownFromMillis earlier spans are missing
   */
  record Row(String path, LockQueue.Kind kind, List<Span> spans, long knownFromMillis) {}

  record Election(long timeMillis, String text) {}

  record Chart(long fromMillis, List<Row> rows, List<Election> elections) {}

  /**
   * Replays the journal back to {@code fromMillis}, or further for requests that are older.
   *
   * @param present paths that have requests now
   * @param wanted selects further paths, which had requests earlier
   */
  Timeline(
      ReadableTree tree,
      Journal journal,
      long fromMillis,
      List<String> present,
      Predicate<String> wanted) {
    this.tree = tree;
    this.fromMillis = fromMillis;
    long oldestMillis = fromMillis;
    for (String path : present) {
      oldestMillis =
          Math.min(oldestMillis, histories.computeIfAbsent(path, History::new).oldestRequestMillis);
    }
    knownFromMillis = journal.truncatedAtMillis();
    Iterator<JournalEntry> entries =
        journal.newestFirst(path -> path.isEmpty() || belongsToALock(path, wanted)).iterator();
    long lastMillis = System.currentTimeMillis();
    while (entries.hasNext() && (lastMillis >= oldestMillis || !unfinished.isEmpty())) {
      tree.budget().checkTime();
      JournalEntry entry = entries.next();
      if (entry.operation().equals(JournalEntry.GAP)) {
        knownFromMillis = lastMillis;
        return;
      }
      lastMillis = entry.timeMillis();
      if (entry.zxid() <= tree.state().zxid()) {
        undo(entry, present.size() + ROWS_MAX);
      }
    }
  }

  private boolean belongsToALock(String path, Predicate<String> wanted) {
    String name = ZnodePath.name(path);
    QueueEntry request = QueueEntry.parse(name);
    if (request == null || path.lastIndexOf('/') <= 0) {
      return false;
    }
    // A znode of an unknown library is a request only beside known ones.
    return !request.isKnown()
        ? histories.containsKey(ZnodePath.parent(path))
        : wanted.test(ZnodePath.parent(path));
  }

  private void undo(JournalEntry entry, int historiesMax) {
    boolean isShown = entry.timeMillis() >= fromMillis;
    if (entry.operation().equals(JournalEntry.ELECTION) && isShown) {
      elections.add(new Election(entry.timeMillis(), entry.detail()));
    } else if (entry.change() != null) {
      String path = ZnodePath.parent(entry.path());
      if (isShown
          && histories.size() < historiesMax
          && tree.reveals(path)
          && Changes.isVisible(tree, entry)) {
        histories.computeIfAbsent(path, History::new);
      }
      if (entry.change().type() == WatchEvent.Type.NODE_CREATED) {
        unfinished.remove(entry.path());
      }
      History history = histories.get(path);
      if (history != null && history.truncatedAtMillis == 0) {
        history.undo(entry);
      }
    }
  }

  /** Returns since when a request of a present path has held; 0 if that is unknown. */
  long heldSinceMillis(String path, QueueEntry holder) {
    return Objects.requireNonNull(histories.get(path)).heldSince.getOrDefault(holder, 0L);
  }

  /** Returns the wanted rows with the most changes of the holder, in the order of their paths. */
  Chart chart(Predicate<Row> wanted) {
    return new Chart(
        fromMillis,
        histories.values().stream()
            .map(History::row)
            .filter(row -> !row.spans().isEmpty() && wanted.test(row))
            .sorted(
                Comparator.comparingInt((Row row) -> -row.spans().size()).thenComparing(Row::path))
            .limit(ROWS_MAX)
            .sorted(Comparator.comparing(Row::path))
            .toList(),
        elections);
  }

  /** Describes the owner of a znode that exists. */
  static Owner ownerOf(ReadableTree tree, String path) {
    FoundZnode znode = tree.at(path);
    if (znode == null) {
      return HIDDEN;
    }
    SessionInfo session = tree.session(znode.owner());
    return owner(
        ReadableTree.dataOf(znode),
        session == null ? "" : session.clientName(),
        znode.owner(),
        znode.stat().czxid());
  }

  private static Owner owner(byte @Nullable [] data, String clientName, long session, long token) {
    return new Owner(
        data == null || data.length == 0 ? clientName : Value.preview(data),
        session == 0 ? "" : Zxid.format(session),
        token == 0 ? "" : Long.toString(token));
  }

  /** The past of one path. */
  private final class History {
    private final String path;
    private LockQueue queue;

    /**
     * The requests at the moment that the replay has reached. A later znode can have the same name.
     */
    private final Map<QueueEntry, Requester> requesters = new HashMap<>();

    /** The holders at the moment that the replay has reached, with the ends of their spans. */
    private final Map<QueueEntry, Long> spanEnds = new LinkedHashMap<>();

    private final Map<QueueEntry, Long> heldSince = new HashMap<>();
    private final List<Tenure> tenures = new ArrayList<>();
    private long oldestRequestMillis = Long.MAX_VALUE;
    private long truncatedAtMillis;
    private long work;

    private record Tenure(Requester requester, long fromMillis, long toMillis) {}

    History(String path) {
      this.path = path;
      queue = LockQueue.inspect(tree, path).withLimit(LockQueue.limitAt(tree, path));
      for (QueueEntry holder : queue.holders()) {
        spanEnds.put(holder, 0L);
        FoundZnode znode = tree.at(ZnodePath.child(path, holder.name()));
        if (znode != null) {
          oldestRequestMillis = Math.min(oldestRequestMillis, znode.stat().ctimeMillis());
        }
      }
    }

    void undo(JournalEntry entry) {
      JournalEntry.Change change = Objects.requireNonNull(entry.change());
      boolean isDeletion = change.type() == WatchEvent.Type.NODE_DELETED;
      QueueEntry request = QueueEntry.parse(ZnodePath.name(entry.path()));
      if (request == null) {
        return;
      }
      Actor actor = entry.actor();
      boolean isCreation = change.type() == WatchEvent.Type.NODE_CREATED;
      if (isCreation) {
        queue = queue.without(Set.of(request));
      } else if (isDeletion) {
        queue = queue.with(request);
        requesters.put(request, new Requester(HIDDEN, request.mode()));
        if (entry.timeMillis() >= fromMillis) {
          unfinished.add(entry.path());
        }
      } else {
        return;
      }
      if (Changes.isVisible(tree, entry)) {
        // Any client can delete a request. The end of its own session leaves no data.
        boolean isByOwner = isCreation || change.before() == null;
        byte[] data = isCreation ? change.after() : change.before();
        requesterOf(request).owner =
            isByOwner
                ? owner(data, actor.clientName(), actor.sessionId(), isCreation ? entry.zxid() : 0)
                : owner(data, "(unknown)", 0, 0);
      }
      setHolders(queue.holders(), entry.timeMillis());
    }

    /** Just before this time, these requests were the holders. */
    private void setHolders(List<QueueEntry> holders, long timeMillis) {
      Set<QueueEntry> began = new LinkedHashSet<>(spanEnds.keySet());
      holders.forEach(began::remove);
      for (QueueEntry request : began) {
        long toMillis = Objects.requireNonNull(spanEnds.remove(request));
        tenures.add(new Tenure(requesterOf(request), timeMillis, toMillis));
        if (toMillis == 0) {
          heldSince.put(request, timeMillis);
        }
      }
      holders.forEach(holder -> spanEnds.putIfAbsent(holder, timeMillis));
      work += holders.size();
      if (tenures.size() >= SPANS_MAX || work > WORK_MAX) {
        truncatedAtMillis = timeMillis;
      }
    }

    Row row() {
      List<Tenure> all = new ArrayList<>(tenures);
      spanEnds.forEach(
          (request, toMillis) -> all.add(new Tenure(requesterOf(request), 0, toMillis)));
      List<Span> spans =
          all.stream()
              .filter(tenure -> tenure.toMillis() == 0 || tenure.toMillis() >= fromMillis)
              .limit(SPANS_MAX + 1)
              .map(
                  tenure ->
                      new Span(
                          tenure.requester().owner,
                          tenure.requester().mode,
                          tenure.fromMillis(),
                          tenure.toMillis()))
              .toList();
      return new Row(path, queue.kind(), spans, Math.max(knownFromMillis, truncatedAtMillis));
    }

    private Requester requesterOf(QueueEntry request) {
      return requesters.computeIfAbsent(
          request,
          present ->
              new Requester(ownerOf(tree, ZnodePath.child(path, present.name())), present.mode()));
    }
  }

  /** The owner of one znode. The replay learns its token last, when it reaches the creation. */
  private static final class Requester {
    final String mode;
    Owner owner;

    Requester(Owner owner, String mode) {
      this.owner = owner;
      this.mode = mode;
    }
  }
}
