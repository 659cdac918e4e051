package io.quorate.server.zookeeper.config;

import io.quorate.server.base.Invariant;
import io.quorate.server.config.EnsembleConfig;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Translates the servers of a zoo.cfg: their ids, their addresses and their shared secret. */
final class ZooCfgServers {
  private static final String SERVER = "server.";

  private final ZooCfg cfg;
  private final String hostName;

  /** The keys of the servers in the file, such as {@code server.1}, by their ids. */
  private final Map<Integer, String> serverKeys = new TreeMap<>();

  /** The servers as the file lists them, sorted by id. */
  private final List<ServerLine> written;

  private List<ServerLine> servers;

  private final Map<String, String> quorumLines = new TreeMap<>();

  /** Reads the lines of the servers. */
  ZooCfgServers(ZooCfg cfg, ZooCfgFile file, String hostName) {
    this.cfg = cfg;
    this.hostName = hostName;
    written = readServers(file).stream().sorted(Comparator.comparingInt(ServerLine::id)).toList();
    servers = written;
  }

  private List<ServerLine> readServers(ZooCfgFile file) {
    TreeMap<String, String> lines = new TreeMap<>(file.values());
    String dynamic = cfg.take("dynamicConfigFile");
    if (dynamic != null) {
      try {
        lines.putAll(ZooCfgFile.read(Path.of(dynamic)).values());
      } catch (IOException e) {
        cfg.wrong("dynamicConfigFile", "a file with the servers", e.toString());
      }
    }
    List<ServerLine> found = new ArrayList<>();
    lines.forEach(
        (key, line) -> {
          if (key.matches("(server|group|weight)\\..*|oraclePath|dynamicConfigFile")) {
            quorumLines.put(key, line);
          }
          if (key.startsWith(SERVER)) {
            cfg.markUsed(key);
            readServer(key, line, found);
          }
        });
    return found;
  }

  private void readServer(String key, String line, List<ServerLine> found) {
    int id = idIn(key.substring(SERVER.length()));
    if (id < 0) {
      cfg.wrong(key, PeerAddress.EXPECTED_ID, key.substring(SERVER.length()));
      return;
    }
    try {
      found.add(ServerLine.parse(id, line));
      serverKeys.put(id, key);
    } catch (IllegalArgumentException e) {
      cfg.wrong(key, ServerLine.EXPECTED, "\"" + line + "\"");
    }
  }

  /** Returns the id in a text; -1 if it is invalid. */
  private static int idIn(String text) {
    try {
      return PeerAddress.parseId(text);
    } catch (IllegalArgumentException e) {
      return -1;
    }
  }

  void readId(Path dataDir, String withoutFile) {
    Path file = dataDir.resolve("myid");
    String id = "";
    try {
      // Start scripts of containers append a line at each start. ZooKeeper reads the first one.
      id =
          Files.exists(file)
              ? SavedText.decode(Files.readAllBytes(file)).lines().findFirst().orElse("").strip()
              : withoutFile;
    } catch (IOException e) {
      cfg.wrong("myid", "a readable file " + file, e.toString());
    }
    int ours = idIn(id);
    if (servers.size() <= 1) {
      ours = servers.isEmpty() ? 1 : servers.get(0).peer().id();
    } else if (!serverKeys.containsKey(ours)) {
      String all = String.join(", ", serverKeys.values());
      cfg.wrong(
          "myid", "the number of this server in " + file + ", one of " + all, "\"" + id + "\"");
      ours = servers.get(0).peer().id();
    }
    cfg.give("server.id", String.valueOf(ours), "myid");
  }

  /**
   * Returns the server with an address that other servers can use. Many files contain 0.0.0.0 for
   * their own server.
   */
  private ServerLine withAddress(ServerLine server, boolean isSelf) {
    PeerAddress peer = server.peer();
    if (!peer.address().isWildcard()) {
      return server;
    }
    if (!isSelf && !new ServerList(servers, 0).isUnreachableVoter(peer)) {
      return server;
    }
    if (!isSelf) {
      cfg.wrong(
          keyOf(server),
          "a name or an address at which this server reaches the other one",
          peer.address().host());
    }
    String name = servers.size() == 1 ? "" : hostName;
    HostPort address = new HostPort(name.isEmpty() ? ZooCfg.LOOPBACK : name, peer.address().port());
    return server.with(new PeerAddress(peer.id(), address, peer.observer()));
  }

  private String keyOf(ServerLine server) {
    return Invariant.present(serverKeys.get(server.id()), "every server has a key");
  }

  /** Sets the addresses for other servers. Returns the client address in the own line, if any. */
  @Nullable HostPort readPlaces() {
    String id = Invariant.present(cfg.given("server.id"), "readId gives it");
    boolean everywhere = cfg.isTrue("quorumListenOnAllIPs");
    ServerLine self = null;
    List<ServerLine> reachable = new ArrayList<>();
    for (ServerLine server : servers) {
      boolean isSelf = String.valueOf(server.peer().id()).equals(id);
      ServerLine named = withAddress(server, isSelf);
      self = isSelf ? named : self;
      everywhere |= isSelf && server.peer().address().isWildcard();
      reachable.add(named);
    }
    servers = reachable;
    String all = PeerAddress.print(servers.stream().map(ServerLine::peer).toList());
    if (self == null) {
      // A single server needs no port for others. An invalid id was reported before.
      cfg.give("ensemble.servers", all.isEmpty() ? "1@127.0.0.1:0" : all, "server.*");
      cfg.give("peer.port", "0", "server.*");
    } else {
      HostPort place = self.peer().address();
      // A single server needs no remote connections, unless it can grow.
      everywhere &= servers.size() > 1 || (cfg.isTrue("reconfigEnabled") && !place.isLoopback());
      cfg.give("ensemble.servers", all, "server.*");
      cfg.give("peer.bind", everywhere ? ZooCfg.ALL_ADDRESSES : place.host(), keyOf(self));
      cfg.give("peer.port", String.valueOf(place.port()), keyOf(self));
      cfg.note("each server uses only the first of its two ports for other servers: " + place);
    }
    return self == null ? null : self.client();
  }

  /**
   * Sets the client addresses of all servers, if the file contains all of them. A loopback address
   * is useless to clients on other machines, so it counts only if all servers have one.
   */
  void giveClientAddresses() {
    long local = servers.stream().filter(one -> one.peer().address().isLoopback()).count();
    boolean all =
        servers.stream().allMatch(server -> server.client() != null && server.client().port() != 0);
    // A standalone ZooKeeper publishes no address. Curator would prefer it to a forwarded port.
    boolean standalone =
        servers.size() == 1
            && !cfg.isTrue("reconfigEnabled")
            && !"false".equalsIgnoreCase(cfg.take("standaloneEnabled"));
    if (!servers.isEmpty() && !standalone && all && (local == 0 || local == servers.size())) {
      List<String> places =
          servers.stream().map(one -> one.id() + "@" + one.reachableClient()).toList();
      cfg.give("zookeeper.client.addresses", String.join(", ", places), "server.*");
    }
  }

  /**
   * Sets the same known secret on all servers if the file has none. That is enough only on loopback
   * or with TLS between the servers.
   */
  void giveSecret() {
    boolean isGiven = cfg.given("peer.secret") != null || cfg.given("peer.secret.file") != null;
    // A single server needs it too if the file names it, because others can join it.
    if (isGiven || servers.isEmpty()) {
      return;
    }
    cfg.give("peer.secret", EnsembleConfig.NO_SECRET, "server.*");
  }

  /** Returns the settings of both files that define ZooKeeper's members and quorums. */
  Map<String, String> quorumLines() {
    return quorumLines;
  }

  /** Returns the addresses for elections, which a standalone server does not open. */
  List<HostPort> electionAddresses() {
    return written.stream()
        .filter(server -> server.electionPort() != 0)
        .map(server -> new HostPort(server.peer().address().host(), server.electionPort()))
        .toList();
  }

  /** Returns the file that the server must rewrite when the members change; null if none. */
  @Nullable DynamicConfigFile dynamicFile(ServerConfig config) {
    String dynamic = cfg.take("dynamicConfigFile");
    return dynamic == null || servers.isEmpty() || !config.zooKeeper().allowsReconfig()
        ? null
        : new DynamicConfigFile(Path.of(dynamic), config.serverId(), written);
  }
}
