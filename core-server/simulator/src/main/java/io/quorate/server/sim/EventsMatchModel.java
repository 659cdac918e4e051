package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.ZnodePath;

/** W6: the contents of an event equal the answers to reads of its client at the event's zxid. */
final class EventsMatchModel extends Checker {
  private final Scheduler scheduler;
  private final Oracle oracle;

  EventsMatchModel(Scheduler scheduler, Oracle oracle) {
    super("W6");
    this.scheduler = scheduler;
    this.oracle = oracle;
  }

  @Override
  void notified(SimClient client, WatchEvent event) {
    if (event.znode() != null) {
      scheduler.coverage().hit(CoveragePoint.EVENT_WITH_DATA);
      OpResult expected = read(client, new ReadOp.Get(event.path()), event);
      require(
          ReferenceModel.same(expected, event.znode()),
          client.id(),
          "is told %s, expected %s",
          event,
          expected);
    }
    if (event.names() != null) {
      scheduler.coverage().hit(CoveragePoint.EVENT_WITH_NAMES);
      boolean isDeleted = event.type() == WatchEvent.Type.NODE_DELETED;
      String parent = isDeleted ? ZnodePath.parent(event.path()) : event.path();
      OpResult expected = read(client, new ReadOp.Children(parent, "", Integer.MAX_VALUE), event);
      require(
          expected instanceof OpResult.ChildNames all && all.names().equals(event.names()),
          client.id(),
          "is told %s, expected %s",
          event,
          expected);
    }
  }

  private OpResult read(SimClient client, ReadOp op, WatchEvent event) {
    return oracle
        .model()
        .read(op, new ReferenceModel.Asker(0, client.workload().identities()), event.zxid());
  }
}
