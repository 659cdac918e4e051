package io.quorate.server.config;

import io.quorate.data.Identity;
import io.quorate.server.config.Setting.Form;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a server. Each component is a setting, or a section that some part of the
 * server takes.
 */
public record ServerConfig(
    @Setting(
            name = "server.id",
            example = "1",
            min = "0",
            max = "2147483647",
            doc =
                "Id of this server in ensemble.servers. Optional if an entry there has this"
                    + " machine's host name. Reuse an id only after erasing its old data"
                    + " directory.")
        int serverId,
    @Setting(
            name = "data.dir",
            example = "../data",
            doc =
                "Directory of the log and snapshots. Each server needs its own, on a disk that does"
                    + " not lose synced data.")
        Path dataDir,
    @Setting(
            name = "limits.memory.budget",
            form = Form.SIZE,
            min = "8MiB",
            max = "1024GiB",
            doc =
                "Memory for znodes, sessions, watches and requests. At 7/8 of it, writes that need"
                    + " memory are refused. Default: 60 % of the maximum heap.")
        long memoryBudgetBytes,
    @Setting(doc = "The ensemble") EnsembleConfig ensemble,
    @Setting(doc = "Clients") ClientConfig client,
    @Setting(doc = "TLS") TlsConfig tls,
    @Setting(doc = "Authentication") AuthConfig auth,
    @Setting(doc = "Audit log") AuditConfig audit,
    @Setting(doc = "Log and snapshots") StorageConfig storage,
    @Setting(doc = "Watches") WatchConfig watches,
    @Setting(doc = "Znodes") TreeConfig tree,
    @Setting(doc = "ZooKeeper's clients and monitors") ZooKeeperConfig zooKeeper,
    @Setting(doc = "Health, metrics and status") AdminConfig admin,
    @Setting(doc = "DNS") DnsConfig dns) {
  private static final int MEMORY_BUDGET_HEAP_PERCENT = 60;
  private static final long MEMORY_BUDGET_MIN = 8L << 20;

  /** Each part of the server may use up to this part of the memory budget. */
  private static final int MEMORY_PARTS = 8;

  public ServerConfig {
    if (memoryBudgetBytes == 0) {
      long share = Runtime.getRuntime().maxMemory() / 100 * MEMORY_BUDGET_HEAP_PERCENT;
      memoryBudgetBytes = Math.max(MEMORY_BUDGET_MIN, share);
    }
  }

  /** The values of the example file: a server without peers on this machine. */
  public static ServerConfig defaults() {
    Map<String, @Nullable Object> values = new HashMap<>();
    Settings.ALL.forEach(key -> values.put(key.name(), key.defaultValue()));
    return Settings.create(ServerConfig.class, values);
  }

  /** {@link #defaults} with other values, as in {@link #with}. */
  public static ServerConfig of(Object... namesAndValues) {
    return defaults().with(namesAndValues);
  }

  /**
   * Returns a copy with other values, as in {@code with("client.port", 2182, "election.timeout",
   * "500ms")}. A text is read as in a file. Any other value replaces the component as it is; no
   * bounds are checked, so that tests can use small limits.
   */
  public ServerConfig with(Object... namesAndValues) {
    Map<String, @Nullable Object> values = Settings.valuesOf(this);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      String name = (String) namesAndValues[i];
      ConfigKey key = Settings.named(name);
      if (key == null) {
        throw new IllegalArgumentException("there is no setting " + name);
      }
      values.put(name, key.convert(namesAndValues[i + 1]));
    }
    return Settings.create(ServerConfig.class, values);
  }

  /** Returns a copy in which the waiting requests and the history of changes fit the budget. */
  public ServerConfig fittedToBudget() {
    return with(
        "client.pending.bytes.max",
        withinBudget(client.pendingBytesMax()),
        "watch.history.bytes.max",
        withinBudget(watches.historyBytesMax()));
  }

  /** A limit of one part of the server, lowered to an eighth of the memory budget. */
  public long withinBudget(long bytes) {
    return Math.min(bytes, memoryBudgetBytes / MEMORY_PARTS);
  }

  /** The address at which the other servers reach this one. */
  public PeerAddress self() {
    return ensemble.servers().stream()
        .filter(server -> server.id() == serverId)
        .findFirst()
        .orElseThrow();
  }

  /** Returns whether this server creates a new ensemble, with the data that it has. */
  public boolean founds() {
    return ensemble.servers().stream()
        .filter(server -> !server.observer())
        .findFirst()
        .filter(founder -> founder.id() == serverId)
        .isPresent();
  }

  /** Returns whether this server keeps running after its removal from the ensemble. */
  public boolean staysWhenRemoved() {
    return ensemble.waitsWhenRemoved() || zooKeeper.allowsReconfig();
  }

  /** Returns whether the servers prove to each other who they are. */
  public boolean authenticatesPeers() {
    return ensemble.hasSecret() || tls.peerMode() == Need.REQUIRED;
  }

  /** Returns {@code ensemble.founding.delay}. Peers on loopback call more often than others. */
  public Duration foundingDelay() {
    Duration given = ensemble.foundingDelay();
    boolean isPlain = !ensemble.hasSecret() && HostPort.isLoopback(ensemble.bind());
    return given != null ? given : Duration.ofMillis(isPlain ? 300 : 2_000);
  }

  /** Returns how long a restored ensemble waits until the old clients have given up their locks. */
  public Duration restoreDelay() {
    return foundingDelay().isZero() ? Duration.ZERO : client.sessionTimeoutMax();
  }

  /**
   * Returns whether a client may ask for the status or a four-letter word that needs this role.
   * Every client may with {@code insecure = yes}, and so may a local one if no roles are set.
   */
  public boolean grants(UserRole role, List<Identity> identities) {
    return tls.insecure()
        || auth.trustsLocally(identities)
        || auth.roleOf(identities).includes(role);
  }

  /** Returns whether every client may read {@code /metrics} and {@code /status}. */
  public boolean opensMetrics() {
    return tls.insecure() && !auth.required() && auth.viewers().isEmpty();
  }

  /** Returns whether a client on another machine needs neither a login nor a certificate. */
  public boolean admitsStrangers() {
    boolean tlsAdmits = tls.clientCertificates() != Need.REQUIRED;
    String tlsBind = Objects.requireNonNullElse(tls.clientBind(), client.bind());
    return !auth.required()
        && ((!HostPort.isLoopback(client.bind())
                && (tlsAdmits || tls.clientMode() != Need.REQUIRED))
            || (tls.clientPort() >= 0 && !HostPort.isLoopback(tlsBind) && tlsAdmits));
  }

  /** Returns the ports that accept plain text from other machines: client, peer and admin. */
  public List<String> unencryptedPorts() {
    List<String> ports = new ArrayList<>();
    if (!HostPort.isLoopback(client.bind()) && tls.clientMode() != Need.REQUIRED) {
      ports.add("client");
    }
    if (!HostPort.isLoopback(ensemble.bind()) && tls.peerMode() != Need.REQUIRED) {
      ports.add("peer");
    }
    if (admin.isOn() && !HostPort.isLoopback(admin.bind()) && tls.adminMode() != Need.REQUIRED) {
      ports.add("admin");
    }
    return ports;
  }

  /** Returns all settings as lines of a configuration file, with {@code ***} for secrets. */
  public String toText() {
    Map<String, ?> values = Settings.valuesOf(this);
    StringBuilder text = new StringBuilder();
    for (ConfigKey key : Settings.ALL) {
      Object value = values.get(key.name());
      if (!key.doc().isEmpty() && value != null && !value.equals(List.of())) {
        text.append(key.name()).append(" = ").append(key.print(value)).append('\n');
      }
    }
    return text.toString();
  }

  /**
   * Refuses settings that contradict each other; {@link IllegalArgumentException} names them all.
   */
  public ServerConfig requireConsistent() {
    List<Contradictions.Contradiction> found = Contradictions.in(this);
    if (!found.isEmpty()) {
      throw new IllegalArgumentException(
          String.join("; ", found.stream().map(Contradictions.Contradiction::toString).toList()));
    }
    return this;
  }

  /** Returns whether there is an admin whose identity this server can verify. */
  public boolean hasAdmin() {
    return auth.superDigest() != null || auth.admins().stream().anyMatch(this::canVerify);
  }

  private boolean canVerify(Identity identity) {
    return switch (identity.scheme()) {
      // Only the identity of a signed token has a colon.
      case Identity.USER ->
          (identity.id().contains(":") ? auth.jwtKeys() : auth.usersFile()) != null;
      case Identity.SASL -> zooKeeper.jaas() != null;
      default ->
          (tls.clientMode() != Need.OFF || tls.clientPort() >= 0)
              && tls.trust() != null
              && tls.clientCertificates() != Need.OFF;
    };
  }
}
