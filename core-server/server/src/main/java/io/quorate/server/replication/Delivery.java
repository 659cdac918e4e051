package io.quorate.server.replication;

import io.quorate.data.Zxid;
import java.util.List;

/** Delivers the entries that are committed and on this disk, in order, once, in slices. */
final class Delivery {
  private final NodeState node;
  private boolean reading;
  private boolean paused;

  Delivery(NodeState node) {
    this.node = node;
  }

  /** Stops or resumes the deliveries. A read that is under way is still delivered. */
  void pause(boolean pause) {
    paused = pause;
  }

  /** Delivers one slice. The next step continues. */
  void pump() {
    if (paused) {
      return;
    }
    LogView log = node.log;
    long until = Math.min(log.committedZxid(), log.durableZxid());
    if (log.deliveredZxid() >= until || reading) {
      return;
    }
    List<LogEntry> slice =
        log.cache()
            .after(
                log.deliveredZxid(),
                until,
                node.config.limits().deliverEntriesMax(),
                node.config.limits().appendBytesMax());
    if (!slice.isEmpty()) {
      deliver(slice);
      return;
    }
    reading = true;
    node.readLog(
        log.deliveredZxid(),
        entries -> {
          reading = false;
          if (log == node.log) { // else another history has taken its place
            onLogRead(entries);
          }
        });
  }

  private void onLogRead(List<LogEntry> entries) {
    LogView log = node.log;
    long until = Math.min(log.committedZxid(), log.durableZxid());
    List<LogEntry> slice = entries.stream().filter(entry -> entry.zxid() <= until).toList();
    if (slice.isEmpty()) {
      node.halt(
          "entries after %s are committed and durable up to %s, but storage has none"
              .formatted(Zxid.format(log.deliveredZxid()), Zxid.format(until)));
      return;
    }
    deliver(slice);
  }

  private void deliver(List<LogEntry> slice) {
    node.log.delivered(slice);
    node.emit(new Effect.Deliver(List.copyOf(slice)));
    Membership delivered = node.log.membershipAt(node.log.deliveredZxid());
    if (delivered != null) {
      node.hardState.learn(delivered);
    }
  }
}
