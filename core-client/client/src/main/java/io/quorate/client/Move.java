package io.quorate.client;

import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.WriteOp.Move.Marker;
import io.quorate.data.internal.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes which children {@link Op#move} moves to another parent. The servers choose the
 * children, so concurrent clients never compete for the same one.
 *
 * <pre>{@code
 * Move next = Move.first("/jobs/ready", "/jobs/running").limit(10).onlyDue().withData();
 * Moved moved = client.multi(List.of(Op.move(next))).moved(0);
 * }</pre>
 *
 * <p>A moved znode keeps its data, its access control list and its creation time. In every other
 * respect it is deleted and created. The client needs READ and DELETE on the old parent, and CREATE
 * on the new one. Quotas see only the net change.
 *
 * <p>A move skips hidden and ephemeral children, and those with children or a lifetime. It stops
 * before the moved znodes exceed 256 KiB, but always moves the first one. Moving nothing is a
 * success.
 *
 * <p>The <em>time of a name</em> is the 13 digits after its first {@code @}, in milliseconds since
 * 1970. {@link Op#createStamped} creates such names.
 *
 * <p>Immutable. Each option returns a copy, and throws {@link IllegalArgumentException} if its
 * argument is invalid.
 */
public final class Move {
  /** The largest {@link #limit}. */
  public static final int LIMIT_MAX = WriteOp.Move.LIMIT_MAX;

  private static final List<WriteOp.Move.Range> ALL = List.of(new WriteOp.Move.Range("", ""));

  /**
   * The names that start with a prefix.
   *
   * @param prefix the start of the names; empty for all
   * @param before only names that are less than this text; empty for all
   */
  public record Range(String prefix, String before) {}

  private final WriteOp.Move write;

  private Move(WriteOp.Move write) {
    this.write = write;
  }

  /**
   * Moves the first child of a znode, in name order. The multi fails if one of the two znodes is
   * missing, or if the new name exists.
   *
   * @param from the parent of the children
   * @param to their new parent, which must be another znode
   * @return the description
   */
  public static Move first(String from, String to) {
    if (Paths.valid(from).equals(Paths.valid(to))) {
      throw new IllegalArgumentException(
          "expected two different parents, found " + from + " twice");
    }
    return new Move(
        new WriteOp.Move(
            from, to, 1, ALL, false, 0, "", WriteOp.Move.KEEPS_TIME, false, Marker.NONE, ""));
  }

  /**
   * {@return a copy that moves up to so many children}
   *
   * @param limit from 0 to {@link #LIMIT_MAX}
   */
  public Move limit(int limit) {
    requireWithin(0, LIMIT_MAX, limit, "children");
    Copy copy = new Copy(write);
    copy.limit = limit;
    return copy.build();
  }

  /**
   * {@return a copy that moves only names in these ranges} It goes through the ranges in the given
   * order, and they share the limit.
   *
   * @param ranges 1 to 32 ranges. Ascending prefixes are the fastest
   */
  public Move ranges(List<Range> ranges) {
    requireWithin(1, WriteOp.Move.RANGES_MAX, ranges.size(), "ranges");
    Copy copy = new Copy(write);
    copy.ranges = new ArrayList<>(ranges.size());
    for (Range range : ranges) {
      WriteOp.Move.Range sent = new WriteOp.Move.Range(range.prefix(), range.before());
      if (!sent.isValid()) {
        throw new IllegalArgumentException(
            "expected a range without characters above U+FFFF, found " + range);
      }
      copy.ranges.add(sent);
    }
    return copy.build();
  }

  /**
   * {@return a copy whose ranges end at the first name with a time after the log time} A name
   * without a time is due.
   */
  public Move onlyDue() {
    Copy copy = new Copy(write);
    copy.onlyDue = true;
    return copy.build();
  }

  /**
   * {@return a copy that replaces the start of each name} The multi fails if the new name is
   * invalid.
   *
   * @param dropChars how many characters to remove; a shorter name loses all
   * @param prefix the new start, with at most 256 characters
   */
  public Move rename(int dropChars, String prefix) {
    requireWithin(0, Integer.MAX_VALUE, dropChars, "characters to drop");
    requireWithin(0, WriteOp.Move.PREFIX_CHARS_MAX, prefix.length(), "characters in a prefix");
    if (prefix.indexOf('/') >= 0 || !ZnodePath.isValid("/x" + prefix)) {
      throw new IllegalArgumentException("'" + prefix + "' cannot be the start of a znode's name");
    }
    Copy copy = new Copy(write);
    copy.dropChars = dropChars;
    copy.prefix = prefix;
    return copy.build();
  }

  /**
   * {@return a copy that raises the time in each new name} A name without a time gets none.
   *
   * @param delay the time is at least so much after the log time; not negative
   */
  public Move dueAfter(Duration delay) {
    Copy copy = new Copy(write);
    copy.dueAfterMillis = Op.delayMillis(delay);
    return copy.build();
  }

  /** {@return a copy whose result has the data} This needs READ on each moved child. */
  public Move withData() {
    Copy copy = new Copy(write);
    copy.withData = true;
    return copy.build();
  }

  /**
   * {@return a copy that moves nothing if a marker exists} A move can have only one marker.
   *
   * @param path the znode that is the marker
   */
  public Move unless(String path) {
    return marked(Marker.UNLESS, path);
  }

  /**
   * {@return a copy that moves nothing if a marker exists, and creates it if it has moved a child}
   * The marker is empty and persistent. A move can have only one marker.
   *
   * @param path the znode that is the marker
   */
  public Move claiming(String path) {
    return marked(Marker.CLAIMING, path);
  }

  /**
   * {@return a copy that deletes a marker if it has moved nothing} The marker may be missing. A
   * move can have only one marker.
   *
   * @param path the znode that is the marker
   */
  public Move passing(String path) {
    return marked(Marker.PASSING, path);
  }

  /**
   * {@return a copy that moves only if a marker asks for it} The data of the marker precedes each
   * new name, and the marker is deleted if a child has moved. So a receiver can ask for the next
   * child of any sender. A move can have only one marker.
   *
   * @param path the znode that is the marker. It counts as missing unless its data is at most 64
   *     visible characters of ASCII, without a slash
   */
  public Move addressedBy(String path) {
    return marked(Marker.ADDRESSED, path);
  }

  private Move marked(Marker marker, String path) {
    if (write.marker() != Marker.NONE) {
      throw new IllegalArgumentException(
          "expected one marker, found " + write.markerPath() + " and " + path);
    }
    Copy copy = new Copy(write);
    copy.marker = marker;
    copy.markerPath = Paths.valid(path);
    return copy.build();
  }

  /** Returns the operation with the paths of the caller. */
  WriteOp.Move write() {
    return write;
  }

  /** Shows the paths and the options. */
  @Override
  public String toString() {
    return write.toString();
  }

  private static void requireWithin(int min, int max, int found, String what) {
    if (found < min || found > max) {
      throw new IllegalArgumentException(
          "expected %d to %d %s, found %d".formatted(min, max, what, found));
    }
  }

  /** The options of a move while one of them changes. */
  private static final class Copy {
    private final WriteOp.Move original;
    int limit;
    List<WriteOp.Move.Range> ranges;
    boolean onlyDue;
    int dropChars;
    String prefix;
    long dueAfterMillis;
    boolean withData;
    Marker marker;
    String markerPath;

    Copy(WriteOp.Move original) {
      this.original = original;
      limit = original.limit();
      ranges = original.ranges();
      onlyDue = original.onlyDue();
      dropChars = original.dropChars();
      prefix = original.prefix();
      dueAfterMillis = original.dueAfterMillis();
      withData = original.withData();
      marker = original.marker();
      markerPath = original.markerPath();
    }

    Move build() {
      return new Move(
          new WriteOp.Move(
              original.path(),
              original.to(),
              limit,
              List.copyOf(ranges),
              onlyDue,
              dropChars,
              prefix,
              dueAfterMillis,
              withData,
              marker,
              markerPath));
    }
  }
}
