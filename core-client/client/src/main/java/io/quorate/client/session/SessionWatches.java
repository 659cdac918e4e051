package io.quorate.client.session;

import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.data.internal.OpResult;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Moves the watches of a session from one connection to the next without losing an event.
 *
 * <p>After an attach, the client names its watches and the last event that it received. The server
 * sends the events since then. If this takes several messages, events of later messages can be
 * older than those of earlier ones, and new events can arrive in between. This class therefore
 * holds all events back until the last response, and then delivers them in the order of their
 * zxids. If the connection is lost before, nothing was delivered, and the next resumption starts at
 * the same point. No response can overtake the events, because the server handles other requests
 * after the resumption.
 *
 * <p>If more than {@link #HELD_BACK_FIRED_MAX} events or {@link #HELD_BACK_BYTES_MAX} bytes are
 * held back, they are dropped, and the listeners get a resync instead.
 */
final class SessionWatches {
  /** The largest number of events that are held back, counted once for each watch that fires. */
  static final int HELD_BACK_FIRED_MAX = 65_536;

  /** The approximate memory for events that are held back. */
  static final long HELD_BACK_BYTES_MAX = 16L << 20;

  /** The approximate memory for an event without its path. */
  private static final long FIRED_BYTES = 64;

  private static final int RESUMED_WATCHES_MAX = 1024;
  private static final int RESUMED_CHARS_MAX = 256 << 10;

  final WatchTable table = new WatchTable();

  /** The client has received every event up to this zxid. */
  private long resumePoint;

  /** The number of {@code ResumeWatches} messages without a response on this connection. */
  private int resumesLeft;

  /** The events received while {@link #resumesLeft} is above 0, in the order of their arrival. */
  private final List<ServerMessage.Events> heldBack = new ArrayList<>();

  private int heldBackFired;
  private long heldBackBytes;

  private long lastEventZxid;

  // ---- connections ------------------------------------------------------------------------------

  void sessionOpened(long zxid) {
    resumePoint = zxid;
    lastEventZxid = 0;
  }

  /** Returns the requests that move the watches to a connection that was attached at this zxid. */
  List<SessionRequest.ResumeWatches> sessionAttached(long zxid) {
    List<SessionRequest.ResumeWatches> resumes = new ArrayList<>();
    List<ClientMessage.Registration> chunk = new ArrayList<>();
    int chars = 0;
    for (ClientMessage.Registration watch : table.held()) {
      chunk.add(watch);
      chars += watch.path().length();
      if (chunk.size() == RESUMED_WATCHES_MAX || chars > RESUMED_CHARS_MAX) {
        resumes.add(new SessionRequest.ResumeWatches(resumePoint, chunk));
        chunk = new ArrayList<>();
        chars = 0;
      }
    }
    if (!chunk.isEmpty()) {
      resumes.add(new SessionRequest.ResumeWatches(resumePoint, chunk));
    }
    resumesLeft = resumes.size();
    lastEventZxid = 0;
    advanceTo(zxid);
    return resumes;
  }

  void connectionLost() {
    resumesLeft = 0;
    forgetHeldBack();
    table.connectionLost();
  }

  private void forgetHeldBack() {
    heldBack.clear();
    heldBackFired = 0;
    heldBackBytes = 0;
  }

  /**
   * Handles the response to a {@code ResumeWatches} message, and returns the notices to deliver
   * now. After the last response these are first the resyncs, and then the events in the order of
   * their zxids.
   *
   * @param result a failure if no server will hold these watches
   */
  List<WatchNotice> resumed(List<ClientMessage.Registration> watches, OpResult result) {
    List<WatchNotice> notices = new ArrayList<>();
    for (ClientMessage.Registration watch : watches) {
      if (result instanceof OpResult.Failure refusal) {
        WatchNotice last = table.refused(watch.watchId(), refusal);
        if (last != null) {
          notices.add(last);
        }
      } else if (result instanceof OpResult.WatchesResumed resumed
          && resumed.resync()
          && !watch.kind().isOneShot()) {
        table.missedEvents(watch.watchId());
      }
    }
    resumesLeft--;
    if (resumesLeft > 0) {
      return notices;
    }
    notices.addAll(table.resumed());
    heldBack.sort(Comparator.comparingLong(ServerMessage.Events::zxid)); // stable
    for (ServerMessage.Events events : heldBack) {
      lastEventZxid = events.zxid();
      notices.addAll(table.fire(events));
    }
    forgetHeldBack();
    return notices;
  }

  // ---- events -----------------------------------------------------------------------------------

  /** Whether these events can follow those before. During a resumption, older events are normal. */
  boolean isInOrder(ServerMessage.Events events) {
    return resumesLeft > 0 || events.zxid() >= lastEventZxid;
  }

  /** Handles events, and returns the notices to deliver now. */
  List<WatchNotice> fired(ServerMessage.Events events) {
    if (resumesLeft > 0) {
      holdBack(events);
      return List.of();
    }
    lastEventZxid = events.zxid();
    return table.fire(events);
  }

  private void holdBack(ServerMessage.Events events) {
    List<ServerMessage.Fired> kept = new ArrayList<>(events.fired().size());
    for (ServerMessage.Fired fired : events.fired()) {
      if (table.needsEvents(fired.watchId())) {
        // Without its contents, which would fill the buffer sooner.
        kept.add(new ServerMessage.Fired(fired.watchId(), fired.type(), fired.path()));
        heldBackBytes += FIRED_BYTES + fired.path().length();
      }
    }
    if (kept.isEmpty()) {
      return;
    }
    heldBackFired += kept.size();
    heldBack.add(new ServerMessage.Events(events.zxid(), kept));
    if (heldBackFired > HELD_BACK_FIRED_MAX || heldBackBytes > HELD_BACK_BYTES_MAX) {
      for (ServerMessage.Events each : heldBack) {
        each.fired().forEach(fired -> table.missedEvents(fired.watchId()));
      }
      forgetHeldBack();
    }
  }

  /** Notes that every event up to this zxid has arrived, unless a resumption is under way. */
  void advanceTo(long zxid) {
    if (resumesLeft == 0) {
      resumePoint = Math.max(resumePoint, zxid);
    }
  }
}
