package io.quorate.server.sim;

import io.quorate.data.Acl;
import io.quorate.data.internal.WatchEvent;
import io.quorate.server.tree.AppliedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * W1, W4, W5: a persistent watch receives each matching change exactly once, in zxid order, and
 * before any answer that shows the change. This also holds when the client moves between servers. A
 * RESYNC excuses the changes before it. The watch receives nothing about a znode that its client
 * may not READ.
 */
final class EveryChangeIsDelivered extends Checker {
  private final Scheduler scheduler;
  private final Oracle oracle;

  EveryChangeIsDelivered(Scheduler scheduler, Oracle oracle) {
    super("W4");
    this.scheduler = scheduler;
    this.oracle = oracle;
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    if (call.outcome != ClientCall.Outcome.ANSWERED || call.zxid == 0) {
      return;
    }
    for (PersistentWatch watch : client.lastingWatches()) {
      if (watch.held && call.zxid > watch.toldZxid) {
        requireAllTold(client, watch, call.zxid, () -> "before " + call + " was answered");
        watch.toldZxid = call.zxid;
      }
    }
  }

  @Override
  void told(SimClient client, PersistentWatch watch, WatchEvent event) {
    long zxid = event.zxid();
    require(
        zxid >= watch.lastZxid,
        client.id(),
        "the %s is told of 0x%x after 0x%x",
        watch,
        zxid,
        watch.lastZxid);
    List<AppliedChange> due = due(client, watch, zxid - 1, zxid);
    if (zxid > watch.lastZxid) {
      if (watch.held) {
        requireAllTold(client, watch, zxid - 1, () -> "before 0x" + Long.toHexString(zxid));
      }
      watch.lastZxid = zxid;
      watch.lastTold.clear();
    }
    watch.lastTold.add(event);
    int index = watch.lastTold.size() - 1;
    require(
        index < due.size()
            && due.get(index).type() == event.type()
            && due.get(index).path().equals(event.path()),
        client.id(),
        "the %s is told %s, due are %s",
        watch,
        watch.lastTold,
        due);
    if (watch.held) {
      // The events of one entry arrive together, so the rest follows at once.
      watch.toldZxid = Math.max(watch.toldZxid, index + 1 == due.size() ? zxid : zxid - 1);
    }
    scheduler.coverage().hit(CoveragePoint.LASTING_WATCH_TOLD);
  }

  @Override
  void resynced(SimClient client, PersistentWatch watch) {
    scheduler.coverage().hit(CoveragePoint.RESYNC);
    // The watch may miss changes that are already committed, but no later ones.
    watch.toldZxid = Math.max(watch.toldZxid, oracle.lastZxid());
  }

  private void requireAllTold(
      SimClient client, PersistentWatch watch, long upTo, Supplier<String> when) {
    List<AppliedChange> missed = new ArrayList<>(due(client, watch, watch.toldZxid, upTo));
    if (!missed.isEmpty() && missed.get(0).zxid() == watch.lastZxid) {
      missed.subList(0, Math.min(missed.size(), watch.lastTold.size())).clear();
    }
    require(
        missed.isEmpty(),
        client.id(),
        "the %s, told up to 0x%x, missed %s %s",
        watch,
        watch.toldZxid,
        missed,
        missed.isEmpty() ? "" : when.get());
  }

  private List<AppliedChange> due(SimClient client, PersistentWatch watch, long after, long upTo) {
    List<AppliedChange> due = new ArrayList<>();
    for (AppliedChange change : oracle.model().changes(after, upTo)) {
      if (watch.covers(change)) {
        if (ReferenceModel.may(client.workload().identities(), Acl.READ, change.acl())) {
          due.add(change);
        } else {
          scheduler.coverage().hit(CoveragePoint.EVENT_FILTERED);
        }
      }
    }
    return due;
  }
}
