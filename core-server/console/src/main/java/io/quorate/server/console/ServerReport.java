package io.quorate.server.console;

import io.quorate.data.internal.ServerStatus;
import io.quorate.server.QuorateServer;
import io.quorate.server.audit.JournalEntry;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.Need;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.status.Vitals;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a server tells the consoles about itself.
 *
 * @param usableBytes free space on its disk; -1 if it was not measured
 * @param console null if the server has none
 * @param electionMillis when the last election ended, since 1970; 0 if the server does not know
 */
record ServerReport(
    ServerStatus status,
    Vitals vitals,
    String release,
    long usableBytes,
    long stateBytes,
    long memoryBudgetBytes,
    @Nullable Address console,
    long electionMillis,
    String election) {

  /**
   * Where the console of a server listens. The browser works out how to reach it.
   *
   * @param host empty if it listens on all addresses
   * @param local whether it accepts connections only from its own machine
   */
  record Address(String host, int port, boolean local, Need tls) {
    static @Nullable Address of(QuorateServer server) {
      InetSocketAddress bound = server.adminAddress();
      return bound == null
          ? null
          : new Address(
              bound.getAddress().isAnyLocalAddress() ? "" : server.config().admin().bind(),
              bound.getPort(),
              bound.getAddress().isLoopbackAddress(),
              server.config().tls().adminMode());
    }
  }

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
        status.more().stateBytes(),
        server.config().memoryBudgetBytes(),
        Address.of(server),
        election == null ? 0 : election.timeMillis(),
        election == null ? "" : election.detail());
  }
}
