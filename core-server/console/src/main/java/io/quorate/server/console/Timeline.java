package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.Placeholder;
import io.quorate.recipes.lock.internal.QueueEntry;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.lock.internal.RequestType;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private static final int NAME_BYTES_MAX = 1_024;

  /** Each step looks at all holders of its lock, and a read lock can have thousands. */
  private static final int WORK_MAX = 100_000;

  private static final Owner HIDDEN = new Owner("(hidden)", "", "");

  private final ReadableTree tree;
  private final Journal journal;
  private final long fromMillis;
  private final Map<String, History> histories = new HashMap<>();

  /** The paths of the requests that ended in the period, until the replay finds their creation. */
  private final Set<String> unfinished = new HashSet<>();

  /** Null until the replay meets a znode that can be a request or a nested lock. */
  private @Nullable Set<String> unknownEphemerals;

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
  record Row(
      String path,
      LockQueue.Kind kind,
      List<Span> spans,
      List<Pause> pauses,
      List<Broken> breaks,
      long knownFromMillis) {}

  /** The time in which a placeholder kept requests waiting. The times are those of a span. */
  record Pause(Placeholder kind, String reason, long fromMillis, long toMillis) {}

  /**
   * @param by the identities of the operator, or else the name of its client
   */
  record Broken(long timeMillis, String by, boolean unsafe) {}

  record Chart(long fromMillis, List<Row> rows) {}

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
    this.journal = journal;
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
        break;
      }
      lastMillis = entry.timeMillis();
      if (entry.zxid() <= tree.state().zxid()) {
        undo(entry, present.size() + ROWS_MAX);
      }
    }
    histories.values().forEach(History::endTransaction);
  }

  private boolean belongsToALock(String path, Predicate<String> wanted) {
    String name = ZnodePath.name(path);
    if (name.equals(RequestNames.UNSAFE_BREAK) && path.lastIndexOf('/') > 0) {
      return wanted.test(ZnodePath.parent(path));
    }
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
    if (entry.change() != null) {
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
            .filter(row -> !(row.spans().isEmpty() && row.pauses().isEmpty()) && wanted.test(row))
            .sorted(
                Comparator.comparingInt((Row row) -> -row.spans().size()).thenComparing(Row::path))
            .limit(ROWS_MAX)
            .sorted(Comparator.comparing(Row::path))
            .toList());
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
        data == null || data.length == 0 ? clientName : nameIn(data),
        session == 0 ? "" : Zxid.format(session),
        token == 0 ? "" : Long.toString(token));
  }

  private static String nameIn(byte[] data) {
    boolean isName = data.length <= NAME_BYTES_MAX && Value.textOf(data, data.length) != null;
    return Value.preview(isName ? LockHolder.nameIn(data).getBytes(UTF_8) : data);
  }

  /** Returns whether the journal has the creation of an ephemeral znode with an unknown name. */
  private boolean wasEphemeral(String path) {
    if (unknownEphemerals == null) {
      unknownEphemerals =
          journal
              .newestFirst(
                  each -> {
                    tree.budget().checkTime();
                    QueueEntry entry =
                        each.isEmpty() ? null : QueueEntry.parse(ZnodePath.name(each));
                    return entry != null && entry.type() == RequestType.UNKNOWN;
                  })
              .filter(entry -> entry.change() != null && entry.change().createsEphemeral())
              .map(JournalEntry::path)
              .collect(Collectors.toSet());
    }
    return unknownEphemerals.contains(path);
  }

  /** The past of one path. */
  private final class History {
    private final String path;
    private LockQueue queue;

    /** The kind of the newest queue that was not empty. */
    private LockQueue.Kind kind;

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
    private final List<Broken> breaks = new ArrayList<>();

    /** A change of the transaction that is being undone. Nobody saw the states inside it. */
    private @Nullable JournalEntry undone;

    /** The creation that marks a break. It counts only if its transaction has removed an entry. */
    private @Nullable JournalEntry marker;

    private record Tenure(QueueEntry entry, Requester requester, long fromMillis, long toMillis) {}

    History(String path) {
      this.path = path;
      queue = LockQueue.inspect(tree, path).withLimit(LockQueue.limitAt(tree, path));
      kind = queue.kind();
      for (QueueEntry holder : occupants()) {
        spanEnds.put(holder, 0L);
        FoundZnode znode = tree.at(ZnodePath.child(path, holder.name()));
        if (znode != null) {
          oldestRequestMillis = Math.min(oldestRequestMillis, znode.stat().ctimeMillis());
        }
      }
    }

    private List<QueueEntry> occupants() {
      return Stream.concat(queue.holders().stream(), queue.placeholders().stream()).toList();
    }

    void endTransaction() {
      if (undone != null) {
        if (tenures.isEmpty() && spanEnds.isEmpty()) {
          kind = queue.kind();
        }
        setHolders(occupants(), undone.timeMillis());
        undone = null;
      }
    }

    void undo(JournalEntry entry) {
      if (undone != null && undone.zxid() != entry.zxid()) {
        endTransaction();
      }
      JournalEntry.Change change = Objects.requireNonNull(entry.change());
      boolean isDeletion = change.type() == WatchEvent.Type.NODE_DELETED;
      boolean isCreation = change.type() == WatchEvent.Type.NODE_CREATED;
      String name = ZnodePath.name(entry.path());
      if (isCreation && name.startsWith(RequestNames.BROKEN_PREFIX)) {
        marker = entry;
      } else if (isDeletion && marker != null && marker.zxid() == entry.zxid()) {
        addBreak(marker, ZnodePath.name(marker.path()).equals(RequestNames.UNSAFE_BREAK));
        marker = null;
      }
      QueueEntry request = QueueEntry.parse(name);
      if (request == null || truncatedAtMillis != 0 || isNestedLock(request, entry)) {
        return;
      }
      Actor actor = entry.actor();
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
      undone = entry;
    }

    private boolean isNestedLock(QueueEntry request, JournalEntry entry) {
      return request.isRequest()
          && request.type() == RequestType.UNKNOWN
          && !wasEphemeral(entry.path());
    }

    private void addBreak(JournalEntry entry, boolean unsafe) {
      if (entry.timeMillis() >= fromMillis && breaks.size() < SPANS_MAX) {
        Actor actor = entry.actor();
        String by =
            actor.identities().isEmpty()
                ? actor.clientName()
                : String.join(", ", actor.identities());
        breaks.add(
            new Broken(
                entry.timeMillis(),
                Changes.isVisible(tree, entry) ? Value.shortened(by) : HIDDEN.name(),
                unsafe));
      }
    }

    /** Just before this time, these holders and placeholders occupied the path. */
    private void setHolders(List<QueueEntry> holders, long timeMillis) {
      Set<QueueEntry> began = new LinkedHashSet<>(spanEnds.keySet());
      holders.forEach(began::remove);
      for (QueueEntry request : began) {
        long toMillis = Objects.requireNonNull(spanEnds.remove(request));
        tenures.add(new Tenure(request, requesterOf(request), timeMillis, toMillis));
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
          (request, toMillis) -> all.add(new Tenure(request, requesterOf(request), 0, toMillis)));
      all.removeIf(tenure -> tenure.toMillis() != 0 && tenure.toMillis() < fromMillis);
      List<Span> spans = new ArrayList<>();
      List<Pause> pauses = new ArrayList<>();
      for (Tenure each : all.subList(0, Math.min(all.size(), SPANS_MAX + 1))) {
        Placeholder placeholder = each.entry().placeholder();
        if (placeholder == null) {
          spans.add(
              new Span(
                  each.requester().owner,
                  each.requester().mode,
                  each.fromMillis(),
                  each.toMillis()));
        } else {
          pauses.add(
              new Pause(
                  placeholder, placeholder.description(), each.fromMillis(), each.toMillis()));
        }
      }
      return new Row(
          path, kind, spans, pauses, breaks, Math.max(knownFromMillis, truncatedAtMillis));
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
