package io.quorate.server.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.quorate.protocol.SocketFailure;
import io.quorate.server.Frontends;
import io.quorate.server.QuorateServer;
import io.quorate.server.config.DnsConfig;
import io.quorate.server.threads.FailureLogger;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.ListeningPort;
import io.quorate.server.transport.PendingConnections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The DNS port of a server, for UDP and TCP. */
public final class DnsServer implements Frontends.Port {
  private static final Logger LOG = LoggerFactory.getLogger(DnsServer.class);

  /** With the port 0, the system chooses a port for TCP, which may be in use for UDP. */
  private static final int FREE_PORT_ATTEMPTS = 10;

  private final QuorateServer server;
  private final DnsConfig config;
  private final EventLoops loops;
  private final ZoneReader zones;
  private final Responder responder;
  private final PendingConnections connections;
  private final FailureLogger failureLogger = new FailureLogger("a DNS connection");

  /** The listening TCP socket, and then the UDP sockets. */
  private final List<Channel> sockets = new ArrayList<>();

  private DnsServer(QuorateServer server) {
    this.server = server;
    config = server.config().dns();
    DnsCallers callers = new DnsCallers(server);
    zones = new ZoneReader(server, callers);
    responder = new Responder(config, zones, callers);
    connections =
        new PendingConnections(config.connectionsMax(), evicted -> zones.meters().evicted());
    loops = EventLoops.start("quorate-" + server.id() + "-dns", 1);
  }

  /** Lets each server answer DNS queries. */
  public static final class Provider implements Frontends.Dns {
    @Override
    public Frontends.Port start(QuorateServer server) {
      return DnsServer.start(server);
    }
  }

  private static DnsServer start(QuorateServer server) {
    DnsServer dns = new DnsServer(server);
    try {
      dns.open();
    } catch (RuntimeException e) {
      dns.close();
      throw e;
    }
    dns.zones.start();
    LOG.info(
        "DNS shows these services to every client: {}; server={} address={} domain={}",
        String.join(", ", dns.config.services()),
        server.id(),
        dns.address(),
        dns.config.zone());
    return dns;
  }

  @Override
  public InetSocketAddress address() {
    return (InetSocketAddress) sockets.get(0).localAddress();
  }

  @Override
  public String whyNotReady() {
    return zones.zone() == null ? "DNS has no current copy of the services" : "";
  }

  private void open() {
    for (int attempt = 1; ; attempt++) {
      openTcp();
      try {
        InetAddress bound = address().getAddress();
        for (InetAddress address : bound.isAnyLocalAddress() ? localAddresses() : List.of(bound)) {
          openUdp(new InetSocketAddress(address, address().getPort()));
        }
        return;
      } catch (UncheckedIOException e) {
        if (config.port() != 0 || attempt == FREE_PORT_ATTEMPTS) {
          throw e;
        }
        closeSockets();
      }
    }
  }

  private void openTcp() {
    ServerBootstrap bootstrap =
        ListeningPort.bootstrap(
                loops,
                channel -> {
                  TcpHandler.install(channel, responder, failureLogger);
                  connections.add(channel);
                })
            .group(loops.group())
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    Channel tcp =
        ListeningPort.open(bootstrap, "DNS port", config.bind(), config.port(), " (dns.port)");
    sockets.add(tcp);
    tcp.config().setAutoRead(true);
  }

  /**
   * Returns the addresses of this machine. Each needs its own UDP socket, because a wildcard socket
   * can respond from another address than the queried one, and clients discard such a response.
   */
  private List<InetAddress> localAddresses() {
    boolean onlyIpv4 = !config.bind().contains(":");
    List<InetAddress> addresses = new ArrayList<>();
    try {
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (each.isUp()) {
          addresses.addAll(Collections.list(each.getInetAddresses()));
        }
      }
    } catch (SocketException e) {
      throw new UncheckedIOException(
          new IOException(
              "Cannot list the addresses of this machine: %s. Set dns.bind to one of them."
                  .formatted(e.getMessage()),
              e));
    }
    return addresses.stream()
        .filter(each -> each instanceof Inet4Address || !(onlyIpv4 || each.isLinkLocalAddress()))
        .distinct()
        .toList();
  }

  private void openUdp(InetSocketAddress address) {
    ChannelFuture bound =
        new Bootstrap()
            .group(loops.group())
            .channel(loops.datagramChannelType())
            .handler(new UdpHandler(responder, server.options().clock()))
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new UncheckedIOException(
          new IOException(
              "DNS port %s:%d can't be opened for UDP (dns.port): %s"
                  .formatted(
                      address.getHostString(),
                      address.getPort(),
                      SocketFailure.reason(bound.cause())),
              bound.cause()));
    }
    sockets.add(bound.channel());
  }

  private void closeSockets() {
    sockets.forEach(socket -> socket.close().awaitUninterruptibly(EventLoops.CLOSE_MILLIS_MAX));
    sockets.clear();
  }

  @Override
  public void close() {
    zones.close();
    closeSockets();
    connections.closeAll();
    loops.close();
  }
}
