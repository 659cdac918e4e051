package io.quorate.server.console;

import io.quorate.data.Acl;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.server.access.AclText;
import io.quorate.server.audit.Actor;
import io.quorate.server.audit.Journal;
import io.quorate.server.audit.JournalEntry;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes of znodes in the journal, with the elections and the gaps between them. */
record Changes(ReadableTree tree, Journal journal) {
  private static final int PAGE_MAX = 100;

  /** A page skips the remaining changes of a longer transaction, and says so. */
  private static final int ROWS_MAX = 500;

  /**
   * @param session empty for a change by the servers
   * @param before the beginning of the old data, or of the lines that a write has removed; null if
   *     the data was not kept
   * @param after the same for the new data
   * @param event what the write means; can be empty
   */
  record Row(
      long timeMillis,
      String zxid,
      String operation,
      String path,
      String session,
      String name,
      String address,
      List<String> identities,
      String detail,
      @Nullable String before,
      @Nullable String after,
      String event) {}

  /**
   * @param more whether there are older rows
   * @param truncatedAtMillis before this time, the journal has dropped its entries; 0 if it has not
   */
  record Rows(List<Row> rows, boolean more, long truncatedAtMillis) {}

  /**
   * @param difference null if a value was not kept
   * @param oldData null if it was not kept
   */
  record Detail(Row row, @Nullable List<String> difference, byte @Nullable [] oldData) {}

  /**
   * Returns the newest changes. The filters are {@code path} (a subtree, or a part of a path),
   * {@code who}, {@code operation}, {@code minutes} and {@code before} (a zxid). With {@code
   * traffic=hidden}, the requests of locks and histories are left out. The aliases of requests
   * never appear. With {@code traffic=events}, there are only {@link Events}.
   */
  Rows all(Query query) {
    String typed = query.text("path");
    // The name of a znode can end in a space.
    boolean isExact = ZnodePath.isValid(typed) && tree.at(typed) != null;
    String root = isExact ? typed : typed.strip().replaceFirst("(?<=.)/$", "");
    Predicate<String> isWanted =
        root.startsWith(ZnodePath.ROOT)
            ? path -> ZnodePath.isInSubtree(path, root)
            : path -> query.matches("path", path);
    boolean hidesTraffic = query.text("traffic").equals("hidden");
    boolean showsOnlyEvents = query.text("traffic").equals("events");
    Set<String> told = new HashSet<>();

    long before = query.number("before", Long.MAX_VALUE);
    long minutes = query.number("minutes", 0);
    long fromMillis =
        minutes == 0 ? 0 : System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(minutes);
    boolean isFiltered =
        Stream.of("path", "who", "operation").anyMatch(name -> !query.text(name).isEmpty());
    Iterator<JournalEntry> entries =
        journal
            .newestFirst(
                path -> {
                  tree.budget().checkTime();
                  return path.isEmpty()
                      || (isWanted.test(path)
                          && query.isInEnvironment(Attachments.subjectOf(path))
                          && !RequestNames.isAlias(ZnodePath.name(path))
                          && !(hidesTraffic && Recipes.isTraffic(path)));
                })
            .takeWhile(entry -> entry.timeMillis() >= fromMillis)
            .filter(entry -> entry.zxid() < before)
            .filter(
                entry ->
                    entry.operation().equals(JournalEntry.GAP)
                        || (entry.operation().equals(JournalEntry.ELECTION) && !isFiltered)
                        || (matches(query, entry) && isVisible(tree, entry)))
            // One transaction can replace an override, or move an instance to the missing ones.
            .filter(
                entry ->
                    !showsOnlyEvents
                        || (!Events.of(entry).isEmpty()
                            && told.add(entry.zxid() + ZnodePath.name(entry.path()))))
            .iterator();
    List<Row> rows = new ArrayList<>();
    long lastZxid = 0;
    while (entries.hasNext()) {
      tree.budget().checkTime();
      JournalEntry entry = entries.next();
      // The next page begins at an older zxid, so this one finishes its last transaction.
      if (rows.size() >= PAGE_MAX && entry.zxid() != lastZxid) {
        return new Rows(rows, true, 0);
      }
      if (rows.size() == ROWS_MAX) {
        String hint = "This transaction has more changes. Use a filter to find them.";
        rows.add(row(JournalEntry.ofEnsemble(entry.timeMillis(), lastZxid, "more", hint)));
        return new Rows(rows, true, 0);
      }
      rows.add(row(entry));
      lastZxid = entry.zxid();
    }
    long truncatedAt = journal.truncatedAtMillis();
    return new Rows(rows, false, truncatedAt > fromMillis ? truncatedAt : 0);
  }

  /**
   * Returns the change that transaction {@code zxid} made to {@code path}. If it wrote the znode
   * several times, this compares the data before the first write with the data after the last.
   */
  Detail at(Query query) {
    long zxid = query.number("zxid", 0);
    Iterator<JournalEntry> entries =
        journal
            .newestFirst(query.path()::equals)
            .filter(each -> each.zxid() == zxid && isVisible(tree, each))
            .iterator();
    if (!entries.hasNext()) {
      throw HttpProblem.Code.NOT_FOUND.because(
          "The journal of this server does not have this change.");
    }
    JournalEntry newest = entries.next();
    JournalEntry oldest = newest;
    while (entries.hasNext()) {
      JournalEntry earlier = entries.next();
      if (earlier.changesData()) {
        oldest = earlier;
        newest = newest.changesData() ? newest : earlier;
      }
    }
    byte[] before = Objects.requireNonNull(oldest.change()).before();
    byte[] after = Objects.requireNonNull(newest.change()).after();
    return new Detail(
        row(newest), before == null || after == null ? null : Difference.of(before, after), before);
  }

  private static boolean matches(Query query, JournalEntry entry) {
    String operation = query.text("operation");
    if (!operation.isEmpty() && !operation.equals(entry.operation())) {
      return false;
    }
    Actor actor = entry.actor();
    String who = query.text("who").strip();
    if (who.startsWith("0x")) {
      return who.equals(Zxid.format(actor.sessionId()));
    }
    return who.isEmpty()
        || query.matches(
            "who", actor.clientName() + " " + actor.address() + " " + actor.identities());
  }

  /** The user needs the permission of that time, and the present one if the znode still exists. */
  static boolean isVisible(ReadableTree tree, JournalEntry entry) {
    JournalEntry.Change change = entry.change();
    return change != null
        && tree.user().may(Acl.READ, change.readers())
        && tree.reveals(entry.path())
        && !tree.state()
            .withholds(entry.path(), entry.zxid(), acl -> tree.user().may(Acl.READ, acl));
  }

  private static Row row(JournalEntry entry) {
    Actor actor = entry.actor();
    JournalEntry.Change change = entry.change();
    byte[] before = change == null ? null : change.before();
    byte[] after = change == null ? null : change.after();
    boolean replacesText = entry.operation().equals("set") && isText(before) && isText(after);
    List<String> difference =
        before != null && after != null && replacesText ? Difference.of(before, after) : List.of();
    return new Row(
        entry.timeMillis(),
        Zxid.format(entry.zxid()),
        entry.operation(),
        entry.path(),
        actor.sessionId() == 0 ? "" : Zxid.format(actor.sessionId()),
        actor.clientName(),
        actor.address(),
        actor.identities(),
        !entry.changesData() && !entry.acl().isEmpty()
            ? entry.acl().stream().map(AclText::of).collect(Collectors.joining(", "))
            : entry.detail(),
        before == null ? null : Difference.preview(difference, "-", before),
        after == null ? null : Difference.preview(difference, "+", after),
        Events.of(entry));
  }

  private static boolean isText(byte @Nullable [] data) {
    return data != null && Value.textOf(data, data.length) != null;
  }
}
