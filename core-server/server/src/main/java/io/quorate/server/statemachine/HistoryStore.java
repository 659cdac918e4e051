package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The old values of configuration, see ADR 0042. They are in a second tree, which no path of a
 * client reaches. So listings, watches, quotas and containers do not notice them.
 *
 * <pre>
 *   /h/config/a.yml                                 a {@link Summary}; each ancestor has one too
 *   /h/config/a.yml/.quorate-versions/NUMBER        a {@link Version}
 *   /h/config/a.yml/.quorate-versions/NUMBER/data   the data that it replaced, unless purged
 * </pre>
 *
 * <p>The store changes only after a transaction has succeeded, so it needs no savepoint.
 */
final class HistoryStore {
  static final String TOP = "/h";
  static final String VERSIONS = ZnodePath.HIDDEN_PREFIX + "versions";
  static final String DATA = "/data";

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
   * @param isFollowed whether plain writes of new values below the path are recorded
   */
  record Summary(long newest, long dropped, long withheld, boolean isFollowed) {
    static Summary of(@Nullable FoundZnode znode) {
      if (znode == null) {
        return new Summary(0, 0, 0, false);
      }
      ByteBuffer in = znode.dataView();
      return new Summary(in.getLong(), in.getLong(), in.getLong(), in.get() != 0);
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
              in.readBoolean(),
              in.readBoolean(),
              in.readInt(),
              in.readBoolean() ? OperationFormat.readStat(in) : null,
              in.readBoolean() ? OperationFormat.readStat(in) : null,
              in.readString());
      return new Version(entry, in.readBoolean() ? znode.acl() : null);
    }

    private byte[] encode(String purgedBy) {
      ByteWriter out = new ByteWriter(ZNODE_BYTES);
      out.putLongs(entry.number(), entry.zxid(), entry.timeMillis());
      out.putString(entry.author()).putString(entry.message()).putString(entry.commit());
      out.putBoolean(entry.isOutside()).putBoolean(entry.isForced()).putInt(entry.values());
      putStat(out, entry.before());
      putStat(out, entry.after());
      out.putString(purgedBy).putBoolean(deletedAcl != null);
      return out.toBytes();
    }

    private static void putStat(ByteWriter out, @Nullable ZnodeStat stat) {
      out.putBoolean(stat != null);
      if (stat != null) {
        OperationFormat.putStat(out, stat);
      }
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
    String folder = versionsOf(path);
    if (!tree.exists(folder)) {
      put(folder, new byte[0]);
    }
    List<Acl> acl = Objects.requireNonNullElse(version.deletedAcl(), Acl.OPEN);
    String at = versionOf(path, number);
    tree.create(at, version.encode(""), 0, ZnodeTerms.USUAL.withAcl(acl, 0), 1, 0);
    if (oldData != null) {
      byte[] data = new byte[oldData.remaining()];
      oldData.get(data);
      put(at + DATA, data);
    }
    dropVersions(folder, VALUE_BYTES_MAX, 1);
  }

  private Summary raise(String at, long number) {
    FoundZnode found = tree.at(at);
    Summary old = Summary.of(found);
    if (old.newest() >= number) {
      return old;
    }
    Summary above = at.equals(TOP) ? old : raise(ZnodePath.parent(at), number);
    Summary lost = found == null ? above : old;
    Summary raised = new Summary(number, lost.dropped(), lost.withheld(), old.isFollowed());
    putSummary(at, raised);
    return raised;
  }

  void follow(String path) {
    Summary old = summary(TOP + path);
    if (old.newest() > 0) {
      putSummary(TOP + path, new Summary(old.newest(), old.dropped(), old.withheld(), true));
    }
  }

  void purge(String path, Version version, String author) {
    String at = versionOf(path, version.entry().number());
    put(at, version.encode(author));
    deleteData(at);
  }

  private void deleteData(String version) {
    FoundZnode data = tree.at(version + DATA);
    if (data != null) {
      tree.delete(data, 1);
    }
  }

  /**
   * Frees an eighth or more of a full history, so that the search for the largest parts is rare.
   */
  void trim(TreeView values) {
    if (weight(tree.at(TOP)) > BYTES_MAX) {
      shrink(TOP, BYTES_MAX - BYTES_MAX / 4, values::exists);
      shrink(TOP, BYTES_MAX - BYTES_MAX / 8, path -> false);
    }
  }

  /**
   * Gives each child an equal share, and passes the unused part on to the larger ones. So a folder
   * that needs less than its share loses nothing.
   *
   * @param keepsNewest whether the value at a path keeps its newest change in any case
   */
  private void shrink(String at, long budget, Predicate<String> keepsNewest) {
    record Child(String name, long weight, int children) {}
    FoundZnode found = existing(at);
    if (weight(found) <= budget) {
      return;
    }
    List<Child> children = new ArrayList<>();
    found
        .childrenAfter("")
        .forEachRemaining(
            child -> children.add(new Child(child.name(), weight(child), child.childCount())));
    children.sort(Comparator.comparingLong(Child::weight));
    long left = budget - weight(found) + children.stream().mapToLong(Child::weight).sum();
    int count = children.size();
    for (Child child : children) {
      long share = left / count--;
      boolean isVersions = child.name().equals(VERSIONS);
      int kept = isVersions && keepsNewest.test(at.substring(TOP.length())) ? 1 : 0;
      if (child.weight() <= share || child.children() == kept) {
        left -= child.weight();
        continue;
      }
      String below = at + "/" + child.name();
      if (isVersions) {
        dropVersions(below, share, kept);
      } else {
        shrink(below, share, keepsNewest);
      }
      left -= weight(tree.at(below));
    }
    if (existing(at).childCount() == 0 && !at.equals(TOP)) {
      noteDropped(ZnodePath.parent(at), summary(at).newest(), summary(at).withheld());
      tree.delete(existing(at), 1);
    }
  }

  private void dropVersions(String folder, long budget, int kept) {
    FoundZnode found = existing(folder);
    long dropped = 0;
    long withheld = 0;
    while (found.childCount() > DataLimits.HISTORY_VERSIONS_MAX
        || (found.childCount() > kept && weight(found) > budget)) {
      FoundZnode first = found.childrenAfter("").next();
      String oldest = first.name();
      HistoryEntry entry = Version.of("", first).entry();
      dropped = entry.number();
      if (!entry.purgedBy().isEmpty() || !first.acl().equals(Acl.OPEN)) {
        withheld = entry.zxid();
      }
      deleteData(folder + "/" + oldest);
      found = tree.delete(existing(folder + "/" + oldest), 1);
    }
    if (found.childCount() == 0) {
      tree.delete(found, 1);
    }
    noteDropped(ZnodePath.parent(folder), dropped, withheld);
  }

  private void noteDropped(String at, long number, long withheld) {
    Summary old = summary(at);
    if (number > old.dropped() || withheld > old.withheld()) {
      putSummary(
          at,
          new Summary(
              old.newest(),
              Math.max(number, old.dropped()),
              Math.max(withheld, old.withheld()),
              old.isFollowed()));
    }
  }

  private Summary summary(String at) {
    return Summary.of(tree.at(at));
  }

  private void putSummary(String at, Summary summary) {
    ByteWriter out =
        new ByteWriter(0).putLongs(summary.newest(), summary.dropped(), summary.withheld());
    put(at, out.putBoolean(summary.isFollowed()).toBytes());
  }

  /** Nothing reads the zxids, times and versions of this tree. */
  private void put(String at, byte[] data) {
    FoundZnode found = tree.at(at);
    if (found == null) {
      tree.create(at, data, 0, ZnodeTerms.USUAL, 1, 0);
    } else {
      tree.setData(found, data, 0, 1, 0);
    }
  }

  private FoundZnode existing(String at) {
    return Invariant.present(tree.at(at), "a znode of the history is missing");
  }
}
