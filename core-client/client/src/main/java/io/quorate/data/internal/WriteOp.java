package io.quorate.data.internal;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An operation that changes the tree, or a condition or read that belongs to such a change. It
 * travels unchanged from the client through the log to the state machine.
 *
 * <p>This is the only description of an operation for all other classes. The page {@code
 * docs/add-an-operation.md} shows the steps to add one.
 *
 * <p>The records do not check their paths. The state machine answers {@link
 * ErrorCode#BAD_ARGUMENTS} if a path is invalid (see {@link ZnodePath}).
 */
public sealed interface WriteOp {
  /** What grows when an operation succeeds. A full server refuses such operations. */
  enum Growth {
    /** Nothing that a full server must refuse. */
    NOTHING,
    /** The log, but not the state. */
    LOG,
    /** The log, and possibly the state in memory. */
    STATE
  }

  /** The properties that all operations of one kind have in common. */
  enum Kind {
    /** The kind of {@link Create}. */
    CREATE(1, "create", Acl.CREATE, Growth.STATE),
    /** The kind of {@link Delete}. */
    DELETE(2, "delete", Acl.DELETE, Growth.NOTHING),
    /** The kind of {@link SetData}. */
    SET_DATA(3, "set", Acl.WRITE, Growth.STATE),
    /** The kind of {@link CheckVersion}. */
    CHECK_VERSION(4, "check", Acl.READ, Growth.NOTHING),
    /** The kind of {@link CheckCzxid}. */
    CHECK_CZXID(5, "check", Acl.READ, Growth.NOTHING),
    /** The kind of {@link Multi}. */
    MULTI(6, "multi", 0, Growth.NOTHING),
    /** The kind of {@link SetAcl}. */
    SET_ACL(7, "setAcl", Acl.ADMIN, Growth.STATE),
    /** The kind of {@link SetExpiry}. */
    SET_EXPIRY(8, "setExpiry", Acl.WRITE, Growth.LOG),
    /** The kind of {@link Read}. */
    READ(9, "read", 0, Growth.NOTHING),
    /** The kind of {@link KeepHistory}. */
    KEEP_HISTORY(10, "keepHistory", 0, Growth.NOTHING),

    /** The kind of {@link PurgeHistory}. */
    PURGE_HISTORY(11, "purgeHistory", Acl.ADMIN, Growth.NOTHING),

    /** The kind of {@link StartHistory}. */
    START_HISTORY(12, "startHistory", Acl.WRITE | Acl.ADMIN, Growth.STATE),

    /** The kind of {@link Label}. */
    LABEL(13, "label", 0, Growth.NOTHING),

    /** The kind of {@link CreateStamped}. */
    CREATE_STAMPED(14, "create", Acl.CREATE, Growth.STATE, 2),

    /** The kind of {@link CheckSize}. */
    CHECK_SIZE(15, "check", Acl.READ, Growth.NOTHING, 2),

    /** The kind of {@link Move}. */
    MOVE(16, "move", Acl.DELETE, Growth.NOTHING, 2);

    private final int wireNumber;
    private final String title;
    private final int permission;
    private final Growth growth;
    private final int stateVersion;

    Kind(int wireNumber, String title, int permission, Growth growth) {
      this(wireNumber, title, permission, growth, 1);
    }

    Kind(int wireNumber, String title, int permission, Growth growth, int stateVersion) {
      this.stateVersion = stateVersion;
      this.wireNumber = wireNumber;
      this.title = title;
      this.permission = permission;
      this.growth = growth;
    }

    /** {@return the number in the log} Numbers are never reused. */
    public int wireNumber() {
      return wireNumber;
    }

    /** {@return the name in messages and metrics} */
    public String title() {
      return title;
    }

    /**
     * {@return the permission that the client needs: on the parent for create and delete, otherwise
     * on the znode} It is 0 for a multi and for the operations that serve only the others in one.
     */
    public int permission() {
      return permission;
    }

    /**
     * {@return the kind with that number}
     *
     * @param number the number in the log
     * @throws IllegalArgumentException if there is none
     */
    public static Kind ofWireNumber(int number) {
      return WireNumbers.find(values(), Kind::wireNumber, number, "unknown operation kind");
    }
  }

  /** An expected version that matches every version. */
  int ANY_VERSION = -1;

  /** {@return the kind of this operation} */
  Kind kind();

  /** {@return the path of the znode; the root for a multi} */
  String path();

  /** {@return the operations of a multi, otherwise this operation alone} */
  default List<WriteOp> ops() {
    return List.of(this);
  }

  /** {@return the name of the operation in messages} */
  default String title() {
    return kind().title();
  }

  /** {@return what grows} For a multi, the values of its operations count instead. */
  default Growth growth() {
    return kind().growth;
  }

  /** {@return the version of the state machine that must be in force} */
  default int stateVersion() {
    return kind().stateVersion;
  }

  /** {@return the data to store; null if there is none} */
  default byte @Nullable [] data() {
    return null;
  }

  /** {@return the access control list to store; empty if there is none} */
  default List<Acl> acl() {
    return List.of();
  }

  /** {@return how many missing parents the operation may create} */
  default int parents() {
    return 0;
  }

  /** {@return the largest size of the operation in a message, in bytes} */
  default long bytes() {
    byte[] data = data();
    long bytes = ReadOp.FIXED_BYTES + Utf8Size.of(path()) + (data == null ? 0 : data.length);
    for (Acl entry : acl()) {
      bytes += Utf8Size.of(entry);
    }
    return bytes;
  }

  private static String lengthOf(byte @Nullable [] data) {
    return data == null ? "null" : data.length + " bytes";
  }

  /**
   * Creates a znode.
   *
   * @param path the full path; for sequential modes the prefix, which may end in {@code /}
   * @param data the data, or null
   * @param mode the kind of the znode
   * @param acl the access control list, with at least one entry; empty if it is inherited
   * @param ttlMillis the time to live since the last change of the data; 0 for modes without one
   * @param expireAfterMillis the log time until the expiry, see {@link SetExpiry}; 0 for none
   * @param inheritsAcl whether the znode gets the list that its parent has at that moment
   * @param parents how many missing parents to create as containers, which inherit their lists
   */
  record Create(
      String path,
      byte @Nullable [] data,
      CreateMode mode,
      List<Acl> acl,
      long ttlMillis,
      long expireAfterMillis,
      boolean inheritsAcl,
      int parents)
      implements WriteOp {
    /** The largest number of parents that one operation creates. */
    public static final int PARENTS_MAX = 16;

    /** A longer path gets no parents, because each parent costs a walk along the path. */
    public static final int PARENTS_PATH_CHARS_MAX = 2 << 10;

    /**
     * Lowers the number of parents to the limits.
     *
     * @param path the full path; for sequential modes the prefix, which may end in {@code /}
     * @param data the data, or null
     * @param mode the kind of the znode
     * @param acl the access control list, with at least one entry; empty if it is inherited
     * @param ttlMillis the time to live since the last change of the data; 0 for modes without one
     * @param expireAfterMillis the log time until the expiry, see {@link SetExpiry}; 0 for none
     * @param inheritsAcl whether the znode gets the list that its parent has at that moment
     * @param parents how many missing parents to create as containers
     */
    public Create(
        String path,
        byte @Nullable [] data,
        CreateMode mode,
        List<Acl> acl,
        long ttlMillis,
        long expireAfterMillis,
        boolean inheritsAcl,
        int parents) {
      // Not compact, because JDK 17 would drop the annotation of the data.
      this.path = path;
      this.data = data;
      this.mode = mode;
      this.acl = acl;
      this.ttlMillis = ttlMillis;
      this.expireAfterMillis = expireAfterMillis;
      this.inheritsAcl = inheritsAcl;
      this.parents =
          path.length() > PARENTS_PATH_CHARS_MAX ? 0 : Math.max(0, Math.min(parents, PARENTS_MAX));
    }

    /**
     * Creates a znode with its own access control list.
     *
     * @param path the full path; for sequential modes the prefix, which may end in {@code /}
     * @param data the data, or null
     * @param mode the kind of the znode
     * @param acl the access control list, with at least one entry
     * @param ttlMillis the time to live since the last change of the data; 0 for modes without one
     * @param expireAfterMillis the log time until the expiry, see {@link SetExpiry}; 0 for none
     */
    public Create(
        String path,
        byte @Nullable [] data,
        CreateMode mode,
        List<Acl> acl,
        long ttlMillis,
        long expireAfterMillis) {
      this(path, data, mode, acl, ttlMillis, expireAfterMillis, false, 0);
    }

    /**
     * Creates a znode without expiry that inherits the access control list of its parent.
     *
     * @param path the full path; for sequential modes the prefix, which may end in {@code /}
     * @param data the data, or null
     * @param mode the kind of the znode
     */
    public Create(String path, byte @Nullable [] data, CreateMode mode) {
      this(path, data, mode, List.of(), 0, 0, true, 0);
    }

    /**
     * {@return a copy that also creates missing parents}
     *
     * @param count the largest number of parents to create
     */
    public Create withParents(int count) {
      return new Create(path, data, mode, acl, ttlMillis, expireAfterMillis, inheritsAcl, count);
    }

    @Override
    public Kind kind() {
      return Kind.CREATE;
    }

    /** Shows the length of the data instead of its content. */
    @Override
    public String toString() {
      return "Create[path=%s, data=%s, mode=%s, acl=%s, ttlMillis=%d, expireAfterMillis=%d%s]"
          .formatted(
              path,
              lengthOf(data),
              mode,
              inheritsAcl ? "inherited" : acl,
              ttlMillis,
              expireAfterMillis,
              parents == 0 ? "" : ", parents=" + parents);
    }
  }

  /**
   * Creates a persistent znode with a time and a serial number in its name. It inherits the access
   * control list of its parent.
   *
   * @param path the template, with {@code {time}} and {@code {serial}} in its last name
   * @param data the data, or null
   * @param afterMillis the time in the name is at least so much after the log time
   * @param notBeforeMillis the earliest time in the name, since 1970
   */
  record CreateStamped(String path, byte @Nullable [] data, long afterMillis, long notBeforeMillis)
      implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.CREATE_STAMPED;
    }

    /** Shows the length of the data instead of its content. */
    @Override
    public String toString() {
      return "CreateStamped[path=%s, data=%s, afterMillis=%d, notBeforeMillis=%d]"
          .formatted(path, lengthOf(data), afterMillis, notBeforeMillis);
    }
  }

  /**
   * Fails if a subtree exceeds a limit. Changes nothing.
   *
   * @param path the root of the subtree
   * @param descendantsMax the largest number of znodes below the root
   * @param bytesMax the largest sum of the data, including that of the root
   */
  record CheckSize(String path, long descendantsMax, long bytesMax) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.CHECK_SIZE;
    }
  }

  /**
   * Moves the first children of a znode to another one. The class {@code io.quorate.client.Move}
   * has the rules.
   *
   * @param path the parent of the children
   * @param to their new parent
   * @param limit the largest number of children
   * @param ranges the names to move, in this order
   * @param onlyDue whether a range ends at the first name whose time is after the log time
   * @param dropChars how many characters to remove from the start of each name
   * @param prefix takes the place of these characters
   * @param dueAfterMillis the time in a new name is at least so much after the log time, or {@link
   *     #KEEPS_TIME}
   * @param withData whether the result has the data
   * @param marker how the move depends on another znode
   * @param markerPath the path of that znode; empty without a marker
   */
  record Move(
      String path,
      String to,
      int limit,
      List<Range> ranges,
      boolean onlyDue,
      int dropChars,
      String prefix,
      long dueAfterMillis,
      boolean withData,
      Marker marker,
      String markerPath)
      implements WriteOp {
    /** The largest {@link #limit}. */
    public static final int LIMIT_MAX = 256;

    /** The largest number of ranges. */
    public static final int RANGES_MAX = 32;

    /** The longest {@link #prefix}. */
    public static final int PREFIX_CHARS_MAX = 256;

    /** The longest data of a marker that is {@link Marker#ADDRESSED}. */
    public static final int ADDRESS_BYTES_MAX = 64;

    /** The {@link #dueAfterMillis} that leaves the time in a name as it is. */
    public static final long KEEPS_TIME = -1;

    /** The size of a range in a message without its texts. */
    private static final int RANGE_BYTES = 16;

    /** The meanings of a marker. */
    public enum Marker {
      /** There is no marker. */
      NONE(0),
      /** Nothing moves if the znode exists. */
      UNLESS(1),
      /** Nothing moves if the znode exists. It is created if a child has moved. */
      CLAIMING(2),
      /** The znode is deleted if nothing has moved. */
      PASSING(3),
      /**
       * Nothing moves unless the znode exists. Its data precedes each new name, and it is deleted
       * if a child has moved.
       */
      ADDRESSED(4);

      private final int wireNumber;

      Marker(int wireNumber) {
        this.wireNumber = wireNumber;
      }

      /** {@return the number in messages and in the log} */
      public int wireNumber() {
        return wireNumber;
      }

      /**
       * {@return the marker with that number}
       *
       * @param number the number in a message or in the log
       * @throws IllegalArgumentException if there is none
       */
      public static Marker ofWireNumber(int number) {
        return WireNumbers.find(values(), Marker::wireNumber, number, "unknown kind of marker");
      }
    }

    /**
     * The names with a common start.
     *
     * @param prefix the start of the names
     * @param before only smaller names; empty for all
     */
    public record Range(String prefix, String before) {
      /** {@return whether the texts have no surrogates, whose order differs in UTF-8} */
      public boolean isValid() {
        return hasNoSurrogate(prefix) && hasNoSurrogate(before);
      }

      private static boolean hasNoSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
          if (Character.isSurrogate(text.charAt(i))) {
            return false;
          }
        }
        return true;
      }
    }

    /**
     * {@return the same move with each of its paths replaced}
     *
     * @param mapping returns the new path for an old one
     */
    public Move withPaths(UnaryOperator<String> mapping) {
      return new Move(
          mapping.apply(path),
          mapping.apply(to),
          limit,
          ranges,
          onlyDue,
          dropChars,
          prefix,
          dueAfterMillis,
          withData,
          marker,
          marker == Marker.NONE ? markerPath : mapping.apply(markerPath));
    }

    @Override
    public Kind kind() {
      return Kind.MOVE;
    }

    @Override
    public Growth growth() {
      return marker == Marker.CLAIMING ? Growth.STATE : WriteOp.super.growth();
    }

    @Override
    public long bytes() {
      long bytes = WriteOp.super.bytes() + Utf8Size.of(List.of(to, prefix, markerPath));
      for (Range range : ranges) {
        bytes += RANGE_BYTES + Utf8Size.of(range.prefix()) + Utf8Size.of(range.before());
      }
      return bytes;
    }
  }

  /**
   * Deletes a znode without children, if its version matches.
   *
   * @param path the path of the znode
   * @param expectedVersion {@link #ANY_VERSION} matches every version
   */
  record Delete(String path, int expectedVersion) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.DELETE;
    }
  }

  /**
   * Replaces the data of a znode, if its version matches.
   *
   * @param path the path of the znode
   * @param data the data, or null
   * @param expectedVersion {@link #ANY_VERSION} matches every version
   */
  record SetData(String path, byte @Nullable [] data, int expectedVersion) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.SET_DATA;
    }

    /** Shows the length of the data instead of its content. */
    @Override
    public String toString() {
      return "SetData[path=%s, data=%s, expectedVersion=%d]"
          .formatted(path, lengthOf(data), expectedVersion);
    }
  }

  /**
   * Fails unless the znode exists and has that version. Changes nothing.
   *
   * @param path the path of the znode
   * @param expectedVersion {@link #ANY_VERSION} matches every version
   */
  record CheckVersion(String path, int expectedVersion) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.CHECK_VERSION;
    }
  }

  /**
   * Fails unless the znode exists and was created at {@code expectedCzxid}. Changes nothing. This
   * operation guards every grant.
   *
   * @param path the path of the znode
   * @param expectedCzxid the expected zxid of the creation
   */
  record CheckCzxid(String path, long expectedCzxid) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.CHECK_CZXID;
    }
  }

  /**
   * Replaces the access control list, if its version matches. Fires no watch and changes nothing
   * else.
   *
   * @param path the path of the znode
   * @param acl the new list
   * @param expectedAversion {@link #ANY_VERSION} matches every version
   */
  record SetAcl(String path, List<Acl> acl, int expectedAversion) implements WriteOp {
    /**
     * Copies the list.
     *
     * @param path the path of the znode
     * @param acl the new list
     * @param expectedAversion {@link #ANY_VERSION} matches every version
     */
    public SetAcl {
      acl = List.copyOf(acl);
    }

    @Override
    public Kind kind() {
      return Kind.SET_ACL;
    }
  }

  /**
   * Sets or renews the expiry of a znode. The ensemble deletes the znode when {@code
   * expireAfterMillis} of log time have passed since this entry, as soon as it has no children.
   * Fires no watch and changes neither version nor mzxid.
   *
   * <p>A new or earlier expiry is a deletion, so it also needs {@link Acl#DELETE} on the parent.
   *
   * @param path the path of the znode
   * @param expireAfterMillis 0 removes the expiry
   */
  record SetExpiry(String path, long expireAfterMillis) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.SET_EXPIRY;
    }
  }

  /**
   * Describes the writes of its multi at and below a path, for the audit log, the history and each
   * {@link Protection}. A multi can have one label, which must precede its writes.
   *
   * @param path the root of the writes
   * @param name the kind of the transaction: up to 32 lowercase letters, digits and hyphens
   * @param text any text; may be empty
   */
  record Label(String path, String name, String text) implements WriteOp {

    @Override
    public Kind kind() {
      return Kind.LABEL;
    }

    /** {@return whether the path, the name and the text are valid} */
    public boolean isValid() {
      return ZnodePath.isValid(path)
          && name.matches("[a-z0-9-]{1,32}")
          && Utf8Size.of(text) <= DataLimits.LABEL_BYTES_MAX;
    }

    @Override
    public long bytes() {
      return WriteOp.super.bytes() + Utf8Size.of(List.of(name, text));
    }
  }

  /**
   * Turns the history on for the znodes that its multi then writes at and below a path. A new znode
   * without data gets it for its whole subtree. A multi can have one such operation.
   *
   * @param path the root of the writes
   * @param levels how many of the path and its nearest ancestors get a history for their subtrees,
   *     if the multi creates them without data
   * @param after the multi fails if the path has a change with a higher number; -1 for no condition
   * @param restores the number whose data the multi restores, or -1. A restored znode that was
   *     deleted gets its former access control list
   */
  record KeepHistory(String path, int levels, long after, long restores) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.KEEP_HISTORY;
    }
  }

  /**
   * Turns the history of an existing subtree on. Needs WRITE or ADMIN on each of its znodes. The
   * history stays on until the root is deleted and its last change has left the history.
   *
   * @param path the root of the subtree
   */
  record StartHistory(String path) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.START_HISTORY;
    }
  }

  /**
   * Erases the old data of a value. The authors and labels stay.
   *
   * @param path the path of the value, which may be deleted
   */
  record PurgeHistory(String path) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.PURGE_HISTORY;
    }
  }

  /**
   * A read as one operation of a multi. It sees the changes of the operations before it, and if it
   * fails, the multi fails. Only allowed in a multi.
   *
   * @param op the read
   */
  record Read(ReadOp op) implements WriteOp {
    @Override
    public Kind kind() {
      return Kind.READ;
    }

    @Override
    public String path() {
      return op.path();
    }

    @Override
    public String title() {
      return op.title();
    }

    @Override
    public long bytes() {
      return op.bytes();
    }
  }

  /**
   * Applies all operations at one zxid, or none. Not empty, and without another multi.
   *
   * @param ops the operations, in order
   */
  record Multi(List<WriteOp> ops) implements WriteOp {
    /**
     * Checks and copies the list.
     *
     * @param ops the operations, in order
     * @throws IllegalArgumentException if it is empty or contains a multi
     */
    public Multi {
      ops = List.copyOf(ops);
      if (ops.isEmpty()) {
        throw new IllegalArgumentException("a multi needs at least one operation");
      }
      for (WriteOp op : ops) {
        if (op instanceof Multi) {
          throw new IllegalArgumentException("a multi cannot contain another multi");
        }
      }
    }

    @Override
    public Kind kind() {
      return Kind.MULTI;
    }

    @Override
    public int stateVersion() {
      int version = 1;
      for (WriteOp op : ops) {
        version = Math.max(version, op.stateVersion());
      }
      return version;
    }

    @Override
    public String path() {
      return ZnodePath.ROOT;
    }

    @Override
    public long bytes() {
      long bytes = 0;
      for (WriteOp op : ops) {
        bytes += op.bytes();
      }
      return bytes;
    }
  }
}
