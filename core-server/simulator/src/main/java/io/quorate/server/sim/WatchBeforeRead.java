package io.quorate.server.sim;

import io.quorate.data.Acl;
import io.quorate.data.internal.WatchKind;
import io.quorate.server.tree.AppliedChange;
import java.util.List;

/**
 * W1, W2, W3, W5: a one-shot watch fires at most once, and only after a matching change that its
 * client may READ. It fires before any answer that shows this change.
 */
final class WatchBeforeRead extends Checker {
  private final Scheduler scheduler;
  private final Oracle oracle;

  WatchBeforeRead(Scheduler scheduler, Oracle oracle) {
    super("W1");
    this.scheduler = scheduler;
    this.oracle = oracle;
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    if (call.outcome != ClientCall.Outcome.ANSWERED || call.zxid == 0) {
      return;
    }
    for (SimClient.Watch watch : client.openWatches()) {
      if (watch.resumed && (watch.kind == WatchKind.EXIST || isGuarded(watch))) {
        // The client may miss a znode that was created and deleted while it was disconnected. A
        // resumed watch is compared by stats and checked against the current access control list.
        continue;
      }
      for (AppliedChange event : oracle.model().eventsOf(watch.path, watch.sinceZxid, call.zxid)) {
        require(
            !isDue(client, watch, event),
            client.id(),
            "%s is answered at 0x%x before the %s watch on %s, left at 0x%x, fired for %s",
            call,
            call.zxid,
            watch.kind,
            watch.path,
            watch.sinceZxid,
            event);
      }
    }
  }

  @Override
  void fired(SimClient client, SimClient.Watch watch, long zxid) {
    require(!watch.fired, client.id(), "the watch on " + watch.path + " fires twice");
    if (!watch.left) {
      return; // the read that sets this watch has no answer yet
    }
    List<AppliedChange> events = oracle.model().eventsOf(watch.path, watch.sinceZxid, zxid);
    boolean due = false;
    for (AppliedChange event : events) {
      due |= isDue(client, watch, event);
    }
    due |= watch.resumed && isGuarded(watch);
    require(
        due,
        client.id(),
        "the %s watch on %s, left at 0x%x, fires at 0x%x without a reason",
        watch.kind,
        watch.path,
        watch.sinceZxid,
        zxid);
  }

  private boolean isDue(SimClient client, SimClient.Watch watch, AppliedChange event) {
    if (!watch.isDue(event)) {
      return false;
    }
    boolean readable = ReferenceModel.may(client.workload().identities(), Acl.READ, event.acl());
    if (!readable) {
      scheduler.coverage().hit(CoveragePoint.EVENT_FILTERED);
    }
    return readable;
  }

  private static boolean isGuarded(SimClient.Watch watch) {
    return watch.path.startsWith(Workload.GUARDED);
  }
}
