package io.quorate.server.audit;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.WatchEvent;
import io.quorate.server.access.Access;
import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.statemachine.OperationFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One operation in the journal.
 *
 * @param timeMillis since 1970; from the leader's clock for a replicated operation
 * @param zxid of a replicated operation; otherwise the last applied zxid
 * @param path empty if the operation has none
 * @param acl empty unless the operation sets one; without the hashes of passwords
 * @param result {@code ok}, or the error in lower case
 * @param detail a text for people; may be empty
 * @param change null unless the operation has changed a znode, and the server has a console
 */
public record JournalEntry(
    long timeMillis,
    long zxid,
    Actor actor,
    String operation,
    String path,
    List<Acl> acl,
    String result,
    String detail,
    @Nullable Change change) {
  /** The operation of an entry that stands for missing entries. Its detail has the reason. */
  public static final String GAP = "gap";

  /** The operation that records the election of a new leader. */
  public static final String ELECTION = "election";

  private static final List<WatchEvent.Type> TYPES = List.of(WatchEvent.Type.values());

  // A request may have a megabyte of path or list, even if it fails.
  static final int TEXT_CHARS_MAX = 1 << 10;
  private static final int ID_CHARS_MAX = 256;
  private static final int ACL_ENTRIES_MAX = 16;
  private static final int READERS_MAX = 16;

  /** Later entries of a list are ignored, because thousands of changes may have a long one. */
  private static final int EXAMINED_MAX = 64;

  /**
   * The data of a znode before and after an operation. A value is null if it was not kept.
   *
   * @param type null if the operation has left the data as it was
   * @param readers the access control list of the znode. A very long list loses entries, so it
   *     never allows more than the original
   * @param createsEphemeral whether the operation has created an ephemeral znode
   */
  public record Change(
      WatchEvent.@Nullable Type type,
      List<Acl> readers,
      byte @Nullable [] before,
      byte @Nullable [] after,
      boolean createsEphemeral) {
    public Change {
      readers = readersIn(readers);
    }

    static List<Acl> readersIn(List<Acl> whole) {
      if (whole == Acl.OPEN) {
        return whole;
      }
      List<Acl> acl = whole.stream().limit(EXAMINED_MAX).toList();
      if (Access.allows(acl, Acl.READ, List.of())) {
        return Acl.OPEN;
      }
      return acl.stream()
          .filter(entry -> entry.allows(Acl.READ) && entry.identity().id().length() <= ID_CHARS_MAX)
          .limit(READERS_MAX)
          .toList();
    }
  }

  public JournalEntry {
    if (path.length() > TEXT_CHARS_MAX || acl.size() > ACL_ENTRIES_MAX) {
      detail =
          "shortened from %d characters of path and %d entries of acl"
              .formatted(path.length(), acl.size());
    }
    if (path.length() > TEXT_CHARS_MAX && change != null) {
      // Nobody can look up the present permissions of a shortened path.
      change = new Change(change.type(), List.of(), null, null, change.createsEphemeral());
    }
    path = shortened(path, TEXT_CHARS_MAX);
    detail = shortened(detail, TEXT_CHARS_MAX);
    if (!acl.isEmpty() && !acl.equals(Acl.OPEN)) {
      acl = acl.stream().limit(ACL_ENTRIES_MAX).map(JournalEntry::shortened).toList();
    }
  }

  /** Returns an entry about the ensemble, without a client and a znode. */
  public static JournalEntry ofEnsemble(
      long timeMillis, long zxid, String operation, String detail) {
    return new JournalEntry(
        timeMillis, zxid, Actor.ENSEMBLE, operation, "", List.of(), "", detail, null);
  }

  /** Whether the operation has created, set or deleted a znode. */
  public boolean changesData() {
    return change != null && change.type() != null;
  }

  /** Returns a copy without the parts that can be much larger than their request. */
  JournalEntry withoutData() {
    if (change == null) {
      return this;
    }
    List<Acl> readers = change.readers().equals(Acl.OPEN) ? Acl.OPEN : List.of();
    return new JournalEntry(
        timeMillis,
        zxid,
        actor,
        operation,
        path,
        acl,
        result,
        detail,
        new Change(change.type(), readers, null, null, change.createsEphemeral()));
  }

  private static String shortened(String text, int charsMax) {
    return text.substring(0, Math.min(text.length(), charsMax));
  }

  /** Also removes the hash of a password. */
  private static Acl shortened(Acl entry) {
    String[] parts = shortened(entry.identity().masked().text(), ID_CHARS_MAX).split(":", 2);
    return new Acl(entry.permissions(), new Identity(parts[0], parts.length < 2 ? "" : parts[1]));
  }

  // ---- the form in memory, which begins with the path and lacks the actor

  void write(ByteWriter out) {
    out.putString(path).putLong(timeMillis).putLong(zxid);
    out.putString(operation);
    OperationFormat.putAclOrOpen(out, acl);
    out.putString(result).putString(detail).putBoolean(change != null);
    if (change != null) {
      WatchEvent.Type type = change.type();
      out.putByte(type == null ? 0 : 1 + TYPES.indexOf(type));
      OperationFormat.putAclOrOpen(out, change.readers());
      out.putBytes(change.before()).putBytes(change.after()).putBoolean(change.createsEphemeral());
    }
  }

  /** Reads the rest of an entry after its path. */
  static JournalEntry read(String path, Actor actor, ByteReader in) {
    return new JournalEntry(
        in.readLong(),
        in.readLong(),
        actor,
        in.readString(),
        path,
        OperationFormat.readAclOrOpen(in),
        in.readString(),
        in.readString(),
        in.readBoolean() ? readChange(in) : null);
  }

  private static Change readChange(ByteReader in) {
    int type = in.readByte();
    return new Change(
        type == 0 ? null : TYPES.get(type - 1),
        OperationFormat.readAclOrOpen(in),
        in.readBytesOrNull(),
        in.readBytesOrNull(),
        in.readBoolean());
  }
}
