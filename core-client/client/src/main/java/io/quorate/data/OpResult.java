package io.quorate.data;

import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The answer to an operation: its result, or a {@link Failure}. */
public sealed interface OpResult {
  /** The largest size of a result in a message without its texts and data, in bytes. */
  long FIXED_BYTES = 160;

  /** Returns the stat that was read, or the stat after the change; null if there is none. */
  default @Nullable ZnodeStat stat() {
    return null;
  }

  /** Returns the largest size of the result in a message, in bytes. */
  default long bytes() {
    return FIXED_BYTES;
  }

  /** Returns the same result with each of its paths replaced. */
  default OpResult withPaths(UnaryOperator<String> mapping) {
    return this;
  }

  /** The znode was created under this path, which for sequential modes includes the digits. */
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

  /** The data was replaced. */
  record DataSet(ZnodeStat stat) implements OpResult {}

  /** The condition was met. */
  record Checked() implements OpResult {}

  /** All operations of a multi were applied. There is one result per operation, in order. */
  record MultiDone(List<OpResult> results) implements OpResult {
    public MultiDone {
      results = List.copyOf(results);
    }

    @Override
    public long bytes() {
      return results.stream().mapToLong(OpResult::bytes).sum();
    }

    @Override
    public MultiDone withPaths(UnaryOperator<String> mapping) {
      return new MultiDone(results.stream().map(result -> result.withPaths(mapping)).toList());
    }
  }

  /** The access control list was replaced. */
  record AclSet(ZnodeStat stat) implements OpResult {}

  /** The expiry was set. */
  record ExpirySet(ZnodeStat stat) implements OpResult {}

  /** An access control list. */
  record AclRead(List<Acl> acl, ZnodeStat stat) implements OpResult {
    public AclRead {
      acl = List.copyOf(acl);
    }

    @Override
    public long bytes() {
      return FIXED_BYTES + acl.stream().mapToLong(Acl::bytes).sum();
    }
  }

  /**
   * The conditions under which the ensemble deletes a znode.
   *
   * @param ttlMillis the time to live; 0 for none
   * @param expiresAtMillis the expiry, without the time to live; 0 for none
   */
  record Lifetime(boolean container, long ttlMillis, long expiresAtMillis) implements OpResult {}

  /** A number of znodes. */
  record Count(long count) implements OpResult {}

  /**
   * A page of paths.
   *
   * @param more whether there are paths after the last one
   */
  record Paths(List<String> paths, boolean more) implements OpResult {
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

  /** The identities of the client. */
  record Identities(List<Identity> identities) implements OpResult {
    public Identities {
      identities = List.copyOf(identities);
    }

    @Override
    public long bytes() {
      return FIXED_BYTES + identities.stream().mapToLong(Identity::bytes).sum();
    }
  }

  /**
   * The watches have moved to the new connection.
   *
   * @param resync whether the server's history does not reach back far enough, so that persistent
   *     watches may have missed changes
   */
  record WatchesResumed(boolean resync) implements OpResult {}

  /** The data and the stat of a znode. */
  record Data(byte @Nullable [] data, ZnodeStat stat) implements OpResult {
    @Override
    public long bytes() {
      return FIXED_BYTES + (data == null ? 0 : data.length);
    }
  }

  /** The stat of a znode; null if it does not exist. */
  record Existence(@Nullable ZnodeStat stat) implements OpResult {}

  /**
   * A page of children.
   *
   * @param more whether there are names after the last one
   */
  record ChildNames(List<String> names, boolean more, ZnodeStat stat) implements OpResult {
    public ChildNames {
      names = List.copyOf(names);
    }

    @Override
    public long bytes() {
      return FIXED_BYTES + Utf8Size.of(names);
    }
  }

  /** Success without a result, for example of a sync or of a new watch. */
  record Done() implements OpResult {}

  /**
   * The operation has failed. Nothing was changed, unless the code is {@link
   * ErrorCode#OUTCOME_UNKNOWN}.
   *
   * @param opIndex the index of the failed operation in its multi; 0 for a single operation
   * @param expected the expected version or czxid, or the limit; 0 if there is none
   * @param found the value that differs from it; 0 if there is none
   */
  record Failure(ErrorCode code, int opIndex, long expected, long found) implements OpResult {
    public static Failure of(ErrorCode code) {
      return new Failure(code, 0, 0, 0);
    }
  }
}
