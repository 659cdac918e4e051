package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ConfigZnodes;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.session.Refusal;
import io.quorate.server.statemachine.HistoryStore.Summary;
import io.quorate.server.statemachine.HistoryStore.Version;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.PackedAcl;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.TreeView;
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

/**
 * Collects the values that one transaction replaces, and stores them when it has succeeded. Below
 * the memory ceiling, the history never makes a plain write fail.
 */
final class HistoryRecorder {

  /** The replaced data of one transaction. A larger release fails; a plain write loses the rest. */
  private static final int OLD_BYTES_MAX = 8 << 20;

  /** The memory of a version without its message and its data. */
  private static final int VERSION_BYTES = 640 + Identity.AUTHOR_CHARS_MAX;

  /** The work for one step along a path, see {@link WriteCost}. */
  static final int STEP_WORK = 32;

  private static final int SEQUENCE_DIGITS = 10;

  private final ApplyContext context;
  private final HistoryStore store;
  private final Map<String, Replaced> replaced = new TreeMap<>();
  private final List<String> purged = new ArrayList<>(0);
  private WriteOp.@Nullable Release release;
  private @Nullable String knownAuthor;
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

  /** Applies the first operation of a multi. */
  OpResult begin(WriteOp.Release op, List<WriteOp> all) {
    try {
      // Without a change, a client would learn the number without having any permission.
      unless(
          HistoryReads.isPossible(op.path())
              && op.textBytes() <= DataLimits.RELEASE_TEXT_BYTES_MAX
              && writesValuesBelow(op.path(), all),
          ErrorCode.BAD_ARGUMENTS);
      if (op.after() >= 0) {
        long newest = reads().newest(op.path());
        unless(newest <= op.after(), ErrorCode.BAD_VERSION, op.after(), newest);
      }
    } catch (Refusal refusal) {
      return refusal.answer();
    }
    release = op;
    return new OpResult.Released(
        store.nextNumber(topOf(op.path())), context.timeMillis(), author());
  }

  /** Whether there are writes below a path, and the history can hold each of them. */
  private static boolean writesValuesBelow(String path, List<WriteOp> ops) {
    boolean writes = false;
    for (WriteOp op : ops) {
      if (writesBelow(path, op)) {
        if (!HistoryReads.isPossible(op.path())) {
          return false;
        }
        writes = true;
      }
    }
    return writes;
  }

  private static boolean writesBelow(String path, WriteOp op) {
    return (op instanceof WriteOp.Create
            || op instanceof WriteOp.SetData
            || op instanceof WriteOp.Delete)
        && ZnodePath.isInSubtree(op.path(), path)
        && !ZnodePath.isHidden(op.path());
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
    WriteOp.Release rollback = releaseOf(path);
    if (rollback == null || rollback.restores() < 0 || op.data() == null) {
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

  /**
   * Must precede each change of the data of a znode that is not ephemeral.
   *
   * @param found null for a creation
   */
  void changing(String path, @Nullable FoundZnode found, boolean deletes) {
    WriteOp.Release op = releaseOf(path);
    if ((op == null && (store.bytes() == 0 || !isFollowed(store.tree, path)))
        || !HistoryReads.isPossible(path)) {
      return;
    }
    Replaced old = replaced.get(path);
    if (old == null) {
      ZnodeStat stat = HistoryReads.statOfValue(found);
      oldBytes += stat == null ? 0 : stat.dataLength();
      boolean fits = oldBytes <= OLD_BYTES_MAX;
      String folder = HistoryStore.versionsOf(path);
      long depth = TreeLimits.depth(folder);
      long missing = depth + 1 - store.tree.sizesAlong(folder).size();
      extraBytes +=
          VERSION_BYTES
              + missing * HistoryStore.ZNODE_BYTES
              + (stat == null ? 0 : stat.dataLength());
      if (op != null) {
        extraBytes += op.textBytes();
        unless(fits, ErrorCode.REQUEST_TOO_LARGE, OLD_BYTES_MAX, oldBytes);
        context.addWork(op.textBytes() + depth * depth * STEP_WORK);
      }
      old =
          new Replaced(stat, found != null && stat != null && fits ? found.dataView() : null, null);
    }
    boolean ends = deletes && old.deletedAcl() == null;
    replaced.put(
        path, ends && found != null ? new Replaced(old.stat(), old.data(), found.acl()) : old);
  }

  WriteOp.@Nullable Release releaseOf(String path) {
    return release != null && ZnodePath.isInSubtree(path, release.path()) ? release : null;
  }

  /** Whether a plain write is recorded. */
  static boolean isFollowed(TreeView history, String path) {
    // A hidden name could lead into the versions of a value, which are no summaries.
    if (!history.exists(HistoryStore.TOP + topOf(path)) || ZnodePath.isHidden(path)) {
      return false;
    }
    if (history.exists(HistoryStore.versionsOf(path))) {
      return true;
    }
    for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
      FoundZnode folder = history.at(HistoryStore.TOP + path.substring(0, end));
      if (folder == null) {
        return false;
      }
      if (folder.name().equals(ConfigZnodes.ROOT_NAME) || Summary.of(folder).isFollowed()) {
        // Such znodes belong to other recipes.
        return !ConfigZnodes.isSkipped(path.substring(end)) && !isSequential(path);
      }
    }
    return false;
  }

  static boolean isSequential(String path) {
    return path.substring(Math.max(0, path.length() - SEQUENCE_DIGITS))
        .chars()
        .allMatch(c -> c >= '0' && c <= '9');
  }

  static String topOf(String path) {
    int end = path.indexOf('/', 1);
    return end < 0 ? path : path.substring(0, end);
  }

  /** Estimates the memory that {@link #commit} adds. */
  long extraBytes() {
    return extraBytes;
  }

  /** Returns the final result of a release. It uses its number only if it has changed a value. */
  OpResult end(OpResult.Released begun) {
    for (Map.Entry<String, Replaced> each : replaced.entrySet()) {
      if (releaseOf(each.getKey()) != null && isRecorded(each.getKey(), each.getValue())) {
        return begun;
      }
    }
    return new OpResult.Released(0, begun.timeMillis(), begun.author());
  }

  private boolean isRecorded(String path, Replaced old) {
    // The list of a deleted folder still protects the values that it once had.
    return old.stat() != null
        || HistoryReads.statOfValue(context.tree().at(path)) != null
        || (old.deletedAcl() != null && store.tree.exists(HistoryStore.versionsOf(path)));
  }

  /** Stores the changes of a transaction that has succeeded. */
  void commit(long zxid) {
    if (replaced.isEmpty() && purged.isEmpty()) {
      return;
    }
    Map<String, List<String>> byTop = new TreeMap<>();
    replaced.forEach(
        (path, old) -> {
          if (isRecorded(path, old)) {
            byTop.computeIfAbsent(topOf(path), top -> new ArrayList<>()).add(path);
          }
        });
    String author = author();
    byTop.forEach(
        (top, paths) -> {
          long number = store.nextNumber(top);
          paths.forEach(path -> add(path, number, zxid, author, paths.size()));
        });
    if (release != null && release.after() >= 0 && release.restores() < 0) {
      store.follow(release.path()); // its client manages the whole folder
    }
    for (String path : purged) {
      for (Version version : versions(path)) {
        if (version.entry().purgedBy().isEmpty()) {
          store.purge(path, version, author);
        }
      }
    }
    store.trim(context.tree());
  }

  private void add(String path, long number, long zxid, String author, int values) {
    Replaced old = Objects.requireNonNull(replaced.get(path));
    WriteOp.Release op = releaseOf(path);
    HistoryEntry entry =
        new HistoryEntry(
            "",
            number,
            zxid,
            context.timeMillis(),
            author,
            op == null ? "" : op.message(),
            op == null ? "" : op.commit(),
            op == null,
            op != null && op.forced(),
            values,
            old.stat(),
            HistoryReads.statOfValue(context.tree().at(path)),
            "");
    store.add(path, new Version(entry, old.deletedAcl()), old.data());
  }

  private String author() {
    if (knownAuthor == null) {
      knownAuthor = Identity.authorOf(context.caller().identities());
    }
    return knownAuthor;
  }
}
