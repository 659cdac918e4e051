package io.quorate.server.watch;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.tree.AppliedChange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Finds the events that a client has missed while it had no connection. Its watches are matched
 * with the changes in the history, as if they had been here all the time. One-shot watches fire at
 * the first change that the client may read.
 *
 * <p>This takes several steps, between which the history must not change.
 */
public final class WatchReplay {
  /**
   * Maximum number of missed events. More would exceed the outbound limit of the connection. The
   * client must read everything again then.
   */
  static final int FIRINGS_MAX = 16_384;

  private final long connectionId;
  private final List<ClientMessage.Registration> watches;
  private final WatchRegistry registry;
  private final Iterator<List<AppliedChange>> entries;
  private final List<ServerMessage.Events> missed = new ArrayList<>();
  private boolean known;
  private int registered;

  /** The entry whose changes are being matched. */
  private long zxid;

  private long firings;

  /**
   * @param sinceZxid the client knows all changes up to this one
   */
  public WatchReplay(
      ChangeHistory history,
      long sinceZxid,
      long connectionId,
      List<ClientMessage.Registration> watches,
      ReadFilter filter) {
    this.connectionId = connectionId;
    this.watches = watches;
    registry = new WatchRegistry(FIRINGS_MAX, filter);
    known = history.reachesBackTo(sinceZxid);
    entries = history.after(sinceZxid).iterator();
  }

  /**
   * Does some of the work.
   *
   * @param work approximate number of changes and watches to examine
   * @return whether there is more to do
   */
  public boolean advance(int work) {
    int left = work;
    while (known && left > 0) {
      if (registered < watches.size()) {
        ClientMessage.Registration watch = watches.get(registered++);
        registry.add(connectionId, watch.watchId(), watch.path(), watch.kind());
      } else if (registry.isFiring()) {
        fire(left);
        return true; // this may have used up all of the work
      } else if (entries.hasNext()) {
        List<AppliedChange> changes = entries.next();
        zxid = changes.get(0).zxid();
        registry.begin(changes);
        fire(left);
        left -= 4 * (changes.size() - 1);
      } else {
        return false;
      }
      left--;
    }
    return known;
  }

  private void fire(int work) {
    WatchRegistry.Firing firing = registry.fireSome(work) ? null : registry.takeFiring();
    if (firing != null) {
      firings += WatchRegistry.weight(firing.fired());
      known = !firing.cut() && firings <= FIRINGS_MAX;
      missed.add(new ServerMessage.Events(zxid, firing.fired()));
    }
    known &= registry.overhead() <= WatchRegistry.OVERHEAD_MAX;
  }

  /** False if the history does not reach back far enough, or if there are too many events. */
  public boolean isKnown() {
    return known;
  }

  /** The missed events of each entry, in zxid order. */
  public List<ServerMessage.Events> missed() {
    return missed;
  }

  /** The watches that have not been used up, in the given order. */
  public List<ClientMessage.Registration> left() {
    return registry.watchesOf(connectionId);
  }
}
