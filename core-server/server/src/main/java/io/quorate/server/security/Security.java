package io.quorate.server.security;

import io.quorate.data.Identity;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TlsConfig;
import io.quorate.server.threads.Worker;
import io.quorate.tls.Certificates;
import io.quorate.tls.Reloadable;
import io.quorate.tls.TlsFiles;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates and logins of a server. Every second it reads their files again, and closes the
 * connections whose proof of identity is no longer valid.
 */
public final class Security implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  /**
   * A certificate expires soon if less than 30 days and less than a fifth of its validity remain.
   */
  private static final Duration SOON_MAX = Duration.ofDays(30);

  private static final int SOON_PART = 5;
  private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  private static final String PEER_HAZARD =
      "the peer port trusts %s could join the ensemble"
          + " and no new link is accepted. Set the same peer.secret.file on each server, or give"
          + " the servers their own authority in peer.tls.trust (in a zoo.cfg:"
          + " quorate.peer.secret.file or ssl.quorum.trustStore.location)";

  private final ServerConfig config;
  private final Revocations revocations;
  private final Logins logins;
  private final TlsPort clientTls;
  private final TlsPort adminTls;
  private final TlsPort peerTls;

  /** Ports with the same files share their certificates. */
  private final Map<TlsFiles, Reloadable<Certificates>> certificates = new LinkedHashMap<>();

  /** True only for a single server, which needs no links and therefore no alarm. */
  private final boolean startedWithHazard;

  private final Worker reloader;

  private volatile List<Reloadable<?>> protocolFiles = List.of();
  private volatile Consumer<String> problemListener = problems -> {};

  /** When each certificate caused its last warning. Confined to the reloader. */
  private final Map<X509Certificate, Instant> warned = new HashMap<>();

  /**
   * Reads the files that the configuration names.
   *
   * @param failedLogins gets the claimed identities and the reason, on any thread
   * @throws IllegalArgumentException if a file is unreadable or invalid, or if the peer port would
   *     admit the certificate of a client; the message names the file or the settings
   */
  public Security(ServerConfig config, BiConsumer<List<Identity>, String> failedLogins) {
    this.config = config;
    String thread = "quorate-" + config.serverId();
    TlsConfig tls = config.tls();
    revocations = new Revocations(failedLogins);
    logins = new Logins(config.auth(), thread + "-login", revocations, failedLogins);
    // Without tls.trust, every public authority could give identities to clients.
    boolean trusts = tls.trust() != null;
    Need ofClients = trusts ? tls.clientCertificates() : Need.OFF;
    clientTls =
        port(
            "client",
            tls.clientMode(),
            tls.files(),
            ofClients,
            () -> "",
            new BoringSsl(tls, ofClients != Need.OFF));
    Need ofAdmins = trusts ? Need.OPTIONAL : Need.OFF;
    adminTls = port("admin", tls.adminMode(), tls.files(), ofAdmins, () -> "", null);
    peerTls = port("peer", tls.peerMode(), tls.peerFiles(), Need.REQUIRED, this::peerHazard, null);
    // The peer port of a single server admits nobody until a member is added.
    boolean isAlone =
        config.ensemble().servers().size() == 1 && HostPort.isLoopback(config.ensemble().bind());
    if (!isAlone && !peerHazard().isEmpty()) {
      throw new IllegalArgumentException(peerHazard());
    }
    startedWithHazard = !peerHazard().isEmpty();
    if (config.ensemble().isSecretOptional()) {
      LOG.warn(
          "The peer port accepts servers without the secret. Remove peer.secret.optional as soon as"
              + " all servers have it. server={}",
          config.serverId());
    }
    reloader = new Worker(thread + "-certificates");
    if (files().findAny().isPresent() || config.zooKeeper().jaas() != null) {
      reloader.every(Duration.ofSeconds(1), this::reload);
    }
  }

  /** Reads the files that the configuration names. Failed logins are not audited. */
  public Security(ServerConfig config) {
    this(config, (identities, reason) -> {});
  }

  private TlsPort port(
      String name,
      Need mode,
      TlsFiles files,
      Need remoteCertificate,
      Supplier<String> hazard,
      @Nullable BoringSsl boringSsl) {
    String thread = "quorate-" + config.serverId() + "-" + name + "-tls";
    return new TlsPort(
        mode, load(files), remoteCertificate, config.tls(), revocations, hazard, boringSsl, thread);
  }

  private @Nullable Reloadable<Certificates> load(TlsFiles files) {
    return files.certificate() == null
        ? null
        : certificates.computeIfAbsent(files, TlsFiles::loadForServer);
  }

  /** Returns why the certificate of an outsider would pass for that of a server; empty if not. */
  private String peerHazard() {
    TlsConfig tls = config.tls();
    Reloadable<Certificates> clients = certificates.get(tls.files());
    Reloadable<Certificates> peers = certificates.get(tls.peerFiles());
    boolean needsSecret = config.ensemble().hasSecret() && !config.ensemble().isSecretOptional();
    if (needsSecret || tls.peerMode() == Need.OFF || peers == null) {
      return "";
    }
    if (tls.peerFiles().trust() == null) {
      return PEER_HAZARD.formatted("every public authority, so a stranger");
    }
    if (tls.trust() == null || clients == null) {
      return "";
    }
    return peers
        .get()
        .acceptedAuthorityOf(clients.get())
        .map(authority -> authority.getSubjectX500Principal().getName())
        .map(name -> PEER_HAZARD.formatted(name + ", the authority of the clients, so a client"))
        .orElse("");
  }

  private Stream<Reloadable<?>> files() {
    return Stream.concat(
        logins.files(), Stream.concat(certificates.values().stream(), protocolFiles.stream()));
  }

  /** Also reloads and reports these files of a client protocol, in place of its earlier ones. */
  public void follow(List<Reloadable<?>> files) {
    protocolFiles = List.copyOf(files);
  }

  /**
   * Reports every second what is wrong with the files, as one line that is empty if they are in
   * order. The listener runs on a background thread and must not block.
   */
  public void reportProblemsTo(Consumer<String> listener) {
    problemListener = listener;
  }

  private void reload() {
    files().forEach(Reloadable::refresh);
    clientTls.prepare();
    revocations.sweep();
    problemListener.accept(
        Stream.concat(
                files().map(Reloadable::problem), Stream.of(startedWithHazard ? "" : peerHazard()))
            .filter(problem -> !problem.isEmpty())
            .distinct()
            .collect(Collectors.joining("; ")));
    warnAboutExpiry();
  }

  private void warnAboutExpiry() {
    Instant now = Instant.now();
    warned.values().removeIf(at -> at.plus(WARNING_INTERVAL).isBefore(now));
    for (Reloadable<Certificates> each : certificates.values()) {
      X509Certificate first = each.get().firstToExpire();
      if (expiresSoon(first, now) && warned.putIfAbsent(first, now) == null) {
        LOG.warn(
            "The certificate {} is valid only until {}. Replace its file; the server needs no"
                + " restart. server={}",
            first.getSubjectX500Principal().getName(),
            first.getNotAfter().toInstant(),
            config.serverId());
      }
    }
  }

  private static boolean expiresSoon(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration validity = Duration.between(certificate.getNotBefore().toInstant(), end);
    return now.isAfter(end.minus(validity.dividedBy(SOON_PART)))
        && now.isAfter(end.minus(SOON_MAX));
  }

  /** Returns the seconds until the first certificate expires; NaN without certificates. */
  public double secondsUntilExpiry() {
    return firstExpiry()
        .map(end -> (double) Duration.between(Instant.now(), end).toSeconds())
        .orElse(Double.NaN);
  }

  /** Returns when the first certificate expires; empty without TLS. */
  public Optional<Instant> firstExpiry() {
    return certificates.values().stream()
        .map(each -> each.get().firstToExpire().getNotAfter().toInstant())
        .min(Comparator.naturalOrder());
  }

  public ServerConfig config() {
    return config;
  }

  public Revocations revocations() {
    return revocations;
  }

  public Logins logins() {
    return logins;
  }

  public TlsPort clientTls() {
    return clientTls;
  }

  public TlsPort adminTls() {
    return adminTls;
  }

  /** Returns the present certificate for other servers. The peer port must use TLS. */
  public X509Certificate peerCertificate() {
    return Objects.requireNonNull(certificates.get(config.tls().peerFiles())).get().chain().get(0);
  }

  public TlsPort peerTls() {
    return peerTls;
  }

  @Override
  public void close() {
    reloader.finish(Duration.ZERO);
  }
}
