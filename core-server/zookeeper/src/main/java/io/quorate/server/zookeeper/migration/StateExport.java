package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.request.SecretHash;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.ZnodeCursor;
import io.quorate.server.tree.ZnodeTerms;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.Adler32;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a state into a snapshot of ZooKeeper, and names what ZooKeeper cannot represent. {@link
 * SnapshotFileReader} shows the format.
 *
 * <p>The snapshot depends on nothing but the state, because ZooKeeper servers with equal zxids do
 * not compare their data. It has no digest, which ZooKeeper cannot skip if {@code digest.enabled}
 * is false.
 */
final class StateExport {
  private static final long DATABASE = -1;
  private static final int BUFFER_BYTES = 1 << 16;

  /** The default of {@code jute.maxbuffer}, without the header, length and stat of a reply. */
  private static final int REPLY_BYTES_MAX = 0xF_FFFF - 88;

  private static final int PATHS_SHOWN = 10;

  /** A kind of znodes that ZooKeeper treats differently. */
  private enum Difference {
    TIME_TO_LIVE("znodes with a time to live need extendedTypesEnabled=true"),
    EXPIRY("znodes lose their expiry, and stay until a client deletes them"),
    MISSED("instances will not be reported as missing when their sessions expire"),
    HIDDEN("hidden folders with missing instances or overrides are left out"),
    PROTECTION("protections, such as policies for rollouts, are left out"),
    ATTACHMENT("attachments, such as the reports of running processes, are left out"),
    QUOTA("quotas are enforced only with enforceQuota=true"),
    ACL("znodes have ACL entries that match no client of ZooKeeper 3.9, such as user: or IPv6"),
    LARGE("znodes have data or children that clients can read only with a larger jute.maxbuffer");

    private final String text;

    Difference(String text) {
      this.text = text;
    }
  }

  private static final class Found {
    long count;
    final List<String> firstPaths = new ArrayList<>();
  }

  private final StateView view;
  private final List<SessionInfo> sessions;
  private final Map<List<Acl>, Long> lists = new LinkedHashMap<>();
  private final Map<Difference, Found> differences = new EnumMap<>(Difference.class);
  private long znodes;

  /** Examines a state. The view must stay open until the snapshot is written. */
  StateExport(StateView view) {
    this.view = view;
    sessions = view.sessions().all();
    for (ZnodeCursor cursor = view.tree().cursor(); cursor.next(); ) {
      String path = cursor.path();
      if (ZnodePath.isHidden(path)) {
        examineHidden(path);
      } else {
        examine(path, cursor.znode());
      }
    }
  }

  private void examineHidden(String path) {
    if (Attachments.isEntry(path)) {
      note(
          Protection.ALL.has(path) ? Difference.PROTECTION : Difference.ATTACHMENT,
          Attachments.subjectOf(path));
    } else if (!Attachments.contains(path) && !ZnodePath.isHidden(ZnodePath.parent(path))) {
      note(Difference.HIDDEN, path);
    }
  }

  private void examine(String path, FoundZnode znode) {
    znodes++;
    ZnodeTerms terms = znode.terms();
    List<Acl> acl = List.copyOf(terms.acl());
    lists.putIfAbsent(acl, lists.size() + 1L);
    if (terms.ttlMillis() != 0) {
      note(znode.owner() == 0 ? Difference.TIME_TO_LIVE : Difference.MISSED, path);
    }
    if (terms.expiresAtMillis() != 0) {
      note(Difference.EXPIRY, path);
    }
    if (path.startsWith(SystemPaths.QUOTAS + "/") && path.endsWith(SystemPaths.LIMITS)) {
      note(Difference.QUOTA, ZnodePath.parent(path.substring(SystemPaths.QUOTAS.length())));
    }
    if (!acl.stream().map(Acl::identity).allMatch(StateExport::isKnown)) {
      note(Difference.ACL, path);
    }
    if (Math.max(znode.stat().dataLength(), listingBytes(znode)) > REPLY_BYTES_MAX) {
      note(Difference.LARGE, path);
    }
  }

  private static boolean isKnown(Identity identity) {
    return StateImport.KNOWN_SCHEMES.contains(identity.scheme())
        && !(identity.scheme().equals(Identity.IP) && identity.id().contains(":"));
  }

  private static long listingBytes(FoundZnode parent) {
    long bytes = 0;
    for (Iterator<FoundZnode> children = parent.childrenAfter(""); children.hasNext(); ) {
      bytes += Integer.BYTES + children.next().name().getBytes(UTF_8).length;
    }
    return bytes;
  }

  private void note(Difference difference, String path) {
    Found found = differences.computeIfAbsent(difference, unused -> new Found());
    if (found.count++ < PATHS_SHOWN) {
      found.firstPaths.add(path);
    }
  }

  boolean hasTimesToLive() {
    return differences.containsKey(Difference.TIME_TO_LIVE);
  }

  /** Returns what is kept and what differs, one line each. */
  List<String> remarks() {
    List<String> remarks = new ArrayList<>();
    remarks.add("kept %d znodes and %d sessions".formatted(znodes, sessions.size()));
    SecretHash hash = new SecretHash();
    long opened =
        sessions.stream()
            .filter(it -> !Arrays.equals(it.secretHash(), hash.of(StateImport.passwordOf(it.id()))))
            .count();
    if (opened > 0) {
      remarks.add(
          opened
              + " sessions were opened at Quorate, so ZooKeeper will tell their clients that they"
              + " have expired. Their ephemeral znodes stay for one more session timeout");
    }
    differences.forEach(
        (difference, found) ->
            remarks.add(
                "%d %s: %s%s"
                    .formatted(
                        found.count,
                        difference.text,
                        String.join(", ", found.firstPaths),
                        found.count > PATHS_SHOWN ? ", ..." : "")));
    if (view.hasHistory()) {
      remarks.add("the history of releases is left out; the current values are kept");
    }
    return remarks;
  }

  /** Writes the snapshot, and leaves the stream open. */
  void writeTo(OutputStream file) throws IOException {
    CheckedOutputStream checked = new CheckedOutputStream(file, new Adler32());
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(checked, BUFFER_BYTES));
    out.writeInt(SnapshotFileReader.MAGIC);
    out.writeInt(SnapshotFileReader.VERSION);
    out.writeLong(DATABASE);
    out.writeInt(sessions.size());
    for (SessionInfo session : sessions) {
      out.writeLong(session.id());
      out.writeInt(Math.toIntExact(session.timeoutMillis()));
    }
    writeLists(out);
    for (ZnodeCursor cursor = view.tree().cursor(); cursor.next(); ) {
      String path = cursor.path();
      if (!ZnodePath.isHidden(path)) {
        writeZnode(out, path, cursor.znode());
      }
    }
    writeString(out, SnapshotFileReader.END);
    out.flush();
    out.writeLong(checked.getChecksum().getValue());
    writeString(out, SnapshotFileReader.END);
    out.flush();
  }

  private void writeLists(DataOutputStream out) throws IOException {
    out.writeInt(lists.size());
    for (Map.Entry<List<Acl>, Long> list : lists.entrySet()) {
      out.writeLong(list.getValue());
      out.writeInt(list.getKey().size());
      for (Acl entry : list.getKey()) {
        out.writeInt(entry.permissions());
        writeString(out, entry.identity().scheme());
        writeString(out, entry.identity().id());
      }
    }
  }

  private void writeZnode(DataOutputStream out, String path, FoundZnode znode) throws IOException {
    ZnodeStat stat = znode.stat();
    writeString(out, path.equals(ZnodePath.ROOT) ? "" : path);
    // ZooKeeper lists its own servers there.
    writeBuffer(out, path.equals(SystemPaths.CONFIG) ? new byte[0] : znode.data().data());
    out.writeLong(Objects.requireNonNull(lists.get(List.copyOf(znode.acl()))));
    out.writeLong(stat.czxid());
    out.writeLong(stat.mzxid());
    out.writeLong(stat.ctimeMillis());
    out.writeLong(stat.mtimeMillis());
    out.writeInt(stat.version());
    out.writeInt(znode.creations());
    out.writeInt(stat.aversion());
    out.writeLong(ownerOf(znode));
    out.writeLong(stat.pzxid());
  }

  private static long ownerOf(FoundZnode znode) {
    if (znode.isContainer()) {
      return SourceZnode.CONTAINER;
    }
    long ttlMillis = znode.terms().ttlMillis();
    return znode.owner() == 0 && ttlMillis != 0 ? SourceZnode.ownerOfTtl(ttlMillis) : znode.owner();
  }

  private static void writeString(DataOutputStream out, String text) throws IOException {
    writeBuffer(out, text.getBytes(UTF_8));
  }

  private static void writeBuffer(DataOutputStream out, byte @Nullable [] bytes)
      throws IOException {
    out.writeInt(bytes == null ? -1 : bytes.length);
    if (bytes != null) {
      out.write(bytes);
    }
  }
}
