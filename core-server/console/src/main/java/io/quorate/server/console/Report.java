package io.quorate.server.console;

import io.micrometer.core.instrument.Gauge;
import io.quorate.data.ServerStatus;
import io.quorate.server.QuorateServer;
import io.quorate.server.audit.JournalEntry;
import io.quorate.server.status.NodeStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a server says about its own health.
 *
 * @param usableBytes free space on its disk; -1 if it was not measured
 * @param diskWaitMillis for how long the present disk operation has run
 * @param electionMillis when the last election ended, since 1970; 0 if the server does not know
 * @param certificateDays until its first certificate expires; null without TLS
 */
record Report(
    ServerStatus status,
    String release,
    long usableBytes,
    long diskWaitMillis,
    long electionMillis,
    String election,
    @Nullable Long certificateDays,
    long lostAuditLines,
    List<Vitals.Sample> samples) {

  static Report of(QuorateServer server, Vitals vitals) {
    NodeStatus status = server.status();
    JournalEntry election = server.recorder().lastElection();
    Gauge expiry = server.options().meters().find("quorate.server.tls.expiry.seconds").gauge();
    double seconds = expiry == null ? Double.NaN : expiry.value();
    return new Report(
        status.toServerStatus(server.options().clock()),
        QuorateServer.release(),
        status.more().usableBytes(),
        TimeUnit.NANOSECONDS.toMillis(server.logBusyNanos()),
        election == null ? 0 : election.timeMillis(),
        election == null ? "" : election.detail(),
        Double.isNaN(seconds) ? null : TimeUnit.SECONDS.toDays((long) seconds),
        server.recorder().lostLines(),
        vitals.samples());
  }
}
