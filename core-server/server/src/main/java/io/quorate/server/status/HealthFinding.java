package io.quorate.server.status;

/**
 * One thing that is wrong with a server or with the ensemble.
 *
 * @param serverId {@link io.quorate.server.replication.EnsembleMember#NOBODY} if no single member
 *     is at fault
 * @param text one line that begins in lower case
 * @param advice the next step for an operator, in full sentences
 */
public record HealthFinding(Kind kind, int serverId, String text, String advice) {

  /** The effect of a finding. Each level includes the effects of the levels before it. */
  public enum Severity {
    /** The console shows a warning. */
    WARNING,
    /** The server is not healthy, and {@code quorate status} fails. */
    PROBLEM,
    /** {@code /ready} fails, which keeps new clients away. */
    NOT_READY,
    /** {@code /live} fails, which usually kills the process. */
    NOT_LIVE
  }

  /** What was found. A probe reports the first kind that applies. */
  public enum Kind {
    NODE_HANGS(Severity.NOT_LIVE),
    NODE_STALLS(Severity.NOT_READY),
    NOT_SERVING(Severity.NOT_READY),
    WRITES_HELD(Severity.NOT_READY),
    /** The server has not applied what it knows to be committed. */
    LAGS(Severity.NOT_READY),
    /** The server still keeps sessions alive, and a restart would need the disk. */
    DISK_HANGS(Severity.PROBLEM),
    /** The server waits for its disk, or the leader waits for its acknowledgements. */
    ACKNOWLEDGES_LATE(Severity.PROBLEM),
    /** A server that is short of disk or memory stays ready: clients can read and delete data. */
    ALARM(Severity.PROBLEM),
    UNREACHABLE(Severity.PROBLEM),
    JOINING(Severity.PROBLEM),
    LEADER_UNSEEN(Severity.PROBLEM),
    NO_LEADER(Severity.PROBLEM),
    /** The servers have different states, leaders or ensembles. */
    DISAGREEMENT(Severity.PROBLEM),
    /** The leader hears a member that gives no status. */
    NO_STATUS(Severity.WARNING),
    CERTIFICATE_EXPIRES(Severity.WARNING),
    AUDIT_LINES_LOST(Severity.WARNING),
    /** No problem, because a rolling upgrade waits for a healthy ensemble after each server. */
    UPGRADE_PENDING(Severity.WARNING);

    private final Severity severity;

    Kind(Severity severity) {
      this.severity = severity;
    }
  }

  public boolean isAtLeast(Severity severity) {
    return kind.severity.compareTo(severity) >= 0;
  }
}
