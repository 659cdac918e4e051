package io.quorate.server.request;

import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.status.Observers;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.watch.WatchRegistry;
import java.util.List;

/**
 * Sends the events of one entry to the connections that watch its changes. There may be ten
 * thousand of them, so the work comes in slices. The next entry is applied, and clients are
 * answered, when all events are sent.
 */
final class FanOut {
  /** A slice also ends when the events have so many bytes of contents for each unit of work. */
  private static final int BYTES_PER_WORK = 4 << 10;

  private final Connections connections;
  private final WatchRegistry watches;
  private final Observers observers;
  private final EventContents contents;

  /** Of the entry whose events are sent. */
  private long zxid;

  private boolean open;

  FanOut(
      Connections connections, WatchRegistry watches, Observers observers, EventContents contents) {
    this.connections = connections;
    this.watches = watches;
    this.observers = observers;
    this.contents = contents;
  }

  /** Begins to send the events of an entry. */
  void begin(long entryZxid, List<AppliedChange> changes) {
    zxid = entryZxid;
    contents.beginEntry();
    open = watches.begin(changes);
  }

  /** Whether events wait to be sent. */
  boolean isOpen() {
    return open;
  }

  /** First finds out which connection hears what, then tells one after the other. */
  void step(int work) {
    if (!watches.fireSome(work)) {
      long spentMax = contents.spentBytes() + (long) BYTES_PER_WORK * work;
      for (int i = 0; i < work && open && contents.spentBytes() < spentMax; i++) {
        open = handOut();
      }
    }
  }

  /** Sends the events of the next connection; returns false if there is none. */
  private boolean handOut() {
    WatchRegistry.Firing firing = watches.takeFiring();
    if (firing == null) {
      return false;
    }
    ClientState connection = connections.withId(firing.connectionId());
    if (connection == null || connection.phase() == ClientState.Phase.OVER) {
      return true;
    }
    if (firing.cut()) {
      connections.refuseSoon(
          connection,
          ErrorCode.OVERLOADED,
          "one entry changed more than this server can tell all its clients at once; the watches"
              + " are resumed by the next connection");
    } else {
      observers.forEach(each -> each.fired(firing.fired().size()));
      connections.send(
          connection, new ServerMessage.Events(zxid, contents.addTo(firing.fired(), connection)));
    }
    return true;
  }

  /** Drops the events, because no client is left that could hear them. */
  void abandon() {
    watches.abandon();
    open = false;
  }
}
