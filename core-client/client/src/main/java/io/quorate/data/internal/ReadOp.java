package io.quorate.data.internal;

import org.jspecify.annotations.Nullable;

/** An operation that only reads. The server answers it after the earlier writes of the session. */
public sealed interface ReadOp {
  /** The largest size of an operation in a message without its texts and data, in bytes. */
  long FIXED_BYTES = 64;

  /** {@return the path to read; the root if the operation needs no path} */
  String path();

  /** {@return the name of the operation in messages} */
  default String title() {
    String name = getClass().getSimpleName();
    return Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  /** {@return the largest size of the operation in a message, in bytes} */
  default long bytes() {
    return FIXED_BYTES + Utf8Size.of(path());
  }

  /**
   * Reads data and stat of a znode.
   *
   * @param path the path of the znode
   */
  record Get(String path) implements ReadOp {}

  /**
   * Reads the stat of a znode. That the znode does not exist is a result, not an error.
   *
   * @param path the path of the znode
   */
  record Exists(String path) implements ReadOp {}

  /**
   * Reads the names of the direct children, in name order, and the stat of the parent.
   *
   * @param path the path of the parent
   * @param afterName only names greater than this; empty for all
   * @param limit the largest number of names, 1 or more
   * @param numbers null for all names. It has no effect in a multi
   */
  record Children(String path, String afterName, int limit, @Nullable NumberRange numbers)
      implements ReadOp {
    /**
     * Checks the limit.
     *
     * @param path the path of the parent
     * @param afterName only names greater than this; empty for all
     * @param limit the largest number of names, 1 or more
     * @param numbers null for all names
     * @throws IllegalArgumentException if the limit is below 1
     */
    public Children {
      requireAtLeast(1, limit, "limit");
    }

    /**
     * Reads names with any number.
     *
     * @param path the path of the parent
     * @param afterName only names greater than this; empty for all
     * @param limit the largest number of names, 1 or more
     */
    public Children(String path, String afterName, int limit) {
      this(path, afterName, limit, null);
    }

    @Override
    public long bytes() {
      return ReadOp.super.bytes() + Utf8Size.of(afterName);
    }
  }

  /**
   * Reads a page of the direct children with their data, in name order. Not for a multi.
   *
   * @param path the path of the parent
   * @param afterName the page starts after this name; empty for the first page
   * @param limit the largest number of children; at least 1
   */
  record ChildrenData(String path, String afterName, int limit) implements ReadOp {
    /**
     * Checks the limit.
     *
     * @param path the path of the parent
     * @param afterName the page starts after this name; empty for the first page
     * @param limit the largest number of children; at least 1
     */
    public ChildrenData {
      requireAtLeast(1, limit, "limit");
    }

    @Override
    public long bytes() {
      return ReadOp.super.bytes() + Utf8Size.of(afterName);
    }
  }

  /**
   * Reads the access control list of a znode. Without ADMIN, the hashes of digest identities are
   * masked.
   *
   * @param path the path of the znode
   */
  record GetAcl(String path) implements ReadOp {}

  /**
   * Reads whether a znode is a container, its time to live and its expiry. Not for a multi.
   *
   * @param path the path of the znode
   */
  record GetLifetime(String path) implements ReadOp {}

  /**
   * Counts the znodes below this one.
   *
   * @param path the path of the znode
   */
  record SubtreeCount(String path) implements ReadOp {}

  /**
   * Reads one page of the ephemeral znodes of the session, in path order.
   *
   * @param path the start of the paths, compared by characters; empty or {@code /} for all
   * @param afterPath only paths greater than this; empty for all
   * @param limit the largest number of paths, 1 or more
   */
  record Ephemerals(String path, String afterPath, int limit) implements ReadOp {
    /**
     * Checks the limit.
     *
     * @param path the start of the paths, compared by characters; empty or {@code /} for all
     * @param afterPath only paths greater than this; empty for all
     * @param limit the largest number of paths, 1 or more
     * @throws IllegalArgumentException if the limit is below 1
     */
    public Ephemerals {
      requireAtLeast(1, limit, "limit");
    }

    @Override
    public long bytes() {
      return ReadOp.super.bytes() + Utf8Size.of(afterPath);
    }
  }

  /**
   * Reads a page of the recorded changes at and below a path. Not for a multi.
   *
   * @param path a value, or a folder of values
   * @param fromKey the {@code nextKey} of the previous page; empty for the first page
   * @param versions the largest number of entries for each value; 0 reads only the newest number
   */
  record History(String path, String fromKey, int versions) implements ReadOp {
    @Override
    public long bytes() {
      return ReadOp.super.bytes() + Utf8Size.of(fromKey);
    }
  }

  /**
   * Reads a value as it was after a change. The data is null if there was no value. Not for a
   * multi.
   *
   * @param path the path of the value
   * @param number the number of a change in the history
   */
  record ValueAt(String path, long number) implements ReadOp {}

  /** Reads the identities of the client. */
  record WhoAmI() implements ReadOp {
    @Override
    public String path() {
      return ZnodePath.ROOT;
    }
  }

  /** Reads the version in force and the time. Needs no permission. Not for a multi. */
  record EnsembleInfo() implements ReadOp {
    @Override
    public String path() {
      return ZnodePath.ROOT;
    }
  }

  private static void requireAtLeast(long minimum, long found, String what) {
    if (found < minimum) {
      throw new IllegalArgumentException(
          "%s must be %d or more, found %d".formatted(what, minimum, found));
    }
  }
}
