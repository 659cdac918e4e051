package io.quorate.client;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.Utf8Size;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a {@link QuorateClient#multi(List) multi}.
 *
 * <p>The factory methods send nothing. They throw {@link IllegalArgumentException} if the path is
 * invalid. Threads can share an operation.
 *
 * <p>Byte arrays are not copied. Do not change an array after you have passed it in.
 */
public final class Op {
  private final Function<String, WriteOp> withPath;
  private final WriteOp write;
  private final boolean guard;

  private Op(String path, Function<String, WriteOp> withPath) {
    this(path, withPath, false);
  }

  private Op(String path, Function<String, WriteOp> withPath, boolean guard) {
    this.withPath = withPath;
    this.write = withPath.apply(path);
    this.guard = guard;
  }

  /**
   * Makes the multi fail unless the znode exists and has this version.
   *
   * @param path the path of the znode
   * @param version the expected version of the data; -1 for any
   * @return the operation
   */
  public static Op check(String path, int version) {
    return new Op(Paths.valid(path), at -> new WriteOp.CheckVersion(at, version));
  }

  /**
   * Makes the multi fail unless the znode exists and was created at this zxid.
   *
   * @param path the path of the znode
   * @param czxid the expected zxid of the creation
   * @return the operation
   */
  public static Op checkCzxid(String path, long czxid) {
    return new Op(Paths.valid(path), at -> new WriteOp.CheckCzxid(at, czxid));
  }

  /**
   * Makes the multi fail with {@link GrantLostException} unless the znode of a grant still exists.
   *
   * <p>This is for authors of recipes. With a lock, call {@code Grant.guard()} instead, because
   * several grants can use one znode.
   *
   * @param path the znode of the grant
   * @param czxid the zxid at which this znode was created
   * @return the operation
   */
  public static Op guard(String path, long czxid) {
    return new Op(Paths.valid(path), at -> new WriteOp.CheckCzxid(at, czxid), true);
  }

  /**
   * Replaces the data of a znode.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @return the operation
   */
  public static Op set(String path, byte @Nullable [] data) {
    return set(path, data, WriteOp.ANY_VERSION);
  }

  /**
   * Replaces the data of a znode if it has this version.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @param version the expected version of the data; -1 for any
   * @return the operation
   */
  public static Op set(String path, byte @Nullable [] data, int version) {
    return new Op(Paths.valid(path), at -> new WriteOp.SetData(at, data, version));
  }

  /**
   * Creates a persistent znode.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @return the operation
   */
  public static Op create(String path, byte @Nullable [] data) {
    return create(path, data, CreateMode.PERSISTENT);
  }

  /**
   * Creates a znode, for example an ephemeral or sequential one.
   *
   * @param path the path; for sequential modes its prefix, which may end in a slash
   * @param data the data, at most 1 MiB, or null
   * @param mode the kind of the znode
   * @return the operation
   * @throws IllegalArgumentException if the mode needs a time to live and has none
   */
  public static Op create(String path, byte @Nullable [] data, CreateMode mode) {
    return create(path, data, CreateOptions.of(mode));
  }

  /**
   * Creates a znode with an access control list or an expiry.
   *
   * @param path the path; for sequential modes its prefix, which may end in a slash
   * @param data the data, at most 1 MiB, or null
   * @param options the mode, the access control list and the lifetime
   * @return the operation
   * @throws IllegalArgumentException if the mode needs a time to live and has none
   */
  public static Op create(String path, byte @Nullable [] data, CreateOptions options) {
    options.requireComplete();
    // Counted in the caller's path, so that a missing namespace never becomes a container.
    int parents =
        options.createsParents() ? (int) path.chars().filter(c -> c == '/').count() - 1 : 0;
    return new Op(
        Paths.validToCreate(path, options.mode()),
        at ->
            new WriteOp.Create(
                at,
                data,
                options.mode(),
                options.acl(),
                options.ttl().toMillis(),
                options.expireAfter().toMillis(),
                options.acl().isEmpty(),
                parents));
  }

  /**
   * Creates a persistent znode whose name has a time and a serial number from the servers. It
   * inherits the access control list of its parent, which must exist.
   *
   * <p>In the last name of the template, each {@code {time}} becomes 13 digits: the later one of
   * the log time plus {@code after}, and {@code notBefore}, in milliseconds since 1970. Each {@code
   * {serial}} becomes 19 hexadecimal digits, which increase with each operation of the ensemble.
   *
   * @param template the path, for example {@code /jobs/@{time}-{serial}}
   * @param data the data, at most 1 MiB, or null
   * @param after the delay; {@link Duration#ZERO} for none
   * @param notBefore the earliest time; {@link Instant#EPOCH} for none
   * @return the operation, whose result is {@link MultiResult#created}
   * @throws IllegalArgumentException if the delay is negative
   */
  public static Op createStamped(
      String template, byte @Nullable [] data, Duration after, Instant notBefore) {
    long afterMillis = delayMillis(after);
    long notBeforeMillis =
        notBefore.isAfter(Instant.EPOCH)
            ? delayMillis(Duration.ofSeconds(notBefore.getEpochSecond(), notBefore.getNano()))
            : 0;
    return new Op(
        Paths.valid(template),
        at -> new WriteOp.CreateStamped(at, data, afterMillis, notBeforeMillis));
  }

  /** Rounds up, so that nothing is due too early. */
  static long delayMillis(Duration delay) {
    if (delay.isNegative()) {
      throw new IllegalArgumentException("expected a delay of 0 or more, found " + delay);
    }
    return delay.getSeconds() >= Long.MAX_VALUE / 1000
        ? Long.MAX_VALUE
        : delay.toMillis() + (delay.getNano() % 1_000_000 == 0 ? 0 : 1);
  }

  /**
   * Makes the multi fail with {@link QuotaExceededException} if a subtree exceeds a limit. It sees
   * the changes of the operations before it, and takes constant time. Needs READ on the znode.
   *
   * @param path the root of the subtree
   * @param descendantsMax the most znodes below the root; {@link Long#MAX_VALUE} for no limit
   * @param bytesMax the most data, including that of the root; {@link Long#MAX_VALUE} for no limit
   * @return the operation
   */
  public static Op checkSize(String path, long descendantsMax, long bytesMax) {
    return new Op(Paths.valid(path), at -> new WriteOp.CheckSize(at, descendantsMax, bytesMax));
  }

  /**
   * Moves the first children of a znode to another parent.
   *
   * @param move the parents and the options
   * @return the operation, whose result is {@link MultiResult#moved}
   */
  public static Op move(Move move) {
    return new Op(move.write().path(), at -> move.write());
  }

  /**
   * Deletes a znode. The multi fails if it has children.
   *
   * @param path the path of the znode
   * @return the operation
   */
  public static Op delete(String path) {
    return delete(path, WriteOp.ANY_VERSION);
  }

  /**
   * Deletes a znode if it has this version.
   *
   * @param path the path of the znode
   * @param version the expected version of the data; -1 for any
   * @return the operation
   */
  public static Op delete(String path, int version) {
    return new Op(Paths.valid(path), at -> new WriteOp.Delete(at, version));
  }

  /**
   * Replaces the access control list of a znode.
   *
   * @param path the path of the znode
   * @param acl the new list, with at least one entry
   * @return the operation
   * @throws IllegalArgumentException if the list is empty
   */
  public static Op setAcl(String path, List<Acl> acl) {
    return setAcl(path, acl, WriteOp.ANY_VERSION);
  }

  /**
   * Replaces the access control list of a znode if the list has this version.
   *
   * @param path the path of the znode
   * @param acl the new list, with at least one entry
   * @param aversion the expected {@code stat.aversion()}
   * @return the operation
   * @throws IllegalArgumentException if the list is empty
   */
  public static Op setAcl(String path, List<Acl> acl, int aversion) {
    if (acl.isEmpty()) {
      throw new IllegalArgumentException("an access control list needs at least one entry");
    }
    List<Acl> entries = List.copyOf(acl);
    return new Op(Paths.valid(path), at -> new WriteOp.SetAcl(at, entries, aversion));
  }

  /**
   * Sets or renews the expiry of a znode. See {@link QuorateClient#setExpiry}.
   *
   * @param path the path of the znode
   * @param after the time until the expiry, from 1 ms to 2^40 - 1 ms
   * @return the operation
   * @throws IllegalArgumentException if the time is outside this range
   */
  public static Op setExpiry(String path, Duration after) {
    long millis = CreateOptions.requireWithinLimits(after, "expiry").toMillis();
    return new Op(Paths.valid(path), at -> new WriteOp.SetExpiry(at, millis));
  }

  /**
   * Removes the expiry of a znode.
   *
   * @param path the path of the znode
   * @return the operation
   */
  public static Op clearExpiry(String path) {
    return new Op(Paths.valid(path), at -> new WriteOp.SetExpiry(at, 0));
  }

  /**
   * Describes the writes of the multi at and below a path. The audit log and the history show the
   * label. A protected subtree accepts only some kinds.
   *
   * @param path the root of the writes
   * @param kind up to 32 lowercase letters, digits and hyphens
   * @param text up to 2 KiB; may be empty
   * @return the operation, which must precede the writes of its multi
   * @throws IllegalArgumentException if the kind or the text is invalid
   */
  public static Op label(String path, String kind, String text) {
    if (!new WriteOp.Label(Paths.valid(path), kind, text).isValid()) {
      throw new IllegalArgumentException(
          "Expected a label with a kind such as 'import' and at most %d bytes of text, found '%s' with %d."
              .formatted(DataLimits.LABEL_BYTES_MAX, kind, Utf8Size.of(text)));
    }
    return new Op(path, at -> new WriteOp.Label(at, kind, text));
  }

  /**
   * Turns the history on for the znodes that the multi then writes at and below a path. This is for
   * authors of recipes. Applications use {@code Quorate.releases}.
   *
   * @param path the root of the writes
   * @param levels how many of the path and its nearest ancestors get a history for their subtrees,
   *     if the multi creates them without data
   * @param after the multi fails if the path has a change with a higher number; -1 for no condition
   * @param restores the number whose data the multi restores, or -1. A restored znode that was
   *     deleted gets its former access control list
   * @return the operation, of which a multi can have one
   */
  public static Op keepHistory(String path, int levels, long after, long restores) {
    return new Op(Paths.valid(path), at -> new WriteOp.KeepHistory(at, levels, after, restores));
  }

  /**
   * Turns the history of an existing subtree on. Needs WRITE or ADMIN on each of its znodes.
   *
   * @param path the root of the subtree
   * @return the operation
   */
  public static Op startHistory(String path) {
    return new Op(Paths.valid(path), WriteOp.StartHistory::new);
  }

  /**
   * Erases the old data of a value from the history. Needs the permission ADMIN on the value.
   *
   * @param path the path of the value, which may be deleted
   * @return the operation
   */
  public static Op purgeHistory(String path) {
    return new Op(Paths.valid(path), WriteOp.PurgeHistory::new);
  }

  // ---- reads; they see the changes of the operations before them --------------------------------

  /**
   * Reads the data and the stat of a znode. The multi fails if the znode does not exist.
   *
   * @param path the path of the znode
   * @return the operation
   */
  public static Op get(String path) {
    return read(path, ReadOp.Get::new);
  }

  /**
   * Reads the stat of a znode. The multi does not fail if the znode does not exist.
   *
   * @param path the path of the znode
   * @return the operation
   */
  public static Op exists(String path) {
    return read(path, ReadOp.Exists::new);
  }

  /**
   * Reads one page of the children of a znode, in name order.
   *
   * @param path the path of the parent
   * @param afterName the page starts after this name; empty for the first page
   * @param limit the largest number of names, from 1 to {@link QuorateClient#PAGE_MAX}
   * @return the operation
   * @throws IllegalArgumentException if the limit is outside this range
   */
  public static Op children(String path, String afterName, int limit) {
    return read(path, at -> new ReadOp.Children(at, afterName, Paths.validLimit(limit)));
  }

  /**
   * Reads the access control list of a znode.
   *
   * @param path the path of the znode
   * @return the operation
   */
  public static Op getAcl(String path) {
    return read(path, ReadOp.GetAcl::new);
  }

  /**
   * Counts the znodes below a znode, at any depth.
   *
   * @param path the path of the znode
   * @return the operation
   */
  public static Op subtreeCount(String path) {
    return read(path, ReadOp.SubtreeCount::new);
  }

  private static Op read(String path, Function<String, ReadOp> withPath) {
    return new Op(Paths.valid(path), at -> new WriteOp.Read(withPath.apply(at)));
  }

  /** Returns the operation with the path of the caller. */
  WriteOp write() {
    return write;
  }

  /** Returns the operation with the path on the server. */
  WriteOp inside(Paths paths) {
    if (paths.isRoot()) {
      return write;
    }
    if (write instanceof WriteOp.Move move) {
      return move.withPaths(paths::inside);
    }
    boolean isPrefix = write instanceof WriteOp.Create create && create.mode().isSequential();
    String path = write.path();
    return withPath.apply(isPrefix ? paths.insidePrefix(path) : paths.inside(path));
  }

  /** Whether a failure of this operation means that a grant was lost. */
  boolean isGuard() {
    return guard;
  }

  /** Shows the operation and its path, but never the data. */
  @Override
  public String toString() {
    if (write instanceof WriteOp.Create create) {
      return "create " + create.path() + " " + create.mode();
    }
    if (write instanceof WriteOp.CheckCzxid check) {
      return guard
          ? "guard " + check.path() + " with token " + check.expectedCzxid()
          : "check " + check.path() + " of " + Zxid.format(check.expectedCzxid());
    }
    if (write instanceof WriteOp.Move move) {
      return "move from " + move.path() + " to " + move.to();
    }
    return write.title() + " " + write.path();
  }
}
