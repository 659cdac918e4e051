package io.quorate.server.node;

import io.quorate.server.config.TreeConfig;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds znodes that the leader has to delete, because their time is over or they are empty
 * containers. One command is under way at a time. The next follows when it is applied, or after a
 * while, when it is considered lost. A repeated command does no harm, because apply checks each
 * znode again.
 */
final class Sweeper {
  /** Containers examined in one turn. */
  static final int SCAN_MAX = 10_000;

  /** Time after which a command that is not applied is considered lost. */
  static final long LOST_AFTER_NANOS = 5_000_000_000L;

  /** Length of all paths in one command but the first, because it must fit into a log entry. */
  private static final int PATH_CHARS_MAX = 64 * 1024;

  private final TreeConfig config;
  private long nextDueNanos;
  private long nextContainersNanos;

  /** The search for containers continues after this path; empty if none is under way. */
  private String containersAfter = "";

  private boolean underWay;
  private long proposedNanos;

  Sweeper(TreeConfig config) {
    this.config = config;
  }

  /** This server became the leader. */
  void begin(long nowNanos) {
    underWay = false;
    containersAfter = "";
    nextDueNanos = nowNanos;
    nextContainersNanos = nowNanos + config.containersInterval().toNanos();
  }

  /** A command was applied, so the next one may follow at once. */
  void applied() {
    underWay = false;
  }

  /**
   * Returns the command to propose now; null if there is nothing to delete.
   *
   * @param wallMillis time that the leader would write into an entry now
   */
  Command.@Nullable Sweep next(StateMachine state, long nowNanos, long wallMillis) {
    if (underWay && nowNanos - proposedNanos < LOST_AFTER_NANOS) {
      return null;
    }
    long logMillis = Math.max(wallMillis, state.logTimeMillis());
    List<Command.Sweep.Target> targets = new ArrayList<>();
    if (nowNanos - nextDueNanos >= 0) {
      targets.addAll(state.dueAt(logMillis, config.sweepBatchMax()));
      if (targets.size() < config.sweepBatchMax() && shortened(targets).size() == targets.size()) {
        nextDueNanos = nowNanos + config.dueInterval().toNanos();
      }
    }
    if (targets.isEmpty() && nowNanos - nextContainersNanos >= 0) {
      targets.addAll(containers(state, nowNanos, logMillis));
    }
    if (targets.isEmpty()) {
      return null;
    }
    underWay = true;
    proposedNanos = nowNanos;
    return new Command.Sweep(shortened(targets));
  }

  private List<Command.Sweep.Target> containers(StateMachine state, long nowNanos, long logMillis) {
    StateMachine.ContainerScan scan =
        state.emptyContainers(
            containersAfter,
            Math.min(SCAN_MAX, config.sweepBatchMax()),
            logMillis - config.containerUnused().toMillis());
    List<Command.Sweep.Target> targets = shortened(scan.targets());
    containersAfter =
        targets.size() < scan.targets().size()
            ? targets.get(targets.size() - 1).path()
            : scan.nextAfter();
    if (containersAfter.isEmpty()) {
      nextContainersNanos = nowNanos + config.containersInterval().toNanos();
    }
    return targets;
  }

  /** Shortens the list to the limit of an entry. A later search finds the rest again. */
  private static List<Command.Sweep.Target> shortened(List<Command.Sweep.Target> targets) {
    int chars = 0;
    int count = 0;
    while (count < targets.size()) {
      chars += targets.get(count).path().length();
      if (count > 0 && chars > PATH_CHARS_MAX) {
        break;
      }
      count++;
    }
    return targets.subList(0, count);
  }
}
