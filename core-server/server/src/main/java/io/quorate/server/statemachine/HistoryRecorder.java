package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Utf8Size;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.statemachine.HistoryStore.Version;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.PackedAcl;
import io.quorate.server.tree.TreeLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the values that one transaction replaces, and stores them when it has succeeded. */
final class HistoryRecorder {

  /** The replaced data of one transaction. A larger multi fails, and a sweep stays below it. */
  private static final int OLD_BYTES_MAX = 8 << 20;

  private static final int VALUES_MAX = DataLimits.HISTORY_VALUES_MAX;

  /** The memory of a version without its label and its data. */
  private static final int VERSION_BYTES = 640 + Identity.AUTHOR_CHARS_MAX;

  /** The work for one step along a path, see {@link WriteCost}. */
  static final int STEP_WORK = 32;

  /** The work to store a version with the largest label, and to drop an older one for it. */
  private static final int VERSION_WORK = 2 << 10;

  private final ApplyContext context;
  private final HistoryStore store;
  private final Map<String, Replaced> replaced = new TreeMap<>();
  private final List<String> purged = new ArrayList<>(0);

  /** The subtrees whose history the transaction has turned on. */
  private final Set<String> marks = new TreeSet<>();

  /** The keys of {@link #replaced} without the new folders, which add nothing to the history. */
  private final Set<String> values = new TreeSet<>();

  private WriteOp.@Nullable KeepHistory keep;

  private long oldBytes;
  private long extraBytes;

  /**
   * @param data null if there was no value, or if it is not kept
   */
  private record Replaced(
      @Nullable ZnodeStat stat, @Nullable ByteBuffer data, @Nullable List<Acl> deletedAcl) {}

  HistoryRecorder(ApplyContext context, HistoryStore store) {
    this.context = context;
    this.store = store;
  }

  private HistoryReads reads() {
    return new HistoryReads(context.tree(), store.tree, context::may);
  }

  OpResult begin(WriteOp.KeepHistory op) {
    unless(keep == null && HistoryReads.isPossible(op.path()), ErrorCode.BAD_ARGUMENTS);
    if (op.after() >= 0) {
      long newest = reads().newest(op.path());
      unless(newest <= op.after(), ErrorCode.BAD_VERSION, op.after(), newest);
    }
    keep = op;
    return result();
  }

  OpResult start(WriteOp.StartHistory op) {
    String path = op.path();
    unless(canBeMarked(path), ErrorCode.BAD_ARGUMENTS);
    FoundZnode found = context.require(path, op);
    unless(context.mayBelow(op.kind().permission(), path), ErrorCode.NO_AUTH);
    unless(found.owner() == 0, ErrorCode.BAD_ARGUMENTS);
    mark(path);
    return new OpResult.Checked();
  }

  /**
   * The end of a session can delete hidden znodes. It records nothing, and would leave their marks.
   */
  private static boolean canBeMarked(String path) {
    return HistoryReads.isPossible(path) && !ZnodePath.isHidden(path);
  }

  private void mark(String path) {
    extraBytes += HistoryStore.ZNODE_BYTES;
    context.addWork((long) TreeLimits.depth(path) * TreeLimits.depth(path) * STEP_WORK);
    marks.add(path);
  }

  /** Whether a write of a path is recorded. */
  boolean isOn(String path) {
    if (keeps(path) || (store.bytes() > 0 && HistoryStore.isOn(store.tree, path))) {
      return true;
    }
    context.addWork((long) marks.size() * STEP_WORK);
    return !marks.isEmpty() && marks.stream().anyMatch(top -> ZnodePath.isInSubtree(path, top));
  }

  /** Whether the history of a subtree was turned on at this very path. */
  boolean beginsAt(String path) {
    return store.bytes() > 0 && HistoryStore.markAt(store.tree, path) == HistoryStore.SUBTREE;
  }

  private boolean keeps(String path) {
    return keep != null && ZnodePath.isInSubtree(path, keep.path());
  }

  OpResult purge(WriteOp.PurgeHistory op) {
    String path = op.path();
    unless(HistoryReads.isPossible(path), ErrorCode.BAD_ARGUMENTS);
    HistoryReads reads = reads();
    unless(reads.mayNow(Acl.ADMIN, path), ErrorCode.NO_AUTH);
    Replaced pending = replaced.get(path);
    List<Acl> justDeleted = pending == null ? null : pending.deletedAcl();
    unless(justDeleted == null || context.may(Acl.ADMIN, justDeleted), ErrorCode.NO_AUTH);
    List<Version> versions = versions(path);
    unless(!versions.isEmpty(), ErrorCode.NO_NODE);
    unless(versions.stream().allMatch(each -> reads.mayThen(Acl.ADMIN, each)), ErrorCode.NO_AUTH);
    purged.add(path);
    return new OpResult.Deleted();
  }

  private List<Version> versions(String path) {
    List<Version> versions = reads().versions(path, "");
    context.addWork(versions.stream().mapToLong(each -> each.entry().bytes()).sum());
    return versions;
  }

  /**
   * Returns the list for a znode that gets data. A rollback gives a deleted value its last list. It
   * is refused if the data would get a reader that a deleted znode at this path did not have.
   *
   * @param acl the list that the znode has or would get otherwise
   */
  List<Acl> aclFor(WriteOp op, String path, List<Acl> acl) {
    WriteOp.KeepHistory rollback = keep;
    if (rollback == null || rollback.restores() < 0 || !keeps(path) || op.data() == null) {
      return acl;
    }
    List<Acl> restored = op instanceof WriteOp.Create ? null : acl;
    for (Version version : versions(path)) {
      List<Acl> deleted = version.deletedAcl();
      if (deleted != null && version.entry().number() > rollback.restores()) {
        restored = restored == null ? deleted : restored;
        unless(
            context.may(Acl.READ, deleted) && hasReadersOf(deleted, restored), ErrorCode.NO_AUTH);
      }
    }
    return restored == null ? acl : restored;
  }

  /** Returns the last list of a deleted value; {@code otherwise} for every other path. */
  List<Acl> lastAcl(String path, List<Acl> otherwise) {
    List<Version> versions = context.tree().exists(path) ? List.of() : versions(path);
    List<Acl> deleted = versions.isEmpty() ? null : versions.get(0).deletedAcl();
    return deleted == null ? otherwise : deleted;
  }

  private boolean hasReadersOf(List<Acl> wide, List<Acl> narrow) {
    Set<String> readers = readersIn(wide);
    return readers.contains(Identity.ANYONE.text()) || readers.containsAll(readersIn(narrow));
  }

  private Set<String> readersIn(List<Acl> acl) {
    context.addWork(acl instanceof PackedAcl packed ? WriteCost.ofAcl(packed.bytes()) : 0);
    return acl.stream()
        .filter(entry -> entry.allows(Acl.READ))
        .map(entry -> entry.identity().text())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Must precede each creation of a znode that is not ephemeral. */
  void creating(String path, boolean isFolder) {
    if (isFolder && keep != null && canBeMarked(path)) {
      boolean isAbove = ZnodePath.isInSubtree(keep.path(), path);
      if (isAbove
          ? TreeLimits.depth(keep.path()) - TreeLimits.depth(path) < keep.levels()
          : keeps(path)) {
        mark(path);
      }
    }
    changing(path, null, false, !isFolder);
  }

  /** Must precede each change of the data of a znode that is not ephemeral, and its deletion. */
  void changing(String path, FoundZnode found, boolean deletes) {
    changing(path, found, deletes, true);
  }

  private void changing(String path, @Nullable FoundZnode found, boolean deletes, boolean counts) {
    if (!isOn(path) || !HistoryReads.isPossible(path)) {
      return;
    }
    if (counts && values.add(path) && context.isMulti()) {
      unless(values.size() <= VALUES_MAX, ErrorCode.REQUEST_TOO_LARGE, VALUES_MAX, values.size());
    }
    Replaced old = replaced.get(path);
    if (old == null) {
      ZnodeStat stat = found != null && HistoryReads.isValue(found) ? found.stat() : null;
      int length = stat == null ? 0 : stat.dataLength();
      oldBytes += length;
      boolean fits = oldBytes <= OLD_BYTES_MAX;
      unless(fits || !context.isMulti(), ErrorCode.REQUEST_TOO_LARGE, OLD_BYTES_MAX, oldBytes);
      String folder = HistoryStore.versionsOf(path);
      long depth = TreeLimits.depth(folder);
      long missing = depth + 1 - store.tree.sizesAlong(folder).size();
      WriteOp.Label label = context.labelOf(path);
      long labelBytes = label == null ? 0 : Utf8Size.of(label.text());
      extraBytes += VERSION_BYTES + missing * HistoryStore.ZNODE_BYTES + length + labelBytes;
      context.addWork(VERSION_WORK + depth * depth * STEP_WORK);
      old =
          new Replaced(stat, found != null && stat != null && fits ? found.dataView() : null, null);
    }
    boolean ends = deletes && old.deletedAcl() == null;
    replaced.put(
        path, ends && found != null ? new Replaced(old.stat(), old.data(), found.acl()) : old);
  }

  private static String topOf(String path) {
    int end = path.indexOf('/', 1);
    return end < 0 ? path : path.substring(0, end);
  }

  /** Whether this transaction can still record the deletion of a znode, with its old data. */
  boolean hasRoomFor(String path, FoundZnode found) {
    return (values.size() < VALUES_MAX && oldBytes + found.stat().dataLength() <= OLD_BYTES_MAX)
        || !isOn(path);
  }

  /** Estimates the memory that {@link #commit} adds. */
  long extraBytes() {
    return extraBytes;
  }

  /** Returns the result of {@link #begin}, which has a number only if a value has changed. */
  OpResult result() {
    long number =
        replaced.entrySet().stream()
            .filter(it -> keeps(it.getKey()) && isRecorded(it.getKey(), it.getValue()))
            .findAny()
            .map(it -> store.nextNumber(topOf(it.getKey())))
            .orElse(0L);
    return new OpResult.Recorded(
        number, context.timeMillis(), Identity.authorOf(context.requester().identities()));
  }

  private boolean isRecorded(String path, Replaced old) {
    // The list of a deleted folder still protects the values that it once had.
    return old.stat() != null
        || HistoryReads.isValue(context.tree().at(path))
        || (old.deletedAcl() != null && store.tree.exists(HistoryStore.versionsOf(path)));
  }

  /** Stores the changes of a transaction that has succeeded. */
  void commit(long zxid) {
    if (replaced.isEmpty() && purged.isEmpty() && marks.isEmpty()) {
      return;
    }
    marks.forEach(path -> store.mark(path, HistoryStore.SUBTREE));
    Map<String, List<String>> byTop = new TreeMap<>();
    replaced.forEach(
        (path, old) -> {
          if (isRecorded(path, old)) {
            byTop.computeIfAbsent(topOf(path), top -> new ArrayList<>()).add(path);
          }
        });
    String author = Identity.authorOf(context.requester().identities());
    byTop.forEach(
        (top, paths) -> {
          long number = store.nextNumber(top);
          paths.forEach(path -> add(path, number, zxid, author, paths.size()));
        });
    replaced.keySet().forEach(path -> store.dropUnusedMark(path, context.tree()));
    for (String path : purged) {
      for (Version version : versions(path)) {
        if (version.entry().purgedBy().isEmpty()) {
          store.purge(path, version, author);
        }
      }
    }
    store.trim(context.tree());
  }

  private void add(String path, long number, long zxid, String author, int count) {
    Replaced old = Objects.requireNonNull(replaced.get(path));
    if (keeps(path)
        && canBeMarked(path)
        && HistoryStore.markAt(store.tree, path) == HistoryStore.OFF) {
      store.mark(path, HistoryStore.ZNODE);
    }
    WriteOp.Label label = context.labelOf(path);
    HistoryEntry entry =
        new HistoryEntry(
            "",
            number,
            zxid,
            context.timeMillis(),
            author,
            label == null ? "" : label.name(),
            label == null ? "" : label.text(),
            count,
            old.stat(),
            "");
    store.add(path, new Version(entry, old.deletedAcl()), old.data());
  }
}
