package io.quorate.server.console;

import io.quorate.data.ServerStatus;
import io.quorate.server.QuorateServer;
import io.quorate.server.audit.JournalEntry;
import io.quorate.server.base.NodeClock;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.status.Vitals;
import java.util.concurrent.TimeUnit;

/**
 * What a server tells the consoles about itself.
 *
 * @param usableBytes free space on its disk; -1 if it was not measured
 * @param electionMillis when the last election ended, since 1970; 0 if the server does not know
 */
record ServerReport(
    ServerStatus status,
    Vitals vitals,
    String release,
    long usableBytes,
    long electionMillis,
    String election) {

  static ServerReport of(QuorateServer server, LoadHistory history) {
    NodeStatus status = server.status();
    NodeClock clock = server.options().clock();
    JournalEntry election = server.recorder().lastElection();
    double seconds = server.secondsUntilCertificateExpiry();
    Long certificateDays = Double.isNaN(seconds) ? null : TimeUnit.SECONDS.toDays((long) seconds);
    return new ServerReport(
        status.toServerStatus(clock),
        status
            .toVitals(clock, server.logBusyNanos())
            .with(certificateDays, server.recorder().lostLines(), history.samples()),
        QuorateServer.release(),
        status.more().usableBytes(),
        election == null ? 0 : election.timeMillis(),
        election == null ? "" : election.detail());
  }
}
