package io.quorate.server.config;

import io.quorate.server.config.Setting.Form;
import java.time.Duration;
import java.util.List;

/**
 * The client port, and how much its clients may use.
 *
 * @param pendingBytesMax size of the requests of all clients that wait, for the node or for their
 *     replies
 * @param socketBytesMax direct memory for data in transit to and from all clients; 0 for a quarter
 *     of the JVM's
 * @param pendingConnectionsMax connections that each port has beyond its clients and peers; the
 *     server lowers it to its file descriptors
 * @param idleTimeout between two requests of a connection without a session
 * @param lingerTimeout between the last message to a client and the end of its connection
 */
public record ClientConfig(
    @Setting(
            name = "client.bind",
            form = Form.HOST,
            value = "127.0.0.1",
            doc = "Listen address for clients; 0.0.0.0 for all addresses.")
        String bind,
    @Setting(
            name = "client.port",
            value = "2181",
            max = "65535",
            doc = "Port for clients; 0 for any free port.")
        int port,
    @Setting(
            name = "client.http",
            value = "on",
            doc =
                "Serves the HTTP API on the client port, with the same TLS, logins and connection"
                    + " limits.")
        boolean http,
    @Setting(
            name = "http.hosts",
            doc =
                "Further host names at which all HTTP ports answer without a login, such as"
                    + " quorate.example.com or *.example.com.")
        List<String> httpHosts,
    @Setting(
            name = "session.timeout.min",
            value = "4s",
            min = "150ms",
            max = "168h",
            doc =
                "Shortest session timeout that a client gets; at least three times"
                    + " election.timeout.")
        Duration sessionTimeoutMin,
    @Setting(
            name = "session.timeout.max",
            value = "1m",
            min = "150ms",
            max = "168h",
            doc = "Longest session timeout that a client gets.")
        Duration sessionTimeoutMax,
    @Setting(
            name = "client.connections.max",
            value = "10_000",
            min = "1",
            max = "1_000_000",
            doc =
                "Maximum connections for new clients. Clients that reconnect with a session can"
                    + " raise the total to twice this number. An ensemble of N > 1 servers opens at"
                    + " most N times as many sessions.")
        int connectionsMax,
    @Setting(
            name = "client.connections.per.address.max",
            value = "10_000",
            min = "1",
            max = "1_000_000",
            doc =
                "Maximum connections for new clients from one address. Clients that reconnect with"
                    + " a session can raise the total to twice this number.")
        int connectionsPerAddressMax,
    @Setting(
            name = "client.handshake.timeout",
            value = "5s",
            min = "100ms",
            max = "10m",
            doc = "Timeout for each of TLS handshake, login and first request.")
        Duration handshakeTimeout,
    @Setting(
            name = "client.pending.requests.max",
            value = "8_192",
            min = "1",
            max = "1_000_000",
            doc =
                "Maximum unanswered requests per connection. Beyond it, the connection is closed.")
        int pendingRequestsMax,
    @Setting(
            name = "client.writes.in.flight.max",
            value = "1_024",
            min = "1",
            max = "65_536",
            doc = "Maximum unconfirmed writes per session.")
        int writesInFlightMax,
    @Setting(
            name = "client.outbound.bytes.max",
            form = Form.SIZE,
            value = "16MiB",
            min = "2MiB",
            max = "1GiB",
            doc =
                "Maximum unread replies and events per connection. At 1/16 of it, requests wait."
                    + " Beyond it, the connection is closed.")
        int outboundBytesMax,
    @Setting(name = "client.pending.bytes.max", form = Form.SIZE, value = "64MiB")
        long pendingBytesMax,
    @Setting(name = "client.socket.bytes.max") long socketBytesMax,
    @Setting(name = "client.connections.reserve.max", value = "1_000_000") int reserveMax,
    @Setting(name = "port.pending.connections.max", value = "64", min = "1")
        int pendingConnectionsMax,
    @Setting(name = "client.idle.timeout", value = "1m") Duration idleTimeout,
    @Setting(name = "client.linger.timeout", value = "1s") Duration lingerTimeout) {
  /** The largest value of the limits for connections, which stands for no limit. */
  public static final int NO_LIMIT = 1_000_000;

  private static final long SUSPEND_AFTER_NANOS_MAX = Duration.ofSeconds(20).toNanos();

  /** Returns how many connections beyond {@link #connectionsMax} may attach a session. */
  public int reservedConnections() {
    return Math.min(connectionsMax, reserveMax);
  }

  /** The timeout of a session whose client asks for this one. */
  public long sessionTimeoutMillis(long requestedMillis) {
    return Math.max(
        sessionTimeoutMin.toMillis(), Math.min(sessionTimeoutMax.toMillis(), requestedMillis));
  }

  /**
   * Time without a leader after which the server sends its clients to other servers. It is below a
   * third of the shortest session timeout, so that they arrive while their sessions are open.
   */
  public long suspendAfterNanos() {
    return Math.min(SUSPEND_AFTER_NANOS_MAX, sessionTimeoutMin.toNanos() * 3 / 10);
  }
}
