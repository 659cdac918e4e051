package io.quorate.server.watch;

import io.quorate.data.internal.Utf8Size;
import io.quorate.data.internal.WatchEvent;
import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.tree.PackedAcl;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The newest changes of the tree. A client that connects to this server gets the events that it has
 * missed from here. The history contains every change above {@link #floor}. It drops the oldest
 * commands, and never a part of a command. Confined to the node thread.
 *
 * <pre>
 *   zxid   ...  7  8      9  12  15      16 ...
 *          dropped | floor | kept         | not applied yet
 * </pre>
 *
 * <p>The changes of a command are packed into one array. This shortens garbage collection pauses,
 * because the collector copies fewer objects.
 *
 * <pre>
 *   | zxid long | n int | n times: type byte, path string, acl |
 * </pre>
 */
public final class ChangeHistory {
  /** Approximate memory of an array without its contents, and of the reference to it. */
  private static final long ARRAY_BYTES = 32;

  /** Limits the time to pack one command, such as the end of a session with many ephemerals. */
  private static final long PACKED_BYTES_MAX = 8 << 20;

  /** The type of a change, and the lengths of its path and its list. */
  private static final int CHANGE_BYTES = 1 + 2 * Integer.BYTES;

  private static final List<WatchEvent.Type> TYPES = List.of(WatchEvent.Type.values());
  private static final byte[] DROPPED = {};

  private final int changesMax;
  private final long bytesMax;

  /** The changes of each command, in order, from index {@link #first} on. */
  private final ArrayList<byte[]> commands = new ArrayList<>();

  private int first;

  /** The history contains every change above this zxid. */
  private long floor;

  private long newest;
  private int changeCount;
  private long bytes;

  /**
   * @param changesMax maximum number of changes
   * @param bytesMax maximum approximate memory
   */
  public ChangeHistory(int changesMax, long bytesMax) {
    this.changesMax = changesMax;
    this.bytesMax = bytesMax;
  }

  /**
   * Adds those changes of a command that have events. Call this for each applied command, in order.
   * Empties the history if the packed changes exceed 8 MiB or its own size.
   */
  public void add(long zxid, List<AppliedChange> applied) {
    Invariant.check(zxid > newest, "a command after 0x%x expected, found 0x%x", newest, zxid);
    newest = zxid;
    List<AppliedChange> changes = AppliedChange.withEvents(applied);
    if (changes.isEmpty()) {
      return;
    }
    byte[] added = pack(zxid, changes);
    if (added == null) {
      restart(zxid);
      return;
    }
    commands.add(added);
    changeCount += changes.size();
    bytes += ARRAY_BYTES + added.length;
    while (changeCount > changesMax || bytes > bytesMax) {
      ByteReader oldest = new ByteReader(commands.set(first++, DROPPED));
      bytes -= ARRAY_BYTES + oldest.left();
      floor = oldest.readLong();
      changeCount -= oldest.readInt();
    }
    if (first > commands.size() / 2) {
      commands.subList(0, first).clear();
      first = 0;
    }
  }

  /** Packs the changes of a command. Returns null if they are too large to keep. */
  private byte @Nullable [] pack(long zxid, List<AppliedChange> changes) {
    // An array that doubles up to the limit can cause a full collection while the heap is full.
    long bytesAtLeast = Long.BYTES + Integer.BYTES;
    for (AppliedChange change : changes) {
      bytesAtLeast += CHANGE_BYTES + Utf8Size.of(change.path());
      bytesAtLeast += change.acl() instanceof PackedAcl acl ? acl.bytes() : 0;
    }
    long limit = Math.min(bytesMax, PACKED_BYTES_MAX);
    if (bytesAtLeast > limit) {
      return null;
    }
    ByteWriter out = new ByteWriter((int) bytesAtLeast).putLong(zxid).putInt(changes.size());
    for (AppliedChange change : changes) {
      out.putByte(TYPES.indexOf(change.type())).putString(change.path());
      PackedAcl.write(change.acl(), out);
    }
    return out.length() > limit ? null : out.toBytes();
  }

  private static List<AppliedChange> unpack(byte[] packed) {
    ByteReader in = new ByteReader(packed);
    long zxid = in.readLong();
    return in.readList(
        1,
        change ->
            new AppliedChange(
                TYPES.get(change.readByte()), change.readString(), zxid, PackedAcl.read(change)));
  }

  /** Drops all changes. The history begins again after this zxid. */
  public void restart(long zxid) {
    commands.clear();
    first = 0;
    changeCount = 0;
    bytes = 0;
    floor = zxid;
    newest = zxid;
  }

  /** Whether the history contains every change after a zxid. */
  public boolean reachesBackTo(long zxid) {
    return floor <= zxid;
  }

  /** The changes of each command after a zxid, in order. Valid until the next change. */
  Stream<List<AppliedChange>> after(long zxid) {
    int low = first;
    int high = commands.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (new ByteReader(commands.get(middle)).readLong() <= zxid) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return commands.subList(low, commands.size()).stream().map(ChangeHistory::unpack);
  }

  /** Approximate memory of all changes. */
  public long bytes() {
    return bytes;
  }
}
