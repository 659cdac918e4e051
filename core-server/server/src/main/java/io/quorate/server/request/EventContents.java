package io.quorate.server.request;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.ZnodePath;
import io.quorate.protocol.message.ServerMessage.Fired;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.watch.WatchRegistry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds to events what their clients would read next (W6).
 *
 * <p>The next entry is not applied before all events are sent. So an ordinary read for the client
 * shows the state at the zxid of the event, and checks the permission. Contents are optional. They
 * are left out at each limit, and the client then reads them at its own pace.
 */
final class EventContents {
  /** The size of a znode with its name and access control list, or of a list of names. */
  private static final int READ_BYTES_MAX = 16 << 10;

  private static final int NAMES_MAX = 256;

  /** For all events of one entry. A name costs much more time than its bytes suggest. */
  private static final int ENTRY_NAMES_MAX = 1 << 16;

  /** The size up to which contents may enlarge a message. */
  private static final int MESSAGE_BYTES_MAX = 128 << 10;

  /** A read costs as much time as to send so many bytes. */
  private static final int READ_FIXED_BYTES = 256;

  private final AppliedState applied;
  private final WatchRegistry watches;
  private final IdentityLimits identityLimits;
  private final long entryBytesMax;

  /** What the reads for the present entry have cost. */
  private long spentBytes;

  /** The rest of {@link #ENTRY_NAMES_MAX}. */
  private int namesLeft;

  /** The value of {@link #spentBytes} at which the present message is full. */
  private long fullAtBytes;

  /**
   * @param entryBytesMax the limit for the contents of all events of one entry
   */
  EventContents(
      AppliedState applied,
      WatchRegistry watches,
      IdentityLimits identityLimits,
      long entryBytesMax) {
    this.applied = applied;
    this.watches = watches;
    this.identityLimits = identityLimits;
    this.entryBytesMax = entryBytesMax;
  }

  void beginEntry() {
    spentBytes = 0;
    namesLeft = ENTRY_NAMES_MAX;
  }

  long spentBytes() {
    return spentBytes;
  }

  /** Returns the events of one connection with their contents. */
  List<Fired> addTo(List<Fired> events, ClientState connection) {
    if (connection.client().speaksZooKeeper() || !connection.client().takesMore()) {
      return events;
    }
    long room = MESSAGE_BYTES_MAX;
    for (Fired event : events) {
      room -= WatchRegistry.FIRING_BYTES + event.path().length();
    }
    fullAtBytes = Math.min(entryBytesMax, spentBytes + room);
    List<Fired> filled = new ArrayList<>(events.size());
    for (Fired event : events) {
      // Clients do not see the built-in znodes as the tree stores them.
      filled.add(SystemPaths.isOfZooKeeper(event.path()) ? event : filled(event, connection));
    }
    return filled;
  }

  private Fired filled(Fired event, ClientState connection) {
    String path = event.path();
    boolean isDeleted = event.type() == WatchEvent.Type.NODE_DELETED;
    boolean wantsNames =
        (isDeleted || event.type() == WatchEvent.Type.NODE_CHILDREN_CHANGED)
            && watches.kindOf(connection.connectionId(), event.watchId()) == WatchKind.PERSISTENT;
    OpResult.Data znode =
        !isDeleted && read(new ReadOp.Get(path), connection) instanceof OpResult.Data data
            ? data
            : null;
    List<String> names =
        wantsNames ? children(isDeleted ? ZnodePath.parent(path) : path, connection) : null;
    return new Fired(event.watchId(), event.type(), path, znode, names);
  }

  /** Returns all names, or null. */
  private @Nullable List<String> children(String path, ClientState connection) {
    ZnodeStat stat =
        read(new ReadOp.Exists(path), connection) instanceof OpResult.Existence found
            ? found.stat()
            : null;
    if (stat == null || stat.numChildren() > Math.min(NAMES_MAX, namesLeft)) {
      return null;
    }
    namesLeft -= stat.numChildren();
    return read(new ReadOp.Children(path, "", NAMES_MAX), connection)
            instanceof OpResult.ChildNames page
        ? page.names()
        : null;
  }

  /** Returns null if the answer would exceed a limit. */
  private @Nullable OpResult read(ReadOp op, ClientState connection) {
    if (spentBytes >= fullAtBytes) {
      return null;
    }
    long bytes = applied.machine().answerBytes(op);
    spentBytes += READ_FIXED_BYTES + op.path().length() + Math.min(bytes, READ_BYTES_MAX);
    if (bytes > READ_BYTES_MAX) {
      return null;
    }
    OpResult result = applied.machine().read(op, connection.caller());
    identityLimits.chargeReply(connection.client(), result);
    return result;
  }
}
