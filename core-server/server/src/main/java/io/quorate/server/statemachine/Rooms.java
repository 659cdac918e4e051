package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Attachments.Permission;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The memory that the attachments of each identity take. It follows from the tree, so no snapshot
 * contains it. Confined to the node thread.
 */
final class Rooms {
  /** Each name in the subject counts as a folder, even if other attachments share it. */
  private static final int NAME_BYTES = 256;

  /** An attachment can always grow to this size, so that a full room does not silence it. */
  private static final int RESERVED_BYTES = 1 << 10;

  /** The bytes by the path that shows them. */
  private final Map<String, Long> used = new HashMap<>();

  /** Returns the approximate memory of an attachment. */
  static long weight(String entry, int dataBytes, List<Acl> acl) {
    return NAME_BYTES * (TreeLimits.depth(Attachments.subjectOf(entry)) + 1L)
        + 2L * entry.getBytes(UTF_8).length
        + Math.max(dataBytes, RESERVED_BYTES)
        + ApplyContext.bytes(acl);
  }

  long used(String author, Permission permission) {
    return used.getOrDefault(permission.usageOf(author), 0L);
  }

  /** Charges an attachment to its author, or refunds it if {@code times} is -1. */
  void charge(String entry, FoundZnode znode, int times) {
    String room =
        AttachmentRules.permissionOf(entry)
            .usageOf(Attachments.Signed.readAuthor(znode.dataView()));
    used.merge(room, times * weight(entry, znode.stat().dataLength(), znode.acl()), Long::sum);
    used.remove(room, 0L);
  }

  /** Charges the attachments at and below a path of a tree that was loaded. */
  void chargeAll(String path, FoundZnode znode) {
    if (Attachments.isEntry(path)) {
      charge(path, znode, 1);
    }
    znode.childrenAfter("").forEachRemaining(child -> chargeAll(path + "/" + child.name(), child));
  }

  /** Answers a get of {@link Permission#usageOf}. */
  OpResult answer(String path, Requester requester) {
    String own = Attachments.authorOf(requester.identities());
    boolean isOwn = Stream.of(Permission.values()).anyMatch(it -> it.usageOf(own).equals(path));
    byte[] text = used.getOrDefault(path, 0L).toString().getBytes(UTF_8);
    return isOwn || requester.may(Acl.ADMIN, Acl.CLOSED)
        ? new OpResult.Data(text, new ZnodeStat(0, 0, 0, 0, 0, 0, 0, 0, 0, text.length, 0, 0))
        : OpResult.Failure.of(ErrorCode.NO_AUTH);
  }
}
