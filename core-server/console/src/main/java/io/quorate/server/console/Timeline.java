package io.quorate.server.console;

import io.quorate.data.ZnodePath;
import io.quorate.data.Zxid;
import io.quorate.server.audit.Actor;
import io.quorate.server.audit.Journal;
import io.quorate.server.audit.JournalEntry;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.tree.FoundZnode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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
 */
final class Timeline {
  private static final int ROWS_MAX = 30;
  private static final int SPANS_MAX = 300;

  private final ReadableTree tree;
  private final long fromMillis;
  private final Map<String, History> histories = new HashMap<>();
  private final List<Election> elections = new ArrayList<>();
  private long knownFromMillis;

  /**
   * The client behind a request.
   *
   * @param name what the client has written about itself, or the name of its session
   * @param token empty if it is unknown
   */
  record Owner(String name, String session, String token) {}

  /**
   * @param fromMillis 0 if it began before the journal
   * @param toMillis 0 if it lasts
   */
  record Span(Owner owner, long fromMillis, long toMillis) {}

  /**
   * @param knownFromMillis earlier spans are missing
   */
  record Row(String path, RequestLine.Kind kind, List<Span> spans, long knownFromMillis) {}

  record Election(long timeMillis, String text) {}

  record Chart(long fromMillis, List<Row> rows, List<Election> elections) {}

  /**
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
    present.forEach(path -> histories.put(path, new History(path)));
    knownFromMillis = journal.truncatedAtMillis();
    Iterator<JournalEntry> entries =
        journal.newestFirst(path -> path.isEmpty() || mayBeRequest(path, wanted)).iterator();
    long oldestMillis = fromMillis;
    for (History history : histories.values()) {
      oldestMillis = Math.min(oldestMillis, history.oldestRequestMillis);
    }
    long lastMillis = System.currentTimeMillis();
    while (entries.hasNext() && lastMillis >= oldestMillis) {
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
  }

  private static boolean mayBeRequest(String path, Predicate<String> wanted) {
    return Character.isDigit(path.charAt(path.length() - 1))
        && path.lastIndexOf('/') > 0
        && wanted.test(ZnodePath.parent(path))
        && RequestLine.Request.parse(ZnodePath.name(path)) != null;
  }

  private void undo(JournalEntry entry, int historiesMax) {
    boolean isShown = entry.timeMillis() >= fromMillis;
    if (entry.operation().equals(JournalEntry.ELECTION) && isShown) {
      elections.add(new Election(entry.timeMillis(), entry.detail()));
    } else if (entry.change() != null) {
      String path = ZnodePath.parent(entry.path());
      if (isShown && histories.size() < historiesMax && tree.reveals(path)) {
        histories.computeIfAbsent(path, History::new);
      }
      History history = histories.get(path);
      if (history != null && history.truncatedAtMillis == 0) {
        history.undo(entry);
      }
    }
  }

  /** Returns since when a request of a present path has held; 0 if that is unknown. */
  long heldSinceMillis(String path, RequestLine.Request holder) {
    return Objects.requireNonNull(histories.get(path)).heldSince.getOrDefault(holder, 0L);
  }

  /** Returns the rows with the most changes of the holder, in the order of their paths. */
  Chart chart() {
    return new Chart(
        fromMillis,
        histories.values().stream()
            .map(History::row)
            .filter(row -> !row.spans().isEmpty())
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
      return new Owner("(hidden)", "", "");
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
        token == 0 ? "" : Zxid.format(token));
  }

  /** The past of one path. */
  private final class History {
    private final String path;
    private final RequestLine line;
    private final Map<RequestLine.Request, Owner> owners = new HashMap<>();

    /** The holders at the present step, with the time at which each one will stop. */
    private final Map<RequestLine.Request, Long> until = new LinkedHashMap<>();

    private final Map<RequestLine.Request, Long> heldSince = new HashMap<>();
    private final List<Tenure> tenures = new ArrayList<>();
    private long oldestRequestMillis = Long.MAX_VALUE;
    private long truncatedAtMillis;

    private record Tenure(RequestLine.Request request, long fromMillis, long toMillis) {}

    History(String path) {
      this.path = path;
      line = new RequestLine(tree, path);
      for (RequestLine.Request holder : line.holders()) {
        until.put(holder, 0L);
        FoundZnode znode = tree.at(ZnodePath.child(path, holder.name()));
        if (znode != null) {
          oldestRequestMillis = Math.min(oldestRequestMillis, znode.stat().ctimeMillis());
        }
      }
    }

    void undo(JournalEntry entry) {
      RequestLine.Request request =
          Objects.requireNonNull(RequestLine.Request.parse(ZnodePath.name(entry.path())));
      JournalEntry.Change change = Objects.requireNonNull(entry.change());
      Actor actor = entry.actor();
      boolean isCreation = entry.operation().equals("create");
      if (isCreation) {
        line.remove(request);
      } else if (entry.operation().equals("delete")) {
        line.add(request);
      } else {
        return;
      }
      if (Changes.isVisible(tree, entry)) {
        owners.put(
            request,
            owner(
                isCreation ? change.after() : change.before(),
                actor.clientName(),
                actor.sessionId(),
                isCreation ? entry.zxid() : 0));
      }
      setHolders(line.holders(), entry.timeMillis());
    }

    /** Just before this time, these requests were the holders. */
    private void setHolders(List<RequestLine.Request> holders, long timeMillis) {
      Set<RequestLine.Request> began = new LinkedHashSet<>(until.keySet());
      holders.forEach(began::remove);
      for (RequestLine.Request request : began) {
        long toMillis = Objects.requireNonNull(until.remove(request));
        tenures.add(new Tenure(request, timeMillis, toMillis));
        if (toMillis == 0) {
          heldSince.put(request, timeMillis);
        }
      }
      holders.forEach(holder -> until.putIfAbsent(holder, timeMillis));
      if (tenures.size() >= SPANS_MAX) {
        truncatedAtMillis = timeMillis;
      }
    }

    Row row() {
      List<Tenure> all = new ArrayList<>(tenures);
      until.forEach((request, toMillis) -> all.add(new Tenure(request, 0, toMillis)));
      List<Span> spans =
          all.stream()
              .filter(tenure -> tenure.toMillis() == 0 || tenure.toMillis() >= fromMillis)
              .limit(SPANS_MAX + 1)
              .map(
                  tenure ->
                      new Span(ownerOf(tenure.request()), tenure.fromMillis(), tenure.toMillis()))
              .toList();
      return new Row(path, line.kind(), spans, Math.max(knownFromMillis, truncatedAtMillis));
    }

    private Owner ownerOf(RequestLine.Request request) {
      Owner known = owners.get(request);
      return known != null ? known : Timeline.ownerOf(tree, ZnodePath.child(path, request.name()));
    }
  }
}
