package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.InvariantViolation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Operations and their results as bytes: operations in the log, results in the answers that the
 * session table keeps and in snapshots. The layout is that of {@link ByteWriter}. A list is an int
 * number of elements and the elements, and a boolean is a byte.
 *
 * <pre>
 *   operation: kind byte, then
 *     1 Create        number of parents that it may create byte,
 *                     mode byte, path string, data bytes or null, acl (-1 for the open one,
 *                     -2 for that of the parent), ttl long, expire after long
 *     2 Delete        path string, version int
 *     3 SetData       path string, data bytes or null, version int
 *     4 CheckVersion  path string, version int
 *     5 CheckCzxid    path string, czxid long
 *     6 Multi         list of operations other than Multi
 *     7 SetAcl        path string, acl, aversion int
 *     8 SetExpiry     path string, expire after long
 *     9 Read          kind byte, then 1 Get, 2 Exists, 4 GetAcl, 5 SubtreeCount: path string;
 *                     3 Children, 6 Ephemerals: path string, after string, limit int; 7 WhoAmI
 *    10 KeepHistory   path string, levels int, after long, restores long
 *    11 PurgeHistory  path string
 *    12 StartHistory  path string
 *    13 Label         path, kind, text: string each
 *    14 CreateStamped template string, data bytes or null, after long, not before long
 *    15 CheckSize     path string, descendants long, bytes long
 *    16 Move          from string, to string, limit int, list of (prefix string, before string),
 *                     only due boolean, dropped characters int, prefix string, due after long,
 *                     with data boolean, marker byte, marker path string
 *
 *   result: kind byte, then
 *     1 Created  path string, stat     2 Deleted      3 Changed    stat        4 Checked
 *     5 Failure  code int, operation index int, expected long, found long
 *     6 MultiDone  list of results other than MultiDone
 *     9 Data  data bytes or null, stat
 *    10 Existence  boolean, stat if true            11 ChildNames  list of names, more boolean, stat
 *    12 AclRead  acl, stat            13 Count  long              14 Paths  list of paths, more boolean
 *    15 Identities  identities        16 Recorded  number long, time long, author string
 *    17 Moved  time long, blocked boolean, list of (name string, ctime long, data bytes), names
 *
 *   identities: list of (scheme string, id string)
 *   acl:        list of (permissions int, scheme string, id string)
 *   stat:       the fields of {@link ZnodeStat} in order
 * </pre>
 *
 * <p>Every value has one encoding, and nothing else decodes.
 */
public final class OperationFormat {
  /** Shortest operation: a read of the identities. */
  private static final int OPERATION_BYTES_MIN = 2;

  private static final int STRING_BYTES_MIN = 4;
  private static final int ACL_BYTES_MIN = 12;

  /** In place of the number of entries. */
  private static final int OPEN_ACL = -1;

  /** In place of the number of entries. */
  private static final int INHERITED_ACL = -2;

  /** Length of an answer that contains only a stat. */
  private static final int USUAL_ANSWER_BYTES = 85;

  private OperationFormat() {}

  // --- operations --------------------------------------------------------------------------------

  public static void put(ByteWriter out, WriteOp op) {
    out.putByte(op.kind().wireNumber());
    if (op instanceof WriteOp.Create create) {
      out.putByte(create.parents());
      out.putByte(create.mode().wireNumber()).putString(create.path()).putBytes(create.data());
      if (create.inheritsAcl()) {
        out.putInt(INHERITED_ACL);
      } else {
        putAclOrOpen(out, create.acl());
      }
      out.putLong(create.ttlMillis()).putLong(create.expireAfterMillis());
    } else if (op instanceof WriteOp.Delete delete) {
      out.putString(delete.path()).putInt(delete.expectedVersion());
    } else if (op instanceof WriteOp.SetData set) {
      out.putString(set.path()).putBytes(set.data()).putInt(set.expectedVersion());
    } else if (op instanceof WriteOp.CheckVersion check) {
      out.putString(check.path()).putInt(check.expectedVersion());
    } else if (op instanceof WriteOp.CheckCzxid check) {
      out.putString(check.path()).putLong(check.expectedCzxid());
    } else if (op instanceof WriteOp.Multi multi) {
      out.putList(multi.ops(), one -> put(out, one));
    } else if (op instanceof WriteOp.SetAcl set) {
      putAcl(out.putString(set.path()), set.acl()).putInt(set.expectedAversion());
    } else if (op instanceof WriteOp.SetExpiry set) {
      out.putString(set.path()).putLong(set.expireAfterMillis());
    } else if (op instanceof WriteOp.KeepHistory keep) {
      out.putString(keep.path()).putInt(keep.levels()).putLongs(keep.after(), keep.restores());
    } else if (op instanceof WriteOp.Label label) {
      out.putString(label.path()).putString(label.name()).putString(label.text());
    } else if (op instanceof WriteOp.CreateStamped create) {
      out.putString(create.path()).putBytes(create.data());
      out.putLong(create.afterMillis()).putLong(create.notBeforeMillis());
    } else if (op instanceof WriteOp.CheckSize check) {
      out.putString(check.path()).putLong(check.descendantsMax()).putLong(check.bytesMax());
    } else if (op instanceof WriteOp.Move move) {
      putMove(out, move);
    } else if (op instanceof WriteOp.StartHistory || op instanceof WriteOp.PurgeHistory) {
      out.putString(op.path());
    } else {
      put(out, ((WriteOp.Read) op).op());
    }
  }

  public static WriteOp readOperation(ByteReader in) {
    return readOperation(in, true);
  }

  private static WriteOp readOperation(ByteReader in, boolean multiAllowed) {
    WriteOp.Kind kind = WriteOp.Kind.ofWireNumber(in.readByte());
    return switch (kind) {
      case CREATE -> readCreate(in);
      case DELETE -> new WriteOp.Delete(in.readString(), in.readInt());
      case SET_DATA -> new WriteOp.SetData(in.readString(), in.readBytesOrNull(), in.readInt());
      case CHECK_VERSION -> new WriteOp.CheckVersion(in.readString(), in.readInt());
      case CHECK_CZXID -> new WriteOp.CheckCzxid(in.readString(), in.readLong());
      case MULTI -> {
        if (!multiAllowed) {
          throw in.malformed("a multi inside a multi");
        }
        yield new WriteOp.Multi(
            in.readList(OPERATION_BYTES_MIN, element -> readOperation(element, false)));
      }
      case SET_ACL -> new WriteOp.SetAcl(in.readString(), readAcl(in), in.readInt());
      case SET_EXPIRY -> new WriteOp.SetExpiry(in.readString(), in.readLong());
      case KEEP_HISTORY ->
          new WriteOp.KeepHistory(in.readString(), in.readInt(), in.readLong(), in.readLong());
      case START_HISTORY -> new WriteOp.StartHistory(in.readString());
      case LABEL -> new WriteOp.Label(in.readString(), in.readString(), in.readString());
      case PURGE_HISTORY -> new WriteOp.PurgeHistory(in.readString());
      case READ -> new WriteOp.Read(readReadOperation(in));
      case CREATE_STAMPED ->
          new WriteOp.CreateStamped(
              in.readString(), in.readBytesOrNull(), in.readLong(), in.readLong());
      case CHECK_SIZE -> new WriteOp.CheckSize(in.readString(), in.readLong(), in.readLong());
      case MOVE -> readMove(in);
    };
  }

  private static void putMove(ByteWriter out, WriteOp.Move move) {
    out.putString(move.path()).putString(move.to()).putInt(move.limit());
    out.putList(move.ranges(), range -> out.putString(range.prefix()).putString(range.before()));
    out.putBoolean(move.onlyDue()).putInt(move.dropChars()).putString(move.prefix());
    out.putLong(move.dueAfterMillis()).putBoolean(move.withData());
    out.putByte(move.marker().wireNumber()).putString(move.markerPath());
  }

  private static WriteOp readMove(ByteReader in) {
    return new WriteOp.Move(
        in.readString(),
        in.readString(),
        in.readInt(),
        in.readList(
            2 * STRING_BYTES_MIN,
            range -> new WriteOp.Move.Range(range.readString(), range.readString())),
        in.readBoolean(),
        in.readInt(),
        in.readString(),
        in.readLong(),
        in.readBoolean(),
        WriteOp.Move.Marker.ofWireNumber(in.readByte()),
        in.readString());
  }

  private static WriteOp readCreate(ByteReader in) {
    int parents = in.readByte();
    CreateMode mode = CreateMode.ofWireNumber(in.readByte());
    String path = in.readString();
    byte @Nullable [] data = in.readBytesOrNull();
    int entries = in.readInt();
    boolean inherits = entries == INHERITED_ACL;
    List<Acl> acl = inherits ? List.of() : readAclOrOpen(in, entries);
    WriteOp create =
        new WriteOp.Create(path, data, mode, acl, in.readLong(), in.readLong(), inherits, parents);
    if (parents != create.parents()) {
      throw in.malformed("a create cannot have " + parents + " parents");
    }
    return create;
  }

  private static void put(ByteWriter out, ReadOp op) {
    if (op instanceof ReadOp.Get get) {
      out.putByte(1).putString(get.path());
    } else if (op instanceof ReadOp.Exists exists) {
      out.putByte(2).putString(exists.path());
    } else if (op instanceof ReadOp.Children children) {
      out.putByte(3).putString(children.path()).putString(children.afterName());
      out.putInt(children.limit());
    } else if (op instanceof ReadOp.GetAcl get) {
      out.putByte(4).putString(get.path());
    } else if (op instanceof ReadOp.SubtreeCount count) {
      out.putByte(5).putString(count.path());
    } else if (op instanceof ReadOp.Ephemerals ephemerals) {
      out.putByte(6).putString(ephemerals.path()).putString(ephemerals.afterPath());
      out.putInt(ephemerals.limit());
    } else {
      out.putByte(7);
    }
  }

  private static ReadOp readReadOperation(ByteReader in) {
    int kind = in.readByte();
    return switch (kind) {
      case 1 -> new ReadOp.Get(in.readString());
      case 2 -> new ReadOp.Exists(in.readString());
      case 3 -> new ReadOp.Children(in.readString(), in.readString(), in.readInt());
      case 4 -> new ReadOp.GetAcl(in.readString());
      case 5 -> new ReadOp.SubtreeCount(in.readString());
      case 6 -> new ReadOp.Ephemerals(in.readString(), in.readString(), in.readInt());
      case 7 -> new ReadOp.WhoAmI();
      default -> throw in.malformed("kind of a read expected, found " + kind);
    };
  }

  // --- results -----------------------------------------------------------------------------------

  /** The stored answer to a write: the zxid of its entry, and the result. */
  static byte[] encodeAnswer(long zxid, OpResult result) {
    ByteWriter out = new ByteWriter(USUAL_ANSWER_BYTES).putLong(zxid);
    put(out, result);
    return out.toBytes();
  }

  /** Stands for the answer to a write whose client never repeats it. */
  static final byte[] NO_ANSWER = {};

  /**
   * Returns the answer with those bytes, as the result of an entry that changes nothing.
   *
   * @throws IllegalArgumentException if they are no answer
   */
  static ApplyResult decodeAnswer(byte[] bytes) {
    if (bytes.length == 0) {
      return new ApplyResult(OpResult.Failure.of(ErrorCode.OUTCOME_UNKNOWN), Zxid.NONE, List.of());
    }
    ByteReader in = new ByteReader(bytes);
    long zxid = in.readLong();
    OpResult result = readResult(in, true);
    in.expectEnd();
    return new ApplyResult(result, zxid, List.of());
  }

  private static void put(ByteWriter out, OpResult result) {
    if (result instanceof OpResult.Created created) {
      putStat(out.putByte(1).putString(created.path()), created.stat());
    } else if (result instanceof OpResult.Deleted) {
      out.putByte(2);
    } else if (result instanceof OpResult.Changed set) {
      putStat(out.putByte(3), set.stat());
    } else if (result instanceof OpResult.Checked) {
      out.putByte(4);
    } else if (result instanceof OpResult.Failure failure) {
      out.putByte(5).putInt(failure.code().wireNumber()).putInt(failure.opIndex());
      out.putLong(failure.expected()).putLong(failure.found());
    } else if (result instanceof OpResult.MultiDone multi) {
      out.putByte(6).putList(multi.results(), one -> put(out, one));
    } else if (result instanceof OpResult.Data data) {
      putStat(out.putByte(9).putBytes(data.data()), data.stat());
    } else if (result instanceof OpResult.Existence existence) {
      putStatOrNull(out.putByte(10), existence.stat());
    } else if (result instanceof OpResult.ChildNames names) {
      putStat(putStrings(out.putByte(11), names.names()).putBoolean(names.more()), names.stat());
    } else if (result instanceof OpResult.AclRead read) {
      putStat(putAcl(out.putByte(12), read.acl()), read.stat());
    } else if (result instanceof OpResult.Count count) {
      out.putByte(13).putLong(count.count());
    } else if (result instanceof OpResult.Paths paths) {
      putStrings(out.putByte(14), paths.paths()).putBoolean(paths.more());
    } else if (result instanceof OpResult.Identities identities) {
      putIdentities(out.putByte(15), identities.identities());
    } else if (result instanceof OpResult.Recorded recorded) {
      out.putByte(16)
          .putLongs(recorded.number(), recorded.timeMillis())
          .putString(recorded.author());
    } else if (result instanceof OpResult.Moved moved) {
      out.putByte(17).putLong(moved.timeMillis()).putBoolean(moved.blocked());
      out.putList(
          moved.children(),
          child -> out.putString(child.name()).putLong(child.ctimeMillis()).putBytes(child.data()));
      putStrings(out, moved.remaining());
    } else {
      throw new InvariantViolation("not an answer to a write: " + result);
    }
  }

  private static OpResult readResult(ByteReader in, boolean multiAllowed) {
    int kind = in.readByte();
    return switch (kind) {
      case 1 -> new OpResult.Created(in.readString(), readStat(in));
      case 2 -> new OpResult.Deleted();
      case 3 -> new OpResult.Changed(readStat(in));
      case 4 -> new OpResult.Checked();
      case 5 -> {
        ErrorCode code = ErrorCode.ofWireNumber(in.readInt());
        yield new OpResult.Failure(code, in.readInt(), in.readLong(), in.readLong());
      }
      case 6 -> {
        if (!multiAllowed) {
          throw in.malformed("results of a multi inside a multi");
        }
        yield new OpResult.MultiDone(in.readList(1, element -> readResult(element, false)));
      }
      case 9 -> new OpResult.Data(in.readBytesOrNull(), readStat(in));
      case 10 -> new OpResult.Existence(readStatOrNull(in));
      case 11 -> new OpResult.ChildNames(readStrings(in), in.readBoolean(), readStat(in));
      case 12 -> new OpResult.AclRead(readAcl(in), readStat(in));
      case 13 -> new OpResult.Count(in.readLong());
      case 14 -> new OpResult.Paths(readStrings(in), in.readBoolean());
      case 15 -> new OpResult.Identities(readIdentities(in));
      case 16 -> new OpResult.Recorded(in.readLong(), in.readLong(), in.readString());
      case 17 ->
          new OpResult.Moved(
              in.readLong(),
              in.readBoolean(),
              in.readList(
                  2 * STRING_BYTES_MIN + Long.BYTES,
                  one ->
                      new OpResult.Moved.Child(one.readString(), one.readLong(), one.readBytes())),
              readStrings(in));
      default -> throw in.malformed("kind of a result expected, found " + kind);
    };
  }

  // --- values ------------------------------------------------------------------------------------

  public static ByteWriter putIdentities(ByteWriter out, List<Identity> identities) {
    return out.putList(identities, identity -> put(out, identity));
  }

  public static List<Identity> readIdentities(ByteReader in) {
    return in.readList(2 * STRING_BYTES_MIN, OperationFormat::readIdentity);
  }

  private static void put(ByteWriter out, Identity identity) {
    out.putString(identity.scheme()).putString(identity.id());
  }

  private static Identity readIdentity(ByteReader in) {
    return new Identity(in.readString(), in.readString());
  }

  public static ByteWriter putAcl(ByteWriter out, List<Acl> acl) {
    return out.putList(acl, entry -> put(out.putInt(entry.permissions()), entry.identity()));
  }

  public static List<Acl> readAcl(ByteReader in) {
    return readAcl(in, in.readInt());
  }

  private static List<Acl> readAcl(ByteReader in, int count) {
    return in.readList(
        count, ACL_BYTES_MIN, entry -> new Acl(entry.readInt(), readIdentity(entry)));
  }

  /** Writes an access control list, and the open one in a short form. */
  public static void putAclOrOpen(ByteWriter out, List<Acl> acl) {
    if (acl.equals(Acl.OPEN)) {
      out.putInt(OPEN_ACL);
    } else {
      putAcl(out, acl);
    }
  }

  public static List<Acl> readAclOrOpen(ByteReader in) {
    return readAclOrOpen(in, in.readInt());
  }

  private static List<Acl> readAclOrOpen(ByteReader in, int count) {
    if (count == OPEN_ACL) {
      return Acl.OPEN;
    }
    List<Acl> acl = readAcl(in, count);
    if (acl.equals(Acl.OPEN)) {
      throw in.malformed("the open access control list is written as " + OPEN_ACL);
    }
    return acl;
  }

  private static ByteWriter putStrings(ByteWriter out, List<String> strings) {
    return out.putList(strings, out::putString);
  }

  private static List<String> readStrings(ByteReader in) {
    return in.readList(STRING_BYTES_MIN, ByteReader::readString);
  }

  static void putStatOrNull(ByteWriter out, @Nullable ZnodeStat stat) {
    out.putBoolean(stat != null);
    if (stat != null) {
      putStat(out, stat);
    }
  }

  public static @Nullable ZnodeStat readStatOrNull(ByteReader in) {
    return in.readBoolean() ? readStat(in) : null;
  }

  private static void putStat(ByteWriter out, ZnodeStat stat) {
    out.putLongs(stat.czxid(), stat.mzxid(), stat.pzxid(), stat.ctimeMillis(), stat.mtimeMillis());
    out.putInt(stat.version()).putInt(stat.cversion()).putInt(stat.aversion());
    out.putLong(stat.ephemeralOwner()).putInt(stat.dataLength()).putInt(stat.numChildren());
    out.putLong(stat.expiresAtMillis());
  }

  private static ZnodeStat readStat(ByteReader in) {
    return new ZnodeStat(
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readInt(),
        in.readInt(),
        in.readInt(),
        in.readLong(),
        in.readInt(),
        in.readInt(),
        in.readLong());
  }
}
