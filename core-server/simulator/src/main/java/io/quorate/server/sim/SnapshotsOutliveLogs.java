package io.quorate.server.sim;

import java.util.List;

/**
 * S8: retention keeps the configured number of intact snapshots, or all of them if there are fewer.
 * The log begins no later than the newest one.
 */
final class SnapshotsOutliveLogs extends Checker {
  private final int kept;

  /**
   * @param kept snapshots that retention keeps at least
   */
  SnapshotsOutliveLogs(int kept) {
    super("S8");
    this.kept = kept;
  }

  @Override
  void retained(Machine machine, List<Long> intactBefore, List<Long> intact, long baseZxid) {
    require(
        intact.size() >= Math.min(kept, intactBefore.size()),
        machine.id(),
        String.format(
            "of %d intact snapshots retention left %d, %d are to be kept",
            intactBefore.size(), intact.size(), kept));
    require(
        baseZxid == 0 || (!intact.isEmpty() && intact.get(intact.size() - 1) >= baseZxid),
        machine.id(),
        String.format("the log begins after 0x%x, intact snapshots are at %s", baseZxid, intact));
  }
}
