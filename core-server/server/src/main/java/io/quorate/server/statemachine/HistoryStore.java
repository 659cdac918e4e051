package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.Generations;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeTerms;
import io.quorate.server.tree.ZnodeTree;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The old data of the znodes whose history is on, see ADR 0053. They are in a second tree, which no
 * path of a client reaches. So listings, watches, quotas and containers do not notice them.
 *
 * <pre>
 *   /h/shop/limits                                  a {@link Summary}; each ancestor has one too
 *   /h/shop/limits/.quorate-versions/NUMBER         a {@link Version}
 *   /h/shop/limits/.quorate-versions/NUMBER/data    the data that it replaced, unless purged
 *   /m/shop                                         a mark, which says that a history is on
 * </pre>
 *
 * <p>No flood of changes displaces a mark. It needs a znode or a recorded change at its path, which
 * bounds their number. The store changes only after a transaction has succeeded, so it needs no
 * savepoint.
 */
final class HistoryStore {
  static final String TOP = "/h";
  static final String VERSIONS = ZnodePath.HIDDEN_PREFIX + "versions";
  static final String DATA = "/data";
  static final String MARKS = "/m";

  // The data of a mark has this length.
  static final int OFF = 0;
  static final int ZNODE = 1;
  static final int SUBTREE = 2;

  /** The largest {@link #weight} of the whole history. */
  static final int BYTES_MAX = 32 << 20;

  /** The largest weight of the versions of one value. */
  static final int VALUE_BYTES_MAX = 4 << 20;

  /** What each znode adds to a weight. This also limits their number. */
  static final int ZNODE_BYTES = 512;

  /** Each tree has the built-in znodes, which do not count here. */
  static final long EMPTY_DIGEST = new ZnodeTree(new Generations()).digest();

  final ZnodeTree tree;
  private final long emptyBytes;

  /**
   * @param newest the number of the newest change at or below the path
   * @param dropped the newest dropped change of this value, or of a descendant without a summary
   * @param withheld the zxid of the newest such change that was purged or restricted
   */
  record Summary(long newest, long dropped, long withheld) {
    static final int BYTES = 3 * Long.BYTES;

    static Summary of(@Nullable FoundZnode znode) {
      if (znode == null) {
        return new Summary(0, 0, 0);
      }
      ByteBuffer in = znode.dataView();
      return new Summary(in.getLong(), in.getLong(), in.getLong());
    }
  }

  /**
   * @param deletedAcl the last access control list of a znode that the change deleted
   */
  record Version(HistoryEntry entry, @Nullable List<Acl> deletedAcl) {
    static Version of(String key, FoundZnode znode) {
      ByteReader in = new ByteReader(Objects.requireNonNull(znode.data().data()));
      HistoryEntry entry =
          new HistoryEntry(
              key,
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readString(),
              in.readString(),
              in.readString(),
              in.readInt(),
              OperationFormat.readStatOrNull(in),
              in.readString());
      boolean isDeleted = in.readBoolean();
      in.expectEnd();
      return new Version(entry, isDeleted ? znode.acl() : null);
    }

    byte[] encode(String purgedBy) {
      ByteWriter out = new ByteWriter(ZNODE_BYTES);
      out.putLongs(entry.number(), entry.zxid(), entry.timeMillis());
      out.putString(entry.author()).putString(entry.kind()).putString(entry.text());
      OperationFormat.putStatOrNull(out.putInt(entry.values()), entry.before());
      out.putString(purgedBy).putBoolean(deletedAcl != null);
      return out.toBytes();
    }
  }

  HistoryStore(Generations generations) {
    tree = new ZnodeTree(generations);
    emptyBytes = tree.bytes();
  }

  long bytes() {
    return tree.bytes() - emptyBytes;
  }

  static String versionsOf(String path) {
    return TOP + path + "/" + VERSIONS;
  }

  static String versionOf(String path, long number) {
    return versionsOf(path) + "/" + HexFormat.of().toHexDigits(number);
  }

  /** Whether a path of the store belongs to a {@link Summary}. */
  static boolean isSummary(String at) {
    return ZnodePath.isInSubtree(at, TOP) && !(at + "/").contains("/" + VERSIONS + "/");
  }

  /** Whether a path of the store belongs to a {@link Version}. */
  static boolean isVersion(String at) {
    return at.startsWith(TOP + "/") && ZnodePath.parent(at).endsWith("/" + VERSIONS);
  }

  /** Returns the path of the value that a {@link Version} is about. */
  static String valueOf(String version) {
    return ZnodePath.parent(ZnodePath.parent(version)).substring(TOP.length());
  }

  /** Approximate memory of a subtree of the store. */
  static long weight(@Nullable FoundZnode znode) {
    return znode == null
        ? 0
        : znode.subtreeBytes() + znode.excessBelow() + (znode.descendants() + 1) * ZNODE_BYTES;
  }

  /** All values below one top-level znode share their numbers. A number is never used again. */
  long nextNumber(String top) {
    FoundZnode own = tree.at(TOP + top);
    return 1 + (own == null ? summary(TOP).dropped() : Summary.of(own).newest());
  }

  void add(String path, Version version, @Nullable ByteBuffer oldData) {
    long number = version.entry().number();
    raise(TOP + path, number);
    put(versionsOf(path), new byte[0]);
    List<Acl> acl = Objects.requireNonNullElse(version.deletedAcl(), Acl.OPEN);
    String at = versionOf(path, number);
    tree.create(at, version.encode(""), 0, ZnodeTerms.USUAL.withAcl(acl, 0), 1, 0);
    if (oldData != null) {
      byte[] data = new byte[oldData.remaining()];
      oldData.get(data);
      put(at + DATA, data);
    }
    dropVersions(versionsOf(path), VALUE_BYTES_MAX);
  }

  private Summary raise(String at, long number) {
    FoundZnode found = tree.at(at);
    Summary old = Summary.of(found);
    if (old.newest() >= number) {
      return old;
    }
    Summary above = at.equals(TOP) ? old : raise(ZnodePath.parent(at), number);
    Summary lost = found == null ? above : old;
    Summary raised = new Summary(number, lost.dropped(), lost.withheld());
    putSummary(at, raised);
    return raised;
  }

  void purge(String path, Version version, String author) {
    String at = versionOf(path, version.entry().number());
    put(at, version.encode(author));
    FoundZnode data = tree.at(at + DATA);
    if (data != null) {
      tree.delete(data, 1);
    }
  }

  /**
   * Frees a sixteenth of a full history. A smaller part would repeat the search for the largest
   * folders more often, and a larger one would delay all clients for longer.
   */
  void trim(TreeView values) {
    if (weight(tree.at(TOP)) > BYTES_MAX) {
      shrink(TOP, BYTES_MAX - BYTES_MAX / 16, values);
    }
  }

  /**
   * Gives each child an equal share, and passes the unused part on to the larger ones. So a folder
   * that needs less than its share loses nothing.
   */
  private void shrink(String at, long budget, TreeView values) {
    record Child(String name, long weight) {}
    FoundZnode found = existing(at);
    List<Child> children = new ArrayList<>();
    found
        .childrenAfter("")
        .forEachRemaining(child -> children.add(new Child(child.name(), weight(child))));
    children.sort(Comparator.comparingLong(Child::weight));
    long left = budget - weight(found) + children.stream().mapToLong(Child::weight).sum();
    int count = children.size();
    for (Child child : children) {
      long share = left / count--;
      if (child.weight() <= share) {
        left -= child.weight();
        continue;
      }
      String below = at + "/" + child.name();
      if (child.name().equals(VERSIONS)) {
        dropVersions(below, share);
      } else {
        shrink(below, share, values);
      }
      left -= weight(tree.at(below));
    }
    FoundZnode rest = existing(at);
    if (rest.childCount() == 0 && !at.equals(TOP)) {
      Summary lost = Summary.of(rest);
      tree.delete(rest, 1);
      noteDropped(ZnodePath.parent(at), lost.newest(), lost.withheld());
      dropUnusedMark(at.substring(TOP.length()), values);
    }
  }

  /** Whether the history of a valid path is on. */
  static boolean isOn(TreeView history, String path) {
    for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
      FoundZnode above = history.at(MARKS + path.substring(0, end));
      if (above == null || above.stat().dataLength() == SUBTREE) {
        return above != null;
      }
    }
    return markAt(history, path) != OFF;
  }

  static int markAt(TreeView history, String path) {
    FoundZnode mark = history.at(MARKS + path);
    return mark == null ? OFF : mark.stat().dataLength();
  }

  void mark(String path, int scope) {
    if (markAt(tree, path) != scope) {
      put(MARKS + path, new byte[scope]);
      FoundZnode unused = existing(MARKS + path);
      while (unused.childCount() == 0 && unused.stat().dataLength() == OFF) {
        unused = tree.delete(unused, 1); // the root has the built-in children
      }
    }
  }

  /** Ends the history of a path that has neither a lasting znode nor a recorded change. */
  void dropUnusedMark(String path, TreeView values) {
    FoundZnode znode = values.at(path);
    if ((znode == null || znode.owner() != 0) && !tree.exists(TOP + path)) {
      mark(path, OFF);
    }
  }

  private void dropVersions(String folder, long budget) {
    FoundZnode found = existing(folder);
    long dropped = 0;
    long withheld = 0;
    while (found.childCount() > DataLimits.HISTORY_VERSIONS_MAX
        || (found.childCount() > 0 && weight(found) > budget)) {
      FoundZnode first = found.childrenAfter("").next();
      HistoryEntry entry = Version.of("", first).entry();
      dropped = entry.number();
      if (!entry.purgedBy().isEmpty() || !first.acl().equals(Acl.OPEN)) {
        withheld = entry.zxid();
      }
      FoundZnode emptied =
          first.childCount() == 0 ? first : tree.delete(first.childrenAfter("").next(), 1);
      found = tree.delete(emptied, 1);
    }
    if (found.childCount() == 0) {
      tree.delete(found, 1);
    }
    if (dropped > 0) {
      noteDropped(ZnodePath.parent(folder), dropped, withheld);
    }
  }

  private void noteDropped(String at, long number, long withheld) {
    Summary old = summary(at);
    if (number > old.dropped() || withheld > old.withheld()) {
      putSummary(
          at,
          new Summary(
              old.newest(), Math.max(number, old.dropped()), Math.max(withheld, old.withheld())));
    }
  }

  private Summary summary(String at) {
    return Summary.of(tree.at(at));
  }

  private void putSummary(String at, Summary summary) {
    ByteWriter out =
        new ByteWriter(0).putLongs(summary.newest(), summary.dropped(), summary.withheld());
    put(at, out.toBytes());
  }

  /** Nothing reads the zxids, times and versions of this tree. */
  private void put(String at, byte[] data) {
    FoundZnode found = tree.at(at);
    if (found == null) {
      if (!tree.exists(ZnodePath.parent(at))) {
        put(ZnodePath.parent(at), new byte[0]);
      }
      tree.create(at, data, 0, ZnodeTerms.USUAL, 1, 0);
    } else {
      tree.setData(found, data, 0, 1, 0);
    }
  }

  private FoundZnode existing(String at) {
    return Invariant.present(tree.at(at), "a znode of the history is missing");
  }
}
