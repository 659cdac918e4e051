package io.quorate.server.config;

import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.Invariant;
import io.quorate.tls.TlsHandshake;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds settings that contradict each other. */
final class Contradictions {
  private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 3;
  private static final int ELECTION_TIMEOUTS_PER_SESSION = 3;

  /**
   * A contradiction.
   *
   * @param settings all compared settings; the user should correct the first one
   * @param expected the legal value, to follow the word "expected"
   * @param found the actual value, to follow the word "found"
   */
  record Contradiction(List<String> settings, String expected, String found) {
    @Override
    public String toString() {
      return settings.get(0) + ": expected " + expected + ", found " + found;
    }
  }

  private final ServerConfig config;
  private final EnsembleConfig ensemble;
  private final Map<String, @Nullable Object> values;
  private final List<Contradiction> found = new ArrayList<>();

  private Contradictions(ServerConfig config) {
    this.config = config;
    ensemble = config.ensemble();
    values = Settings.valuesOf(config);
  }

  static List<Contradiction> in(ServerConfig config) {
    Contradictions contradictions = new Contradictions(config);
    contradictions.findInServers();
    contradictions.findMissingSecret();
    contradictions.findInOwnAddresses();
    contradictions.findInTls();
    contradictions.findInAuth();
    contradictions.findInPorts();
    contradictions.findInDns();
    contradictions.findInTimes();
    contradictions.findInTheRest();
    return contradictions.found;
  }

  private void add(String expected, String instead, String... settings) {
    found.add(new Contradiction(List.of(settings), expected, instead));
  }

  /** A contradiction between the value of the first setting and the others. */
  private void refuse(boolean wrong, String expected, String... settings) {
    if (wrong) {
      add(expected, text(settings[0]), settings);
    }
  }

  /** The value of a setting as in a file. */
  private String text(String name) {
    ConfigKey key = Invariant.present(Settings.named(name), name);
    return key.print(Invariant.present(values.get(name), name));
  }

  private void findInServers() {
    String name = "ensemble.servers";
    List<PeerAddress> servers = ensemble.servers();
    for (int i = 0; i < servers.size(); i++) {
      PeerAddress server = servers.get(i);
      for (PeerAddress earlier : servers.subList(0, i)) {
        if (earlier.id() == server.id()) {
          add("every id once", earlier + " and " + server, name);
        } else if (earlier.address().equals(server.address()) && server.address().port() != 0) {
          add("every address once", earlier + " and " + server, name);
        }
      }
      if (server.address().port() == 0 && servers.size() > 1) {
        add("ports from 1 to 65535 for servers that have peers", server.toString(), name);
      }
    }
    if (servers.stream().allMatch(PeerAddress::observer)) {
      add("at least one server that votes", "observers only", name);
    }
  }

  private void findMissingSecret() {
    if (config.authenticatesPeers()) {
      return;
    }
    List<String> beyond =
        ensemble.servers().stream()
            .filter(server -> !server.address().isLocal())
            .map(PeerAddress::toString)
            .toList();
    boolean bindsBeyond = !HostPort.isLoopback(ensemble.bind());
    // Only a zoo.cfg has the known secret in place of a missing one.
    if (ensemble.secret() != null && (bindsBeyond || !beyond.isEmpty())) {
      add(
          "a secret for servers beyond loopback (quorate.peer.secret.file=FILE or"
              + " QUORATE_PEER_SECRET, the same on each server, with"
              + " quorate.peer.secret.optional=on while others still run without it)",
          "none, so any host could replace all data",
          "ensemble.servers",
          "peer.secret",
          "peer.tls");
      return;
    }
    String expected =
        "loopback only, unless peer.tls is required or there is a peer.secret or peer.secret.file";
    refuse(bindsBeyond, expected, "peer.bind", "peer.secret", "peer.tls");
    if (!beyond.isEmpty()) {
      add(expected, String.join(", ", beyond), "ensemble.servers", "peer.secret", "peer.tls");
    }
  }

  private void findInTls() {
    TlsConfig tls = config.tls();
    for (String port : config.unencryptedPorts()) {
      refuse(
          !tls.insecure(),
          "loopback, unless %s.tls is required (set tls.certificate) or insecure = yes"
              .formatted(port),
          port + ".bind",
          port + ".tls",
          "tls.certificate",
          "insecure");
    }
    require("tls.certificate", tls.clientMode() != Need.OFF, "client.tls");
    require("tls.certificate", tls.adminMode() != Need.OFF, "admin.tls");
    require("tls.certificate", tls.clientPort() >= 0, "client.tls.port");
    require("tls.certificate", tls.key() != null, "tls.key");
    require("peer.tls.certificate", tls.peerKey() != null, "peer.tls.key");
    boolean servesTls = tls.clientMode() != Need.OFF || tls.clientPort() >= 0;
    require("tls.trust", servesTls && tls.clientCertificates() == Need.REQUIRED, "client.tls.auth");
    boolean linksUseTls = tls.peerMode() != Need.OFF;
    require("tls.certificate", linksUseTls && tls.peerCertificate() == null, "peer.tls");
    require(
        "tls.trust",
        linksUseTls && tls.peerTrust() == null && ensemble.servers().size() > 1,
        "peer.tls");
    refuse(
        !TlsHandshake.PROTOCOLS.containsAll(tls.protocols()),
        "TLSv1.3, TLSv1.2 or both",
        "tls.protocols");
  }

  /** Reports a missing setting if another one needs it. */
  private void require(String name, boolean needed, String by) {
    if (needed && values.get(name) == null) {
      add("a value, because " + by + " needs it", "none", name, by);
    }
  }

  private void findInAuth() {
    // A port with plain text has its own message.
    refuse(
        config.admitsStrangers()
            && !config.tls().insecure()
            && !config.unencryptedPorts().contains("client"),
        "on beyond loopback, with an admin in auth.admins, unless client.tls.auth = required or"
            + " insecure = yes",
        "auth.required",
        "client.bind",
        "client.tls.auth",
        "insecure");
    refuse(
        config.zooKeeper().skipsAcl() && config.auth().required(),
        "off, because auth.required is on and every user would be an admin",
        "zookeeper.skip.acl",
        "auth.required");
    require("auth.jwt.issuer", config.auth().jwtKeys() != null, "auth.jwt.keys");
    refuse(
        !List.of(Identity.X509, Identity.SASL, Identity.USER, Identity.DIGEST, Identity.IP)
            .containsAll(config.auth().requiredSchemes()),
        "some of x509, sasl, user, digest and ip",
        "auth.required.schemes");
    refuse(
        !config.audit().paths().stream().allMatch(ZnodePath::isValid),
        "paths of znodes",
        "audit.paths");
    refuse(
        !config.audit().excludedPaths().stream().allMatch(ZnodePath::isValid),
        "paths of znodes",
        "audit.paths.excluded");
  }

  private void findInOwnAddresses() {
    int id = config.serverId();
    List<PeerAddress> servers = ensemble.servers();
    if (servers.stream().noneMatch(server -> server.id() == id)) {
      refuse(
          true,
          "an id that ensemble.servers lists (" + text("ensemble.servers") + ")",
          "server.id",
          "ensemble.servers");
      return;
    }
    HostPort self = config.self().address();
    refuse(
        self.port() != ensemble.port(),
        "the port that ensemble.servers gives for server " + id + ", which is " + self.port(),
        "peer.port",
        "ensemble.servers",
        "server.id");
    if (HostPort.isLoopback(ensemble.bind()) && !self.isLoopback()) {
      add(
          "an address at which the others reach " + self.host(),
          ensemble.bind() + ", which only this machine reaches",
          "peer.bind",
          "ensemble.servers",
          "server.id");
    }
    int port = config.client().port();
    for (PeerAddress other : servers) {
      refuse(
          other.id() != id && port != 0 && other.address().equals(new HostPort(self.host(), port)),
          "another port than that of a server on the same host (" + other + ")",
          "client.port",
          "ensemble.servers",
          "server.id");
    }
  }

  private void findInPorts() {
    int client = config.client().port();
    int peer = ensemble.port();
    int admin = config.admin().port();
    refuse(
        client == peer && client != 0,
        "another port than peer.port, which is " + peer,
        "client.port",
        "peer.port");
    refuse(
        admin > 0 && (admin == client || admin == peer),
        "another port than client.port and peer.port, which are " + client + " and " + peer,
        "admin.port",
        "client.port",
        "peer.port");
    ZooKeeperConfig zooKeeper = config.zooKeeper();
    int metrics = zooKeeper.metricsPort();
    refuse(
        metrics > 0 && (metrics == client || metrics == peer || metrics == admin),
        "another port than client.port, peer.port and admin.port",
        "zookeeper.metrics.port",
        "client.port",
        "peer.port",
        "admin.port");
    refuse(
        metrics >= 0
            && !HostPort.isLoopback(zooKeeper.metricsBind())
            && config.tls().adminMode() != Need.REQUIRED
            && !config.tls().insecure(),
        "loopback, unless admin.tls is required (set tls.certificate) or insecure = yes",
        "zookeeper.metrics.bind",
        "admin.tls",
        "insecure");
    refuse(
        !config.client().httpHosts().stream().allMatch(host -> host.matches("(\\*\\.)?[\\w.-]+")),
        "host names without a port, such as quorate.example.com or *.example.com",
        "http.hosts");
    String path = zooKeeper.commandsPath();
    refuse(
        path != null && (!path.matches("/[\\w./~-]+") || path.endsWith("/")),
        "a path such as /commands",
        "zookeeper.commands.path");
  }

  private void findInDns() {
    DnsConfig dns = config.dns();
    List<String> others =
        List.of(
            "client.port", "client.tls.port", "peer.port", "admin.port", "zookeeper.metrics.port");
    for (String other : others) {
      refuse(
          dns.port() > 0 && Integer.valueOf(dns.port()).equals(values.get(other)),
          "another port than " + other,
          "dns.port",
          other);
    }
    if (dns.isOn() && dns.services().isEmpty()) {
      add("at least one service, because dns.port is set", "none", "dns.services", "dns.port");
    }
    refuse(!DnsConfig.isName(dns.zone()), "a domain such as quorate.internal", "dns.domain");
    Set<String> names = new HashSet<>();
    for (String entry : dns.services()) {
      DnsConfig.Exposed service = DnsConfig.Exposed.parse(entry);
      String name = dns.nameOf(service);
      if (!service.isValid()) {
        add(
            "a DNS name such as pay, or a DNS name and a path such as pay=/services/pay:v2",
            entry,
            "dns.services");
      } else if (name.length() > DnsConfig.NAME_CHARS_MAX) {
        add(
            "at most %d characters in a name with its domain".formatted(DnsConfig.NAME_CHARS_MAX),
            name,
            "dns.services",
            "dns.domain");
      } else if (!names.add(name)) {
        add("every name once, ignoring case", service.name() + " again", "dns.services");
      }
    }
  }

  private void findInTimes() {
    Duration election = ensemble.electionTimeout();
    Duration shortest = config.client().sessionTimeoutMin();
    refuse(
        ensemble
                .heartbeatInterval()
                .multipliedBy(HEARTBEATS_PER_ELECTION_TIMEOUT)
                .compareTo(election)
            > 0,
        "at most a third of election.timeout, which is " + text("election.timeout"),
        "heartbeat.interval",
        "election.timeout");
    refuse(
        election.multipliedBy(ELECTION_TIMEOUTS_PER_SESSION).compareTo(shortest) > 0,
        "at least three times election.timeout, which is " + text("election.timeout"),
        "session.timeout.min",
        "election.timeout");
    refuse(
        config.client().sessionTimeoutMax().compareTo(shortest) < 0,
        "at least session.timeout.min, which is " + text("session.timeout.min"),
        "session.timeout.max",
        "session.timeout.min");
  }

  private void findInTheRest() {
    long reserve = config.storage().diskReserveBytes();
    refuse(
        reserve != 0
            && reserve / StorageConfig.RESERVE_SEGMENTS_MIN < config.storage().segmentBytes(),
        "0B, or at least %d times log.segment.bytes, which is %s"
            .formatted(StorageConfig.RESERVE_SEGMENTS_MIN, text("log.segment.bytes")),
        "storage.disk.reserve",
        "log.segment.bytes");
    List<Integer> wanted = ensemble.servers().stream().map(PeerAddress::id).toList();
    List<Integer> given =
        config.zooKeeper().clientAddresses().stream().map(PeerAddress::id).sorted().toList();
    if (!given.isEmpty() && !given.equals(wanted)) {
      add(
          "the servers of ensemble.servers, each once, with the ids " + wanted,
          "the ids " + given,
          "zookeeper.client.addresses",
          "ensemble.servers");
    }
  }
}
