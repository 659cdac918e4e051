package io.quorate.data.internal;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The answer to an operation: its result, or a {@link Failure}. */
public sealed interface OpResult {
  /** The largest size of a result in a message without its texts and data, in bytes. */
  long FIXED_BYTES = 160;

  /** {@return the stat that was read, or the stat after the change; null if there is none} */
  default @Nullable ZnodeStat stat() {
    return null;
  }

  /** {@return the largest size of the result in a message, in bytes} */
  default long bytes() {
    return FIXED_BYTES;
  }

  /**
   * {@return the same result with each of its paths replaced}
   *
   * @param mapping returns the new path for an old one
   */
  default OpResult withPaths(UnaryOperator<String> mapping) {
    return this;
  }

  /**
   * The znode was created.
   *
   * @param path its path, including the digits of sequential modes
   * @param stat the stat of the znode
   */
  record Created(String path, ZnodeStat stat) implements OpResult {
    @Override
    public long bytes() {
      return FIXED_BYTES + Utf8Size.of(path);
    }

    @Override
    public Created withPaths(UnaryOperator<String> mapping) {
      return new Created(mapping.apply(path), stat);
    }
  }

  /** The znode was deleted. */
  record Deleted() implements OpResult {}

  /**
   * The data, the access control list or the expiry of a znode was set.
   *
   * @param stat the stat after the change
   */
  record Changed(ZnodeStat stat) implements OpResult {}

  /** The condition was met. */
  record Checked() implements OpResult {}

  /**
   * All operations of a multi were applied.
   *
   * @param results one result for each operation, in order
   */
  record MultiDone(List<OpResult> results) implements OpResult {
    /**
     * Copies the list.
     *
     * @param results one result for each operation, in order
     */
    public MultiDone {
      results = List.copyOf(results);
    }

    @Override
    public long bytes() {
      long bytes = 0;
      for (OpResult result : results) {
        bytes += result.bytes();
      }
      return bytes;
    }

    @Override
    public MultiDone withPaths(UnaryOperator<String> mapping) {
      return new MultiDone(results.stream().map(result -> result.withPaths(mapping)).toList());
    }
  }

  /**
   * An access control list.
   *
   * @param acl the entries
   * @param stat the stat of the znode
   */
  record AclRead(List<Acl> acl, ZnodeStat stat) implements OpResult {
    /**
     * Copies the list.
     *
     * @param acl the entries
     * @param stat the stat of the znode
     */
    public AclRead {
      acl = List.copyOf(acl);
    }

    @Override
    public long bytes() {
      return FIXED_BYTES + acl.stream().mapToLong(Utf8Size::of).sum();
    }
  }

  /**
   * The conditions under which the ensemble deletes a znode.
   *
   * @param container whether the znode is deleted some time after its last child
   * @param ttlMillis the time to live; 0 for none
   * @param expiresAtMillis the expiry, without the time to live; 0 for none
   * @param sessionTimeoutMillis the timeout of the owner's session; 0 unless it is ephemeral
   */
  record Lifetime(
      boolean container, long ttlMillis, long expiresAtMillis, long sessionTimeoutMillis)
      implements OpResult {}

  /**
   * A number of znodes.
   *
   * @param count the number of descendants
   */
  record Count(long count) implements OpResult {}

  /**
   * A page of paths.
   *
   * @param paths in path order
   * @param more whether there are paths after the last one
   */
  record Paths(List<String> paths, boolean more) implements OpResult {
    /**
     * Copies the list.
     *
     * @param paths in path order
     * @param more whether there are paths after the last one
     */
    public Paths {
      paths = List.copyOf(paths);
    }

    @Override
    public long bytes() {
      return FIXED_BYTES + Utf8Size.of(paths);
    }

    @Override
    public Paths withPaths(UnaryOperator<String> mapping) {
      return new Paths(paths.stream().map(mapping).toList(), more);
    }
  }

  /**
   * The identities of the client.
   *
   * @param identities the address, and one for each accepted credential
   */
  record Identities(List<Identity> identities) implements OpResult {
    /**
     * Copies the list.
     *
     * @param identities the address, and one for each accepted credential
     */
    public Identities {
      identities = List.copyOf(identities);
    }

    @Override
    public long bytes() {
      return FIXED_BYTES + identities.stream().mapToLong(Utf8Size::of).sum();
    }
  }

  /**
   * The watches have moved to the new connection.
   *
   * @param resync whether the server's history does not reach back far enough, so that persistent
   *     watches may have missed changes
   */
  record WatchesResumed(boolean resync) implements OpResult {}

  /**
   * The data and the stat of a znode.
   *
   * @param data the data, or null
   * @param stat the stat of the znode
   */
  record Data(byte @Nullable [] data, ZnodeStat stat) implements OpResult {
    @Override
    public long bytes() {
      return FIXED_BYTES + (data == null ? 0 : data.length);
    }
  }

  /**
   * The result of an exists.
   *
   * @param stat the stat of the znode; null if it does not exist
   */
  record Existence(@Nullable ZnodeStat stat) implements OpResult {}

  /**
   * A page of children.
   *
   * @param names in name order
   * @param more whether there are names after the last one
   * @param stat the stat of the parent
   */
  record ChildNames(List<String> names, boolean more, ZnodeStat stat) implements OpResult {
    /**
     * Copies the list.
     *
     * @param names in name order
     * @param more whether there are names after the last one
     * @param stat the stat of the parent
     */
    public ChildNames {
      names = List.copyOf(names);
    }

    @Override
    public long bytes() {
      return FIXED_BYTES + Utf8Size.of(names);
    }
  }

  /**
   * The result of {@link WriteOp.KeepHistory}.
   *
   * @param number the number of the transaction in the history; 0 if it changed only folders or
   *     ephemeral znodes
   * @param timeMillis its log time, since 1970
   * @param author the identities of the client, as the servers know them
   */
  record Recorded(long number, long timeMillis, String author) implements OpResult {
    @Override
    public long bytes() {
      return FIXED_BYTES + Utf8Size.of(author);
    }
  }

  /**
   * A page of the changes that the client may see.
   *
   * @param entries value by value, each with its newest change first
   * @param nextKey where the next page begins; empty on the last page
   * @param newest the number of the newest change at or below the path; 0 if there is none
   * @param completeAfter the newest change that is missing because it was dropped or is unreadable
   * @param isOn whether the history records each write of the path
   */
  record HistoryPage(
      List<HistoryEntry> entries, String nextKey, long newest, long completeAfter, boolean isOn)
      implements OpResult {
    @Override
    public long bytes() {
      return FIXED_BYTES
          + Utf8Size.of(nextKey)
          + entries.stream().mapToLong(HistoryEntry::bytes).sum();
    }
  }

  /**
   * A page of children with their data.
   *
   * @param children in name order
   * @param more whether there are children after the last one
   */
  record ChildZnodes(List<Child> children, boolean more) implements OpResult {
    /**
     * One child.
     *
     * @param name its name, without the path
     * @param znode null if the child needs a read of its own
     */
    public record Child(String name, @Nullable Data znode) {}

    /**
     * Copies the list.
     *
     * @param children in name order
     * @param more whether there are children after the last one
     */
    public ChildZnodes {
      children = List.copyOf(children);
    }

    @Override
    public long bytes() {
      long bytes = FIXED_BYTES;
      for (Child child : children) {
        Data znode = child.znode();
        bytes += Utf8Size.of(child.name()) + (znode == null ? FIXED_BYTES : znode.bytes());
      }
      return bytes;
    }
  }

  /**
   * The result of {@link WriteOp.Move}.
   *
   * @param timeMillis the log time, since 1970
   * @param blocked whether the marker has prevented the move
   * @param children in the order in which they were moved
   * @param remaining the first name that is left under the prefix of each range that has one
   */
  record Moved(long timeMillis, boolean blocked, List<Child> children, List<String> remaining)
      implements OpResult {
    /** The largest size of a child in a message without its name and data, in bytes. */
    public static final int CHILD_BYTES = 32;

    /**
     * One moved child.
     *
     * @param name its new name
     * @param ctimeMillis the time of its first creation
     * @param data empty unless the move has asked for it
     */
    public record Child(String name, long ctimeMillis, byte[] data) {}

    @Override
    public long bytes() {
      long bytes = FIXED_BYTES + Utf8Size.of(remaining);
      for (Child child : children) {
        bytes += CHILD_BYTES + Utf8Size.of(child.name()) + child.data().length;
      }
      return bytes;
    }
  }

  /**
   * The result of {@link ReadOp.EnsembleInfo}.
   *
   * @param stateVersion the version of the state machine that is in force
   * @param timeMillis the present time of the server, since 1970
   */
  record EnsembleInfo(int stateVersion, long timeMillis) implements OpResult {
    /**
     * {@return the version that an answer shows} A server that knows only version 1 answers with
     * {@link Identities}.
     *
     * @param answer a successful answer to {@link ReadOp.EnsembleInfo}
     */
    public static int versionIn(OpResult answer) {
      return answer instanceof EnsembleInfo info ? info.stateVersion() : 1;
    }
  }

  /** Success without a result, for example of a sync or of a new watch. */
  record Done() implements OpResult {}

  /**
   * The operation has failed. Nothing was changed, unless the code is {@link
   * ErrorCode#OUTCOME_UNKNOWN}.
   *
   * @param code the reason
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   * @param expected the expected version or czxid, or the limit; 0 if there is none
   * @param found the value that differs from it, or the {@link #parentLevel}; 0 if there is none
   */
  record Failure(ErrorCode code, int opIndex, long expected, long found) implements OpResult {
    /**
     * {@return the failure of a single operation, without values}
     *
     * @param code the reason
     */
    public static Failure of(ErrorCode code) {
      return new Failure(code, 0, 0, 0);
    }

    /**
     * {@return how many levels above the path of a create the refused parent is} It is 0 if the
     * znode itself was refused, or if the reason does not depend on a single parent.
     */
    public long parentLevel() {
      return namesParent() ? found : 0;
    }

    /** {@return this refusal of a missing parent as the failure of its child} */
    public Failure forChild() {
      return namesParent() ? new Failure(code, opIndex, expected, found + 1) : this;
    }

    private boolean namesParent() {
      return code == ErrorCode.NO_AUTH || code == ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
    }
  }
}
