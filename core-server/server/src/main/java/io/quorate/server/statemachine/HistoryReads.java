package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.session.Refusal;
import io.quorate.server.statemachine.HistoryStore.Summary;
import io.quorate.server.statemachine.HistoryStore.Version;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.PackedAcl;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.TreeView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@link HistoryStore} for one client.
 *
 * <p>An old value has no permissions of its own. The client needs the permission on the present
 * znode, or on the nearest ancestor of a missing one. It also needs it on each znode that was
 * deleted at that path since.
 */
record HistoryReads(TreeView values, TreeView history, Reads.Permissions requester) {
  /** A page ends before the next value when it has caused this much work. */
  private static final int PAGE_BYTES_MAX = 128 << 10;

  private static final int DEPTH_MAX = 32;

  private static final OpResult NO_VALUE =
      new OpResult.Data(null, new ZnodeStat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0));

  /** Whether a path can have a history. */
  static boolean isPossible(String path) {
    return path.length() > 1
        && path.length() <= DataLimits.HISTORY_PATH_CHARS_MAX
        && ZnodePath.isValid(path)
        && TreeLimits.depth(path) <= DEPTH_MAX
        && !(path + "/").contains("/" + HistoryStore.VERSIONS + "/")
        && !SystemPaths.isSystem(path);
  }

  /** Whether a znode exists, has data, and is not ephemeral. A history records only such znodes. */
  static boolean isValue(@Nullable FoundZnode znode) {
    return znode != null && znode.hasData() && znode.owner() == 0;
  }

  OpResult answer(ReadOp op) {
    try {
      unless(isPossible(op.path()), ErrorCode.BAD_ARGUMENTS);
      long newest = newest(op.path());
      return op instanceof ReadOp.History page
          ? new Page(page).read(newest)
          : valueAt(op.path(), ((ReadOp.ValueAt) op).number());
    } catch (Refusal refusal) {
      return refusal.answer();
    }
  }

  /** Returns the number of the newest change at or below a path, or refuses the operation. */
  long newest(String path) {
    long newest = Summary.of(history.at(HistoryStore.TOP + path)).newest();
    unless((newest == 0 && !values.exists(path)) || mayNow(Acl.READ, path), ErrorCode.NO_AUTH);
    return newest > 0 ? newest : nearestSummary(path).dropped(); // it may have lost all changes
  }

  /** Returns the changes of a value, the newest first, without a check of permissions. */
  List<Version> versions(String path, String key) {
    List<Version> versions = new ArrayList<>();
    FoundZnode folder = history.at(HistoryStore.versionsOf(path));
    if (folder != null) {
      folder.childrenAfter("").forEachRemaining(each -> versions.add(Version.of(key, each)));
    }
    Collections.reverse(versions);
    return versions;
  }

  boolean mayNow(int permission, String path) {
    return requester.may(permission, nearest(values, path).acl());
  }

  boolean mayThen(int permission, Version version) {
    return version.deletedAcl() == null || requester.may(permission, version.deletedAcl());
  }

  static FoundZnode nearest(TreeView tree, String path) {
    FoundZnode found = tree.at(path);
    return found != null ? found : nearest(tree, tree.nearest(path));
  }

  private Summary nearestSummary(String path) {
    return Summary.of(
        history.exists(HistoryStore.TOP) ? nearest(history, HistoryStore.TOP + path) : null);
  }

  /** See {@link StateView#withholds}. */
  boolean withholds(String path, long zxid) {
    if (isPossible(path) && zxid <= nearestSummary(path).withheld()) {
      return true; // the journal can outlast a purge or a deletion in the history
    }
    return versions(path, "").stream()
        .filter(version -> version.entry().zxid() >= zxid)
        .anyMatch(version -> !version.entry().purgedBy().isEmpty() || !mayThen(Acl.READ, version));
  }

  private OpResult valueAt(String path, long number) {
    Version next = null;
    for (Version version : versions(path, "")) {
      if (version.entry().number() > number) {
        unless(mayThen(Acl.READ, version), ErrorCode.NO_AUTH);
        next = version;
      }
    }
    unless(number >= nearestSummary(path).dropped(), ErrorCode.NO_NODE);
    if (next == null) {
      FoundZnode now = values.at(path);
      return now != null && isValue(now) ? now.data() : NO_VALUE;
    }
    ZnodeStat stat = next.entry().before();
    if (stat == null) {
      return NO_VALUE;
    }
    FoundZnode stored =
        history.at(HistoryStore.versionOf(path, next.entry().number()) + HistoryStore.DATA);
    return stored == null
        ? OpResult.Failure.of(ErrorCode.NO_NODE)
        : new OpResult.Data(stored.data().data(), stat);
  }

  /** Walks the store depth-first, in name order. */
  private final class Page {
    private final ReadOp.History op;
    private final List<HistoryEntry> entries = new ArrayList<>();
    private String nextKey = "";
    private long completeAfter;
    private long work;

    Page(ReadOp.History op) {
      this.op = op;
    }

    OpResult read(long newest) {
      unless(
          op.fromKey().isEmpty() || isPossible(op.path() + "/" + op.fromKey()),
          ErrorCode.BAD_ARGUMENTS);
      if (op.versions() > 0) {
        visit(op.path(), op.fromKey());
      }
      return new OpResult.HistoryPage(
          entries, nextKey, newest, completeAfter, HistoryStore.isOn(history, op.path()));
    }

    /**
     * @param from the first key of the page, relative to this path
     */
    private void visit(String path, String from) {
      FoundZnode znode = history.at(HistoryStore.TOP + path);
      if (znode == null) {
        completeAfter = Math.max(completeAfter, nearestSummary(path).dropped());
        return;
      }
      List<Acl> acl = nearest(values, path).acl();
      work += from.isEmpty() ? HistoryStore.ZNODE_BYTES + path.length() + workOf(acl) : 0;
      if (!requester.may(Acl.READ, acl)) {
        completeAfter = Math.max(completeAfter, Summary.of(znode).newest());
        return;
      }
      completeAfter = Math.max(completeAfter, Summary.of(znode).dropped());
      String[] parts = from.split("/", 2);
      if (from.isEmpty()) {
        addEntries(path);
      } else {
        visit(path + "/" + parts[0], parts.length == 1 ? "" : parts[1]);
      }
      Iterator<FoundZnode> children = znode.childrenAfter(parts[0]);
      while (nextKey.isEmpty() && children.hasNext()) {
        String child = path + "/" + children.next().name();
        if (child.endsWith("/" + HistoryStore.VERSIONS)) {
          continue;
        }
        if (work < PAGE_BYTES_MAX) {
          visit(child, "");
        } else {
          nextKey = ZnodePath.keyOf(op.path(), child);
        }
      }
    }

    private void addEntries(String path) {
      List<Version> versions = versions(path, ZnodePath.keyOf(op.path(), path));
      work += versions.stream().mapToLong(version -> version.entry().bytes()).sum();
      for (Version version : versions.subList(0, Math.min(op.versions(), versions.size()))) {
        work += workOf(version.deletedAcl());
        if (!mayThen(Acl.READ, version)) {
          completeAfter = Math.max(completeAfter, version.entry().number());
          return;
        }
        entries.add(version.entry());
      }
    }

    private static long workOf(@Nullable List<Acl> acl) {
      return acl instanceof PackedAcl packed ? WriteCost.ofAcl(packed.bytes()) : 0;
    }
  }
}
